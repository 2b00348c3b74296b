// Carries out the steps of a lesson. Buttons, keys and the small window share one state.

import { computed, signal } from "@preact/signals";
import { explain } from "/lib/words.js";
import { warn } from "../ui/notice";
import { opening, openKey } from "./keys";
import { lesson, newTag, send, state } from "./server";
import { actionsFor, unmarked } from "./steps";
import type { Message, Step } from "./steps";

/** The kit guards clicks, but a clicker's key can bounce too, and would reveal what it has just asked. */
const BOUNCE_MS = 700;

export const actions = computed(() => actionsFor(state.value, lesson.value));

/** The steps that are under way, even while offline. They ignore presses. */
export const busy = signal<Step[]>([]);

/** Why the latest step failed, for the small window. */
export const refusal = signal("");

export async function take(step: Step, byKey: boolean): Promise<void> {
  const messages = actions.value[step]?.messages;
  if (!messages || busy.value.includes(step)) return;
  busy.value = [...busy.value, step];
  if (refusal.value) warn("");
  refusal.value = "";
  try {
    for (const message of messages) {
      // oxlint-disable-next-line no-await-in-loop -- each needs the one before
      await perform(message);
    }
    if (byKey && step === "next" && messages.some(startsVoting)) {
      await new Promise((resolve) => setTimeout(resolve, BOUNCE_MS));
    }
  } catch (error) {
    refusal.value = explain(error);
    warn(refusal.value);
  } finally {
    busy.value = busy.value.filter((other) => other !== step);
  }
}

export const perform = async (message: Message): Promise<unknown> =>
  send(message.type, { ...message, ...(await extras(message)) });

const startsVoting = ({ type, poll_id }: Message): boolean =>
  type === "open_poll" && state.value._questions[poll_id ?? ""]?.kind !== "slide";

async function keyOf(id: string): Promise<string> {
  const poll = state.value.polls[id];
  return poll ? openKey(poll) : "";
}

async function extras({ type, poll_id }: Message): Promise<object> {
  if (type === "ask_again") return { tag: newTag() };
  const poll = state.value.polls[poll_id ?? ""];
  if (type === "reveal" && poll) return opening(poll);
  if (type !== "show_finale") return {};
  // A key that was sealed for somebody else must not keep the lesson from ending.
  const keys = await Promise.all(
    unmarked(state.value).map(async (id) => [id, await keyOf(id).catch(() => "")] as const),
  );
  return { keys: Object.fromEntries(keys.filter(([, key]) => key)) };
}
