// A term as JSON documents: one with its classes, and one for each lesson and each run.
// docs/reference/lesson-files.md describes them.

/* oxlint-disable no-await-in-loop -- only one file at a time is in memory */

import * as v from "valibot";
import { toSavedVerdict } from "../model/verdict-codes";
import { ARCHIVED_RUNS, LESSONS, TITLE_CHARS } from "../rules/generated";
import type { ClassDocument, Collection, ReportProgress, RunDocument } from "./collection";
import { checkDocument, describePlace } from "./container";
import type { ContainerReader, ContainerWriter } from "./container";
import { FileProblem } from "./file-problem";
import { readLesson, writeLesson } from "./lesson-file";
import { Id, limitList, limitText, requireText } from "./question-entry";
import { mapTo, readRun, StudentEntry, writeRun } from "./run-entry";

const ClassEntry = v.strictObject({
  id: Id,
  name: requireText(TITLE_CHARS),
  changedAt: v.number(),
  codesRequired: v.boolean(),
  list: mapTo(StudentEntry),
});
const TermEntry = v.strictObject({
  classes: limitList(ClassEntry, 1000),
  lessons: limitList(limitText(200), Math.max(2000, LESSONS)),
  runs: limitList(limitText(200), Math.max(10_000, ARCHIVED_RUNS)),
});

/**
 * The runs' verdicts, by their ids. They are not inside the runs, whose further members are stored
 * and written out again, even after changes that nobody has checked.
 */
const VERDICTS_PATH = "ftweb-verdicts.json";

async function readVerdicts(reader: ContainerReader, runs: RunDocument[]): Promise<void> {
  if (!reader.hasMember(VERDICTS_PATH)) return;
  const document = await reader.readDocument(VERDICTS_PATH);
  const codes = new Map(Object.entries(checkDocument(mapTo(v.string()), document, VERDICTS_PATH)));
  for (const one of runs) one.verdict = toSavedVerdict(codes.get(one.run.id));
}

/** Throws if a list of a document has the same id twice. */
function checkUnique(ids: string[], path: string, list: string): void {
  const seen = new Set<string>();
  const at = ids.findIndex((id) => seen.size === seen.add(id).size);
  if (at >= 0) throw new FileProblem("packTwice", describePlace(path, list, at));
}

/** Reads a term's documents, and checks their files. `path` is the main document's. */
export async function readTerm(
  reader: ContainerReader,
  document: unknown,
  path: string,
): Promise<Pick<Collection, "lessons" | "classes" | "runs">> {
  const entry = checkDocument(TermEntry, document, path);
  const classes = entry.classes as ClassDocument[];
  const classIds = classes.map(({ id }) => id);
  checkUnique(classIds, path, "classes");
  const [lessons, runs]: [Collection["lessons"], RunDocument[]] = [[], []];
  for (const own of entry.lessons)
    lessons.push(await readLesson(reader, await reader.readDocument(own), own));
  for (const own of entry.runs) {
    const read = await readRun(reader, await reader.readDocument(own), own);
    if (read.run.name.trim() && !classIds.includes(read.run.class_id))
      throw new FileProblem("packWrongValue", describePlace(own, "run", "class_id"));
    runs.push(read);
  }
  checkUnique(
    lessons.map(({ id }) => id),
    path,
    "lessons",
  );
  checkUnique(
    runs.map(({ run }) => run.id),
    path,
    "runs",
  );
  await readVerdicts(reader, runs);
  return { lessons, classes, runs };
}

/** Writes a term's lessons and runs, and returns its main document. */
export async function writeTerm(
  writer: ContainerWriter,
  term: Collection,
  report: ReportProgress,
): Promise<object> {
  const [lessons, runs]: [string[], string[]] = [[], []];
  const all = term.lessons.length + term.runs.length;
  for (const lesson of term.lessons) {
    report(lessons.length / all);
    const path = `ftweb-lessons/${lessons.length + 1}.json`;
    await writer.addDocument(path, await writeLesson(writer, lesson));
    lessons.push(path);
  }
  for (const run of term.runs) {
    report((lessons.length + runs.length) / all);
    const path = `ftweb-runs/${runs.length + 1}.json`;
    await writer.addDocument(path, await writeRun(writer, run), 0);
    runs.push(path);
  }
  const verdicts = term.runs.map(({ run, verdict }) => [run.id, toSavedVerdict(verdict)] as const);
  if (verdicts.some(([, verdict]) => verdict))
    await writer.addDocument(VERDICTS_PATH, Object.fromEntries(verdicts));
  const classes = term.classes.map(({ id, name, changedAt, codesRequired, list }) => ({
    id,
    name,
    changedAt,
    codesRequired,
    list,
  }));
  return { classes, lessons, runs };
}
