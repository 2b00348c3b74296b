/**
 * Reads Word documents. Paragraphs become the lines of a text, with the numbers and letters that
 * Word shows. Tables of questions go to tables/.
 */

import {
  findAll,
  findChild,
  findChildren,
  readOfficePart,
  readRelationships,
  type Tag,
} from "../files/xml";
import { BOLD, ITALIC } from "../markup/convert";
import { convertRuns, joinRuns } from "../markup/formatted-runs";
import {
  type Columns,
  FileRefusal,
  type InputFile,
  type Picture,
  type ReaderResult,
} from "../model";
import { readEmbeddedTable, readSheet, type Row } from "../tables/table";
import { readStandingLines, type WordLine } from "./docx-doubts";
import { getValue, isJoinedToNext, readRuns, type RunSources, type WordRun } from "./docx-runs";
import { isKeyAcross } from "./key-lines";
import { listSourceLines, readText } from "./read";
import type { Line } from "./tokens";

interface DocumentState extends RunSources {
  /** Counts a paragraph, and returns its label. */
  label: (properties: Tag | undefined) => string;
  /** Paragraphs so far. The report gives their numbers as lines. */
  count: number;
  /** The rows of wide tables that have no known header. */
  wide: Row[];
  /** Their paragraphs. */
  inWide: Set<number>;
  /** The runs of paragraphs whose end is deleted. They begin the next. */
  carried: WordRun[];
}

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
    carried: [],
  };
  const lines: WordLine[] = [];
  const tables: ReaderResult[] = [];
  const parts = listParagraphsAndTables(body);
  for (const [at, part] of parts.entries()) {
    const own =
      part.name === "p"
        ? readParagraph(part, document, parts[at + 1]?.name !== "p")
        : readWordTable(part, document);
    if (Array.isArray(own)) for (const line of own) lines.push(line);
    else tables.push(own);
  }
  const text = readStandingLines(lines, (standing) => readText(addCodeFences(standing)));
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
      findAll(part, /^(txbxcontent|fallback|del|movefrom)$/).flatMap((box) =>
        box.name === "txbxcontent" ? listParagraphsAndTables(box) : [],
      ),
    ),
  );
}

const areNumbers = (cells: (string | undefined)[] = []) =>
  cells.length > 1 && cells.slice(1).every((cell) => /^\d+\.?$/.test(cell ?? ""));

const areLetters = (cells: (string | undefined)[] = []) =>
  cells.slice(1).every((cell) => /^[A-H]?$/i.test(cell ?? ""));

/** Joins the lines of a row's cells. A struck-out line stays only if all of its cell is struck out. */
function joinCellLines(cells: WordLine[][]): Row {
  const isStruck = cells.map(
    (cell) =>
      cell.some(({ struck }) => struck) && cell.every(({ struck, text }) => struck || !text.trim()),
  );
  const standing = cells.map((cell, at) =>
    isStruck[at] ? cell : cell.filter(({ struck }) => !struck),
  );
  return {
    line: cells[0]?.[0]?.number ?? 0,
    cells: standing.map((cell) => cell.map(({ text }) => text).join("\n")),
    styles: standing.map((cell) => cell[0]?.styles ?? []),
    pictures: cells.flat().flatMap(({ pictures }) => pictures ?? []),
    struck: isStruck.flatMap((struck, at) => (struck ? at : [])),
    doubts: cells.map((cell, at) =>
      cell.map(({ struck, text, doubt }) => (struck && !isStruck[at] ? text : doubt)).find(Boolean),
    ),
  };
}

/**
 * Reads a table as questions if it has known headers. Any other table only lays out the text, and
 * becomes lines.
 */
