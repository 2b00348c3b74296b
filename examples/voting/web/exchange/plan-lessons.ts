// Decides what becomes of each lesson of a collection: it is here already, replaces an earlier
// version of itself, or is added. versions.py says what a lesson's marks mean.

/* oxlint-disable no-await-in-loop -- one lesson at a time keeps the page responsive */

import { ownReader } from "../classes/runs";
import { describeLesson, isEmptyLesson } from "./collect";
import type { Collection, LessonDocument, Relation } from "./collection";
import {
  claimId,
  findFreeLabel,
  getStem,
  groupBy,
  isRandomId,
  removeNumber,
  toCanonicalJson,
} from "./ids";

export interface LessonPlan {
  lesson: LessonDocument;
  relation: Relation | "same";
  /** The lesson here that it is, or replaces. */
  own: LessonDocument | undefined;
  /** Its id and its title here, and those of its questions by their ids there. */
  id: string;
  title: string;
  questionIds: Map<string, string>;
}

/** The server tidies the spaces in a text. */
const tidy = (text: string): string => text.normalize().replace(/\s+/g, " ").trim();

/** Returns all that is not sealed of a lesson, without ids. A key is known by its commitment. */
function describeContent(lesson: LessonDocument): string {
  const questions = lesson._order.map((id) => {
    const stored = lesson.questions[id] as Question;
    const { question, options, targets = [], picture, weight = 1, unit = "", ...rest } = stored;
    const { kind, seconds, commitment, page, partial, strict, shuffled, _explanation } = rest;
    const texts = [[question, unit], options, targets].map((all) => all.map(tidy));
    const switches = [partial, strict, shuffled, _explanation].map(Boolean);
    const shown = picture && [picture.alt, picture._manifest.sha256];
    return [kind, texts, switches, weight, seconds, commitment, page, shown];
  });
  const handouts = (lesson._handouts ?? []).map(({ tag, name, url }) => [
    tidy(name),
    url ?? lesson._files?.[tag]?.sha256,
  ]);
  return toCanonicalJson([removeNumber(lesson._title), questions, handouts]);
}

async function haveSameExplanations(
  own: LessonDocument,
  theirs: LessonDocument,
  collection: Collection,
): Promise<boolean> {
  const answers = theirs._order.map(async (id, at) => {
    const mine = own.questions[own._order[at] ?? ""]?._explanation;
    const other = theirs.questions[id]?._explanation;
    if (!mine || !other || mine === other) return true;
    return (await ownReader.open(mine)) === (await collection.open(other));
  });
  return (await Promise.all(answers).catch(() => [false])).every(Boolean);
}

const getLastMark = ({ versions }: LessonDocument): string => versions[versions.length - 1] ?? "";

/** Whether `later` has every edit of `earlier`, and more. */
const follows = (later: LessonDocument, earlier: LessonDocument): boolean =>
  later.versions.slice(0, -1).includes(getLastMark(earlier));

/** Whether two lessons with the same stem of an id were once one. */
const areRelated = (one: LessonDocument, other: LessonDocument): boolean =>
  isRandomId(one.id) || one.versions.some((mark) => other.versions.includes(mark));

function wasDeleted(notes: string[], lesson: LessonDocument, hasRelative: boolean): boolean {
  return notes.some((note) => {
    const [, first = "", last = ""] = note.split("@");
    if (lesson.versions.includes(last)) return true;
    return !hasRelative && (isRandomId(lesson.id) || first === lesson.versions[0]);
  });
}

/** Returns how a lesson relates to those here that have its id's stem, if none of them is it. */
function relate(
  now: VotingState,
  lesson: LessonDocument,
  namesakes: LessonDocument[],
  claimed: Set<string>,
  notes: string[],
): [Relation, LessonDocument?] {
  const free = namesakes.filter(({ id }) => !claimed.has(id));
  const rank = (one: LessonDocument): number => lesson.versions.indexOf(getLastMark(one));
  const [earlier] = free.filter((one) => follows(lesson, one)).sort((a, b) => rank(b) - rank(a));
  const isTaught = (id: string): boolean =>
    Object.keys((id === now.lesson ? now : now._paused[id])?.polls ?? {}).length > 0;
  if (earlier) return [isTaught(earlier.id) ? "busy" : "newer", earlier];
  if (namesakes.some((one) => follows(one, lesson))) return ["older"];
  const isBlank = (one: LessonDocument): boolean =>
    !!now.lessons[one.id]?._unfinished || (one.versions.length === 0 && isEmptyLesson(one));
  const blank = free.find((one) => isBlank(one) && !isTaught(one.id));
  const hasRelative = namesakes.some((one) => !isBlank(one) && areRelated(one, lesson));
  const relation = wasDeleted(notes, lesson, hasRelative) ? "deleted" : hasRelative && "both";
  return blank ? [relation || "new", blank] : [relation || "new"];
}

