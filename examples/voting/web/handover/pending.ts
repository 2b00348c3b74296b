// Finishes the start of a class: it changes the join code, and then sends the list of students.
// Both can be pending for a while, also across a reload.
//
// The order matters. The earlier class's phones may be voters, so they are shut out only once its
// run is archived. A phone that stands by gets the class's list, so the new code is made only once
// that run has left it, and the list is sent only once those phones are out. So are the class's
// name and the lesson's handouts.

import { computed } from "@preact/signals";
import { newCode } from "/ftweb/door.js";
import { explain } from "/lib/words.js";
import { isAwaitingList } from "../classes/awaited-list";
import { loadClass, pastRuns, sendList } from "../classes/class-store";
import { hasBegun, listUnsavedRuns } from "../classes/runs";
import { connection, isLessonShared, lesson, send, state, status } from "../model/server";
import { fileArrivals } from "../model/stored-files";
import { showNotice } from "../ui/notice";
import { runHasBegun, runIsOver, runName } from "./current-run";
import { createSessionSignal } from "./session-signal";

/** How long the teacher waits for the new code before the class goes on without it. */
const CODE_WAIT_MS = 20_000;

export type CodeChoice = "shut" | "keep" | "same";

interface PendingCode {
  keep: boolean;
  /** The run that has to go first. */
  after: string;
  since: number;
  /** The old code, once the new one has been asked for. */
  replaces?: string;
}

export const pendingCode = createSessionSignal<PendingCode>("voting.code");

/**
 * The class for which the teacher last chose a join code, and whether its list is still to be
 * tried.
 */
const admittedClass = createSessionSignal<{ run: string; name: string; due: boolean }>(
  "voting.list",
);

let [changing, listing, admitting] = [false, false, false];

export const isShuttingOut = (): boolean => pendingCode.value?.keep === false;

/** Returns the name under which this page started the run in progress. */
export const getAdmittedName = (): string | undefined =>
  admittedClass.value?.run === state.value.run.id ? admittedClass.value.name : undefined;

/** Whether the teacher has decided which phones may stay for the class in progress. */
export const isAdmitted = (): boolean => getAdmittedName() === state.value.run._name;

/** Whether a class has been started or has come, and is not over. */
export const isClassUnderWay = computed(() =>
  runHasBegun.value ? !runIsOver.value : runName.value !== "" || isAdmitted(),
);

export const isListPending = (): boolean => isAdmitted() && admittedClass.value?.due === true;

/** Sends a run its class's list as soon as that is safe. */
export function scheduleList(run: string, name: string): void {
  admittedClass.value = { run, name, due: name !== "" };
  advanceHandover();
}

/**
 * Changes the join code as soon as that is safe. Resolves once the new code is there, or cannot be
 * expected soon.
 */
export async function scheduleCodeChange(choice: CodeChoice, after = ""): Promise<void> {
  if (choice === "same") return;
  // A class that is still to be shut out stays so.
  pendingCode.value = { keep: choice === "keep" && !isShuttingOut(), after, since: Date.now() };
  const before = connection.joinCode;
  advanceHandover();
  let stop: (() => void) | undefined;
  await new Promise<void>((resolve) => {
    setTimeout(resolve, CODE_WAIT_MS);
    stop = connection.onStatus(({ bridges }) => {
      if (connection.joinCode !== before || bridges.length === 0) resolve();
    });
  });
  stop?.();
}

export function cancelCodeChange(): void {
  if (isShuttingOut()) admittedClass.value = null; // the earlier class stays in, so it must not get the list
  pendingCode.value = null;
}

/** Carries out the pending change of the join code, whatever is still in the state. */
export async function changeCodeNow(): Promise<void> {
  if (!pendingCode.value || changing) return;
  pendingCode.value = { ...pendingCode.value, replaces: connection.joinCode };
  changing = true;
  try {
    await newCode(connection, { keep: pendingCode.value.keep });
  } catch (error) {
    cancelCodeChange();
    throw error;
  } finally {
    changing = false;
  }
  advanceHandover();
}

function canChangeCode({ keep, after, since }: PendingCode): boolean {
  const now = state.value;
  // By now the next class may be inside, on the old code. Only the teacher knows.
  const late = !keep && Date.now() - since > CODE_WAIT_MS && hasBegun(now);
  return (
    !late &&
    now.run.id !== after &&
    listUnsavedRuns(now).length === 0 &&
    status.value.bridges.length > 0
  );
}

async function sendPendingList(): Promise<void> {
  const owed = admittedClass.value;
  listing = true;
  await sendList().catch(() => undefined); // the start place then offers to try again
  listing = false;
  if (owed && owed === admittedClass.value) admittedClass.value = { ...owed, due: false };
  advanceHandover();
}

async function shareHandouts(): Promise<void> {
  if (admitting || isLessonShared.value) return;
  admitting = true;
  // If this fails, the first question shares them.
  await send("automatic:admit_class", { run: state.value.run.id }).catch(() => undefined);
  admitting = false;
}

/** Starts whichever pending step can be taken. */
function advanceHandover(): void {
  const code = pendingCode.value;
  if (code?.replaces && connection.joinCode && code.replaces !== connection.joinCode)
    pendingCode.value = null;
  else if (code && canChangeCode(code))
    changeCodeNow().catch((error) => showNotice(explain(error)));
  if (!isAdmitted() || isShuttingOut()) return;
  void shareHandouts();
  if (isListPending() && !listing) void sendPendingList();
}

/** Matches the students of the runs that have ended without their list, if that can be read now. */
function matchPastRuns(): void {
  const awaiting = pastRuns.peek().filter(({ id }) => isAwaitingList(id));
  for (const name of new Set(awaiting.map((run) => run.name)))
    loadClass(name).catch(() => undefined); // the class's next table tries again
}

/** Gives runs the list that they had to do without, once files have come or a lesson is deleted. */
function watchAwaitedList(): void {
  let awaiting = "";
  const changes = computed(() => {
    const { run, _archive } = state.value;
    return [fileArrivals.value, Object.keys(_archive).length, isAwaitingList(run.id)].join();
  });
  changes.subscribe(() => {
    matchPastRuns();
    const { id, _name: name } = state.peek().run;
    // A table may have matched its students already, which ends the wait.
    if (isAwaitingList(id)) awaiting = id;
    if (awaiting === id && isAdmitted() && !lesson.peek().names._listed) scheduleList(id, name);
  });
}

export function watchHandover(): void {
  watchAwaitedList();
  connection.onState(advanceHandover);
  connection.onStatus(advanceHandover);
}
