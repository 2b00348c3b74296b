/**
 * Reads Word documents. Paragraphs become the lines of a text, with the numbers and letters that
 * Word shows. Tables of questions go to tables/.
 */

import {
  findAll,
  findChild,
  findChildren,
  getText,
  readOfficePart,
  readRelationships,
  type Tag,
} from "../files/xml";
import { BOLD, convertScript, ITALIC, MATHS } from "../markup/convert";
import { convertOmml } from "../markup/formulas";
import {
  type Columns,
  FileRefusal,
  type InputFile,
  type Picture,
  type ReaderResult,
} from "../model";
import { readEmbeddedTable, readSheet, type Row } from "../tables/table";
import { listSourceLines, readText } from "./read";
import type { Line } from "./tokens";

interface DocumentState {
  targets: Map<string | undefined, string>;
  styles: Map<string | undefined, Tag>;
  /** Counts a paragraph, and returns its label. */
  label: (properties: Tag | undefined) => string;
  /** Paragraphs so far. The report gives their numbers as lines. */
  count: number;
  /** The rows of wide tables that have no known header. */
  wide: Row[];
  /** Their paragraphs. */
  inWide: Set<number>;
}

interface Run {
  text: string;
  styles: string[];
}

const getValue = (tag: Tag | undefined, name: string): string | undefined =>
  findChild(tag, name)?.attributes["val"];

export function readDocx(files: InputFile[], path: string, picked?: Columns): ReaderResult {
  const body = findAll(readOfficePart(files, path), "body")[0];
  if (!body) throw new FileRefusal("damaged");
  const document: DocumentState = {
    targets: readRelationships(files, path),
    styles: new Map(
      findAll(readOfficePart(files, "word/styles.xml"), "style").map((one) => [
        one.attributes["styleid"],
        one,
      ]),
    ),
    label: createLabeller(readOfficePart(files, "word/numbering.xml")),
    count: 0,
    wide: [],
    inWide: new Set(),
  };
  const lines: Line[] = [];
  const tables: ReaderResult[] = [];
  for (const part of listParagraphsAndTables(body)) {
    const own = part.name === "p" ? readParagraph(part, document) : readWordTable(part, document);
    if (Array.isArray(own)) for (const line of own) lines.push(line);
    else tables.push(own);
  }
  const text = readText(addCodeFences(lines));
  const found = [text, ...tables].flatMap((one) => one.found).sort((a, b) => a.line - b.line);
  // If a table is most of the document, and is not understood as text, the teacher picks its columns.
  const cells = document.wide.flatMap((row) => row.cells).filter(Boolean);
  const choices = found.filter(
    ({ options, notes }) => options.length > 1 && !notes.some(({ code }) => code === "guessedKind"),
  );
  if (
    tables.length === 0 &&
    cells.length > lines.length / 2 &&
    choices.length < document.wide.length / 10
  ) {
    const sheet = readSheet(document.wide, "", picked);

    const around = listSourceLines(lines.filter((line) => !document.inWide.has(line.number)));
    return {
      ...sheet,
      format: "Word",
      source: [...around, ...sheet.source].sort((a, b) => a.line - b.line),
    };
  }
  return {
    format: "Word",
    title: text.title,
    found,
    notes: [text, ...tables].flatMap(({ notes }) => notes),
    source: [...listSourceLines(lines), ...tables.flatMap(({ source }) => source)].sort(
      (a, b) => a.line - b.line,
    ),
    frame: [text, ...tables].flatMap(({ frame }) => frame),
  };
}

/** Lists the paragraphs and tables. Those of a text box follow the one that holds it. */
function listParagraphsAndTables(parent: Tag): Tag[] {
  return findAll(parent, /^(p|tbl)$/).flatMap((part) =>
    [part].concat(
      findAll(part, /^(txbxcontent|fallback)$/).flatMap((box) =>
        box.name === "fallback" ? [] : listParagraphsAndTables(box),
      ),
    ),
  );
}

const areNumbers = (cells: (string | undefined)[] = []) =>
  cells.length > 1 && cells.slice(1).every((cell) => /^\d+\.?$/.test(cell ?? ""));

