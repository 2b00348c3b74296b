// What a class that has just started is still owed: a new join code, and its list of students.
//
// The order matters. The earlier class's phones may be voters, so they are shut out only once its
// run is archived. A phone that stands by gets the whole state, so the new code is made only once
// that run has left it, and the list is sent only once those phones are out.

import { signal } from "@preact/signals";
import type { Signal } from "@preact/signals";
import { newCode } from "/ftweb/door.js";
import { explain } from "/lib/words.js";
import { sendList } from "../classes/class-store";
import { hasBegun, waitingRuns } from "../classes/runs";
import { connection, state, status } from "../model/server";
import { warn } from "../ui/notice";

/** How long the teacher waits for the new code before the class goes on without it. */
const PATIENCE_MS = 20_000;

export type CodeChoice = "shut" | "keep" | "same";

interface OwedCode {
  keep: boolean;
  /** The run that has to go first. */
  after: string;
  since: number;
  /** The old code, once the new one has been asked for. */
  replaces?: string;
}

/** A signal that outlasts a reload. */
function stored<Value>(key: string): Signal<Value | null> {
  const kept = signal<Value | null>(null);
  try {
    kept.value = JSON.parse(sessionStorage.getItem(key) ?? "null") as Value | null;
    kept.subscribe((value) => sessionStorage.setItem(key, JSON.stringify(value)));
  } catch {
    // Storage is blocked, so a reload forgets.
  }
  return kept;
}

export const owedCode = stored<OwedCode>("voting.code");

/** The class for which the teacher last chose a join code, and whether its list is still to be tried. */
const admitted = stored<{ run: string; name: string; due: boolean }>("voting.list");

let [changing, listing] = [false, false];

export const isShuttingOut = (): boolean => owedCode.value?.keep === false;

/** The name under which this page started the run in progress. */
export const admittedName = (): string | undefined =>
  admitted.value?.run === state.value.run.id ? admitted.value.name : undefined;

/** Whether the teacher has decided which phones may stay for the class in progress. */
export const isAdmitted = (): boolean => admittedName() === state.value.run._name;

export const isListDue = (): boolean => isAdmitted() && admitted.value?.due === true;

export function oweList(run: string, name: string): void {
  admitted.value = { run, name, due: name !== "" };
  settle();
}

/** Resolves once the new code is there, or cannot be expected soon. */
export async function oweCode(choice: CodeChoice, after = ""): Promise<void> {
  if (choice === "same") return;
  // A class that is still to be shut out stays so.
  owedCode.value = { keep: choice === "keep" && !isShuttingOut(), after, since: Date.now() };
  const before = connection.joinCode;
  settle();
  let stop: (() => void) | undefined;
  await new Promise<void>((resolve) => {
    setTimeout(resolve, PATIENCE_MS);
    stop = connection.onStatus(({ bridges }) => {
      if (connection.joinCode !== before || bridges.length === 0) resolve();
    });
  });
  stop?.();
}

export function forgetCode(): void {
  if (isShuttingOut()) admitted.value = null; // the earlier class stays in, so it must not get the list
  owedCode.value = null;
}

/** Changes the join code that is owed, whatever is still in the state. */
export async function payCode(): Promise<void> {
  if (!owedCode.value || changing) return;
  owedCode.value = { ...owedCode.value, replaces: connection.joinCode };
  changing = true;
  try {
    await newCode(connection, { keep: owedCode.value.keep });
  } catch (error) {
    forgetCode();
    throw error;
  } finally {
    changing = false;
  }
  settle();
}

function isCodeDue({ keep, after, since }: OwedCode): boolean {
  const now = state.value;
  // By now the next class may be inside, on the old code. Only the teacher knows.
  const late = !keep && Date.now() - since > PATIENCE_MS && hasBegun(now);
  return (
    !late &&
    now.run.id !== after &&
    waitingRuns(now).length === 0 &&
    status.value.bridges.length > 0
  );
}

async function payList(): Promise<void> {
  const owed = admitted.value;
  listing = true;
  await sendList().catch(() => undefined); // the start place then offers to try again
  listing = false;
  if (owed && owed === admitted.value) admitted.value = { ...owed, due: false };
  settle();
}

function settle(): void {
  const code = owedCode.value;
  if (code?.replaces && connection.joinCode && code.replaces !== connection.joinCode)
    owedCode.value = null;
  else if (code && isCodeDue(code)) payCode().catch((error) => warn(explain(error)));
  if (isListDue() && !isShuttingOut() && !listing) void payList();
}

export function watchOwed(): void {
  connection.onState(settle);
  connection.onStatus(settle);
}
