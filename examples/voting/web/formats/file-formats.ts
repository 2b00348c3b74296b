// Tells lesson files, term files and backups apart, and reads and writes the first two. This is a
// bundle of its own, which the page loads when it first meets such a file.

import * as v from "valibot";
import type { Collection, ReportProgress } from "./collection";
import { checkDocument, ContainerReader, ContainerWriter, FORMAT_VERSION } from "./container";
import type { ReadOptions } from "./container";
import { readEdits, writeEdits } from "./edits-file";
import { FileProblem } from "./file-problem";
import { readLesson, writeLesson } from "./lesson-file";
import { readTerm, writeTerm } from "./term-file";
import { listMembers } from "./zip";

export type FileKind = "lesson" | "term";

/** The main document, at the top of the zip or in its one folder. */
const MAIN_DOCUMENT = /^([^/]+\/)?ftweb-(lesson|term)\.json$/;
/** How the first member of a file that was saved here is named. */
const FIRST_MEMBER = /ftweb-(lesson\.json|term\.json|files\/|lessons\/|runs\/)/;

/** Resolves to a file's collection, to "backup", or to undefined if the file is none of ours. */
export async function readFile(
  file: File,
  options: ReadOptions,
): Promise<Collection | "backup" | undefined> {
  const members = await listMembers(file);
  if (members?.some(({ name }) => name === "ftweb-backup.json")) return "backup";
  const [main, another] = members?.filter(({ name }) => MAIN_DOCUMENT.test(name)) ?? [];
  if (!members || !main) return explainOtherFile(file, !!members);
  if (another) throw new FileProblem("packSeveral");
  const [, folder = "", kind] = MAIN_DOCUMENT.exec(main.name) ?? [];
  const [reader, path] = [
    new ContainerReader(file, members, folder, options),
    `ftweb-${kind}.json`,
  ];
  const Header = v.looseObject({
    format: v.literal(`ftweb-${kind}`),
    version: v.pipe(v.number(), v.integer(), v.minValue(1)),
  });
  const {
    format: _,
    version,
    ...body
  } = checkDocument(Header, await reader.readDocument(path), path);
  if (version > FORMAT_VERSION) throw new FileProblem("packTooNew", version, FORMAT_VERSION);
  const documents =
    kind === "term"
      ? await readTerm(reader, body, path)
      : { lessons: [await readLesson(reader, body, path)], classes: [], runs: [] };
  await readEdits(reader, documents.lessons);
  return reader.toCollection(documents);
}

/** Deals with a file that has no main document. It rejects if the file was meant to have one. */
async function explainOtherFile(file: File, isZip: boolean): Promise<"backup" | undefined> {
  const head = await file.slice(0, 120).text();
  if (!isZip && /^ftweb.backup/i.test(file.name)) return "backup";
  if (!isZip && head.includes("ftweb-backup.json")) throw new FileProblem("packCutOff");
  if (!isZip && FIRST_MEMBER.test(head)) throw new FileProblem("packCutOff");
  if (FIRST_MEMBER.test(head) || /\.ftweb-(lesson|term)$/i.test(file.name))
    throw new FileProblem("packForeign");
  return undefined;
}

/** Writes a collection as a file, and reads that again: no file is saved that would be refused. */
export async function writeFile(
  kind: FileKind,
  collection: Collection,
  report?: ReportProgress,
): Promise<Blob> {
  // The file would call such a run unchecked for good, and so would each copy that it is added to.
  if (collection.runs.some(({ verdict }) => verdict === "pending" || verdict === "away"))
    throw new FileProblem("checkTryAgain");
  const [writer, [lesson]] = [new ContainerWriter(collection), collection.lessons];
  const body =
    kind === "term"
      ? await writeTerm(writer, collection, (done) => report?.(done * 0.7))
      : lesson && (await writeLesson(writer, lesson));
  const format = `ftweb-${kind}`;
  await writer.addDocument(`${format}.json`, { format, version: FORMAT_VERSION, ...body });
  await writeEdits(writer, collection.lessons);
  const written = writer.finish();
  await readFile(new File([written], `new.${format}`), {
    secret: "",
    report: (done) => report?.(0.7 + done * 0.3),
  });
  return written;
}
