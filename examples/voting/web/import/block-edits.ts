// Carries out what the teacher does to a block of an imported file: change its question, read its
// lines again, or make a question of it.

/* oxlint-disable no-await-in-loop -- the questions keep their order */

import { same } from "/lib/polls.js";
import { explain, t } from "/lib/words.js";
import { openedDraft, openQuestion, switchToLesson } from "../authoring/editor";
import { updateQuestion, correctedIds } from "../authoring/saving";
import { findUnsavedDraft } from "../authoring/unsaved-drafts";
import { sealDraft, toDraft, toMessageMembers } from "../model/drafts";
import { isQuiz, needsOrder } from "../model/fields";
import type { EditedDraft } from "../model/fields";
import { clearFlags, getFlagParts, sealFlag } from "../model/flags";
import { loadReader } from "../model/question-reader";
import { state } from "../model/server";
import { sendThrottled, waitForTurn } from "../model/throttle";
import { isChoice, QUESTION_CHARS, TIMING_SETTINGS } from "../rules/generated";
import { pickSettings } from "../rules/settings";
import { describeExcessLength } from "../ui/text";
import {
  addParts,
  readReports,
  sealBlock,
  sealBlockFlag,
  describeNote,
  countFreePlaces,
  waitForState,
  skipBlock,
  getFileStem,
} from "./add-lessons";
import type { ImportOutcome } from "./add-lessons";
import { groupIntoBlocks, listOwnLines } from "./blocks";
import type { Block } from "./blocks";

export const findLessonId = (id = ""): string =>
  Object.entries(state.value.lessons).find(([, { _order }]) => _order.includes(id))?.[0] ?? "";

export const getStoredQuestion = ({ id = "" }: { id?: string }): Question | undefined =>
  state.value._questions[id];

/**
 * Puts a draft's options in the stored order. Once shuffled they stay so, since votes go by their
 * places.
 */
function keepShuffledOrder(stored: Question, draft: EditedDraft): EditedDraft {
  const kept = stored.options.map((text) => draft.options.find((one) => one.text === text));
  const others = draft.options.filter((one) => !kept.includes(one));
  return { ...draft, options: [...kept.flatMap((one) => one ?? others.shift() ?? []), ...others] };
}

/**
 * Saves a draft over a question. Resolves to the id that it has afterwards, or to "" if the teacher
 * keeps it for its votes.
 */
export async function rewriteQuestion(
  id: string,
  draft: EditedDraft,
  flag: string | null,
): Promise<string> {
  const [stored, lesson] = [getStoredQuestion({ id }), findLessonId(id)];
  const sealed = await sealDraft(
    draft.shuffled && stored?.shuffled ? keepShuffledOrder(stored, draft) : draft,
    stored,
  );
  const now = await updateQuestion(id, lesson, { ...sealed, members: { ...sealed.members, flag } });
  // Saving the form would bring the old question back.
  if (now && openedDraft.value.id === id && !findUnsavedDraft(id)) switchToLesson(lesson);
  return now;
}

let changing: Promise<unknown> = Promise.resolve();

/** Does the `work` once the earlier changes are done, so that it builds on them. */
export const queueChange = (work: () => Promise<void>): Promise<void> =>
  (changing = changing.then(work, work));

/**
 * Changes a block's question. Each change builds on the one before. The flag stays, since another
 * tick may follow.
 */
export function changeBlock(
  block: Block,
  changed: (draft: EditedDraft) => EditedDraft,
): Promise<void> {
  async function work(): Promise<void> {
    const [{ id = "" }, stored] = [block, getStoredQuestion(block)];
    if (!stored) return;
    const draft = await toDraft(stored);
    const now =
      !same(draft, changed(draft)) &&
      (await rewriteQuestion(id, changed(draft), stored._flag ?? null));
    if (!now) return;
    block.id = now;
    await waitForState(({ _questions }) => _questions[id] !== stored);
  }
  return queueChange(work);
}

/** Shuffles the options of each block's question, unless one of them refers to the others. */
export async function shuffleBlocks(blocks: Block[]): Promise<void> {
  for (const block of blocks) {
    await waitForTurn();
    await changeBlock(block, (draft) =>
      needsOrder(draft.options) ? draft : { ...draft, shuffled: true },
    );
  }
}

/** What the teacher confirms: a question's own doubt, facts about its file, or both. */
export interface Confirmation {
  own?: boolean;
  facts: string[];
}

/**
 * Takes what the teacher has confirmed out of the questions' flags, and leaves the rest. It waits for
 * the changes, since a tick that is still on its way would bring the flag back.
 */
export function confirmFlags(ids: string[], confirmed: Confirmation): Promise<void> {
  async function work(): Promise<void> {
    const left = new Map<string, string | null>();
    for (const id of ids) {
      const { own, facts } = getFlagParts(id);
      const flag = await sealFlag({
        own: confirmed.own ? "" : own,
        facts: facts.filter((fact) => !confirmed.facts.includes(fact)),
      });
      const stored = getStoredQuestion({ id });
      left.set(id, flag);
      if (flag && stored)
        await sendThrottled("edit_poll", { ...toMessageMembers(stored), flag, poll_id: id });
    }
    await clearFlags(ids.filter((id) => !left.get(id)));
    // The next confirmation builds on this one.
    await waitForState(({ _questions }) =>
      ids.every((id) => [undefined, left.get(id)].includes(_questions[id]?._flag)),
    );
  }
  return queueChange(work);
}

export function setOptionRight(draft: EditedDraft, text: string, right: boolean): EditedDraft {
  const options = draft.options.map((one) => ({
    ...one,
    right: one.text === text ? right : one.right && draft.kind === "multiple",
  }));
  return { ...draft, options };
}

