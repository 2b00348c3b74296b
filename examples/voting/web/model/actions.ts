// Sends the messages of a step through the lesson. Buttons, keys and the small window share one
// state.

import { computed, signal } from "@preact/signals";
import { explain } from "/lib/words.js";
import { showNotice } from "../ui/notice";
import { collectTyped } from "./collecting";
import { openSolution, openKey } from "./keys";
import { lesson, createTag, send, state } from "./server";
import { planActions, listUnmarkedPolls } from "./steps";
import type { Message, Step } from "./steps";

/**
 * The kit guards clicks, but a clicker's key can bounce too, and would reveal what it has just
 * asked.
 */
const BOUNCE_MS = 700;

/** The messages that leave an open question open. */
const NOT_CLOSING = new Set(["show_results", "hide_results"]);

export const actions = computed(() => planActions(state.value, lesson.value));

/** The steps that are under way, even while offline. They ignore presses. */
export const busySteps = signal<Step[]>([]);

/** Why the latest step failed, for the small window. */
export const stepError = signal("");

export async function takeStep(step: Step, byKey: boolean): Promise<void> {
  const messages = actions.value[step]?.messages;
  if (!messages || busySteps.value.includes(step)) return;
  busySteps.value = [...busySteps.value, step];
  if (stepError.value) showNotice("");
  stepError.value = "";
  const run = state.value.run.id;
  try {
    for (const message of messages) {
      // oxlint-disable-next-line no-await-in-loop -- each needs the one before
      await sendStepMessage(message, run);
    }
    if (byKey && step === "next" && messages.some(startsVoting)) {
      await new Promise((resolve) => setTimeout(resolve, BOUNCE_MS));
    }
  } catch (error) {
    stepError.value = explain(error);
    showNotice(stepError.value);
  } finally {
    busySteps.value = busySteps.value.filter((other) => other !== step);
  }
}

/** Sends a message to the class of the press, once the phones have sent what it would cut off. */
export async function sendStepMessage(
  message: Message,
  run = state.value.run.id,
): Promise<unknown> {
  if (!NOT_CLOSING.has(message.type)) await collectTyped();
  return send(message.type, { run, ...message, ...(await buildExtraMembers(message)) });
}

const startsVoting = ({ type, poll_id }: Message): boolean =>
  type === "open_poll" && state.value._questions[poll_id ?? ""]?.kind !== "slide";

async function openPollKey(id: string): Promise<string> {
  const poll = state.value.polls[id];
  return poll ? openKey(poll) : "";
}

async function buildExtraMembers({ type, poll_id }: Message): Promise<object> {
  if (type === "ask_again") return { tag: createTag() };
  const poll = state.value.polls[poll_id ?? ""];
  if (type === "reveal" && poll) return openSolution(poll);
  const needsKeys = type === "show_finale" && !state.value.run.withheld;
  return needsKeys ? { keys: await openUnmarkedKeys() } : {};
}

/** Returns the keys of the questions that were answered but never revealed, by their ids. */
export async function openUnmarkedKeys(): Promise<Record<string, string>> {
  // A key that was sealed for somebody else must not keep the lesson from ending.
  const keys = await Promise.all(
    listUnmarkedPolls(state.value).map(
      async (id) => [id, await openPollKey(id).catch(() => "")] as const,
    ),
  );
  return Object.fromEntries(keys.filter(([, key]) => key));
}
