/** Picks the reader for each file by its content, and turns the reader's result into a report. */

import { shuffleIfPredictable } from "./answers/shuffling";
import { type FileResult, joinQtiItems, selectLessons, sortByManifest } from "./banks/cartridge";
import { isGift, readGift } from "./banks/gift";
import { readMoodle } from "./banks/moodle";
import { readQti } from "./banks/qti";
import { decode } from "./files/encoding";
import {
  createEncodingNote,
  isBinary,
  isZip,
  refuseKnownFile,
  refuseKnownPackage,
} from "./files/file-types";
import { createPictureFinder, type FindPicture, getPictureType } from "./files/pictures";
import { getSlidesRefusal } from "./files/slides";
import { findAll, findChildren, parseTree } from "./files/xml";
import { createUnzipBudget, unzip, type UnzipBudget } from "./files/zip";
import {
  createNote,
  FileRefusal,
  type InputFile,
  LIMITS,
  MEGABYTE,
  type Note,
  type Picked,
  type ReaderResult,
  type Report,
} from "./model";
import { buildReport } from "./report/assemble";
import { EXPORT_HEADER, isFilled } from "./tables/columns";
import { findSeparatorByHeader, findSeparatorByWidth, readCsv } from "./tables/csv";
import { readSheet } from "./tables/table";
import { readSheets } from "./tables/xlsx";
import { readDocx } from "./text/docx";
import { readMarkdown } from "./text/markdown";
import { hasQuizQuestions, readMarkdownWithTables, TABLE_RULE } from "./text/markdown-tables";

/** What the files of one import share. */
interface ImportContext {
  left: UnzipBudget;
  picked: Picked[];
}

/**
 * Reads the files of one import. Returns a report for each file that is not a picture, and for each
 * question file in a zip file.
 */
export function readFiles(files: InputFile[], picked: Picked[] = []): Report[] {
  const others = files.filter(({ name }) => !getPictureType(name));
  if (others.length === 0)
    return files
      .slice(0, 1)
      .map(({ name }) => finishReport(createRefusal(name, createNote("onlyPictures", 0))));
  const [finder, shared] = [createPictureFinder(files), { left: createUnzipBudget(), picked }];
  return others.flatMap((file) => readFile(file, finder(file.name), shared, 1)).map(finishReport);
}

/** Returns the note for an error. The parsers throw errors of their own at damaged files. */
const describeError = (error: unknown): Note =>
  error instanceof FileRefusal ? error.note : createNote("damaged", 0);

function createRefusal(file: string, why: Note): FileResult {
  const reading = { format: "", title: "", found: [], notes: [why], source: [], frame: [] };
  return { file, reading, findPicture: () => undefined };
}

function finishReport({ file, reading, findPicture }: FileResult): Report {
  if (reading.format === "")
    return { file, format: "", title: "", questions: [], notes: reading.notes, source: [] };
  try {
    shuffleIfPredictable(reading.found);
    return buildReport(reading, file, findPicture);
  } catch (error) {
    return finishReport(createRefusal(file, describeError(error)));
  }
}

function readFile(
  { name, bytes }: InputFile,
  findPicture: FindPicture,
  shared: ImportContext,
  depth: number,
): FileResult[] {
  const slides = getSlidesRefusal(name);
  if (slides) return [createRefusal(name, slides)];
  try {
    if (bytes.length > LIMITS.fileMegabytes * MEGABYTE)
      throw new FileRefusal("tooLarge", LIMITS.fileMegabytes);
    if (isZip(bytes)) return readZip(name, bytes, findPicture, shared, depth);
    refuseKnownFile({ name, bytes });
    const { text, guessed } = decode(bytes);
    const reading = readTextFile(
      text,
      name,
      shared.picked.find(({ file }) => file === name),
    );
    if (guessed) reading.notes.unshift(createEncodingNote(guessed));
    return [{ file: name, reading, findPicture }];
  } catch (error) {
    return [createRefusal(name, describeError(error))];
  }
}

