// Loads a class with its runs and its list of students, and saves changes to that list.
//
// A list is built only from all of its class's runs. One from some would lack merges and codes, and
// would be the next list's base. Until then a run does without (records/awaiting.py).

/* oxlint-disable no-await-in-loop -- one file or message at a time keeps the page responsive */

import { computed } from "@preact/signals";
import { newCode } from "/lib/codes.js";
import { explain, t } from "/lib/words.js";
import { joinCodes } from "../rules/codes";
import { normalizeName } from "../rules/roll";
import { matchName } from "../rules/matching";
import { hasOtherPhone } from "../rules/phones";
import type { StudentList } from "../rules/roll";
import { connection, lesson, send, state } from "../model/server";
import { waitUntil } from "../ui/wait-until";
import { sendAddress } from "./address";
import { isAwaitingList, matchRoll } from "./awaited-list";
import { buildList, findListChanges, omitGradebook, stampEdit } from "./list";
import type { ListEdit } from "./list";
import { describeRun, listPastRuns, loadRun, unsealChange } from "./runs";
import type { RunSummary } from "./runs";

/** This many students fit into one message, both sealed and plain. */
const STUDENTS_PER_MESSAGE = 25;
/** A list follows from the class's runs and edits, so sending it is not the teacher's work. */
const PUT_BY_ITSELF = "automatic:put_students";

export interface UnreadLesson {
  run: RunSummary;
  reason: string;
}

/** Says that a class's list or table is wanted while some of its lessons cannot be read. */
export class MissingLessonsError extends Error {
  lessons: UnreadLesson[];

  constructor(lessons: UnreadLesson[]) {
    super(describeUnread(lessons));
    this.lessons = lessons;
  }
}

/** Returns a short text on the lessons that cannot be read, however many they are. */
export function describeUnread(lessons: UnreadLesson[]): string {
  const reasons = new Set(lessons.map(({ reason }) => reason));
  return [t("lessonsMissing", lessons.length), ...reasons, t("filesComeBack")].join(" ");
}

export interface LoadedClass {
  /** Empty for a class that is only a name so far. */
  id: string;
  name: string;
  /** While a lesson is unread it is empty, unless the run in progress has had it all along. */
  list: StudentList;
  /** The oldest first. */
  runs: ArchivedRun[];
  edits: ListEdit[];
  codesRequired: boolean;
  unread: UnreadLesson[];
  /** The same in words, a line for each lesson. */
  problems: string[];
}

const archive = computed(() => state.value._archive);
const paused = computed(() => state.value._paused);
const classes = computed(() => state.value._classes);
const currentClass = computed(() => state.value.run._class);
const currentName = computed(() => state.value.run._name);

/** The runs that are not in progress, the latest first. A vote does not change this signal. */
export const pastRuns = computed(() =>
  listPastRuns({ ...state.peek(), _archive: archive.value, _paused: paused.value }),
);

/** The names of all classes, the latest first. */
export const classNames = computed(() => {
  const all = [{ name: currentName.value }, ...pastRuns.value, ...Object.values(classes.value)];
  const spellings = new Map<string, string>();
  for (const { name } of all)
    if (normalizeName(name) && !spellings.has(normalizeName(name)))
      spellings.set(normalizeName(name), name);
  return [...spellings.values()];
});

export const isInProgress = (name: string): boolean =>
  normalizeName(name) === normalizeName(currentName.value);

export const lacksList = computed(() => {
  const edits = classes.value[currentClass.value]?.edits.length ?? 0;
  return !!normalizeName(currentName.value) && lesson.value.names._listed?.edits !== edits;
});

/** Returns the id of the class that has a name. */
export const findClassId = (name: string): string | undefined =>
  Object.entries(classes.peek()).find(
    ([, one]) => normalizeName(one.name) === normalizeName(name),
  )?.[0];

const getSortDate = ({ id, date }: Run): number =>
  date ?? (id === state.peek().run.id ? Infinity : 0);

/**
 * Loads a class's runs and builds its list. A class without a name has only the run in progress.
 */
