// Tracks the flags of imported questions that the teacher must check. The server has each reason,
// sealed. A line of it such as "#noKey" names a fact about the question's whole file, which the teacher
// confirms once for all its questions. The other lines are the question's own doubt.

import { computed, effect, signal } from "@preact/signals";
import { t } from "/lib/words.js";
import { viewedLessonId } from "./place";
import { connection, send, state } from "./server";

const KEY = "voting-flags";
/** A request may have 64 KiB. */
const BATCH_IDS = 1000;

/** The flags that ftweb 1.1 stored in the browser, by question. */
const localFlags = signal<Record<string, string>>({});
try {
  localFlags.value = { ...(JSON.parse(localStorage.getItem(KEY) ?? "{}") as object) };
} catch {
  // Without storage there are none.
}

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
  const question = questions.value[id];
  if (question?._flag) return reasons.get(question._flag) || t("flagUnknown");
  return (question && localFlags.value[id]) ?? "";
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

/** Changes the flags in the browser. An empty reason ends one. */
export function setLocalFlags(changed: [id: string, why: string][]): void {
  const all = new Map([...Object.entries(localFlags.value), ...changed]);
  localFlags.value = Object.fromEntries([...all].filter(([, why]) => why));
  try {
    localStorage.setItem(KEY, JSON.stringify(localFlags.value));
  } catch {
    // as above
  }
}

export async function clearFlags(ids: string[]): Promise<void> {
  const batches = Array.from({ length: Math.ceil(ids.length / BATCH_IDS) }, (_, at) =>
    ids.slice(at * BATCH_IDS, (at + 1) * BATCH_IDS),
  );
  await Promise.all(batches.map((poll_ids) => send("clear_flags", { poll_ids })));
  setLocalFlags(ids.map((id) => [id, ""]));
}
