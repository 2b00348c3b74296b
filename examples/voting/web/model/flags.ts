// Tracks the flags of imported questions that the teacher must check. The server has each reason,
// sealed.

import { computed, effect, signal } from "@preact/signals";
import { t } from "/lib/words.js";
import { viewedLessonId } from "./place";
import { connection, send, state } from "./server";

const KEY = "voting-flags";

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

export function getFlag(id: string): string {
  void learned.value;
  const question = questions.value[id];
  if (question?._flag) return reasons.get(question._flag) || t("flagUnknown");
  return (question && localFlags.value[id]) ?? "";
}

const order = computed(() => state.value.lessons[viewedLessonId.value]?._order);

/** By question of the lesson that the teacher looks at, why it is flagged. */
export const flags = computed<Record<string, string>>(() =>
  Object.fromEntries((order.value ?? []).filter(getFlag).map((id) => [id, getFlag(id)])),
);

async function openFlag(sealed: string | undefined): Promise<void> {
  if (!sealed || reasons.has(sealed)) return;
  reasons.set(sealed, "");
  const why = await connection.open(sealed).catch(() => "");
  if (typeof why === "string") reasons.set(sealed, why);
  learned.value++;
}

/** Opens the reasons of each lesson that the teacher looks at. */
export function watchFlags(): void {
  effect(() => order.value?.forEach((id) => void openFlag(questions.value[id]?._flag)));
}

export async function sealFlag(why: string): Promise<string | null> {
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

export async function clearFlags(poll_ids: string[]): Promise<void> {
  await send("clear_flags", { poll_ids });
  setLocalFlags(poll_ids.map((id) => [id, ""]));
}