const areLetters = (cells: (string | undefined)[] = []) =>
  cells.slice(1).every((cell) => /^[A-H]?$/i.test(cell ?? ""));

/**
 * Reads a table as questions if it has known headers. Any other table only lays out the text, and
 * becomes lines.
 */
function readWordTable(table: Tag, document: DocumentState): ReaderResult | Line[] {
  const grid = findAll(table, "tr").map((row) =>
    findAll(row, "tc").map((cell) =>
      findAll(cell, "p").flatMap((one) => readParagraph(one, document)),
    ),
  );
  const rows = grid.map((cells): Row => ({
    line: cells[0]?.[0]?.number ?? 0,
    cells: cells.map((cell) => cell.map(({ text }) => text).join("\n")),
    styles: cells.map((cell) => cell[0]?.styles ?? []),
    pictures: cells.flat().flatMap(({ pictures }) => pictures ?? []),
  }));
  const texts = rows.map(({ cells }) => cells.map((cell) => cell.trim()));
  // An answer key runs down or across.
  const down = areNumbers(texts.map(([first]) => first));
  const isKey =
    (areNumbers(texts[0]) && areLetters(texts[1])) ||
    (down && areLetters(texts.map(([, second]) => second)));
  const read = isKey || (down && texts[0]?.length === 2) ? undefined : readEmbeddedTable(rows);
  if (read) return read;
  if (isKey)
    return rows.map(({ line }, at) => ({ number: line, text: `| ${texts[at]?.join(" | ")} |` }));

  if (rows.length > 2 && rows.some(({ cells }) => cells.length > 3)) {
    for (const row of rows) document.wide.push(row);
    for (const { number } of grid.flat(2)) document.inWide.add(number);
  }
  return grid.flatMap((cells) => {
    const lines = cells.flat().filter(({ text, pictures }) => text.trim() || pictures?.length);
    const [label, next] = lines;
    // A label may have a cell of its own.
    if (label && next && /^\(?(\d+[.)]?|[a-h][.)])$/i.test(label.text.trim()))
      lines.splice(0, 2, {
        ...next,
        text: `${label.text.trim().replace(/\d$/, "$&.")} ${next.text}`,
      });

    return lines;
  });
}

/**
 * Creates the function that counts the paragraphs of Word's lists, and returns their numbers,
 * letters or bullets.
 */
function createLabeller(numbering: Tag | undefined): DocumentState["label"] {
  const abstracts = new Map(
    findAll(numbering, "abstractnum").map((one) => [one.attributes["abstractnumid"], one]),
  );
  const lists = new Map(findAll(numbering, "num").map((one) => [one.attributes["numid"], one]));
  const counts = new Map<string | undefined, number[]>();
  return (properties) => {
    const [id, depth] = [
      getValue(properties, "numid"),
      Math.min(8, Math.abs(Number(getValue(properties, "ilvl"))) || 0),
    ];
    if (id === undefined || id === "0") return "";
    const list = lists.get(id);
    const at = (tags: Tag[]) => tags.find(({ attributes }) => Number(attributes["ilvl"]) === depth);
    const level =
      at(findAll(list, "lvl")) ??
      at(findChildren(abstracts.get(getValue(list, "abstractnumid")), "lvl"));
    const start =
      Number(
        getValue(at(findChildren(list, "lvloverride")), "startoverride") ??
          getValue(level, "start"),
      ) || 1;
    // Lists with the same definition count on, unless one says where it starts.
    const shared =
      findAll(list, "startoverride").length > 0 ? id : `of ${getValue(list, "abstractnumid")}`;
    const counted = (counts.get(shared) ?? []).slice(0, depth + 1);
    const number = (counted[depth] = (counted[depth] ?? start - 1) + 1);
    counts.set(shared, counted);
    const format = getValue(level, "numfmt") ?? "bullet";
    const indent = "  ".repeat(depth);
    if (format === "none") return "";
    if (format === "bullet")
      return `${indent}${/[☐□☑☒✓✔\uF0FC]/.exec(getValue(level, "lvltext") ?? "")?.[0] ?? "•"} `;
    if (/roman/i.test(format))
      return `${indent}${["I", "II", "III", "IV", "V", "VI", "VII", "VIII"][number - 1] ?? number}. `;
    return `${indent}${/letter|alpha|abjad/i.test(format) ? `${String.fromCharCode(97 + ((number - 1) % 26))})` : `${number}.`} `;
  };
}