/**
 * Adds a block's question behind the one before it, or, if that lesson is full, to the file's next
 * one that has room.
 */
async function insertQuestion(
  outcome: ImportOutcome,
  block: Block,
  earlier: Block[],
): Promise<void> {
  const { members } = await sealBlock(block);
  const { report, lessons } = outcome;
  const after = earlier.reduce((last, { id = "" }) => (getStoredQuestion({ id }) ? id : last), "");
  let lesson_id = lessons
    .slice(Math.max(0, lessons.indexOf(findLessonId(after))))
    .find((id) => id in state.value.lessons && countFreePlaces(id) > 0);
  if (!lesson_id) {
    outcome.lessons = await addParts(
      lessons,
      report.title || getFileStem(report.file),
      lessons.length + 1,
    );
    lesson_id = outcome.lessons.at(-1) ?? "";
  }
  const at = (state.value.lessons[lesson_id]?._order.indexOf(after) ?? -1) + 1;
  await sendThrottled("add_polls", { lesson_id, questions: [members], at });
  correctedIds.add((block.id = `p${members.tag}`));
  await waitForState(() => getStoredQuestion(block));
}

/** Puts `made` in the place of `block`. Their first question takes that of the block's. */
async function replaceBlock(outcome: ImportOutcome, block: Block, made: Block[]): Promise<void> {
  const earlier = outcome.blocks.value.slice(0, outcome.blocks.value.indexOf(block));
  const [first, ...further] = made.filter(({ draft }) => draft);
  if (!first?.draft) return;
  if (!block.id || !getStoredQuestion(block)) await insertQuestion(outcome, first, earlier);
  else first.id = await rewriteQuestion(block.id, first.draft, await sealBlockFlag(first));
  if (!first.id) return;
  await waitForState(() => getStoredQuestion(first));
  for (const one of further) {
    await insertQuestion(outcome, one, made).catch((error) => skipBlock(one, explain(error)));
  }
  for (const one of made) one.original = block.original ?? block;
  outcome.blocks.value = outcome.blocks.value.flatMap((one) => (one === block ? made : [one]));
}

/**
 * Completes a draft from the `old` one. The lines may not show a picture, a key elsewhere in the
 * file, or what was set in the form.
 */
function fillFromOld(draft: Draft, old: EditedDraft): EditedDraft {
  const { picture, shared, explanation } = old;
  // The lines of an answer show these three, if they hold.
  const { partial: _, strict: __, unit: ___, ...settings } = pickSettings(old);
  const given = Object.entries(draft).filter(([, value]) => value !== undefined);
  const kept = {
    ...pickSettings(old, TIMING_SETTINGS),
    explanation,
    ...(!draft.picture && { picture, shared }),
  };
  const ofKind = draft.kind === old.kind && settings;
  const whole = { ...draft, ...kept, ...ofKind, ...Object.fromEntries(given) };
  if (draft.kind === "text" && old.accepted) return { ...old, question: draft.question };
  const rights = old.options.filter(({ right }) => right).map(({ text }) => text);
  const fits = rights.every((text) => draft.options.some((one) => one.text === text));
  if (isQuiz(draft) || !isChoice(draft) || !isChoice(old) || !fits) return whole;
  const options = draft.options.map(({ text }) => ({ text, right: rights.includes(text) }));
  return { ...whole, kind: old.kind, partial: old.partial, options };
}

export async function rereadBlock(
  outcome: ImportOutcome,
  block: Block,
  text: string,
): Promise<void> {
  const reader = await loadReader();
  const [report] = await readReports([new File([text], outcome.report.file)]);
  const [first, stored] = [report?.questions[0], getStoredQuestion(block)];
  if (!report || !first) {
    const notes = report?.notes.filter(({ code }) => code !== "ignored") ?? [];
    throw new Error(notes.map(describeNote).join(" "));
  }
  first.notes = first.notes.filter(({ code }) => code !== "gap"); // a block begins at any number
  const made = groupIntoBlocks(report, reader, describeNote);
  const own = made.find(({ draft }) => draft) as Block;
  if (stored) {
    own.draft = fillFromOld(first.draft, await toDraft(stored));
    // The old key may not fit the new words, and one that is gone must not go unseen.
    if (stored.commitment && !isQuiz(first.draft)) {
      own.why = isQuiz(own.draft) ? t("reviewKeyKept") : own.why || t("read_noAnswer");
    }
  }
  // The lines may still hold the answer that the correction took out.
  for (const one of block.isCorrected ? made.filter(({ draft }) => draft) : []) {
    one.why = `${t("shapeReread")} ${one.why}`.trim();
    one.isCorrected = true;
  }
  for (const one of made.flatMap((part) => [part, ...part.lines])) one.line += block.line - 1;
  for (const one of made) one.doubted = undefined;
  const edited = new Set(listOwnLines(block));
  own.lines.push(...block.lines.filter((one) => !edited.has(one)));
  own.shared = block.shared ?? [];
  await replaceBlock(outcome, block, made);
}

/**
 * Makes a question of a block's text. The lines may hold the answer, so the question is flagged
 * until it is saved in the form.
 */
export async function makeQuestion(
  outcome: ImportOutcome,
  block: Block,
  question: string,
): Promise<void> {
  const problem = describeExcessLength(question, QUESTION_CHARS);
  if (problem) throw new Error(problem);
  const draft: Draft = { kind: "text", question, options: [] };
  const made: Block = {
    line: block.line,
    lines: block.lines,
    fate: "question",
    why: t("read_noOptions"),
    draft,
  };
  await replaceBlock(outcome, block, [made]);
  if (made.id) await openQuestion(made.id, findLessonId(made.id));
}
