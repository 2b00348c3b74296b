/** Reads XML and HTML into one kind of tree. Entities that a file defines are never expanded. */

import { Parser } from "htmlparser2";

import { FileRefusal, type InputFile, last, LIMITS } from "../model";
import { decode } from "./encoding";
import { resolvePath } from "./zip";

/**
 * An element. Names are in lower case, without prefix and hyphens, so that QTI 3 reads like QTI 2.
 */
export interface Tag {
  name: string;
  attributes: Record<string, string | undefined>;
  children: (Tag | string)[];
  line: number;
  /** The file ended inside it. */
  cutOff?: true;
}

const normalizeName = (name: string): string => name.toLowerCase().replace(/^.*:|^qti-|-/g, "");

export function parseTree(text: string, language: "xml" | "html" = "xml"): Tag {
  const root: Tag = { name: "", attributes: {}, children: [], line: 1 };
  // Most options of a question bank are plain text, and setting up a parser takes longer than that.
  if (!/[<&]/.test(text)) return text === "" ? root : { ...root, children: [text] };
  const open = [root];
  // A file has few names, and repeats them many times.
  const names = new Map<string, string>();
  const getName = (name: string): string => {
    let known = names.get(name);
    if (known === undefined) names.set(name, (known = normalizeName(name)));
    return known;
  };
  let [line, lineEnd, tags, ended] = [1, text.indexOf("\n"), 0, false];
  const parser: Parser = new Parser(
    {
      onopentag(name, given) {
        for (; lineEnd >= 0 && lineEnd < parser.startIndex; line++) {
          lineEnd = text.indexOf("\n", lineEnd + 1);
        }
        const tag: Tag = { name: getName(name), attributes: {}, children: [], line };
        for (const key in given) tag.attributes[getName(key)] = given[key];
        last(open)?.children.push(tag);
        if (open.push(tag) > LIMITS.xmlDepth) throw new FileRefusal("tooDeep", LIMITS.xmlDepth);
        if (++tags > LIMITS.parts) throw new FileRefusal("tooManyParts", LIMITS.parts);
      },
      ontext(part) {
        const siblings = last(open)?.children ?? [];
        const before = last(siblings);
        if (typeof before === "string") siblings[siblings.length - 1] = before + part;
        else siblings.push(part);
      },
      onclosetag() {
        const tag = open.length > 1 ? open.pop() : undefined;
        if (tag && ended) tag.cutOff = true;
      },
    },
    { xmlMode: language === "xml", recognizeSelfClosing: true },
  );
  parser.write(text);
  ended = true;
  parser.end();
  return root;
}

export function findChildren(tag: Tag | undefined, name?: string): Tag[] {
  return (tag?.children ?? []).filter(
    (one): one is Tag => typeof one !== "string" && (name === undefined || one.name === name),
  );
}

export function findChild(tag: Tag | undefined, name: string): Tag | undefined {
  for (const one of tag?.children ?? [])
    if (typeof one !== "string" && one.name === name) return one;
  return undefined;
}

/** Finds the descendants with this name, without looking inside those that it finds. */
export function findAll(tag: Tag | undefined, name: string | RegExp, into: Tag[] = []): Tag[] {
  for (const one of tag?.children ?? []) {
    if (typeof one === "string") continue;
    if (typeof name === "string" ? one.name === name : name.test(one.name)) into.push(one);
    else findAll(one, name, into);
  }
  return into;
}

export function getText(tag: Tag | string | undefined): string {
  return typeof tag === "string" ? tag : (tag?.children.map(getText).join("") ?? "");
}

/** Parses one XML file inside a Word or Excel file. */
export function readOfficePart(files: InputFile[], path: string): Tag | undefined {
  const file = files.find(({ name }) => name.toLowerCase() === path.toLowerCase());
  const part = file && parseTree(decode(file.bytes).text);
  if (findChildren(part)[0]?.cutOff) throw new FileRefusal("damaged");
  return part;
}

/** Returns the paths that a part of an Office file refers to, by id. */
export function readRelationships(
  files: InputFile[],
  path: string,
): Map<string | undefined, string> {
  const listed = findAll(
    readOfficePart(files, path.replace(/[^/]*$/, "_rels/$&.rels")),
    "relationship",
  );
  return new Map(
    listed.map(({ attributes }) => [
      attributes["id"],
      resolvePath(path, attributes["target"] ?? ""),
    ]),
  );
}
