// Corrects older lessons by a file that has just been imported. The imported copy is left alone,
// so after a failure nothing is missing, and a second try does the rest.

/* oxlint-disable no-await-in-loop -- the requests keep their order, and their rate */

import { signal } from "@preact/signals";
import { same } from "/lib/polls.js";
import { t } from "/lib/words.js";
import { toMessageMembers, toDraft } from "../model/drafts";
import { clearFlags, getFlag } from "../model/flags";
import {
  isLive,
  abbreviateQuestion,
  listQuestions,
  getLessonTitle,
  countVotes,
} from "../model/lessons";
import { createTag, state } from "../model/server";
import { waitForTurn, sendThrottled } from "../model/throttle";
import { showDialog } from "../ui/dialog";
import { addParts, countFreePlaces, waitForState, getFileStem } from "./add-lessons";
import type { ImportOutcome } from "./add-lessons";
import { rewriteQuestion, getStoredQuestion } from "./block-edits";
import {
  groupLessonParts,
  pairQuestions,
  PART_SUFFIX,
  fingerprintDraft,
  reorderIds,
  distributeQuestions,
} from "./pairing";
import type { QuestionEntry } from "./pairing";

const OFFERED = 3;
/** How many of the questions that would be deleted are named. */
const NAMED = 8;

const getTitle = (lesson = ""): string => getLessonTitle(state.value.lessons[lesson]);
const getOrder = (lesson: string): string[] => state.value.lessons[lesson]?._order ?? [];

export const getCommonTitle = (lessons: string[]): string =>
  lessons.length > 1 ? getTitle(lessons[0]).replace(PART_SUFFIX, "") : getTitle(lessons[0]);

/** Returns the questions of a lesson that a file can hold. */
const listWrittenQuestions = (lesson: string): [string, Question][] =>
  listQuestions(state.value, lesson).filter(([, { page, quick }]) => !page && !quick);

/**
 * Returns the `older` lessons that have the file's title, name or questions, and the `viewed` one.
 */
export function findReplaceableLessons(
  outcome: ImportOutcome,
  older: string[],
  viewed: string,
): string[][] {
  const { report, lessons, stopped, replaced } = outcome;
  if (lessons.length === 0 || stopped !== undefined || replaced) return [];
  const names = [getCommonTitle(lessons), getFileStem(report.file)];
  const texts = new Set(report.questions.map(({ draft }) => draft.question));
  function fit(family: string[]): number {
    const own = family.flatMap(listWrittenQuestions);
    const isAlike = 2 * own.filter(([, one]) => texts.has(one.question)).length > own.length;
    const isViewed = family.includes(viewed) && getOrder(viewed).length > 0;
    return 2 * Number(names.includes(getCommonTitle(family)) || isAlike) + Number(isViewed);
  }
  return groupLessonParts(
    older.filter((id) => id in state.value.lessons).map((id) => [id, getTitle(id)]),
  )
    .map((family) => {
      // A part that was exported by itself comes back by itself.
      const part = family.find((id) => names[0] === getTitle(id));
      return part ? [part] : family;
    })
    .filter(fit)
    .sort((a, b) => fit(b) - fit(a))
    .filter((family, at) => at < OFFERED || family.includes(viewed));
}

async function loadEntries(lessons: string[]): Promise<QuestionEntry[]> {
  const entries: QuestionEntry[] = [];
  for (const lesson of lessons) {
    await new Promise((resolve) => setTimeout(resolve)); // the page stays alive while keys are opened
    for (const [id, { picture, ...stored }] of listWrittenQuestions(lesson)) {
      const draft = await toDraft(stored);
      if (picture) draft.picture = { alt: picture.alt, source: picture.id };
      entries.push({ id, lesson, draft });
    }
  }
  return entries;
}

const sumVotes = (entries: QuestionEntry[]): number =>
  entries.reduce((sum, { lesson, id }) => sum + countVotes(state.value, lesson, id), 0);

function confirmReplacement(
  name: string,
  counts: number[],
  gone: QuestionEntry[],
): Promise<boolean> {
  const content = (
    <>
      <h2>{t("replaceLesson", name)}</h2>
      <p>{t("replaceCounts", ...counts, gone.length)}</p>
      <ul hidden={gone.length === 0}>
        {gone.slice(0, NAMED).map(({ draft }) => (
          <li dir="auto">
            <del>{abbreviateQuestion(draft.question)}</del>
          </li>
        ))}
        {gone.length > NAMED && <li>{t("readMore", gone.length - NAMED)}</li>}
      </ul>
      {gone.some(({ id }) => isLive(state.value, id)) && <p>{t("isLive")}</p>}
      {sumVotes(gone) > 0 && <b>{t("deletesVotes", sumVotes(gone))}</b>}
      <p class="soft">{t("replaceKeeps")}</p>
    </>
  );
  return showDialog(content, t("replaceIt"));
}

function getImportedCopy(entry: QuestionEntry): Question {
  const stored = getStoredQuestion(entry);
  if (!stored) throw new Error(t("replaceOvertaken"));
  return stored;
}

