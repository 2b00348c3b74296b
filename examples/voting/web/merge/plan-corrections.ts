// Finds the classes that a correction has not reached, since the laptop on which it was made did not
// have them (editing/versions.py). They may be here, or come with the collection.
//
// A class gets a corrected part of a question if it still has what that part was before. It does not
// if the teacher has left it out, or has changed that part for this class since.

/* oxlint-disable no-await-in-loop -- one run at a time keeps the page responsive */

import { wasGiven } from "/lib/marks.js";
import { explain } from "/lib/words.js";
import { describeRun, ownReader } from "../classes/runs";
import { applyCorrections } from "../model/corrections";
import type { Correction } from "../model/corrections";
import { state } from "../model/server";
import { hasMarking, hasSameBallots, sendMarking } from "../results/other-classes";
import { describeLesson, readRun } from "./collect";
import type { Collection, RunDocument } from "../formats/collection";
import { isTyped } from "../rules/generated";
import { copyPart, follows, hasSamePart, listChangedParts, openVersion } from "./edits";
import type { Keyed, LessonSource, Open } from "./edits";
import { getRunKey, getStem, groupBy } from "./ids";
import { joinRuns } from "./join-runs";
import { areRelated } from "./plan-lessons";
import type { LessonPlan } from "./plan-lessons";
import type { RunPlan } from "./plan-runs";

/** A correction of a lesson's question. */
interface Note {
  mark: string;
  /** The stem of the question's id. */
  id: string;
  at: number;
  before: Keyed;
  after: Keyed;
  parts: string[];
  /** The keys of the runs about which the teacher has decided. */
  runs: Set<string>;
  /** The question in the latest versions of its lesson. */
  today: Keyed[];
}

export interface CorrectionPlan {
  relation: "corrected";
  /** With the id and the class that it has here. */
  run: ArchivedRun;
  pollId: string;
  /** All corrections of that question, the oldest first. */
  notes: Note[];
  /** The marks of those that would change it. */
  marks: string[];
  /** The class had another wording, or the teacher has undone a correction of it since. */
  isDoubtful: boolean;
  /** Whether its run is here, or is ticked at first. */
  isWanted: boolean;
}

/** A question as a class has it. */
interface Asked {
  poll: Poll & Keyed;
  /** When the teacher last corrected each part for this class. */
  times: Record<string, number>;
  /** When she last undid its corrections, or made some of which no details are known. */
  settledAt: number;
}

async function openToday(sources: LessonSource[], stem: string): Promise<Keyed[]> {
  const latest = sources.filter(
    (one) => !sources.some(({ lesson }) => follows(lesson, one.lesson)),
  );
  const opened = latest.flatMap(({ lesson, open }) =>
    lesson._order.flatMap((id) =>
      getStem(id) === stem ? openVersion(lesson.questions[id] as Question, open) : [],
    ),
  );
  return Promise.all(opened);
}

/** Returns the corrections in some versions of one lesson, the oldest first. */
async function openNotes(sources: LessonSource[]): Promise<Note[]> {
  const notes = new Map<string, Note>();
  for (const { lesson, open } of sources) {
    for (const [mark, { at, correction }] of Object.entries(lesson.edits ?? {})) {
      if (!correction) continue;
      if (!notes.has(mark)) {
        const { id } = correction;
        const before = await openVersion(correction.before, open);
        const after = await openVersion(correction.after, open);
        // Taking a key away makes an opinion poll of a question, and corrects nothing.
        const parts = before._sealed && !after._sealed ? [] : listChangedParts(before, after);
        const known = [...notes.values()].find((one) => one.id === id);
        const today = known?.today ?? (await openToday(sources, id));
        notes.set(mark, { mark, id, at, before, after, parts, runs: new Set(), today });
      }
      for (const key of correction.runs) notes.get(mark)?.runs.add(key);
    }
  }
  return [...notes.values()].sort((a, b) => a.at - b.at || (a.mark < b.mark ? -1 : 1));
}

/** Returns a run's question with its corrections, unless nobody has a mark from it. */
async function openAsked(
  { run, corrections }: RunDocument,
  id: string,
  open: Open,
): Promise<Asked | undefined> {
  const isGiven = Object.entries(run.polls).some(
    ([key, one]) => (one.first ?? key) === id && one.named && wasGiven(one),
  );
  if (!isGiven) return undefined;
  const stored = corrections[id];
  const value = stored ? ((await open(stored.sealed)) as Correction | null) : null;
  const poll = applyCorrections(run, [[id, value]]).polls[id] as Poll;
  const right = value?.right ?? poll.right ?? (await openVersion(poll, open)).right;
  const { all = stored?.at ?? 0, ...times } = value?.changed ?? {};
  const settledAt = Math.max(all, run.names._changed?.[`key ${id}`] ?? 0);
  const image = poll.picture && { image: poll.picture._manifest.sha256 };
  return { poll: { ...poll, ...image, right }, times, settledAt };
}

