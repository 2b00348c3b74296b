/** Recognises each file by its content, and has the right reader and the check turn it into a report. */

import { mixIfTelling } from "./answers/shuffling";
import { inOrder, joinItems, lessonsOf, type Part } from "./banks/cartridge";
import { isGift, readGift } from "./banks/gift";
import { readMoodle } from "./banks/moodle";
import { readQti } from "./banks/qti";
import { decode } from "./files/encoding";
import {
  encodingNote,
  isBinary,
  isZip,
  refuseKnownFile,
  refuseKnownPackage,
} from "./files/file-types";
import { type FindPicture, pictureFinder, pictureType } from "./files/pictures";
import { slidesNote } from "./files/slides";
import { all, children, parse } from "./files/xml";
import { type Allowance, allowance, unzip } from "./files/zip";
import {
  type InputFile,
  LIMITS,
  MEGABYTE,
  note,
  type Note,
  type Picked,
  type Reading,
  Refused,
  type Report,
} from "./model";
import { reportOf } from "./report/assemble";
import { isFilled, OWN_HEADER } from "./tables/columns";
import { evenSeparator, headerSeparator, readCsv } from "./tables/csv";
import { readSheet } from "./tables/table";
import { readSheets } from "./tables/xlsx";
import { readDocx } from "./text/docx";
import { readMarkdown } from "./text/markdown";
import { hasKeys, readRuled, RULE } from "./text/markdown-tables";

/** What the files of one import share. */
interface Import {
  left: Allowance;
  picked: Picked[];
}

/** One report for each file that is no picture, or for each question file in a zip file. */
export function readFiles(files: InputFile[], picked: Picked[] = []): Report[] {
  const others = files.filter(({ name }) => !pictureType(name));
  if (others.length === 0)
    return files.slice(0, 1).map(({ name }) => report(refusal(name, note("onlyPictures", 0))));
  const [finder, shared] = [pictureFinder(files), { left: allowance(), picked }];
  return others.flatMap((file) => readFile(file, finder(file.name), shared, 1)).map(report);
}

/** The parsers throw errors of their own at damaged files. */
const reasonOf = (error: unknown): Note =>
  error instanceof Refused ? error.note : note("damaged", 0);

function refusal(file: string, why: Note): Part {
  const reading = { format: "", title: "", found: [], notes: [why], source: [], frame: [] };
  return { file, reading, findPicture: () => undefined };
}

function report({ file, reading, findPicture }: Part): Report {
  if (reading.format === "")
    return { file, format: "", title: "", questions: [], notes: reading.notes, source: [] };
  try {
    mixIfTelling(reading.found);
    return reportOf(reading, file, findPicture);
  } catch (error) {
    return report(refusal(file, reasonOf(error)));
  }
}

function readFile(
  { name, bytes }: InputFile,
  findPicture: FindPicture,
  shared: Import,
  depth: number,
): Part[] {
  const slides = slidesNote(name);
  if (slides) return [refusal(name, slides)];
  try {
    if (bytes.length > LIMITS.fileMegabytes * MEGABYTE)
      throw new Refused("tooLarge", LIMITS.fileMegabytes);
    if (isZip(bytes)) return readZip(name, bytes, findPicture, shared, depth);
    refuseKnownFile({ name, bytes });
    const { text, guessed } = decode(bytes);
    const reading = readAnyText(
      text,
      name,
      shared.picked.find(({ file }) => file === name),
    );
    if (guessed) reading.notes.unshift(encodingNote(guessed));
    return [{ file: name, reading, findPicture }];
  } catch (error) {
    return [refusal(name, reasonOf(error))];
  }
}