/** Puts a lesson's questions in the file's order, and adds those that are not among `ids` yet. */
async function arrangeLesson(
  lesson_id: string,
  entries: QuestionEntry[],
  ids: Map<string, string>,
): Promise<void> {
  // The state lags behind the requests, so the order is followed here. Rounds move with the first.
  const order = listQuestions(state.value, lesson_id).map(([id]) => id);
  const rounds = getOrder(lesson_id).flatMap((id) => getStoredQuestion({ id })?.first ?? []);
  const placeOf = (at: number) => at + rounds.filter((first) => order.indexOf(first) < at).length;
  const kept = entries.flatMap(({ id }) => ids.get(id) ?? []);
  for (const [at, poll_id] of reorderIds(order, kept).entries()) {
    if (order[at] === poll_id) continue;
    await sendThrottled("move_poll", { poll_id, to: placeOf(at) });
    order.splice(at, 0, ...order.splice(order.indexOf(poll_id), 1));
  }
  let at = kept[0] ? order.indexOf(kept[0]) : order.length;
  for (const entry of entries) {
    if (!ids.has(entry.id)) {
      const question = { ...toMessageMembers(getImportedCopy(entry)), tag: createTag() };
      await sendThrottled("add_polls", { lesson_id, at: placeOf(at), questions: [question] });
      ids.set(entry.id, `p${question.tag}`);
      order.splice(at, 0, `p${question.tag}`);
    }
    at = order.indexOf(ids.get(entry.id) ?? "") + 1;
  }
  const settled = entries.filter(({ id }) => !getFlag(id)).map(({ id }) => ids.get(id) ?? "");
  if (settled.some(getFlag)) await clearFlags(settled);
}

/** Takes the strict default back where a file leaves a question and its key as they were. */
function keepLeniency(
  { report, blocks }: ImportOutcome,
  pairs: Map<QuestionEntry, QuestionEntry>,
): void {
  const drafts = new Set(report.questions.flatMap((one) => ("madeStrict" in one ? one.draft : [])));
  const ids = new Set(
    blocks.value.flatMap(({ id, draft }) => (draft && drafts.has(draft) && id) || []),
  );
  for (const [{ id, draft }, { draft: old }] of pairs) {
    if (ids.has(id) && draft.question === old.question && same(draft.accepted, old.accepted))
      draft.strict = old.strict;
  }
}

/**
 * Asks, and then corrects older lessons. Resolves to what the outcome has become, unless the
 * teacher cancels.
 */
export async function replaceLessons(
  outcome: ImportOutcome,
  family: string[],
): Promise<ImportOutcome | undefined> {
  if (![...outcome.lessons, ...family].every((id) => id in state.value.lessons)) {
    throw new Error(t("replaceOvertaken"));
  }
  const [old, fresh] = [await loadEntries(family), await loadEntries(outcome.lessons)];
  const pairs = pairQuestions(old, fresh);
  keepLeniency(outcome, pairs);
  const changed = [...pairs].filter(
    ([a, b]) => fingerprintDraft(a.draft) !== fingerprintDraft(b.draft),
  );
  const [paired, hasSlides] = [
    new Set(pairs.values()),
    fresh.some(({ draft }) => draft.kind === "slide"),
  ];
  const gone = old.filter((one) => !paired.has(one) && (hasSlides || one.draft.kind !== "slide"));
  const counts = [pairs.size - changed.length, changed.length, fresh.length - pairs.size];
  if (!(await confirmReplacement(getCommonTitle(family), counts, gone))) return undefined;

  const ids = new Map([...pairs].map(([a, b]) => [a.id, b.id]));
  for (const [entry, earlier] of changed) {
    const copy = await waitForTurn().then(() => getImportedCopy(entry));
    const draft = { ...(await toDraft(copy)), strict: entry.draft.strict };
    ids.set(entry.id, await rewriteQuestion(earlier.id, draft, copy._flag ?? null));
    if (!ids.get(entry.id)) throw new Error(t("replaceStopped"));
  }
  for (const { id } of gone.filter(getStoredQuestion))
    await sendThrottled("delete_poll", { poll_id: id });
  const isDone = () =>
    !gone.some(getStoredQuestion) && [...ids.values()].every((id) => getStoredQuestion({ id }));
  await waitForState(isDone);
  if (!isDone()) throw new Error(t("replaceStopped"));
  const parts = distributeQuestions(fresh, pairs, family, family.map(countFreePlaces));
  const lessons = await addParts(family, getCommonTitle(family), parts.length);
  for (const [at, lesson] of lessons.entries()) await arrangeLesson(lesson, parts[at] ?? [], ids);
  await waitForState(isDone);
  const blocks = outcome.blocks.value.map((block) =>
    block.id ? { ...block, id: ids.get(block.id) ?? block.id } : block,
  );
  return { ...outcome, lessons, blocks: signal(blocks), replaced: true };
}
