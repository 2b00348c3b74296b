// Adds the questions of a file to the server, as new lessons.

/* oxlint-disable no-await-in-loop -- the requests keep their order, and their rate */

import { signal } from "@preact/signals";
import type { Signal } from "@preact/signals";
import type { Note, Picked, Report } from "/ftweb/questions.js";
import { explain, t } from "/lib/words.js";
import { sealDraft } from "../model/drafts";
import { sealFlag } from "../model/flags";
import { applyStrictDefaults } from "../model/giveaway";
import { listQuestions } from "../model/lessons";
import { loadReader } from "../model/question-reader";
import { createTag, send, state } from "../model/server";
import { waitForTurn, sendThrottled } from "../model/throttle";
import {
  ACCEPTED_ANSWERS,
  ANSWER_CHARS,
  EXPLANATION_CHARS,
  LEAST_SECONDS,
  LESSON_QUESTIONS,
  MOST_SECONDS,
  MOST_WEIGHT,
  OPTION_CHARS,
  OPTIONS,
  QUESTION_CHARS,
  TITLE_CHARS,
  UNIT_CHARS,
} from "../rules/generated";
import { groupIntoBlocks } from "./blocks";
import type { Block, NoteCodes } from "./blocks";

/** The length of a shortened title, which leaves room for the number of a part. */
const SHORT_TITLE_CHARS = TITLE_CHARS - 10;
/** A request may have 64 KiB. */
const BATCH_BYTES = 60_000;
const LAG_MS = 10_000;
/** The server's reasons for which no further question would be taken either. */
const FULL = new Set(["no_room", "state_too_large", "unknown_lesson"]);

/** The readers apply these in place of their own. */
const READER_LIMITS = {
  questionChars: QUESTION_CHARS,
  optionChars: OPTION_CHARS,
  options: OPTIONS,
  leastSeconds: LEAST_SECONDS,
  mostSeconds: MOST_SECONDS,
  weight: MOST_WEIGHT,
  accepted: ACCEPTED_ANSWERS,
  acceptedChars: ANSWER_CHARS,
  unitChars: UNIT_CHARS,
  explanationChars: EXPLANATION_CHARS,
};

export interface ImportOutcome {
  report: Report;
  lessons: string[];
  blocks: Signal<Block[]>;
  /** Why the import ended early: "" if the teacher cancelled it. */
  stopped?: string;
  /** Its lessons are older ones, which the file has corrected. */
  replaced?: true;
}

/** Reads question files. */
export const readReports = async (files: File[], picked: Picked[] = []): Promise<Report[]> =>
  (await (await loadReader()).readQuestions(files, picked, { limits: READER_LIMITS })).map(
    applyStrictDefaults,
  );

export const describeNote = ({ code, values }: Note): string => t(`read_${code}`, ...values);

export const countFreePlaces = (lesson: string): number =>
  LESSON_QUESTIONS -
  listQuestions(state.value, lesson).filter(([, { page, quick }]) => !page && !quick).length;

/**
 * Waits until the state passes a test, since it lags behind replies. It gives up in the end, since
 * another page may interfere.
 */
export async function waitForState(test: (now: VotingState) => unknown): Promise<void> {
  let stop: (() => void) | undefined;
  await new Promise<void>((resolve) => {
    setTimeout(resolve, LAG_MS);
    stop = state.subscribe((now) => test(now) && resolve());
  });
  stop?.();
}

async function createLesson(title: string): Promise<string> {
  const tag = createTag();
  await sendThrottled("create_lesson", { tag, title });
  return `l${tag}`;
}

export const getFileStem = (file: string): string => file.replace(/^.*\/|\.\w+$/g, "");

/** Returns the title of one of a file's lessons. `part` counts from 0. */
function buildPartTitle(title: string, part: number, parts: number): string {
  const name = Array.from(title);
  if (parts === 1 && name.length <= TITLE_CHARS) return title;
  const short =
    name.slice(0, SHORT_TITLE_CHARS).join("") + (name.length > SHORT_TITLE_CHARS ? "…" : "");
  return parts > 1 ? `${short} ${part + 1}/${parts}` : short;
}

interface SealedBlock {
  block: Block;
  members: { tag: string; flag: string | null };
}

export const sealBlockFlag = ({ why, facts = [] }: Block): Promise<string | null> =>
  sealFlag({ own: why, facts });