/** Lists the corrections of a part that a class has yet to get, the oldest first. */
function listPending({ poll, times }: Asked, part: string, notes: Note[], key: string): Note[] {
  const ownTime = times[part === "key" && isTyped(poll) ? `=${poll.right[0]}` : part] ?? 0;
  const all = notes.filter(({ parts }) => parts.includes(part));
  const pending = all.slice(
    all.map(({ runs, at }) => runs.has(key) || at < ownTime).lastIndexOf(true) + 1,
  );
  const last = pending[pending.length - 1];
  if (!last || hasSamePart(poll, last.after, part)) return [];
  // An edit that left no note, such as one by hand in a file, may have taken it back.
  const comparable = last.today.filter((one) => hasSameBallots(one, last.after));
  const holds =
    comparable.length === 0 || comparable.some((one) => hasSamePart(one, last.after, part));
  return holds && pending.some(({ before }) => hasSamePart(poll, before, part)) ? pending : [];
}

/** Returns a class's question with the corrections that are sure to concern it, or else the others. */
function correctAsked(
  asked: Asked,
  notes: Note[],
  key: string,
): { poll: Poll; marks: string[]; isDoubtful: boolean } | undefined {
  const { poll, settledAt } = asked;
  const parts = [...new Set(notes.flatMap((note) => note.parts))];
  const pending = new Map(parts.map((part) => [part, listPending(asked, part, notes, key)]));
  /** Whether the class has this text, or gets it from a correction. */
  const hasText = (version: Keyed, part: string): boolean =>
    [poll, ...(pending.get(part) ?? []).map(({ after }) => after)].some((one) =>
      hasSamePart(one, version, part),
    );
  const changes = parts.flatMap((part) => {
    const last = pending.get(part)?.at(-1);
    if (!last || !hasText(last.before, "options")) return [];
    if (!hasSameBallots({ ...last.before, options: poll.options }, poll)) return [];
    const isSameQuestion = hasText(last.before, "question") && last.before.image === poll.image;
    return { part, last, isSure: isSameQuestion && last.at > settledAt };
  });
  const isDoubtful = !changes.some(({ isSure }) => isSure);
  const made = changes.filter(({ isSure }) => isSure || isDoubtful);
  const corrected = made.reduce((to, { part, last }) => copyPart(to, last.after, part), poll);
  const changed = listChangedParts(poll, corrected).filter(
    (part) => hasMarking(corrected) || part === "question" || part === "options",
  );
  const marks = made.map(({ last }) => last.mark);
  return changed.length > 0 ? { poll: corrected, marks, isDoubtful } : undefined;
}

const openOwn: Open = (sealed) => ownReader.open(sealed);
const readOwn = (lesson: LessonSource["lesson"]): LessonSource => ({ lesson, open: openOwn });

/** Returns the versions of each lesson that the collection has, or has results of, by its id here. */
function listSources(
  now: VotingState,
  collection: Collection,
  lessons: LessonPlan[],
  runs: RunPlan[],
): Map<string, LessonSource[]> {
  const own = Object.keys(now.lessons).flatMap((id) => describeLesson(now, id) ?? []);
  const byStem = groupBy(own, ({ id }) => getStem(id));
  const sources = new Map<string, LessonSource[]>();
  const add = (id: string, more: LessonSource[]): unknown =>
    sources.set(id, [...(sources.get(id) ?? []), ...more]);
  for (const { given, id, own: twin } of lessons) {
    const relatives = (byStem.get(getStem(given.id)) ?? []).filter((one) => areRelated(one, given));
    const here = twin && !relatives.some((one) => one.id === twin.id) ? [twin] : relatives;
    const all = [
      ...here.map(readOwn),
      { lesson: given, open: (sealed: string) => collection.open(sealed) },
    ];
    for (const each of new Set([id, ...here.map((one) => one.id)])) add(each, all);
  }
  for (const { theirs } of runs) {
    const lesson = !sources.has(theirs.run.lesson_id) && describeLesson(now, theirs.run.lesson_id);
    if (lesson) add(lesson.id, [readOwn(lesson)]);
  }
  return sources;
}

