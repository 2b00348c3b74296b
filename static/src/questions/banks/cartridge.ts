/** Decides which files of a QTI package or a course cartridge make which lessons. */

import { allowShuffling } from "../answers/shuffling";
import { decode } from "../files/encoding";
import { type FindPicture, getPictureType } from "../files/pictures";
import { findAll, parseTree } from "../files/xml";
import { createNote, type InputFile, last, type ReaderResult } from "../model";

/**
 * The result for one file, which becomes one report. A file that was refused has no format, and a
 * note that says why.
 */
export interface FileResult {
  file: string;
  reading: ReaderResult;
  findPicture: FindPicture;
}

/** Sorts files as a QTI test or manifest lists them, or else by name. */
export function sortByManifest(files: InputFile[]): InputFile[] {
  const lists = files.filter(({ bytes }) =>
    /<(\w+:|qti-)?(assessment-?test|manifest)\b/i.test(decode(bytes.subarray(0, 1_000)).text),
  );
  const named = lists.map(({ bytes }) => parseTree(decode(bytes).text));
  const listed = ["assessmentitemref", "resource"].flatMap((kind) =>
    named.flatMap((root) => findAll(root, kind)),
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

/**
 * Joins the files of QTI 2, which has one for each question, into one lesson. Its line numbers
 * count the items.
 */
export function joinQtiItems(name: string, parts: FileResult[]): FileResult[] {
  const items = new Set(
    parts.filter(({ reading }) => reading.format === "QTI" && reading.title === ""),
  );
  if (items.size === 0) return parts;
  const whole: ReaderResult = {
    format: "QTI",
    title: "",
    found: [],
    notes: [],
    source: [],
    frame: [],
  };
  for (const { file, reading, findPicture } of items) {
    const lines = new Map(
      reading.source.map(({ line, text }) => [
        line,
        whole.source.push({ line: whole.source.length + 1, text, file }),
      ]),
    );
    for (const one of reading.notes) whole.notes.push({ ...one, file });
    for (const question of reading.found) {
      const line = lines.get(question.line) ?? 0;
      for (const one of question.notes) one.line = line;
      for (const one of question.pictures) one.source = findPicture(one.source) ?? one.source;
      whole.found.push({ ...question, line, used: [line] });
    }
  }
  return [
    { file: name, reading: whole, findPicture: findEmbeddedPicture },
    ...parts.filter((one) => !items.has(one)),
  ];
}

const findEmbeddedPicture: FindPicture = (source) =>
  source.startsWith("data:image/") ? source : undefined;

const CANVAS_COPY = /(?:^|\/)non_cc_assessments\/([^/]*)\.xml\.qti$/;
const getQuizId = (path: string) =>
  (CANVAS_COPY.exec(path) ?? /(?:^|\/)([^/]*)\/[^/]*$/.exec(path))?.[1];

/**
 * Finds the files that only repeat a quiz. Canvas packs each quiz twice. The standard's copy lacks
 * the kinds that the standard does not know, and is needed only if it has a question that Canvas's
 * own files lack.
 */
function findRedundantCopies(parts: FileResult[]): Set<string> {
  const own = parts.filter(({ file }) => CANVAS_COPY.test(file));
  const quizzes = new Set(own.map(({ file }) => getQuizId(file)));
  const texts = new Set(
    own.flatMap(({ reading }) => reading.found.map(({ question }) => question)),
  );
  const copies = parts.filter(
    ({ file, reading }) =>
      reading.format === "QTI" &&
      !CANVAS_COPY.test(file) &&
      quizzes.has(getQuizId(file)) &&
      reading.found.every(({ question }) => texts.has(question)),
  );
  return new Set(copies.map(({ file }) => file));
}

/**
 * Applies Canvas's setting to shuffle answers, which stands in another file and holds for the whole
 * quiz.
 */
function applyShuffling(files: InputFile[], parts: FileResult[]): void {
  const settings = files.filter(
    ({ name, bytes }) =>
      name.endsWith("assessment_meta.xml") && decode(bytes).text.includes("<shuffle_answers>true"),
  );
  const quizzes = new Set(settings.map(({ name }) => getQuizId(name)));
  for (const { file, reading } of parts)
    if (quizzes.has(getQuizId(file)))
      for (const one of reading.found) if (one.options[0]?.text !== "True") allowShuffling(one);
}

/**
 * Returns the results that have questions or faults. The first lesson also lists the package's
 * other files.
 */
export function selectLessons(name: string, files: InputFile[], parts: FileResult[]): FileResult[] {
  const copies = findRedundantCopies(parts);
  const kept = parts.filter(
    ({ file, reading: { found, notes } }) =>
      !copies.has(file) &&
      (found.length > 0 ||
        notes.some(({ code }) => !/^(otherFile|saveAs|encoding|noHeader|ignored)$/.test(code))),
  );
  applyShuffling(files, kept);
  const lessons = joinQtiItems(name, kept);
  const read = new Set(kept.map(({ file }) => file));
  const rest = files.map((one) => one.name).filter((one) => !read.has(one) && !getPictureType(one));
  const empty: ReaderResult = {
    format: "QTI",
    title: "",
    found: [],
    notes: [],
    source: [],
    frame: [],
  };
  const { source, frame, notes } =
    lessons.find((one) => one.reading.found.length > 0)?.reading ?? empty;
  if (source === empty.source)
    lessons.push({ file: name, reading: empty, findPicture: findEmbeddedPicture });
  for (const file of rest) {
    const line = (last(source)?.line ?? 0) + 1;
    source.push({ line, text: file, file });
    frame.push(line);
  }
  // A course's pages and documents may have questions too. Its other XML files only describe it.
  const unread = rest.filter((one) => !/\.(xml|dat|qti|xsd|dtd|css)$|course_settings\//i.test(one));
  if (unread[0]) notes.push(createNote("part", 0, unread.length, unread[0]));
  return lessons;
}