export async function loadClass(
  name: string,
  onProgress?: (done: number, all: number) => void,
): Promise<LoadedClass> {
  const id = findClassId(name) ?? "";
  const wanted = pastRuns.peek().filter(({ class_id }) => class_id === id);
  const runs: ArchivedRun[] = [];
  const unread: UnreadLesson[] = [];
  for (const [done, listed] of wanted.entries()) {
    onProgress?.(done, wanted.length);
    try {
      runs.unshift(await loadRun(listed.id));
    } catch (error) {
      if (!connection.status().bridges.length) throw error;
      unread.push({ run: listed, reason: explain(error) });
    }
  }
  const { edits: sealedEdits = [], codes_required: codesRequired = false } =
    classes.peek()[id] ?? {};
  const edits: ListEdit[] = [];
  for (const sealed of sealedEdits) edits.push(await unsealChange(sealed));
  if (isInProgress(name)) runs.push(await loadRun(state.peek().run.id));
  runs.sort((a, b) => getSortDate(a) - getSortDate(b));
  const problems = unread.map(({ run, reason }) => `${describeRun(run)}: ${reason}`);
  const group = { id, name, list: {}, runs, edits, codesRequired, unread, problems };
  if (!hasList(group)) return group;
  if (unread.length) {
    const own = runs.filter((run) => run.id === state.peek().run.id);
    return { ...group, list: buildList(own, edits) };
  }
  const awaiting = runs.find(isUnmatched);
  if (!awaiting) return { ...group, list: buildList(runs, edits) };
  await matchStudents(group, awaiting);
  return loadClass(name);
}

/** Whether a class's list is known: no lesson is unread, or the run in progress has the list. */
export const hasList = ({ name, unread }: LoadedClass): boolean =>
  unread.length === 0 || (isInProgress(name) && !!lesson.peek().names._listed);

const isUnmatched = ({ id, names }: Run): boolean => isAwaitingList(id) && !names._listed;

/** Saves who in the list the students of a run are that had to do without it. */
async function matchStudents(group: LoadedClass, run: ArchivedRun): Promise<void> {
  const others = group.runs.filter((one) => !isUnmatched(one));
  const history = [...others.map(({ names }) => names._students ?? {}), ...group.edits];
  const list = buildList(others, group.edits);
  const { ids, added } = matchRoll(run, list, history);
  // An interruption leaves at most students without a lesson, whom the next try finds.
  await editClass({ ...group, list }, added);
  const { run: current, _paused } = state.peek();
  const isInState = [current, ...Object.values(_paused)].some(({ id }) => id === run.id);
  const filed = { from: run.class_id, ids };
  const content = isInState ? { ids } : { sealed: await connection.seal({ filed }) };
  await send("automatic:match_students", { run_id: run.id, ...content });
  await waitUntil(() => !isAwaitingList(run.id));
}

function splitEdit(edit: ListEdit): ListEdit[] {
  const all = Object.entries(edit);
  return Array.from({ length: Math.ceil(all.length / STUDENTS_PER_MESSAGE) }, (_, at) =>
    Object.fromEntries(all.slice(at * STUDENTS_PER_MESSAGE, (at + 1) * STUDENTS_PER_MESSAGE)),
  );
}

/** Gives the run in progress its class's list. The phones of other classes must be gone by then. */
export async function sendList(): Promise<void> {
  const { id: run, _name: name } = state.peek().run;
  if (!normalizeName(name)) return;
  const { list, runs, edits, unread } = await loadClass(name);
  if (!isInProgress(name)) return;
  if (unread.length) {
    if (!isAwaitingList(run)) await send("automatic:await_list", { run });
    throw new MissingLessonsError(unread);
  }
  const isFirst = !lesson.peek().names._listed;
  if (isFirst) await sendAddress(run);
  for (const changes of splitEdit(findListChanges(list, joinCodes(lesson.peek().names))))
    await send(PUT_BY_ITSELF, { run, changes });
  await send(PUT_BY_ITSELF, { run, changes: {}, edits: edits.length });
  const codes = createMissingCodes(list);
  await sendEditToRun(run, name, codes, PUT_BY_ITSELF);
  // A further try on a state that lags would give the same students other codes.
  const count = edits.length + splitEdit(codes).length;
  await waitUntil(() => {
    if (state.value.run.id !== run || currentName.value !== name) return true;
    const stored = classes.value[currentClass.value]?.edits.length ?? 0;
    return !!lesson.value.names._listed && stored >= count;
  });
  if (!isFirst) return;
  const listed = buildList(
    runs.filter(({ id }) => id !== run),
    edits,
  );
  await sendEditToRun(run, name, placeEarlyArrivals(listed, lesson.peek().names), PUT_BY_ITSELF);
}

