// Has the phones send what their students have filled in, before something closes the questions.
// asking/collecting.py has the rules.

import { signal } from "@preact/signals";
import { isCollected } from "../rules/generated";
import { waitUntil } from "../ui/wait-until";
import { connection, createTag, sendInRun, state } from "./server";

/** A phone that has fallen asleep never answers, and the class must go on. */
const LONGEST_WAIT_MS = 3000;

/** The devices that have something unsent, each with the last collection that it has finished. */
const unsentDevices = signal(new Map<string, unknown>());

/** The collection that is under way. Further presses wait for it, and so stay in order. */
let collection: Promise<void> | undefined;

/** Follows which phones have something unsent. Returns a function that stops this. */
export const watchUnsent = (): (() => void) =>
  connection.onLive("unsent", (value, device) => {
    const devices = new Map(unsentDevices.peek());
    if (value === null) devices.delete(device);
    else devices.set(device, value);
    unsentDevices.value = devices;
  });

const isAnythingTyped = (): boolean =>
  unsentDevices.value.size > 0 &&
  Object.values(state.value.polls).some((poll) => poll.status === "open" && isCollected(poll));

async function collect(): Promise<void> {
  const [tag, isLate] = [createTag(), signal(false)];
  await sendInRun("collect", { tag });
  const timer = setTimeout(() => (isLate.value = true), LONGEST_WAIT_MS);
  await waitUntil(
    () => isLate.value || [...unsentDevices.value.values()].every((done) => done === tag),
  );
  clearTimeout(timer);
}

/** Resolves once the phones have sent what is filled in, or at once if none has anything. */
export async function collectTyped(): Promise<void> {
  if (isAnythingTyped()) collection ??= collect().finally(() => (collection = undefined));
  await collection;
}