/** Detects the format of a text file, and reads it. */
function readTextFile(text: string, name: string, picked: Picked | undefined): ReaderResult {
  const start = text.slice(0, 4_000).trimStart();
  if (isBinary(text)) throw new FileRefusal("otherFile", /\.\w{1,8}$/.exec(name)?.[0] ?? "?");
  if (
    /^<(\?xml|!doctype|html|svg|manifest|quiz|questestinterop|(qti-)?assessment)/i.test(
      start.replace(/^(<!--[^]*?-->\s*)+/, ""),
    )
  )
    return readXml(text);
  if (/^[[{]\s*[{"[]/.test(start) && /[\]}]$/.test(text.trimEnd()))
    throw new FileRefusal("otherFile", "JSON");
  // An export's questions may look like anything.
  if (start.startsWith("// ftweb")) return readGift(text);
  const markdown = /^# .*\n\n## /.test(start);
  const named = /\.[ct]sv$/i.test(name) || start.startsWith(EXPORT_HEADER);
  const separator = markdown ? undefined : findSeparatorByHeader(text);
  const ruled = (separator ?? "|") === "|" && TABLE_RULE.test(text);
  if (separator && !ruled) {
    const table = readCsv(text, separator, picked);
    // A typed quiz may end with a key under "Question, Answer". Its options begin lines of their own.
    const typed = table.source.some((row) =>
      /^([-*] \[.\]|\(?[a-d][.)]) (\| )?[^|]*$/i.test(row.text),
    );
    const other = typed || (table.found.length === 0 && hasQuizQuestions(readMarkdown(text)));
    if (named || table.format !== "CSV" || !other) return table;
  }
  if (!markdown && isGift(text)) return readGift(text);
  if (ruled) return readMarkdownWithTables(text, picked);
  const even = markdown ? undefined : findSeparatorByWidth(text, named);
  if (even && named) return readCsv(text, even, picked);
  const reading = readMarkdown(text);
  return even && !hasQuizQuestions(reading) ? readCsv(text, even, picked) : reading;
}

function readXml(text: string): ReaderResult {
  const root = parseTree(text);
  const [top] = findChildren(root);
  if (top?.name === "quiz") return readMoodle(root);
  if (top?.name === "questestinterop" || findAll(root, "assessmentitem").length > 0)
    return readQti(root);
  if (top?.name === "html") throw new FileRefusal("saveAs", "HTML", ".docx, .txt");
  throw new FileRefusal("otherFile", top?.name === "svg" ? "SVG" : "XML");
}

/** Reads a Word document, an Excel workbook, a QTI package, or a zip file of question files. */
function readZip(
  name: string,
  bytes: Uint8Array,
  outside: FindPicture,
  shared: ImportContext,
  depth: number,
): FileResult[] {
  if (depth > LIMITS.zipDepth) throw new FileRefusal("tooDeep", LIMITS.zipDepth);
  const files = unzip(bytes, shared.left);
  const finder = createPictureFinder(files);
  const from =
    (path: string): FindPicture =>
    (source) =>
      finder(path)(source) ?? outside(source);
  const document = files.find((file) => /^word\/document\d*\.xml$/i.test(file.name));
  const picked = shared.picked.find(({ file }) => file === name);
  if (document)
    return [{ file: name, reading: readDocx(files, document.name, picked), findPicture: from("") }];
  if (files.some((file) => /^xl\/workbook\.xml$/i.test(file.name)))
    return readWorkbook(name, files, outside, shared.picked);
  refuseKnownPackage(files);
  const packaged = files.some((file) => /(^|\/)imsmanifest\.xml$/i.test(file.name));
  const wanted = files.filter((file) =>
    packaged ? /\.(xml|dat|qti)$/i.test(file.name) : !getPictureType(file.name),
  );
  const parts = sortByManifest(wanted).flatMap((file) =>
    readFile(file, from(file.name), shared, depth + 1),
  );
  if (parts.length === 0) throw new FileRefusal("noQuestions");
  return packaged ? selectLessons(name, files, parts) : joinQtiItems(name, parts);
}

/**
 * Reads each sheet as a lesson. Beside a sheet with a table, one with a single column only holds
 * remarks, and is left out.
 */
function readWorkbook(
  name: string,
  files: InputFile[],
  findPicture: FindPicture,
  picked: Picked[],
): FileResult[] {
  const filled = readSheets(files).filter(({ rows }) => rows.some(isFilled));
  const shown = filled.filter(({ hidden }) => !hidden);
  const tables = shown.filter(({ rows }) =>
    rows.some(({ cells }) => cells.filter(Boolean).length > 1),
  );
  const sheets = tables.length > 0 ? tables : shown;
  if (sheets.length === 0) throw new FileRefusal("noQuestions");
  const parts = sheets.map(({ name: sheet, rows }) => {
    const file = sheets.length > 1 ? `${name}, ${sheet}` : name;
    const reading = readSheet(
      rows,
      sheet,
      picked.find((one) => one.file === file && one.sheet === sheet),
    );
    if (reading.format === "table") reading.format = "Excel";
    if (sheets.length > 1) reading.title ||= sheet;
    return { file, reading, findPicture };
  });
  for (const one of filled)
    if (!sheets.includes(one)) parts[0]?.reading.notes.push(createNote("sheet", 0, one.name));
  return parts;
}