/** Seals a block's question. A picture that cannot be used does not cost its question. */
export async function sealBlock(block: Block): Promise<SealedBlock> {
  const draft = block.draft as Draft;
  const { members } = await sealDraft(draft).catch((error) => {
    block.why = `${block.why} ${explain(error)}`.trim();
    return sealDraft({ ...draft, picture: undefined });
  });
  return { block, members: { ...members, tag: createTag(), flag: await sealBlockFlag(block) } };
}

/**
 * Adds questions to a lesson. It halves a batch that is too large, or that has a question which the
 * server refuses.
 */
async function addBatch(lesson_id: string, batch: SealedBlock[]): Promise<void> {
  const questions = batch.map(({ members }) => members);
  const only = batch.length === 1 ? batch[0] : undefined;
  if (only || new TextEncoder().encode(JSON.stringify(questions)).length <= BATCH_BYTES) {
    try {
      await sendThrottled("add_polls", { lesson_id, questions });
      return batch.forEach(({ block, members }) => (block.id = `p${members.tag}`));
    } catch (error) {
      if (FULL.has((error as { code: string }).code)) throw error;
      if (only) return skipBlock(only.block, explain(error));
    }
  }
  const half = Math.ceil(batch.length / 2);
  await addBatch(lesson_id, batch.slice(0, half));
  await addBatch(lesson_id, batch.slice(half));
}

export function skipBlock(block: Block, why: string): void {
  block.fate = "skipped";
  block.why = why;
}

/**
 * Adds a file's questions as new lessons. `advance` is called for each question, and returns false
 * to stop.
 */
export async function addLessons(
  report: Report,
  codes: NoteCodes,
  advance: () => boolean,
): Promise<ImportOutcome> {
  const blocks = groupIntoBlocks(report, codes, describeNote);
  const outcome: ImportOutcome = { report, lessons: [], blocks: signal(blocks) };
  const questions = blocks.filter(({ draft }) => draft);
  const parts = Math.ceil(questions.length / LESSON_QUESTIONS);
  const stop = (error: unknown): void => void (outcome.stopped ??= explain(error));

  async function addLesson(part: number, batch: SealedBlock[]): Promise<void> {
    const [tag, title] = [
      createTag(),
      buildPartTitle(report.title || getFileStem(report.file), part, parts),
    ];
    const lesson_id = `l${tag}`;
    await waitForTurn();
    // Requests keep their order, so the questions need not wait for the lesson's reply.
    const created = send("create_lesson", { tag, title }).catch(stop);
    await Promise.all([created, addBatch(lesson_id, batch).catch(stop)]);
    if (batch.some(({ block }) => block.id)) outcome.lessons.push(lesson_id);
    else await send("delete_lesson", { lesson_id });
  }

  // The next lesson is sealed while the server takes this one.
  let sent = Promise.resolve();
  for (let part = 0; part < parts; part++) {
    const sealing: Promise<SealedBlock | void>[] = [];
    for (const block of questions.slice(part * LESSON_QUESTIONS, (part + 1) * LESSON_QUESTIONS)) {
      if (!advance()) outcome.stopped ??= "";
      if (outcome.stopped !== undefined) break;
      sealing.push(sealBlock(block).catch(stop));
      if (block.draft?.picture) await sealing.at(-1); // each takes much memory
    }
    const batch = (await Promise.all(sealing)).flatMap((one) => one ?? []);
    await sent;
    if (outcome.stopped !== undefined) break;
    sent = addLesson(part, batch).catch(stop);
  }
  await sent;
  for (const block of questions) {
    if (!block.id && block.fate === "question") skipBlock(block, t("readNotImported"));
  }
  return outcome;
}

/** Adds further parts to the lessons of a file, and numbers them all anew. */
export async function addParts(lessons: string[], name: string, parts: number): Promise<string[]> {
  const all = [...lessons];
  if (parts <= all.length) return all;
  while (all.length < parts) all.push(await createLesson(buildPartTitle(name, all.length, parts)));
  for (const [at, lesson_id] of lessons.entries()) {
    if (state.value.lessons[lesson_id]?._title !== buildPartTitle(name, at, lessons.length))
      continue;
    await sendThrottled("rename_lesson", { lesson_id, title: buildPartTitle(name, at, parts) });
  }
  return all;
}
