// Reads an app's state as a collection: this laptop's, or that of a backup.

/* oxlint-disable no-await-in-loop -- one file at a time keeps the page responsive */

import type { Manifest } from "/ftweb/files.js";
import type { Verdicts } from "/ftweb/verdicts.js";
import { explain } from "/lib/words.js";
import { matchRoll } from "../classes/awaited-list";
import { buildList, listEditTimes } from "../classes/list";
import type { ListEdit } from "../classes/list";
import { removeMine } from "../classes/reopen-parts";
import { describeRun, findRunInState, hasBegun, ownReader, readArchivedRun } from "../classes/runs";
import type { ArchiveReader } from "../classes/runs";
import { applyAmendment } from "../model/amendments";
import { numberQuestions } from "../model/rounds";
import { state } from "../model/server";
import { readStoredFile } from "../model/stored-files";
import { findVerdict } from "../model/verdict-codes";
import { loadWithVerdicts } from "../model/verdicts";
import type {
  ClassDocument,
  Collection,
  LessonDocument,
  ReportProgress,
  RunDocument,
} from "../formats/collection";

/** The state of a backup, with the means to read what it names. */
export interface SavedData extends Pick<Collection, "open" | "read"> {
  state: VotingState;
  verdicts?: Verdicts;
}

/** Which of this laptop's things to collect. A run's class comes along. */
export interface Selection {
  lessonIds?: string[];
  runIds?: string[];
  classIds?: string[];
}

/** A run as the state lists it. */
export type RunLabel = Pick<ArchivedRun, "id" | "title" | "name" | "class_id" | "date">;

export function describeLesson(now: VotingState, id: string): LessonDocument | undefined {
  const lesson = now.lessons[id];
  if (!lesson) return undefined;
  const { _title, _decks = {}, _files = {}, _handouts = [], _on_phones = false } = lesson;
  const prepared = lesson._order.flatMap((one) => {
    const question = now._questions[one];
    return question && !question.quick ? [[one, question] as const] : [];
  });
  const [_order, questions] = [prepared.map(([one]) => one), Object.fromEntries(prepared)];
  const versions = lesson._versions?.match(/.{6}/g) ?? [];
  const material = { _decks, _files, _handouts, _on_phones };
  return { id, _title, _order, ...material, versions, edits: lesson._edits ?? {}, questions };
}

export const isEmptyLesson = ({ _title, _order, _handouts }: LessonDocument): boolean =>
  !_title && _order.length === 0 && !_handouts?.length;

/** Returns the runs that are in progress or paused, by their ids, as an archive would have them. */
function findUnfinishedRuns(now: VotingState): Map<string, ArchivedRun> {
  const runs = [now.lesson, ...Object.keys(now._paused)].flatMap(
    (id) => findRunInState(now, id) ?? [],
  );
  return new Map(runs.map((run) => [run.id, finishRun(removeMine(run), now._questions)]));
}

function finishRun(run: ArchivedRun, questions: Record<string, Question>): ArchivedRun {
  for (const poll of Object.values(run.polls)) {
    poll.status = "closed";
    Reflect.deleteProperty(poll, "_job");
  }
  const order = run.order.filter((id) => id in run.polls);
  const numbers = Object.entries(numberQuestions(run.order, questions)).filter(
    ([id]) => run.polls[id] && !run.polls[id].first,
  );
  const hasGaps = numbers.some(([, number]) => number > numbers.length);
  // What its students have from earlier sittings belongs to those, where erasing finds it.
  const { earlier: _, ...roll } = run.names;
  const names = { ...roll, _partial: true as const };
  return { ...run, order, names, ...(hasGaps && { numbers: Object.fromEntries(numbers) }) };
}

/** Lists every run of a state, and says whether it has results. The others have only a list. */
export function listRunLabels(now: VotingState): (RunLabel & { isUsed: boolean })[] {
  const unfinished = findUnfinishedRuns(now);
  const archived = Object.entries(now._archive).flatMap(([id, { about }]) =>
    about.unused ? [] : Object.assign({ id, isUsed: true }, about),
  );
  const others = Array.from(unfinished.values(), (run) => {
    const isUsed = Object.keys({ ...run.polls, ...run.names._of }).length > 0;
    return { ...run, isUsed: run.id === now.run.id ? hasBegun(now) : isUsed };
  });
  return [...archived, ...others];
}

/** Reads an archived run, with its corrections beside it. */
export async function readRun(
  now: VotingState,
  id: string,
  reader: ArchiveReader,
): Promise<RunDocument> {
  const item = now._archive[id] as ArchiveItem;
  const { corrections = {}, corrected_at = {} } = item.about;
  const dated = Object.entries(corrections).map(
    ([poll, sealed]) => [poll, { sealed, at: corrected_at[poll] ?? 0 }] as const,
  );
  return { run: await readArchivedRun(id, item, reader), corrections: Object.fromEntries(dated) };
}

/**
 * Matches the runs that were held without the list, as `loadClass` would on their laptop. Returns the
 * edits that add their new students.
 */
