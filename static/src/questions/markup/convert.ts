/**
 * Converts plain text, HTML and full Markdown into the markup that pages draw, so that a question
 * looks as it did in its file. That markup is a small subset of Markdown
 * (static/src/text/markup.ts).
 */

import MarkdownIt from "markdown-it";

import { parse as parseMarks, type Piece } from "../../text/markup";
import { findAll, findChildren, getText, parseTree, type Tag } from "../files/xml";
import type { Picture } from "../model";
import { convertMathMl } from "./formulas";

/** A text in the pages' markup, and the pictures that were taken out of it. */
export interface RichText {
  text: string;
  pictures: Picture[];
}

/** Within plain text, these noncharacters enclose what a word processor or a web page has styled. */
export const [BOLD, ITALIC, CODE, MATHS] = ["\uFDD0", "\uFDD1", "\uFDD2", "\uFDD3"];

const getVisibleText = (pieces: readonly Piece[]): string =>
  pieces
    .map((one) =>
      typeof one === "string"
        ? one
        : "inside" in one
          ? getVisibleText(one.inside)
          : "source" in one
            ? one.source
            : one.text,
    )
    .join("");
const parsePieces = (text: string): Piece[] => parseMarks(text, ["code", "emphasis", "maths"]);

/** Escapes `$`, `*` and backticks, except in formulas and Windows paths. */
function escapeMarkup(text: string): string {
  const formulas = new Set(
    parsePieces(text.replace(/[*`]/g, "×")).flatMap((one) =>
      typeof one !== "string" && "source" in one ? [one.source] : [],
    ),
  );
  return text.replace(/\b[a-z]:\\[^\s*`]*\*?|\$\$[^$]+\$\$|\$[^$\n]+\$|[$*`]/gi, (part) =>
    (part[2] === "\\" && part[1] === ":") || formulas.has(part.replace(/[*`]/g, "×"))
      ? part
      : part.replace(/[$*`]/g, "\\$&"),
  );
}

/** Encloses code in more backticks than it has in a row. */
export function formatCode(code: string): string {
  const longest = (code.match(/`+/g) ?? []).reduce((most, run) => Math.max(most, run.length), 0);
  const ticks = "`".repeat(Math.max(longest + 1, code.includes("\n") ? 3 : 1));
  if (code.includes("\n")) return `${ticks}\n${code.replace(/^\n+/, "").trimEnd()}\n${ticks}`;
  return longest > 0 ? `${ticks} ${code} ${ticks}` : ticks + code + ticks;
}

/** Whether a style begins or ends within a word or number, where `4*5*6` would show its stars. */
const isWithinWord = (text: string, from: number, to: number): boolean =>
  [from, to - 1].some((at) =>
    /[\p{LC}\p{N}]\uFDD1[\p{LC}\p{N}]/u.test(text.slice(Math.max(0, at - 1), at + 2)),
  );

/**
 * Replaces the noncharacters that enclose a style with markup. Spaces move outside, since emphasis
 * is drawn only around words.
 */
export function convertStylesToMarkup(text: string): string {
  return text
    .replace(/\uFDD2([^\uFDD2]*)\uFDD2/g, (_, code: string) => formatCode(code))
    .replace(
      /\uFDD3([^\uFDD3]*)\uFDD3/g,
      (_, tex: string) => tex.trim() && `$${tex.trim().replace(/\s+/g, " ")}$`,
    )
    .replace(/([\uFDD0\uFDD1])\1/g, "")
    .replace(/\uFDD1([^\uFDD1]*)\uFDD1/g, (part, words: string, at: number, all: string) =>
      isWithinWord(all, at, at + part.length) ? words : words.replace(/\S(?:.*\S)?/g, "*$&*"),
    )
    .replace(/\uFDD0([^\uFDD0]*)\uFDD0/g, (_, words: string) =>
      words.replace(/\S(?:.*\S)?/g, "**$&**"),
    )
    .replace(/[\uFDD0-\uFDD3]/g, "");
}

const stripSpacesAndStyles = (some: string) => some.replace(/[\s\uFDD0-\uFDD2]/g, "");

/**
 * Converts plain text. Formulas stay formulas, also Moodle's `\(x\)`. Backslashes are added only
 * where they are needed.
 */
export function convertPlainText(given: string): string {
  if (given.length > 10_000 || !/[$*`\\\uFDD0-\uFDD3]/.test(given)) return given;
  const text = given.replace(
    /\\\((.+?)\\\)|\\\[(.+?)\\\]/g,
    (_, a?: string, b?: string) => MATHS + (a ?? b ?? "") + MATHS,
  );
  const wanted = stripSpacesAndStyles(text).replaceAll(MATHS, "$");
  const safe = text.replace(
    /(\uFDD2[^\uFDD2]*\uFDD2|\uFDD3[^\uFDD3]*\uFDD3)|[^\uFDD2\uFDD3]+/g,
    (part, kept?: string) => kept ?? escapeMarkup(part),
  );
  const unstyled = convertStylesToMarkup(safe.replace(/[\uFDD0\uFDD1]/g, ""));
  return (
    [convertStylesToMarkup(text), convertStylesToMarkup(safe)].find(
      (one) => stripSpacesAndStyles(getVisibleText(parsePieces(one))) === wanted,
    ) ?? unstyled
  );
}

const SMALL = {
  sup: ["0123456789+-−–=()ni", "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁻⁻⁼⁽⁾ⁿⁱ"],
  sub: ["0123456789+-−–=()n", "₀₁₂₃₄₅₆₇₈₉₊₋₋₋₌₍₎ₙ"],
} as const;

/** Writes a superscript or subscript as plain text, so that 10<sup>2</sup> does not become 102. */
export function convertScript(text: string, where: "sup" | "sub"): string {
  const [normal, small] = SMALL[where];
  const letters = Array.from(text.trim());
  if (letters.every((one) => normal.includes(one)))
    return text.replace(/\S/g, (one) => small.charAt(normal.indexOf(one)));
  if (/^(st|nd|rd|th|er?|ème|[®™°ºª])$/.test(text.trim())) return text;
  return (where === "sup" ? "^" : "_") + (letters.length > 1 ? `(${text.trim()})` : text);
}

const BLOCKS =
  /^(p|div|h\d|li|ul|ol|tr|table|blockquote|prompt|dt|dd|hr|figure|figcaption|caption)$/;

/** Whether a browser would not show an element, as with `<p style="display: none">`. */
const isHidden = ({ name, attributes }: Tag): boolean =>
  /^(script|style|head|annotation)$/.test(name) ||
  /display:\s*none/.test(attributes["style"] ?? "");

/** Returns the TeX of a formula, as in `<img class="equation_image" title="x^2">`. */
function findFormula(tag: Tag): string | undefined {
  const { name, attributes } = tag;
  const tex =
    attributes["dataequationcontent"] ??
    (attributes["class"] === "equation_image" ? attributes["title"] : undefined);
  return tex ?? (name === "math" ? convertMathMl(tag) : undefined);
}

/** Converts an element whose children are not converted one by one, such as `<code>x</code>`. */
function convertLeaf(tag: Tag): string | undefined {
  const { name } = tag;
  if (name === "br") return "\n";
  if (name === "pre") return `\uFDD4${CODE}${getCodeText(tag).trimEnd()}\n${CODE}\uFDD4`;
  if (/^(code|tt|kbd|samp)$/.test(name))
    return getText(tag).trim() && CODE + getCodeText(tag).trim() + CODE;
  return name === "sup" || name === "sub" ? convertScript(getText(tag), name) : undefined;
}

/** Converts the content of an HTML element. */
export function convertHtml(tag: Tag): RichText {
  const { text, pictures } = extractStyledText(tag);
  return { text: convertPlainText(text), pictures };
}

/** Returns the content of an HTML element as plain text, in which noncharacters enclose the styles. */
export function extractStyledText(tag: Tag): RichText {
  const pictures: Picture[] = [];
  let item = 0;
  const inner = (parent: Tag, within: string): string =>
    parent.children.map((one) => walk(one, parent, within)).join("");
  function walk(node: Tag | string, parent: Tag, within: string): string {
    if (typeof node === "string")
      return node.replace(/[ \t\n]+/g, " ").replace(/[\uFDD0-\uFDD4]/g, "");
    const { name, attributes } = node;
    const style = /^(b|strong)$/.test(name) ? BOLD : /^(i|em|u|mark)$/.test(name) ? ITALIC : "";
    if (isHidden(node)) return "";
    const tex = findFormula(node);
    if (tex !== undefined) return MATHS + tex + MATHS;
    if (name === "img" || name === "object") {
      pictures.push({
        alt: attributes["alt"] ?? getText(node).trim(),
        source: attributes["src"] ?? attributes["data"] ?? "",
      });
      return "";
    }
    const leaf = convertLeaf(node);
    if (leaf !== undefined) return leaf;
    if (style && !within.includes(style)) return style + inner(node, within + style) + style;
    if (name === "ol" && parent.name !== "li") item = 0;
    const text = inner(node, within);
    if (name === "tr")
      return `\uFDD4${findChildren(node).length > 0 ? text.replace(/\| *$/, "") : text}\uFDD4`;
    if (name === "td" || name === "th") return `${text.replace(/[\n\uFDD4]/g, " ")} | `;
    const bullet = name !== "li" ? "" : parent.name === "ol" ? `${++item}. ` : "• ";
    return BLOCKS.test(name) ? `\uFDD4${bullet}${text.replace(/^[ \uFDD4]+/, "")}\uFDD4` : text;
  }
  // Blocks that meet share one line break.
  const text = inner(tag, "").replace(
    /(\uFDD2[^\uFDD2]*\uFDD2)|[ \n\uFDD4]+/g,
    (gap, code?: string) => code ?? (/[\n\uFDD4]/.test(gap) ? "\n" : " "),
  );
  return { text: text.replaceAll("\u00A0", " ").trim(), pictures };
}

const getCodeText = (tag: Tag | string): string =>
  typeof tag === "string" ? tag : tag.name === "br" ? "\n" : tag.children.map(getCodeText).join("");

/** A run of backticks without its partner is passed over whole. */
const CODE_SPANS = /(`+)(?!`)(?:[^]*?[^`]\1(?!`))?/.source;
const PICTURE = new RegExp(
  `${CODE_SPANS}|!\\[((?:[^\\[\\]]|\\[[^\\[\\]]*\\])*)\\](?:\\(((?:[^()]|\\([^()]*\\))*)\\)|\\[([^\\]]*)\\])(?:\\{[^}]*\\})?|<img\\s[^>]*>`,
  "gi",
);

/** Takes the pictures out of a Markdown text. A reference such as `[picture 1]` keeps its brackets. */
export function takePictures(source: string): RichText {
  const pictures: Picture[] = [];
  if (!/!\[|<img/i.test(source)) return { text: source, pictures };
  const text = source.replace(
    PICTURE,
    (whole, ticks?: string, alt?: string, address?: string, reference?: string) => {
      if (ticks) return whole;
      if (alt === undefined) {
        const { src = "", alt: description = "" } =
          findAll(parseTree(whole, "html"), "img")[0]?.attributes ?? {};
        pictures.push({ alt: description, source: src });
      } else {
        const file = address
          ?.trim()
          .replace(/\s+(".*"|'.*'|=\d*x\d*)$/, "")
          .replace(/^<(.*)>$/, "$1");
        pictures.push({ alt, source: file ?? `[${reference || alt}]` });
      }
      return "";
    },
  );
  return { text, pictures };
}

const markdown = new MarkdownIt({ html: true, breaks: true });
const TAGS = "b|strong|i|em|u|mark|code|kbd|tt|sub|sup|span|font|p|a|pre";
/** What both dialects share stays as typed. So do blanks, Python's `__init__`, and `List<String>`. */
const KEPT = new RegExp(
  `${CODE_SPANS}|\\\\[$*\`]|\\$\\$[^$]+\\$\\$|\\$[^\\s$][^$\\n]*\\$|\\\\\\(.+?\\\\\\)|[*$\`]|_{3,}|\\b__[a-z]+__(?=\\(|\\.\\w)|__(?:init|main|name|str)__|^[ \\t]+|\\\\(?![_[\\]#.<>|!()+-])|<(?!/?(?:${TAGS})\\b[^<>]*>|br ?/?>|https?:)`,
  "gim",
);

/**
 * Converts full Markdown. Links become their text, and underscores and HTML become the pages'
 * markup.
 */
export function convertMarkdown(source: string): RichText {
  const { text, pictures } = takePictures(source);
  if (text.length > 10_000 || !/[_<&\\]|\]\(/.test(text))
    return { text: convertStylesToMarkup(text), pictures };
  const kept: string[] = [];
  const keep = (part: string) =>
    `\uFDD5${kept.push(part.replace(/^\\\((.+)\\\)$/, `${MATHS}$1${MATHS}`)) - 1}\uFDD6`;
  // A tag without its partner is what the question is about.
  const hidden = convertStylesToMarkup(text)
    .replace(KEPT, keep)
    .replace(new RegExp(`</?(${TAGS})\\b[^<>]*>`, "gi"), (tag, name: string) =>
      text.includes(`</${name}>`) && text.includes(`<${name}`) ? tag : keep(tag),
    );
  const html = markdown.renderInline(hidden.replace(/\n(?=\n)/g, () => `\n${keep("")}`));
  const converted = convertHtml(parseTree(html, "html")).text;
  return {
    text: convertStylesToMarkup(
      converted.replace(/\uFDD5(\d+)\uFDD6/g, (_, at: string) => kept[Number(at)] ?? ""),
    ),
    pictures,
  };
}
