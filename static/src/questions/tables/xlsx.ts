/** Reads Excel's sheets as rows of text, each cell as Excel shows it. */

import ssf from "ssf";

import {
  findAll,
  findChild,
  findChildren,
  getText,
  readOfficePart,
  readRelationships,
  type Tag,
} from "../files/xml";
import { ITALIC } from "../markup/convert";
import {
  convertRuns,
  dropPlainFormat,
  type FormattedRun,
  joinRuns,
  type RunFormat,
} from "../markup/formatted-runs";
import { isSymbolFont } from "../markup/symbol-fonts";
import type { InputFile } from "../model";
import type { Row } from "./columns";

const BOOK = "xl/workbook.xml";
/** Far more than a question needs. A stray cell in the last column must not cost memory, so it moves here. */
const COLUMNS = 500;

interface WorkbookSheet {
  name: string;
  hidden: boolean;
  rows: (Row & { hidden?: true })[];
}

/** What the cells of a workbook refer to. */
interface CellSources {
  strings: StoredRun[][];
  styles: { numbers: string | number; font: RunFormat | undefined }[];
  date1904: boolean;
}

/** A run has the cell's font, unless it has its `own`. */
type StoredRun = FormattedRun & { own: boolean };

export function readSheets(files: InputFile[]): WorkbookSheet[] {
  const paths = readRelationships(files, BOOK);
  const book = readOfficePart(files, BOOK);
  const sources: CellSources = {
    strings: findAll(readOfficePart(files, "xl/sharedStrings.xml"), "si").map(readString),
    styles: readCellStyles(readOfficePart(files, "xl/styles.xml")),
    date1904: /^(1|true)$/.test(findAll(book, "workbookpr")[0]?.attributes["date1904"] ?? ""),
  };
  return findAll(book, "sheet").map(({ attributes }) => ({
    name: attributes["name"] ?? "",
    hidden: /hidden/i.test(attributes["state"] ?? ""),
    rows: findAll(readOfficePart(files, paths.get(attributes["id"]) ?? ""), "row").map(
      (row, index) => readSheetRow(row, index, sources),
    ),
  }));
}

function readCellStyles(styles: Tag | undefined): CellSources["styles"] {
  const own = new Map(
    findAll(styles, "numfmt").map(({ attributes }) => [
      attributes["numfmtid"],
      attributes["formatcode"],
    ]),
  );
  const fonts = findAll(findAll(styles, "fonts")[0], "font").map(readFont);
  return findChildren(findAll(styles, "cellxfs")[0]).map(
    ({ attributes: { numfmtid, fontid } }) => ({
      numbers: own.get(numfmtid) ?? Number(numfmtid ?? 0),
      font: fonts[Number(fontid ?? 0)],
    }),
  );
}

/** Reads the font of a cell or of a run. */
function readFont(font: Tag): RunFormat | undefined {
  const get = (name: string) => findChild(font, name)?.attributes["val"];
  const isOn = (name: string) => findChild(font, name) && !/^(0|false|none)$/.test(get(name) ?? "");
  const [name, place] = [get("rfont") ?? get("name") ?? "", get("vertalign")];
  return dropPlainFormat({
    script: place === "superscript" ? "sup" : place === "subscript" ? "sub" : undefined,
    struck: isOn("strike"),
    underlined: isOn("u"),
    font: isSymbolFont(name) ? name : undefined,
  });
}

function readSheetRow(
  row: Tag,
  index: number,
  sources: CellSources,
): WorkbookSheet["rows"][number] {
  const line = Number(row.attributes["r"]) || index + 1;
  const read: WorkbookSheet["rows"][number] = { line, cells: [] };
  let column = -1;
  for (const cell of findChildren(row, "c")) {
    const letters = /^[A-Z]+/.exec(cell.attributes["r"] ?? "")?.[0];
    column = letters
      ? Array.from(letters).reduce((sum, one) => sum * 26 + one.charCodeAt(0) - 64, 0) - 1
      : column + 1;
    if (cell.children.length === 0) continue;
    const at = Math.min(column, Math.max(COLUMNS, read.cells.length));
    const given = readCell(cell, sources);
    // An empty cell of an underlined row is no blank.
    const { runs, struck, doubt } = convertRuns(given.some(({ text }) => text.trim()) ? given : []);
    while (read.cells.length < at) read.cells.push("");
    read.cells[at] = joinRuns(runs.length > 0 ? stressUnderlinedWords(runs) : given);
    if (struck) (read.struck ??= []).push(at);
    if (doubt) (read.doubts ??= [])[at] = doubt;
  }
  if (/^(1|true)$/.test(row.attributes["hidden"] ?? "")) read.hidden = true;
  return read;
}

/** Makes italics of underlined words, as in Word, unless they are all of their cell. */
function stressUnderlinedWords(runs: FormattedRun[]): FormattedRun[] {
  if (runs.length < 2) return runs;
  const inked = runs.filter(({ text }) => /[\p{L}\p{N}]/u.test(text));
  const stressed = new Set(inked.filter(({ format }) => format?.underlined));
  if (stressed.size === inked.length) return runs;
  return runs.map((run) => (stressed.has(run) ? { text: ITALIC + run.text + ITALIC } : run));
}

/**
 * The formats that Excel gives to what it takes for a date, such as the fraction 1/2. The file does
 * not say whether the day or the month is shown first.
 */
const GUESSED_DATES = new Set<string | number>([14, 16, 22, "d-mmm", "mm-dd-yy"]);

function readCell(cell: Tag, { strings, styles, date1904 }: CellSources): FormattedRun[] {
  const value = getText(findChild(cell, "v"));
  const { t: type = "n", s: style = 0 } = cell.attributes;
  const { numbers = 0, font } = styles[Number(style)] ?? {};
  if (type !== "inlineStr" && value === "") return [];
  if (type === "inlineStr" || type === "s") {
    const runs = type === "s" ? (strings[Number(value)] ?? []) : readString(cell);
    return font ? runs.map((run) => (run.own ? run : { text: run.text, format: font })) : runs;
  }
  if (type === "b") return [{ text: value === "1" ? "TRUE" : "FALSE", format: font }];
  if (type !== "n") return [{ text: value, format: font }];
  try {
    const text = ssf.format(numbers, Number(value), { date1904 }).trim();
    // Without a format of the teacher's, a long number loses digits: 1.23457E+11.
    const isCut = numbers === 0 && text.includes("E") && Number(text) !== Number(value);
    return [
      { text, format: isCut || GUESSED_DATES.has(numbers) ? { ...font, unsure: true } : font },
    ];
  } catch {
    return [{ text: value, format: { ...font, unsure: true } }]; // a format that the library does not know
  }
}

/**
 * Reads a cell's runs. It leaves out `rPh`, the pronunciation of Japanese text, which Excel does
 * not show.
 */
function readString(tag: Tag): StoredRun[] {
  return findAll(tag, /^(r|t|rph)$/).flatMap((part) => {
    if (part.name === "rph") return [];
    const font = findChild(part, "rpr");
    const text = getText(part.name === "t" ? part : findChild(part, "t"))
      .replace(/_x([0-9A-F]{4})_/gi, (_, code: string) =>
        String.fromCharCode(Number.parseInt(code, 16)),
      )
      .replace(/\r\n?/g, "\n");
    return { text, format: font && readFont(font), own: font !== undefined };
  });
}