function matchAwaiting(runs: Run[], edits: ListEdit[], awaiting: string[] = []): ListEdit[] {
  const unmatched = runs.filter(({ id, names }) => awaiting.includes(id) && !names._listed);
  const [others, added] = [runs.filter((run) => !unmatched.includes(run)), [] as ListEdit[]];
  for (const run of unmatched) {
    const all = [...edits, ...added];
    const history = [...others.map(({ names }) => names._students ?? {}), ...all];
    const matching = matchRoll(run, buildList(others, all), history);
    run.names = applyAmendment(run.names, { filed: { from: run.class_id, ids: matching.ids } });
    others.push(run);
    added.push(matching.added);
  }
  return added;
}

async function readClass(
  now: VotingState,
  id: string,
  runs: Run[],
  reader: ArchiveReader,
): Promise<ClassDocument> {
  const entry = now._classes[id] as SchoolClass;
  const edits = (await Promise.all(entry.edits.map((one) => reader.open(one)))) as ListEdit[];
  const inOrder = [...runs].sort((a, b) => (a.date ?? 0) - (b.date ?? 0));
  edits.push(...matchAwaiting(inOrder, edits, now._awaiting));
  const times = listEditTimes(edits);
  const students = Object.entries(buildList(inOrder, edits)).map(
    ([key, student]) => [key, Object.assign({}, student, { changed: times[key] ?? {} })] as const,
  );
  const { name, changed_at: changedAt = 0, codes_required: codesRequired = false } = entry;
  return { id, name, changedAt, codesRequired, list: Object.fromEntries(students) };
}

/**
 * Reads the chosen classes and runs. A class with a run that cannot be read is left out, with its
 * other runs, since its list would be wrong.
 */
async function collectResults(
  now: VotingState,
  { runIds = [], classIds = [] }: Selection,
  reader: ArchiveReader,
  report?: ReportProgress,
): Promise<Pick<Collection, "classes" | "runs" | "problems">> {
  const [labels, unfinished] = [listRunLabels(now), findUnfinishedRuns(now)];
  const chosen = new Set(runIds);
  const wanted = new Set(classIds);
  for (const { id, class_id } of labels) if (chosen.has(id)) wanted.add(class_id);
  for (const id of wanted) if (!now._classes[id]) wanted.delete(id);
  const needed = labels.filter(({ id, class_id }) => chosen.has(id) || wanted.has(class_id));
  const [read, problems, broken] = [[] as RunDocument[], [] as string[], new Set<string>()];
  for (const [done, label] of needed.entries()) {
    report?.(done / needed.length);
    const run = unfinished.get(label.id);
    try {
      read.push(run ? { run, corrections: {} } : await readRun(now, label.id, reader));
    } catch (error) {
      problems.push(`${describeRun(label)}: ${explain(error)}`);
      if (wanted.has(label.class_id)) broken.add(label.class_id);
    }
  }
  const classes: ClassDocument[] = [];
  for (const id of Object.keys(now._classes)) {
    if (!wanted.has(id) || broken.has(id)) continue;
    const runs = read.flatMap(({ run }) => (run.class_id === id ? run : []));
    classes.push(await readClass(now, id, runs, reader));
  }
  const used = new Set(labels.flatMap(({ id, isUsed }) => (isUsed && chosen.has(id) ? id : [])));
  const runs = read.filter(({ run }) => used.has(run.id) && !broken.has(run.class_id));
  return { classes, runs, problems };
}

const collectLessons = (now: VotingState, ids: string[]): LessonDocument[] =>
  ids.flatMap((id) => describeLesson(now, id) ?? []);

const attachVerdicts = (runs: RunDocument[], verdicts: Verdicts | null): RunDocument[] =>
  runs.map((one) => ({ ...one, verdict: findVerdict(verdicts, one.run.id) }));

/** Reads all that a backup has. */
export async function collectBackup(
  backup: SavedData,
  report?: ReportProgress,
): Promise<Collection> {
  const now = backup.state;
  const open = (sealed: string): Promise<unknown> => backup.open(sealed);
  // A laptop that has rescued a class lacks the earlier files, which this one may have.
  const read = (file: Manifest): Promise<Blob> =>
    backup
      .read(file)
      .catch((error: unknown) => readStoredFile(file).catch(() => Promise.reject(error)));
  const openFile = async (file: Manifest): Promise<unknown> =>
    open(await (await read(file)).text());
  const everything = {
    runIds: listRunLabels(now).map(({ id }) => id),
    classIds: Object.keys(now._classes),
  };
  const finished = Object.keys(now.lessons).filter((id) => !now.lessons[id]?._unfinished);
  const lessons = collectLessons(now, finished).filter((one) => !isEmptyLesson(one));
  const results = await collectResults(now, everything, { open, openFile }, report);
  const runs = attachVerdicts(results.runs, backup.verdicts ?? {});
  return { lessons, ...results, runs, isDeliberate: false, open, read };
}

/** Reads some of this laptop's lessons, classes and runs. */
export async function collectOwn(chosen: Selection, report?: ReportProgress): Promise<Collection> {
  const now = state.peek();
  const collect = (): ReturnType<typeof collectResults> =>
    collectResults(now, chosen, ownReader, report);
  const [results, verdicts] = chosen.runIds?.length
    ? await loadWithVerdicts(collect)
    : [await collect(), {}];
  return {
    lessons: collectLessons(now, chosen.lessonIds ?? []),
    ...results,
    runs: attachVerdicts(results.runs, verdicts),
    isDeliberate: true,
    open: (sealed) => ownReader.open(sealed),
    read: readStoredFile,
  };
}
