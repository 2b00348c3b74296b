// Tracks the flags of imported questions that the teacher must check. The server has each reason,
// sealed. A line of it such as "#noKey" names a fact about the question's whole file, which the teacher
// confirms once for all its questions. The other lines are the question's own doubt.

import { computed, effect, signal } from "@preact/signals";
import { t } from "/lib/words.js";
import { viewedLessonId } from "./place";
import { connection, send, state } from "./server";

/** A request may have 64 KiB. */
const BATCH_IDS = 1000;

/** The opened reasons, by sealed text. `learned` counts them, so that the page follows. */
const [reasons, learned] = [new Map<string, string>(), signal(0)];
/** The sealed texts, by reason. Sealing takes time, and a whole quiz may have the same one. */
const seals = new Map<string, string>();
const questions = computed(() => state.value._questions);

export interface FlagParts {
  own: string;
  facts: string[];
}

const FACT_LINE = /^#(\w+)$/gm;

function getStoredReason(id: string): string {
  void learned.value;
  const sealed = questions.value[id]?._flag;
  return sealed ? reasons.get(sealed) || t("flagUnknown") : "";
}

export function getFlagParts(id: string): FlagParts {
  const reason = getStoredReason(id);
  return {
    own: reason.replace(FACT_LINE, "").trim(),
    facts: Array.from(reason.matchAll(FACT_LINE), ([, fact = ""]) => fact),
  };
}

/** Returns all that keeps a question from being asked, or "". */
export function getFlag(id: string): string {
  const { own, facts } = getFlagParts(id);
  return [own, ...facts.map((fact) => t(`fact_${fact}`))].join(" ").trim();
}

export const getOwnFlag = (id: string): string => getFlagParts(id).own;

const order = computed(() => state.value.lessons[viewedLessonId.value]?._order);

/** By question of the lesson that the teacher looks at, its own doubt. */
export const flags = computed<Record<string, string>>(() =>
  Object.fromEntries((order.value ?? []).filter(getOwnFlag).map((id) => [id, getOwnFlag(id)])),
);

/** Whether questions of that lesson wait for an answer about their whole file. */
export const hasFileQuestion = computed(() =>
  (order.value ?? []).some((id) => getFlagParts(id).facts.length > 0),
);

async function openFlag(sealed: string | undefined): Promise<void> {
  if (!sealed || reasons.has(sealed)) return;
  reasons.set(sealed, "");
  const why = await connection.open(sealed).catch(() => "");
  if (typeof why === "string") reasons.set(sealed, why);
  learned.value++;
}

export const openFlags = (ids: string[]): Promise<unknown> =>
  Promise.all(ids.map((id) => openFlag(questions.value[id]?._flag)));

/** Opens the reasons of each lesson that the teacher looks at. */
export function watchFlags(): void {
  effect(() => void openFlags(order.value ?? []));
}

export async function sealFlag({ own, facts }: FlagParts): Promise<string | null> {
  const why = [own, ...facts.map((fact) => `#${fact}`)].join("\n").trim();
  if (!why) return null;
  const sealed = seals.get(why) ?? (await connection.seal(why));
  seals.set(why, sealed);
  reasons.set(sealed, why);
  return sealed;
}

export async function clearFlags(ids: string[]): Promise<void> {
  const batches = Array.from({ length: Math.ceil(ids.length / BATCH_IDS) }, (_, at) =>
    ids.slice(at * BATCH_IDS, (at + 1) * BATCH_IDS),
  );
  await Promise.all(batches.map((poll_ids) => send("clear_flags", { poll_ids })));
}