const isGrey = (rgb: string) => /^auto$|^(.).\1.\1.$/i.test(rgb);

function readStyles(properties: (Tag | undefined)[]): string[] {
  const setting = (name: string) =>
    properties.map((one) => findChild(one, name)).find(Boolean)?.attributes;
  const on = (name: string) =>
    setting(name) !== undefined && !/^(0|false|none|off)$/.test(setting(name)?.["val"] ?? "");
  const [colour, fill] = [setting("color")?.["val"] ?? "auto", setting("shd")?.["fill"] ?? "auto"];
  return [
    ...["b", "i", "u", "highlight", "vanish"].filter(on),
    ...(isGrey(colour) ? [] : [`colour ${colour}`]),
    ...(isGrey(fill) ? [] : ["highlight"]),
    ...(/courier|consolas|mono|menlo/i.test(setting("rfonts")?.["ascii"] ?? "") ? ["code"] : []),
    ...(/^su(per|b)script$/.exec(setting("vertalign")?.["val"] ?? "")?.slice(0, 1) ?? []),
  ];
}

/** The Symbol font has Greek letters in the places of Latin ones. */
const GREEK = "αβχδεφγηιϕκλμνοπθρστυϖωξψζ";
const SYMBOLS: Record<string, string> = {
  B0: "°",
  B1: "±",
  B4: "×",
  B8: "÷",
  A3: "≤",
  B3: "≥",
  B9: "≠",
  AE: "→",
  A5: "∞",
  D6: "√",
  "44": "Δ",
  "53": "Σ",
  "57": "Ω",
};

function readSymbol({ attributes: { font = "", char = "" } }: Tag): string {
  const code = char.slice(-2).toUpperCase();
  if (/wingdings/i.test(font))
    return (
      { FC: "✓", FE: "☑", FD: "☒", "78": "☒", "52": "☑", "50": "✓", FB: "✗", E0: "→" }[code] ?? "☐"
    );
  return SYMBOLS[code] ?? GREEK[Number.parseInt(code, 16) - 0x61] ?? "\uFFFD";
}

function readRuns(paragraph: Tag, document: DocumentState, pictures: Picture[]): Run[] {
  // Deleted text, and the second form of a drawing, are not shown.
  return findAll(paragraph, /^(r|omath|del|movefrom|ppr|fallback)$/).flatMap((run): Run[] => {
    if (run.name === "omath") return [{ text: MATHS + convertOmml(run) + MATHS, styles: [] }];
    if (run.name !== "r") return [];
    const own = findChild(run, "rpr");
    const styles = readStyles([
      own,
      findChild(document.styles.get(getValue(own, "rstyle") ?? ""), "rpr"),
    ]);
    for (const { attributes } of findAll(run, /^(blip|imagedata|fallback)$/).filter(
      ({ name }) => name !== "fallback",
    )) {
      const target = document.targets.get(attributes["embed"] ?? attributes["id"]);
      pictures.push({
        alt: findAll(run, "docpr")[0]?.attributes["descr"] ?? "",
        source: `/${target ?? ""}`,
      });
    }
    const signs: Record<string, string> = { tab: "\t", br: "\n", cr: "\n", nobreakhyphen: "-" };
    let text = findChildren(run)
      .map((one) =>
        one.name === "t"
          ? getText(one)
          : one.name === "sym"
            ? readSymbol(one)
            : (signs[one.name] ?? ""),
      )
      .join("");
    if (styles.includes("superscript")) text = convertScript(text, "sup");
    if (styles.includes("subscript")) text = convertScript(text, "sub");
    return styles.includes("vanish")
      ? []
      : [{ text, styles: styles.filter((one) => !one.endsWith("script")) }];
  });
}

const LABEL = /^\s*(?:\(?(?:\p{L}{0,9} ?\d+|\p{L})[.):]|[-•·*])?\s*/u;

