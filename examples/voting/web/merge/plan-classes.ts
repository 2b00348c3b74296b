// Decides which class here each class of a collection is, and what its list gains.

import { createIdFinder, normalizeName } from "../rules/roll";
import { foldName } from "../rules/matching";
import type { StudentList } from "../rules/roll";
import { collectOwn, listRunLabels } from "./collect";
import type { ClassDocument, Collection, Relation, ReportProgress } from "../formats/collection";
import { findFreeLabel, getRunKey, groupBy, removeNumber } from "./ids";
import { EARLIEST_TIME, joinLists } from "./join-lists";
import type { JoinedList } from "./join-lists";

export interface ClassPlan extends JoinedList {
  theirs: ClassDocument;
  own: ClassDocument | undefined;
  relation: Relation | "same";
  /** The class as it will be here. */
  entry: Omit<ClassDocument, "list">;
}

/** Two lists of this length that have nobody in common are two classes, whatever their names. */
const TELLING_LENGTH = 5;

interface Pair {
  theirs: ClassDocument;
  own: ClassDocument;
  /** Whether they were once one, and not only have the same name. */
  areRelated: boolean;
  score: number;
}

const listLiving = (list: StudentList): Student[] =>
  Object.values(list).filter(({ deleted }) => !deleted);

const haveSameName = (one: string, other: string): boolean =>
  normalizeName(removeNumber(one)) === normalizeName(removeNumber(other));

/** Returns the class of each run here, by the run's key. */
const findFilings = (now: VotingState): Map<string, string> =>
  new Map(listRunLabels(now).map((run) => [getRunKey(run), run.class_id]));

function ratePair(theirs: ClassDocument, own: ClassDocument, sharesRun: boolean): Pair {
  const [mine, others] = [listLiving(own.list), listLiving(theirs.list)];
  const codes = new Set(mine.map(({ code }) => code));
  const sharesCode = others.some(({ code }) => code && codes.has(code));
  const names = new Set(mine.map(({ name }) => foldName(name)));
  const shared = others.filter(({ name }) => names.has(foldName(name))).length;
  const shortest = Math.min(mine.length, others.length);
  const areStrangers = shortest >= TELLING_LENGTH && shared < shortest / TELLING_LENGTH;
  const isNamesake = normalizeName(own.name) === normalizeName(theirs.name) && !areStrangers;
  const isContinued = own.id === theirs.id && sharesRun;
  const isNumbered = haveSameName(own.name, theirs.name) && sharesRun;
  const score = 4 * Number(sharesCode) + 2 * Number(isContinued) + Number(isNamesake || isNumbered);
  return { theirs, own, areRelated: sharesCode || sharesRun, score };
}

/** Returns the ids of the students who have a part in some runs, and of those they are merged into. */
function listParticipants(runs: Run[], list: StudentList): Set<string> {
  const ids = new Set(
    runs.flatMap(({ names }) => {
      const { owners = {}, marks = {} } = names._amendments ?? {};
      const seated = Object.values(names._seats ?? {}).map(({ student }) => student);
      const find = createIdFinder(names, list);
      return [...seated, ...Object.values(owners), ...Object.keys(marks)].map((id) =>
        find(id ?? ""),
      );
    }),
  );
  for (const id of ids) if (list[id]?.into) ids.add(list[id].into);
  return ids;
}

/**
 * Leaves those out of an edit who have only put themselves on the list, in runs that are deleted
 * here or filed under another class. If such a run is added, its seats bring them along.
 */
function omitStrays(joined: JoinedList, { theirs, own }: Pair, staying: Run[], gone: Run[]): void {
  const needed = listParticipants(staying, theirs.list);
  for (const there of listParticipants(gone, theirs.list)) {
    const [here = "", student] = [joined.ids.get(there), theirs.list[there]];
    const isTeachers = Object.values(student?.changed ?? {}).some((at) => at > EARLIEST_TIME);
    const isTarget = Object.values(joined.list).some(({ into }) => into === here);
    if (needed.has(there) || here in own.list || isTeachers || isTarget) continue;
    Reflect.deleteProperty(joined.edit, here);
    Reflect.deleteProperty(joined.list, here);
  }
}