/** Finds the lessons that are here already, by their ids in the collection. */
async function findSame(
  collection: Collection,
  own: LessonDocument[],
): Promise<Map<string, LessonDocument>> {
  const [byStem, byTitle] = [
    groupBy(own, ({ id }) => getStem(id)),
    groupBy(own, ({ _title }) => removeNumber(_title)),
  ];
  const found = new Map<string, LessonDocument>();
  for (const lesson of collection.lessons) {
    const namesakes = byStem.get(getStem(lesson.id)) ?? [];
    // A file may have been edited by hand, and still have its marks.
    const mark = collection.isDeliberate ? "" : getLastMark(lesson);
    let same = mark ? namesakes.find((one) => getLastMark(one) === mark) : undefined;
    const content = same ? "" : describeContent(lesson);
    const isUpdate = namesakes.some((one) => follows(lesson, one));
    const alike = isUpdate
      ? []
      : [...namesakes, ...(byTitle.get(removeNumber(lesson._title)) ?? [])];
    for (const one of same ? [] : alike)
      if (!same && describeContent(one) === content)
        if (await haveSameExplanations(one, lesson, collection)) same = one;
    if (same) found.set(lesson.id, same);
  }
  return found;
}

/** Gives a lesson's questions their ids here. Those of a second copy all get a number. */
function placeQuestions(
  lesson: LessonDocument,
  own: LessonDocument | undefined,
  isCopy: boolean,
  taken: Set<string>,
): Map<string, string> {
  const left = groupBy(own?._order ?? [], getStem);
  const placed = lesson._order.map((id): [string, string] => [
    id,
    left.get(getStem(id))?.shift() ?? claimId(id, taken, isCopy ? 2 : 1),
  ]);
  return new Map(placed);
}

export async function planLessons(now: VotingState, collection: Collection): Promise<LessonPlan[]> {
  const all = Object.keys(now.lessons).flatMap((id) => describeLesson(now, id) ?? []);
  const whole = all.filter(({ id }) => !now.lessons[id]?._unfinished);
  const same = await findSame(collection, whole);
  const byStem = groupBy(all, ({ id }) => getStem(id));
  const notes = groupBy(now._deleted ?? [], (note) => note.split("@")[0] ?? "");
  const claimed = new Set(Array.from(same.values(), ({ id }) => id));
  const taken = new Set(Object.keys({ ...now.lessons, ...now._questions }));
  const titles = new Map(whole.map(({ id, _title }) => [id, _title]));
  return collection.lessons.map((lesson): LessonPlan => {
    const twin = same.get(lesson.id);
    if (twin) {
      const ids = lesson._order.map((id, at): [string, string] => [id, twin._order[at] ?? id]);
      const { id, _title: title } = twin;
      return { lesson, relation: "same", own: twin, id, title, questionIds: new Map(ids) };
    }
    const stem = getStem(lesson.id);
    const namesakes = byStem.get(stem) ?? [];
    const [relation, own] = relate(now, lesson, namesakes, claimed, notes.get(stem) ?? []);
    const id = own?.id ?? claimId(lesson.id, taken);
    claimed.add(id);
    const others = new Set(namesakes.flatMap((one) => (one.id === id ? [] : titles.get(one.id))));
    const title = findFreeLabel(lesson._title, (one) => others.has(one));
    titles.set(id, title);
    if (!own) byStem.set(stem, [...namesakes, { ...lesson, id, versions: [] }]);
    const questionIds = placeQuestions(lesson, own, id !== stem, taken);
    return { lesson, relation, own, id, title, questionIds };
  });
}
