// Signals for what is on the stage. They are small, so that a vote changes as few as possible.

import { computed, effect, signal } from "@preact/signals";
import { attendees } from "../rules/roll";
import { startsCovered, toEmptyPoll } from "./polls";
import { listRounds } from "./rounds";
import { lesson, onlineCount, state } from "./server";

const runId = computed(() => state.value.run.id);
export const currentId = computed(() => state.value.current);
export const keptOpenId = computed(() => state.value.run.kept_open);
export const inFinale = computed(() => !!state.value.run.finale);

const names = computed(() => lesson.value.names);
export const students = computed(() => attendees(names.value));

/** The class's questions, if they stay open beside what is on the screen. */
export const inbox = computed(() =>
  keptOpenId.value === currentId.value ? undefined : state.value.polls[keptOpenId.value ?? ""],
);

/** Whether the stage shows the inbox, until the lesson moves on. */
export const showsInbox = signal(false);

/** Students who have voted may lock their phones. They are still in the room. */
export const inRoom = signal(0);

export const shownId = computed(
  () => (showsInbox.value ? keptOpenId.value : currentId.value) ?? "",
);

export const shownPoll = computed(() => {
  const question = state.value._questions[shownId.value];
  return state.value.polls[shownId.value] ?? (question && toEmptyPoll(question));
});

export const earlierRounds = computed(() => {
  const { polls } = state.value;
  const rounds = listRounds(polls, shownId.value);
  return rounds
    .slice(0, rounds.indexOf(shownId.value))
    .flatMap((id) => (polls[id] ? [{ id, poll: polls[id] }] : []));
});

/** The teacher's choice to hide or show results, by run and poll. */
const coverChoices = signal<Record<string, boolean | undefined>>({});
const coverKey = computed(() => `${runId.value} ${shownId.value}`);
const coveredByDefault = computed(() => !!shownPoll.value && startsCovered(shownPoll.value));
export const covered = computed(() => coverChoices.value[coverKey.value] ?? coveredByDefault.value);

export function toggleCover(): void {
  const choice = covered.value === coveredByDefault.value ? !covered.value : undefined;
  coverChoices.value = { ...coverChoices.value, [coverKey.value]: choice };
}

/** Resets what holds only until the lesson moves on. Returns a function that stops this. */
export function watchScene(): () => void {
  let before = "";
  return effect(() => {
    const now = [runId.value, currentId.value, inFinale.value].join();
    if (now !== before || !keptOpenId.value) showsInbox.value = false;
    inRoom.value = Math.max(now === before ? inRoom.peek() : 0, onlineCount.value);
    before = now;
  });
}