/** Pairs the classes of a collection with those here, and leaves out those that cannot be read. */
async function pairClasses(
  now: VotingState,
  { classes, runs }: Collection,
  report: ReportProgress,
): Promise<{ pairs: Map<ClassDocument, Pair | undefined>; problems: string[] }> {
  const filed = findFilings(now);
  const links = new Set(runs.map(({ run }) => `${run.class_id} ${filed.get(getRunKey(run))}`));
  const sharesRun = (theirs: ClassDocument, id: string): boolean => links.has(`${theirs.id} ${id}`);
  const listCandidates = (theirs: ClassDocument): string[] =>
    Object.entries(now._classes).flatMap(([id, { name }]) =>
      id === theirs.id || haveSameName(name, theirs.name) || sharesRun(theirs, id) ? id : [],
    );
  const loaded = await collectOwn({ classIds: classes.flatMap(listCandidates) }, report);
  const readable = new Map(loaded.classes.map((one) => [one.id, one]));
  const usable = classes.filter((one) => listCandidates(one).every((id) => readable.has(id)));
  const rated = usable.flatMap((theirs) =>
    listCandidates(theirs).map((id) =>
      ratePair(theirs, readable.get(id) as ClassDocument, sharesRun(theirs, id)),
    ),
  );
  const pairs = new Map<ClassDocument, Pair | undefined>(usable.map((one) => [one, undefined]));
  for (const pair of rated.sort((a, b) => b.score - a.score))
    if (pair.score && !pairs.get(pair.theirs) && readable.delete(pair.own.id))
      pairs.set(pair.theirs, pair);
  return { pairs, problems: loaded.problems };
}

/** Returns the entry that a class will have here. `names` has those of all classes, by their ids. */
function planEntry(
  theirs: ClassDocument,
  own: ClassDocument | undefined,
  names: Map<string, string>,
): ClassPlan["entry"] {
  let id = own?.id ?? theirs.id;
  if (!own) while (names.has(id)) id += "x";
  const isTaken = (name: string): boolean =>
    [...names].some(([key, one]) => key !== id && normalizeName(one) === normalizeName(name));
  const isLater = !own || theirs.changedAt > own.changedAt;
  const { changedAt, codesRequired, name: wanted } = isLater ? theirs : own;
  const name = own && isTaken(wanted) ? own.name : findFreeLabel(wanted, isTaken);
  names.set(id, name);
  return { id, name, changedAt, codesRequired };
}

/** Puts each class after one whose renaming may free its name, as when all move up a year. */
function orderByFreedNames(
  pairs: Map<ClassDocument, Pair | undefined>,
): [ClassDocument, Pair | undefined][] {
  const left = [...pairs].sort(([, a], [, b]) => Number(!a) - Number(!b));
  const isFree = ([theirs]: (typeof left)[number]): boolean =>
    !left.some(
      ([other, pair]) => other !== theirs && pair && haveSameName(pair.own.name, theirs.name),
    );
  const ordered: typeof left = [];
  while (left.length > 0) ordered.push(...left.splice(Math.max(0, left.findIndex(isFree)), 1));
  return ordered;
}

export async function planClasses(
  now: VotingState,
  collection: Collection,
  report: ReportProgress,
): Promise<{ plans: ClassPlan[]; problems: string[] }> {
  const { pairs, problems } = await pairClasses(now, collection, report);
  const deleted = new Set(now._deleted);
  const filed = findFilings(now);
  const runsOf = groupBy(
    collection.runs.map(({ run }) => run),
    ({ class_id }) => class_id,
  );
  const names = new Map(Object.entries(now._classes).map(([id, { name }]) => [id, name]));
  const plans = orderByFreedNames(pairs).map(([theirs, pair]): ClassPlan => {
    const [own, runs] = [pair?.own, runsOf.get(theirs.id) ?? []];
    const isGone = (key: string): boolean =>
      filed.has(key) ? filed.get(key) !== own?.id : deleted.has(key);
    const gone = runs.filter((run) => isGone(getRunKey(run)));
    const staying = runs.filter((run) => !isGone(getRunKey(run)));
    const unknown = staying.filter((run) => !filed.has(getRunKey(run)));
    const needed = listParticipants(unknown, theirs.list);
    const erasedAt = now._classes[own?.id ?? ""]?.erased_at;
    const isWanted = (id: string, { changed = {} }: Student): boolean =>
      erasedAt === undefined || needed.has(id) || (changed["name"] ?? 0) > erasedAt;
    const known = staying.filter((run) => filed.has(getRunKey(run)));
    const kinship = {
      areRelated: !!pair?.areRelated,
      shared: listParticipants(known, theirs.list),
    };
    const joined = joinLists(own?.list ?? {}, theirs.list, kinship, isWanted);
    if (pair) omitStrays(joined, pair, staying, gone);
    const entry = planEntry(theirs, own, names);
    const isSame =
      Object.keys(joined.edit).length === 0 &&
      entry.name === own?.name &&
      entry.codesRequired === own.codesRequired;
    const wasDeleted =
      runs.length > 0 ? runs.every((run) => deleted.has(getRunKey(run))) : deleted.has(theirs.id);
    const relation = own ? (isSame ? "same" : "newer") : wasDeleted ? "deleted" : "new";
    return Object.assign(joined, { theirs, own, relation, entry } as const);
  });
  return { plans, problems };
}
