// The connection to the app's server, and its state and status as signals. They are set before
// anything is drawn.

import { computed, signal } from "@preact/signals";
import type { Signal } from "@preact/signals";
import { fillPlaceholders } from "./placeholders";

export let connection: VotingConnection;
export let state: Signal<VotingState>;
export let status: Signal<ReturnType<VotingConnection["status"]>>;

/** Keeps the signals in step with a connection. Resolves once the first state has come. */
export function attachConnection(joined: VotingConnection): Promise<void> {
  connection = joined;
  status = signal(joined.status());
  joined.onStatus((now) => (status.value = now));
  return new Promise((resolve) => {
    joined.onState((now) => {
      state ??= signal(now);
      state.value = fillPlaceholders(now, state.peek());
      resolve();
    });
  });
}

/** The lesson that the class is in. */
export const lesson = computed(() => state.value.lessons[state.value.lesson] as Lesson);

/** How many devices are online, without the teacher's. */
export const onlineCount = computed(() =>
  Math.max(0, status.value.participants - status.value.presenters),
);

export async function send<Reply = unknown>(type: string, members: object = {}): Promise<Reply> {
  return (await connection.send({ type, ...members })) as Reply;
}

/** Sends a press that is meant for the class on the screen, and must not reach a later one. */
export const sendInRun = (type: string, members: object = {}): Promise<unknown> =>
  send(type, { run: state.peek().run.id, ...members });

/** Returns eight random letters for the id of a new poll, lesson or run. */
export const createTag = (): string =>
  String.fromCharCode(...crypto.getRandomValues(new Uint8Array(8)).map((byte) => 97 + (byte % 26)));

/** Whether the phones may have the lesson's handouts, since they are its class's (privacy.py). */
export const isLessonShared = computed(
  () => `/lessons/${state.value.lesson}/_handouts` in state.value._ftweb_private.except,
);