function readAnyText(text: string, name: string, picked: Picked | undefined): Reading {
  const start = text.slice(0, 4_000).trimStart();
  if (isBinary(text)) throw new Refused("otherFile", /\.\w{1,8}$/.exec(name)?.[0] ?? "?");
  if (
    /^<(\?xml|!doctype|html|svg|manifest|quiz|questestinterop|(qti-)?assessment)/i.test(
      start.replace(/^(<!--[^]*?-->\s*)+/, ""),
    )
  )
    return readXml(text);
  if (/^[[{]\s*[{"[]/.test(start) && /[\]}]$/.test(text.trimEnd()))
    throw new Refused("otherFile", "JSON");
  // An export's questions may look like anything.
  if (start.startsWith("// ftweb")) return readGift(text);
  const markdown = /^# .*\n\n## /.test(start);
  const named = /\.[ct]sv$/i.test(name) || start.startsWith(OWN_HEADER);
  const separator = markdown ? undefined : headerSeparator(text);
  const ruled = (separator ?? "|") === "|" && RULE.test(text);
  if (separator && !ruled) {
    const table = readCsv(text, separator, picked);
    // A typed quiz may end with a key under "Question, Answer". Its options begin lines of their own.
    const typed = table.source.some((row) =>
      /^([-*] \[.\]|\(?[a-d][.)]) (\| )?[^|]*$/i.test(row.text),
    );
    const other = typed || (table.found.length === 0 && hasKeys(readMarkdown(text)));
    if (named || table.format !== "CSV" || !other) return table;
  }
  if (!markdown && isGift(text)) return readGift(text);
  if (ruled) return readRuled(text, picked);
  const even = markdown ? undefined : evenSeparator(text, named);
  if (even && named) return readCsv(text, even, picked);
  const reading = readMarkdown(text);
  return even && !hasKeys(reading) ? readCsv(text, even, picked) : reading;
}

function readXml(text: string): Reading {
  const root = parse(text);
  const [top] = children(root);
  if (top?.name === "quiz") return readMoodle(root);
  if (top?.name === "questestinterop" || all(root, "assessmentitem").length > 0)
    return readQti(root);
  if (top?.name === "html") throw new Refused("saveAs", "HTML", ".docx, .txt");
  throw new Refused("otherFile", top?.name === "svg" ? "SVG" : "XML");
}

function readZip(
  name: string,
  bytes: Uint8Array,
  outside: FindPicture,
  shared: Import,
  depth: number,
): Part[] {
  if (depth > LIMITS.zipDepth) throw new Refused("tooDeep", LIMITS.zipDepth);
  const files = unzip(bytes, shared.left);
  const finder = pictureFinder(files);
  const from =
    (path: string): FindPicture =>
    (source) =>
      finder(path)(source) ?? outside(source);
  const document = files.find((file) => /^word\/document\d*\.xml$/i.test(file.name));
  const picked = shared.picked.find(({ file }) => file === name);
  if (document)
    return [{ file: name, reading: readDocx(files, document.name, picked), findPicture: from("") }];
  if (files.some((file) => /^xl\/workbook\.xml$/i.test(file.name)))
    return readBook(name, files, outside, shared.picked);
  refuseKnownPackage(files);
  const packaged = files.some((file) => /(^|\/)imsmanifest\.xml$/i.test(file.name));
  const wanted = files.filter((file) =>
    packaged ? /\.(xml|dat|qti)$/i.test(file.name) : !pictureType(file.name),
  );
  const parts = inOrder(wanted).flatMap((file) =>
    readFile(file, from(file.name), shared, depth + 1),
  );
  if (parts.length === 0) throw new Refused("noQuestions");
  return packaged ? lessonsOf(name, files, parts) : joinItems(name, parts);
}

/** Each sheet is a lesson. Beside a table, one with a single column holds remarks. */
function readBook(
  name: string,
  files: InputFile[],
  findPicture: FindPicture,
  picked: Picked[],
): Part[] {
  const filled = readSheets(files).filter(({ rows }) => rows.some(isFilled));
  const shown = filled.filter(({ hidden }) => !hidden);
  const tables = shown.filter(({ rows }) =>
    rows.some(({ cells }) => cells.filter(Boolean).length > 1),
  );
  const sheets = tables.length > 0 ? tables : shown;
  if (sheets.length === 0) throw new Refused("noQuestions");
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
    if (!sheets.includes(one)) parts[0]?.reading.notes.push(note("sheet", 0, one.name));
  return parts;
}