function readParagraph(paragraph: Tag, document: DocumentState): Line[] {
  const number = ++document.count;
  const properties = findChild(paragraph, "ppr");
  const style = document.styles.get(getValue(properties, "pstyle") ?? "");
  const name = getValue(style, "name") ?? getValue(properties, "pstyle") ?? "";
  const depth = /^title$/i.test(name) ? 1 : Number(/^heading ?([1-5])$/i.exec(name)?.[1] ?? -1) + 1;
  const label = document.label(
    findChild(properties, "numpr") ?? findChild(findChild(style, "ppr"), "numpr"),
  );
  const pictures: Picture[] = [];
  const letters = readRuns(paragraph, document, pictures).flatMap(({ text, styles }) =>
    text.split("").map((one) => ({ text: one, styles })),
  );
  const whole = letters.map(({ text }) => text).join("");
  // Options that share a line each have their own styles.
  const ends = [...whole.matchAll(/\n|(?:\t| {2})(?=\*?\(?[b-hB-H][.)]\s)/g)]
    .filter(({ index }) => whole[index] === "\n" || index > whole.search(/\S/))
    .map(({ index }) => index);
  return [-1, ...ends].map((from, at) => {
    const line = mergeStyles(letters.slice(from + 1, ends[at]), label !== "" && at === 0);
    const start =
      at > 0
        ? ""
        : depth > 0 && line.text.trim()
          ? `${"#".repeat(depth)} ${label.trimStart()}`
          : label;
    const text =
      start + (start || (at > 0 && whole[from] !== "\n") ? line.text.trimStart() : line.text);
    return {
      number,
      text,
      styles: /code|preformatted/i.test(name) ? ["code"] : line.styles,
      pictures: at === 0 ? pictures : [],
    };
  });
}

/**
 * Joins letters into a line, and returns the styles that may mark it as right, such as one on the
 * whole line or on its label. Bold or italic words within the line stay in its text.
 */
function mergeStyles(letters: Run[], labelled: boolean): Run {
  const whole = letters.map(({ text }) => text).join("");
  const start = labelled ? 0 : (LABEL.exec(whole)?.[0].length ?? 0);
  const inked = (some: Run[]) => some.filter(({ text }) => /[\p{L}\p{N}]/u.test(text));
  const [label, body] = [inked(letters.slice(0, start)), inked(letters.slice(start))];
  const covers = (some: Run[], style: string) =>
    some.length > 0 && some.every(({ styles }) => styles.includes(style));
  const used = [...new Set([...label, ...body].flatMap(({ styles }) => styles))];
  const styles = used.flatMap((style) => {
    if (style === "code") return covers([...label, ...body], style) ? [style] : [];
    if (covers(body, style) || /^(highlight|colour)/.test(style)) return [style];
    return covers(label, style) ? [`${style} label`] : [];
  });
  let [text, open] = [whole.slice(0, start), ""];
  for (const letter of [...letters.slice(start), { text: "", styles: [] as string[] }]) {
    const has = (style: string) => letter.styles.includes(style) && !styles.includes(style);
    const mark = has("b") ? BOLD : has("i") || has("u") ? ITALIC : "";
    text += (mark === open ? "" : open + mark) + letter.text;
    open = mark;
  }
  return { text, styles };
}

const isCode = (line: Line | undefined) =>
  line?.styles?.includes("code") === true &&
  !/^\s*(\*?\(?[a-hA-H][.)]|\d+[.)]|•|answer:)\s/i.test(line.text);

/**
 * Puts fences around lines in a typewriter's font, which are code unless nearly all the document is
 * set in it.
 */
function addCodeFences(lines: Line[]): Line[] {
  if (
    lines.filter(({ styles }) => styles?.includes("code")).length >
    lines.filter(({ text }) => text.trim()).length * 0.8
  )
    return lines;
  const result: Line[] = [];
  lines.forEach((line, at) => {
    const fence = { number: line.number, text: "```" };
    if (isCode(line) && !isCode(lines[at - 1])) result.push(fence);
    result.push({ ...line, styles: line.styles?.filter((style) => style !== "code") });
    if (isCode(line) && !isCode(lines[at + 1])) result.push(fence);
  });
  return result;
}
