/** Gives a standby the globals of a worker. */

import { createStore, delMany, set, values, type UseStore } from "idb-keyval";

import { realClock } from "../clock";
import type { Browser } from "./dependencies";
import { createRequestSealer } from "./request-sealer";
import { standbyIn } from "./standby";

/** A false bridge could answer without end. */
const ANSWER_CHARS = 1024;

async function readStart({ body }: Response): Promise<string> {
  if (body === null) return "";
  const [reader, decoder] = [body.getReader(), new TextDecoder()];
  let text = "";
  while (text.length < ANSWER_CHARS) {
    // eslint-disable-next-line no-await-in-loop -- a stream is read in order
    const { done, value } = await reader.read();
    if (done) break;
    text += decoder.decode(value.subarray(0, ANSWER_CHARS));
  }
  return text;
}

const request: Browser["fetch"] = ({ url, body, patience }, answered) => {
  const late = new AbortController();
  realClock.after(patience, () => late.abort());
  const options = { cache: "no-store", redirect: "error", signal: late.signal } as const;
  fetch(url, body === undefined ? options : { ...options, method: "POST", body })
    .then(async (response) => [response.status, await readStart(response)] as const)
    .then(
      (answer) => answered(...answer),
      () => answered(0, ""),
    );
};

let opened: UseStore | undefined;

/** IndexedDB may be turned off or full. The requests then last as long as the page. */
async function withStore(use: (store: UseStore) => Promise<void>): Promise<void> {
  try {
    await use((opened ??= createStore("ftweb-requests", "batches")));
  } catch {
    opened = undefined;
  }
}

export const Standby = standbyIn({
  fetch: request,
  createSealer: createRequestSealer,
  cannotListen: navigator.userAgent.includes("Firefox/"),
  store: {
    read: (done) => void withStore(async (store) => done(await values(store))),
    write: (key, value) => void withStore((store) => set(key, value, store)),
    remove: (keys) => void withStore((store) => delMany(keys, store)),
  },
});