/**
 * Returns the edit for those who typed a name before the run had its list, and whom that lacks. The
 * server would have matched them, or pointed them out.
 */
function placeEarlyArrivals(listed: StudentList, names: Names): ListEdit {
  const { _seats = {}, _students = {}, _sitting } = names;
  const edit: ListEdit = {};
  if (Object.values(listed).every(({ deleted }) => deleted)) return edit;
  const seated = new Set(
    Object.values(_seats).flatMap(({ student, late }) => (late ? [] : student)),
  );
  // Those in a reopened run have belonged to the class, and keep the lessons that count for them.
  const since = _sitting ? {} : { enrolled: state.peek().run._date ?? connection.time() };
  for (const id of seated) {
    if (id in listed) continue;
    const into = matchName(listed, _students[id]?.name ?? "");
    const devices = Object.keys(_seats).filter((device) => _seats[device]?.student === id);
    const isFree =
      into && !seated.has(into) && !devices.some((device) => hasOtherPhone(names, into, device));
    edit[id] = isFree ? { into } : { unlisted: true, ...since };
  }
  return edit;
}

/** Returns an edit that gives a personal code to everybody who has none. */
export function createMissingCodes(list: StudentList): ListEdit {
  const ids = Object.keys(list).filter((id) => !list[id]?.code && !list[id]?.deleted);
  return Object.fromEntries(ids.map((id) => [id, { code: newCode() }]));
}

/** Saves an edit that the teacher makes now to a class's list. */
export async function editClass(group: LoadedClass, edit: ListEdit): Promise<void> {
  if (!hasList(group)) throw new MissingLessonsError(group.unread);
  await saveEdit(group, stampEdit(edit, group.edits, connection.time()));
}

/** Saves an edit that may add students. They belong to the class from its lesson under way on. */
export function enrolStudents(group: LoadedClass, edit: ListEdit): Promise<void> {
  const { _date, finale } = state.peek().run;
  const isUnderWay = isInProgress(group.name) && !finale;
  const enrolled = (isUnderWay ? _date : null) ?? connection.time();
  const stamped = Object.entries(edit).map(
    ([id, change]) =>
      [id, id in group.list ? change : Object.assign({ enrolled }, change)] as const,
  );
  return editClass(group, Object.fromEntries(stamped));
}

/**
 * Saves an edit to a class's list. The names stay sealed, unless the run in progress has this
 * class's list anyway.
 */
export async function saveEdit(
  { name, list }: Pick<LoadedClass, "name" | "list">,
  edit: ListEdit,
): Promise<void> {
  const { _listed, _students = {} } = lesson.peek().names;
  if (isInProgress(name) && (_listed || !normalizeName(name))) {
    // Whoever came before the list has no entry in the run yet.
    const ids = Object.entries(edit).flatMap(([id, { into }]) => (into ? [id, into] : id));
    const whole = ids.map(
      (id) => [id, Object.assign({}, _students[id]?.name ? {} : list[id], edit[id])] as const,
    );
    return sendEditToRun(state.peek().run.id, name, Object.fromEntries(whole));
  }
  if (!normalizeName(name)) throw new Error(t("unknown_run"));
  for (const part of splitEdit(edit))
    await send("edit_class", { name, sealed: await connection.seal(part) });
}

async function sendEditToRun(
  run: string,
  name: string,
  edit: ListEdit,
  type = "put_students",
): Promise<void> {
  for (const changes of splitEdit(edit)) {
    await send(type, {
      run,
      changes: Object.fromEntries(
        Object.entries(changes).map(([id, change]) => [id, omitGradebook(change)]),
      ),
      sealed: normalizeName(name) ? await connection.seal(changes) : null,
    });
  }
}