function readWordTable(table: Tag, document: DocumentState): ReaderResult | WordLine[] {
  const grid = findAll(table, "tr").map((row) =>
    findAll(row, "tc").map((cell) =>
      findAll(cell, "p").flatMap((one, at, all) =>
        readParagraph(one, document, at === all.length - 1),
      ),
    ),
  );
  const rows = grid.map(joinCellLines);
  const texts = rows.map(({ cells }) => cells.map((cell) => cell.trim()));
  // An answer key runs down or across.
  const down = areNumbers(texts.map(([first]) => first));
  const isKey =
    isKeyAcross(texts) ||
    (areNumbers(texts[0]) && areLetters(texts[1])) ||
    (down && areLetters(texts.map(([, second]) => second)));
  const read = isKey || (down && texts[0]?.length === 2) ? undefined : readEmbeddedTable(rows);
  if (read) return read;
  if (isKey)
    return rows.map(({ line, cells, struck = [], doubts }, at) => ({
      number: line,
      text: `| ${texts[at]?.join(" | ")} |`,
      doubt: cells[struck[0] ?? -1] ?? doubts?.find(Boolean),
    }));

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

const LABEL = /^\s*(?:\(?(?:\p{L}{0,9} ?\d+|\p{L})[.):]|[-•·*])?\s*/u;

/** Reads a paragraph as lines. With `isLast`, no paragraph follows that it could be joined to. */
function readParagraph(paragraph: Tag, document: DocumentState, isLast: boolean): WordLine[] {
  const number = ++document.count;
  const properties = findChild(paragraph, "ppr");
  const style = document.styles.get(getValue(properties, "pstyle") ?? "");
  const name = getValue(style, "name") ?? getValue(properties, "pstyle") ?? "";
  const depth = /^title$/i.test(name) ? 1 : Number(/^heading ?([1-5])$/i.exec(name)?.[1] ?? -1) + 1;
  const pictures: Picture[] = [];
  const given = document.carried.splice(0).concat(readRuns(paragraph, document, pictures));
  const isJoined = isJoinedToNext(properties) && pictures.length === 0;
  if (isJoined && !isLast) {
    document.carried = given;
    return [];
  }
  const list = findChild(properties, "numpr") ?? findChild(findChild(style, "ppr"), "numpr");
  const label = isJoined && given.length === 0 ? "" : document.label(list);
  const { runs, struck, doubt } = convertRuns(given);
  const whole = joinRuns(runs);
  // Most paragraphs have no styles, and need not be taken apart.
  const letters = runs.some(({ styles }) => styles.length > 0)
    ? runs.flatMap(({ text, styles }) => text.split("").map((one) => ({ text: one, styles })))
    : undefined;
  // Options that share a line each have their own styles.
  const ends = [...whole.matchAll(/\n|(?:\t| {2})(?=\*?\(?[b-hB-H][.)]\s)/g)]
    .filter(({ index }) => whole[index] === "\n" || index > whole.search(/\S/))
    .map(({ index }) => index);
  return [-1, ...ends].map((from, at) => {
    const line = letters
      ? mergeStyles(letters.slice(from + 1, ends[at]), label !== "" && at === 0)
      : { text: whole.slice(from + 1, ends[at]), styles: [] };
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
      struck,
      doubt,
    };
  });
}

const listInked = (some: WordRun[]) => some.filter(({ text }) => /[\p{L}\p{N}]/u.test(text));

const isCovered = (some: WordRun[], style: string) =>
  some.length > 0 && some.every(({ styles }) => styles.includes(style));

/**
 * Joins letters into a line, and returns the styles that may mark it as right, such as one on the
 * whole line or on its label. Bold or italic words within the line stay in its text.
 */
function mergeStyles(letters: WordRun[], labelled: boolean): WordRun {
  const whole = joinRuns(letters);
  const start = labelled ? 0 : (LABEL.exec(whole)?.[0].length ?? 0);
  const [label, body] = [listInked(letters.slice(0, start)), listInked(letters.slice(start))];
  const used = [...new Set([...label, ...body].flatMap(({ styles }) => styles))];
  const styles = used.flatMap((style) => {
    if (style === "code") return isCovered([...label, ...body], style) ? [style] : [];
    if (isCovered(body, style) || /^(highlight|colour)/.test(style)) return [style];
    return isCovered(label, style) ? [`${style} label`] : [];
  });
  let [text, open] = [whole.slice(0, start), ""];
  for (const letter of [...letters.slice(start), { text: "", styles: [] as string[] }]) {
    const has = (style: string) => letter.styles.includes(style) && !styles.includes(style);
    // A blank is underlined, but not stressed.
    const mark =
      letter.text === "_" && open === ""
        ? ""
        : has("b")
          ? BOLD
          : has("i") || has("u")
            ? ITALIC
            : "";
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
