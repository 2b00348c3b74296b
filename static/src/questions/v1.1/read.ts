/** Recognises each file by its content, and has the right reader and the check turn it into a report. */

import { check, type FindPicture } from "./check";
import { looksLikeTable, readCsv } from "./csv";
import { readDocx } from "./docx";
import { decode } from "./encoding";
import { isGift, readGift } from "./gift";
import { readMarkdown } from "./markdown";
import {
  type Checked,
  type InputFile,
  LIMITS,
  MEGABYTE,
  note,
  type Note,
  type Reading,
  Refused,
  type Report,
} from "./model";
import { readMoodle } from "./moodle";
import { pictureFinder, pictureType } from "./pictures";
import { readQti } from "./qti";
import { readTable } from "./table";
import { readSheets } from "./xlsx";
import { all, children, parse } from "./xml";
import { type Allowance, allowance, unzip } from "./zip";

/** Files that are known by their first bytes, and the format to save them in if there is one. */
const SIGNATURES: [RegExp, string, string?][] = [
  [/^%PDF-/, "PDF"],
  [/^\{\\rtf/, "RTF", ".docx, .txt"],
  [/^ÐÏ.à/s, "Office 97–2003", ".docx, .xlsx"],
  [/^.PNG\r/s, "PNG"],
  [/^ÿØÿ/, "JPEG"],
  [/^GIF8[79]a/, "GIF"],
  [/^.{4}ftyp(hei|mif)/s, "HEIC"],
  [/^.{4}ftyp/s, "MP4"],
  [/^RIFF.{4}WEBP/s, "WebP"],
  [/^ID3\p{Cc}/u, "MP3"],
  [/^Rar!/, "RAR", ".zip"],
  [/^7z¼¯/, "7z", ".zip"],
  [/^\p{Cc}\u008B/u, "gzip", ".zip"],
  [/^SQLite format/, "SQLite"],
];

/** The same for zip files, by a file in them. */
const PACKAGES: [RegExp, string, string?][] = [
  [/^ppt\//, "PowerPoint"],
  [/^xl\/workbook\.bin$/, "xlsb", ".xlsx"],
  [/^Index\/.*\.iwa$/, "Pages, Numbers, Keynote", ".docx, .xlsx"],
  [/^META-INF\/manifest\.xml$/, "OpenDocument", ".docx, .xlsx"],
  [/^h5p\.json$/, "H5P"],
  [/^moodle_backup\.xml$/, "Moodle backup", "Moodle XML, GIFT"],
];

function refuse(known: [RegExp, string, string?] | undefined): void {
  if (known)
    throw known[2] ? new Refused("saveAs", known[1], known[2]) : new Refused("otherFile", known[1]);
}

/** One report for each file that is no picture, or for each question file in a zip file. */
export function readFiles(files: InputFile[]): Report[] {
  const left = allowance();
  const others = files.filter(({ name }) => !pictureType(name));
  if (others.length === 0)
    return files.slice(0, 1).map(({ name }) => refusal(name, new Refused("onlyPictures")));
  const finder = pictureFinder(files);
  return others.flatMap((file) => readFile(file, finder(file.name), left, 1));
}

function refusal(file: string, error: unknown): Report {
  // The parsers throw errors of their own at damaged files.
  return {
    file,
    format: "",
    title: "",
    questions: [],
    notes: [error instanceof Refused ? error.note : note("damaged", 0)],
  };
}

function readFile(
  { name, bytes }: InputFile,
  findPicture: FindPicture,
  left: Allowance,
  depth: number,
): Report[] {
  try {
    if (bytes.length > LIMITS.fileMegabytes * MEGABYTE)
      throw new Refused("tooLarge", LIMITS.fileMegabytes);
    const head = String.fromCharCode(...bytes.subarray(0, 16));
    if (/^PK\p{Cc}{2}/u.test(head) && (bytes[2] ?? 9) < 8)
      return readZip(name, bytes, findPicture, left, depth);
    // Office wraps a file with a password in its old format.
    if (head.startsWith("ÐÏ") && /\.(docx|xlsx)$/i.test(name)) throw new Refused("locked");
    refuse(SIGNATURES.find(([pattern]) => pattern.test(head)));
    const { text, guessed } = decode(bytes);
    const reading = readAnyText(text, name);
    if (guessed)
      reading.notes.unshift(
        note(
          "encoding",
          0,
          guessed
            .replace(/^w/, "W")
            .replace(/^(utf|iso|koi|ibm|euc|gb)/, (one) => one.toUpperCase()),
        ),
      );
    return [report(name, reading, findPicture)];
  } catch (error) {
    return [refusal(name, error)];
  }
}

function readAnyText(text: string, name: string): Reading {
  const start = text.slice(0, 4_000).trimStart();
  if ((start.match(/(?!\s)\p{Cc}/gu)?.length ?? 0) > start.length / 50)
    throw new Refused("otherFile", /\.\w{1,8}$/.exec(name)?.[0] ?? "?");
  if (
    /^<(\?xml|!doctype|html|svg|manifest|quiz|questestinterop|(qti-)?assessment)/i.test(
      start.replace(/^(<!--[^]*?-->\s*)+/, ""),
    )
  )
    return readXml(text);
  if (/^[[{]\s*[{"[]/.test(start) && /[\]}]$/.test(text.trimEnd()))
    throw new Refused("otherFile", "JSON");
  // An export's questions may look like anything.
  const table =
    start.startsWith("// ftweb") || (/^# .*\n\n## /.test(start) && !/^\|.*\|$/m.test(text))
      ? undefined
      : readCsv(text);
  if (
    table &&
    table.found.length > 0 &&
    (table.format !== "table" || !/^\s*([-*] \[.\]|[A-Da-d][.)]) /m.test(text))
  )
    return table;
  if (start.startsWith("// ftweb") || (!/^# .*\n\n## /.test(start) && isGift(text)))
    return readGift(text);
  const reading = readMarkdown(text);
  if (
    !table &&
    !reading.found.some(({ options, exact }) => exact === true || options.length > 1) &&
    looksLikeTable(text)
  )
    throw new Refused("noHeader");
  return reading;
}

function readXml(text: string): Reading {
  const root = parse(text);
  const [top] = children(root);
  if (top?.name === "quiz") return readMoodle(top);
  if (top?.name === "questestinterop" || all(root, "assessmentitem").length > 0)
    return readQti(root);
  if (top?.name === "html") throw new Refused("saveAs", "HTML", ".docx, .txt");
  throw new Refused("otherFile", top?.name === "svg" ? "SVG" : "XML");
}

function readZip(
  name: string,
  bytes: Uint8Array,
  outside: FindPicture,
  left: Allowance,
  depth: number,
): Report[] {
  if (depth > LIMITS.zipDepth) throw new Refused("tooDeep", LIMITS.zipDepth);
  const files = unzip(bytes, left);
  const finder = pictureFinder(files);
  const from =
    (path: string): FindPicture =>
    (source) =>
      finder(path)(source) ?? outside(source);
  const document = files.find((file) => /^word\/document\d*\.xml$/i.test(file.name));
  if (document) return [report(name, readDocx(files, document.name), from(""))];
  if (files.some((file) => /^xl\/workbook\.xml$/i.test(file.name)))
    return readBook(name, files, outside);
  refuse(PACKAGES.find(([pattern]) => files.some((file) => pattern.test(file.name))));
  const packaged = files.some((file) => /(^|\/)imsmanifest\.xml$/i.test(file.name));
  // Canvas packs each quiz a second time, in a format of its own.
  const folders = new Set(files.map((file) => file.name.split("/")[0]));
  const isCopy = (file: InputFile) =>
    folders.has(/^non_cc_assessments\/(.*)\.xml\.qti$/.exec(file.name)?.[1]);
  const parts = inOrder(
    files.filter(
      (file) =>
        !pictureType(file.name) &&
        (!packaged || (/\.(xml|dat|qti)$/i.test(file.name) && !isCopy(file))),
    ),
  );
  const reports = parts.flatMap((file) => readFile(file, from(file.name), left, depth + 1));
  // A package has a file for each question, and others that only describe it.
  const items = reports.filter(({ format, title }) => format === "QTI" && title === "");
  const others = reports.filter(
    (one) =>
      !(one.format === "QTI" && one.title === "") &&
      !(packaged && /^(otherFile|noQuestions|saveAs)$/.test(one.notes[0]?.code ?? "")),
  );
  const merged: Report = {
    file: name,
    format: "QTI",
    title: "",
    questions: items.flatMap(({ questions }) => questions),
    notes: items.flatMap(({ file, notes }) => notes.map((one) => Object.assign(one, { file }))),
  };
  if (merged.questions.length > LIMITS.questions) throw new Refused("tooMany", LIMITS.questions);
  if (items.length + others.length === 0) throw new Refused("noQuestions");
  return items.length > 0 ? [merged, ...others] : others;
}

/** As a QTI test or manifest lists them, or else by name. */
function inOrder(files: InputFile[]): InputFile[] {
  const lists = files.filter(({ bytes }) =>
    /<(\w+:|qti-)?(assessment-?test|manifest)\b/i.test(decode(bytes.subarray(0, 1_000)).text),
  );
  const named = lists.map(({ bytes }) => parse(decode(bytes).text));
  const listed = ["assessmentitemref", "resource"].flatMap((kind) =>
    named.flatMap((root) => all(root, kind)),
  );
  const places = new Map<string | undefined, number>();
  for (const { attributes } of listed) {
    const path = attributes["href"]?.replace(/^(\.+\/)+/, "");
    if (!places.has(path)) places.set(path, places.size);
  }
  const byName = new Intl.Collator("en", { numeric: true });
  const place = ({ name }: InputFile) =>
    places.get(name) ?? places.get(name.replace(/^[^/]*\//, "")) ?? listed.length;
  return [...files].sort((a, b) => place(a) - place(b) || byName.compare(a.name, b.name));
}

/** Each sheet with questions is a lesson. */
function readBook(name: string, files: InputFile[], findPicture: FindPicture): Report[] {
  const sheets = readSheets(files).map((sheet) =>
    Object.assign(sheet, { reading: readTable(sheet.rows) }),
  );
  const read = sheets.flatMap(({ name: sheet, reading }) => (reading ? [{ sheet, reading }] : []));
  const filled = sheets.filter(
    ({ rows, reading }) => !reading && rows.some(({ cells }) => cells.some(Boolean)),
  );
  if (read.length === 0) throw new Refused(filled.length > 0 ? "noHeader" : "noQuestions");
  read[0]?.reading.notes.push(...filled.map((sheet) => note("sheet", 0, sheet.name)));
  return read.map(({ sheet, reading }) => {
    const [format, title] = [
      reading.format === "table" ? "Excel" : reading.format,
      reading.title || (read.length > 1 ? sheet : ""),
    ];
    return report(
      read.length > 1 ? `${name}, ${sheet}` : name,
      { ...reading, format, title },
      findPicture,
    );
  });
}

const isChoice = ({ draft }: Checked) => draft.kind === "single" || draft.kind === "multiple";

const hasRight = ({ draft }: Checked) => draft.options.some(({ right }) => right);

function report(
  file: string,
  { format, title, found, notes }: Reading,
  findPicture: FindPicture,
): Report {
  if (found.length > LIMITS.questions) throw new Refused("tooMany", LIMITS.questions);
  const questions: Checked[] = [];
  const others: Note[] = [...notes];
  const doubtful: Checked[] = [];
  for (const one of found) {
    const result = check(one, findPicture);
    if ("code" in result) others.push(result);
    else questions.push(result);
    if ("draft" in result && !one.exact && isChoice(result) && !hasRight(result))
      doubtful.push(result);
  }
  // A quiz's question without a right answer may have a mark that nobody has thought of.
  const quiz = questions.some(hasRight);
  for (const { notes: own, line } of quiz ? doubtful : []) {
    if (!own.some(({ code }) => code === "noAnswer" || code === "unclearMark"))
      own.push(note("noAnswer", line));
  }
  if (found.length === 0)
    return {
      file,
      format: "",
      title: "",
      questions,
      notes: [...others.filter(({ code }) => code !== "ignored"), note("noQuestions", 0)],
    };
  return {
    file,
    format,
    title: title.replace(/[\uFDD0-\uFDEF]/g, "").trim(),
    questions,
    notes: others,
  };
}