/** A run as it will be once the collection is added. It is read only if it may need correcting. */
interface Candidate {
  label: Pick<ArchivedRun, "id" | "lesson_id" | "title" | "name" | "date">;
  read: () => Promise<[RunDocument, Open]>;
  isWanted: boolean;
}

function predictRun({ own, theirs }: RunPlan, collection: Collection): [RunDocument, Open] {
  const sealedHere = new Set([
    ...Object.values(own?.run.polls ?? {}).map(({ _sealed }) => _sealed),
    ...Object.values(own?.corrections ?? {}).map(({ sealed }) => sealed),
    ...Object.values(theirs.corrections).map(({ sealed, isOwn }) => isOwn && sealed),
  ]);
  const open: Open = (sealed) => (sealedHere.has(sealed) ? ownReader : collection).open(sealed);
  return [own ? joinRuns(own, theirs) : theirs, open];
}

const readOwnRun = async (now: VotingState, id: string): Promise<[RunDocument, Open]> => [
  await readRun(now, id, ownReader),
  openOwn,
];

/** A class in progress is left out. Its lesson waits for it to end, and so brings the teacher back. */
function listCandidates(now: VotingState, collection: Collection, runs: RunPlan[]): Candidate[] {
  const candidates = new Map<string, Candidate>();
  for (const [id, { about }] of Object.entries(now._archive))
    if (!about.unused)
      candidates.set(id, {
        label: { ...about, id },
        read: () => readOwnRun(now, id),
        isWanted: true,
      });
  for (const plan of runs.filter(({ relation }) => relation !== "same")) {
    const { run } = plan.own ?? plan.theirs;
    const isWanted = plan.relation !== "deleted" || collection.isDeliberate;
    const read = (): Promise<[RunDocument, Open]> => Promise.resolve(predictRun(plan, collection));
    candidates.set(run.id, { label: run, read, isWanted });
  }
  for (const { id } of [now.run, ...Object.values(now._paused)]) candidates.delete(id);
  return [...candidates.values()];
}

async function planRun(
  { label, read, isWanted }: Candidate,
  notes: Note[],
): Promise<CorrectionPlan[]> {
  const [[document, open], plans] = [await read(), [] as CorrectionPlan[]];
  const byQuestion = groupBy(notes, ({ id }) => id);
  for (const pollId of document.run.order) {
    const own = byQuestion.get(getStem(pollId));
    const asked = own && (await openAsked(document, pollId, open));
    const found = asked && correctAsked(asked, own, getRunKey(label));
    if (!found) continue;
    const [{ run }, { marks, isDoubtful }] = [document, found];
    plans.push({ relation: "corrected", run, pollId, notes: own, marks, isDoubtful, isWanted });
  }
  return plans;
}

export async function planCorrections(
  now: VotingState,
  collection: Collection,
  lessons: LessonPlan[],
  runs: RunPlan[],
): Promise<{ plans: CorrectionPlan[]; problems: string[] }> {
  const sources = listSources(now, collection, lessons, runs);
  const opened = new Map<string, Promise<Note[]>>();
  const [plans, problems] = [[] as CorrectionPlan[], [] as string[]];
  for (const candidate of listCandidates(now, collection, runs)) {
    const { label } = candidate;
    // Results outlive the second version of a lesson that they were filed under.
    const versions = sources.get(label.lesson_id) ?? sources.get(getStem(label.lesson_id)) ?? [];
    const edits = versions.flatMap(({ lesson }) => Object.values(lesson.edits ?? {}));
    if (edits.every(({ correction }) => correction?.runs.includes(getRunKey(label)) ?? true))
      continue;
    const notes = opened.get(label.lesson_id) ?? openNotes(versions);
    opened.set(label.lesson_id, notes);
    try {
      plans.push(...(await planRun(candidate, await notes)));
    } catch (error) {
      problems.push(`${describeRun(label)}: ${explain(error)}`);
    }
  }
  return { plans, problems };
}

/** Corrects a run as it is now, unless it has not been added. */
export async function addCorrection(plan: CorrectionPlan): Promise<void> {
  const [now, { run: planned, pollId: id, notes }] = [state.peek(), plan];
  if (!now._archive[planned.id]) return;
  const [document, open] = await readOwnRun(now, planned.id);
  const asked = await openAsked(document, id, open);
  const found = asked && correctAsked(asked, notes, getRunKey(planned));
  if (!found || (found.isDoubtful && !plan.isDoubtful)) return;
  await sendMarking({ run: document.run, id, poll: asked.poll, isCarried: true }, found.poll);
}
