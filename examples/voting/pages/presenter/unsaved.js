// Keeps what the teacher has written and not saved, in this browser. IndexedDB has room for pictures,
// and needs no secure context.

import { t } from "../lib/words.js";
import { warn } from "./ui.js";

/** Some browsers never answer. The page does not wait for them. */
const OPEN_MS = 3000;

/**
 * `id` is that of the question which it changes, or else a new one. `at` is the time of its last change.
 *
 * @typedef {{id: string, lesson: string, at: number, draft: Draft}} Unsaved
 * @typedef {Awaited<ReturnType<typeof openUnsaved>>} Shelf
 */

/** @template T @param {IDBRequest<T>} request @returns {Promise<T>} */
const answer = (request) =>
  new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });

/** A picture has a record of its own, so that it is not written again with every key. */
async function load() {
  const opening = indexedDB.open("voting-drafts");
  opening.onupgradeneeded = () => ["drafts", "pictures"].forEach((name) => opening.result.createObjectStore(name));
  const database = await answer(opening);
  const reading = database.transaction(["drafts", "pictures"]);
  /** @type {Unsaved[]} */
  const stored = await answer(reading.objectStore("drafts").getAll());
  for (const { id, draft } of stored) {
    const source = await answer(reading.objectStore("pictures").get(id));
    draft.picture = source && draft.picture && { ...draft.picture, source };
  }
  return { database, stored };
}

export async function openUnsaved() {
  /** @type {Promise<undefined>} */
  const late = new Promise((resolve) => setTimeout(resolve, OPEN_MS));
  const { database, stored = [] } = (await Promise.race([load().catch(() => undefined), late])) ?? {};
  const kept = new Map(stored.map((one) => [one.id, one]));
  /** The pictures that this page has written, by draft. @type {Map<string, string | undefined>} */
  const written = new Map();
  let failed = false;

  function fail() {
    if (!failed) warn(t("draftsNotKept"));
    failed = true;
  }

  /** @param {(drafts: IDBObjectStore, pictures: IDBObjectStore) => void} change */
  function write(change) {
    try {
      if (!database) return fail();
      const writing = database.transaction(["drafts", "pictures"], "readwrite");
      writing.onabort = fail;
      change(writing.objectStore("drafts"), writing.objectStore("pictures"));
      writing.commit(); // now, in case the page is being closed
    } catch {
      fail();
    }
  }

  addEventListener("beforeunload", (event) => failed && kept.size > 0 && event.preventDefault());
  return {
    /** The newest first. */
    all: () => [...kept.values()].sort((a, b) => b.at - a.at),
    /** @param {string} id */
    get: (id) => kept.get(id),
    /** @param {Unsaved} one */
    keep(one) {
      const { picture } = one.draft;
      kept.set(one.id, one);
      write((drafts, pictures) => {
        drafts.put({ ...one, draft: { ...one.draft, picture: picture && { alt: picture.alt } } }, one.id);
        if (!picture) pictures.delete(one.id);
        else if (written.get(one.id) !== picture.source || failed) pictures.put(picture.source, one.id);
        written.set(one.id, picture?.source);
      });
    },
    /** @param {string} id */
    forget(id) {
      written.delete(id);
      if (kept.delete(id)) write((...stores) => stores.forEach((store) => store.delete(id)));
    },
  };
}
