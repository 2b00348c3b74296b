// Keeps what the teacher has written and not saved, in this browser. IndexedDB has room for
// pictures, and needs no secure context.

import { signal } from "@preact/signals";
import { t } from "/lib/words.js";
import type { Edited } from "../model/fields";
import { warn } from "../ui/notice";

/** Some browsers never answer. The editor does not wait for them. */
const OPEN_MS = 3000;
/** A picture has a record of its own, so that it is not written again with every key. */
const STORES = ["drafts", "pictures"];

export interface Unsaved {
  /** That of the question which it changes, or else a new one. */
  id: string;
  lesson: string;
  /** The time of its last change. */
  at: number;
  draft: Edited;
}

/** The newest first. */
export const unsaved = signal<Unsaved[]>([]);
export const unsavedOf = (id: string): Unsaved | undefined =>
  unsaved.value.find((one) => one.id === id);

/** The pictures that this page has written, by draft. */
const written = new Map<string, string | undefined>();
let database: IDBDatabase | undefined;
let failed = false;

const answer = <Result>(request: IDBRequest): Promise<Result> =>
  new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result as Result);
    request.onerror = () => reject(request.error);
  });

async function load(): Promise<void> {
  const opening = indexedDB.open("voting-drafts");
  opening.onupgradeneeded = () => STORES.forEach((name) => opening.result.createObjectStore(name));
  database = await answer<IDBDatabase>(opening);
  const reading = database.transaction(STORES);
  const stored = await answer<Unsaved[]>(reading.objectStore("drafts").getAll());
  await Promise.all(
    stored.map(async ({ id, draft }) => {
      const source = await answer<string | undefined>(reading.objectStore("pictures").get(id));
      draft.picture = source ? draft.picture && { ...draft.picture, source } : undefined;
    }),
  );
  const earlier = stored.filter(({ id }) => !unsavedOf(id)).sort((a, b) => b.at - a.at);
  unsaved.value = [...unsaved.value, ...earlier];
}

export const loaded = Promise.race([
  load().catch(() => undefined),
  new Promise((resolve) => setTimeout(resolve, OPEN_MS)),
]);

addEventListener("beforeunload", (event) => {
  if (failed && unsaved.value.length > 0) event.preventDefault();
});

function fail(): void {
  if (!failed) warn(t("draftsNotKept"));
  failed = true;
}

function write(change: (drafts: IDBObjectStore, pictures: IDBObjectStore) => void): void {
  try {
    if (!database) return fail();
    const writing = database.transaction(STORES, "readwrite");
    writing.onabort = fail;
    change(writing.objectStore("drafts"), writing.objectStore("pictures"));
    writing.commit(); // now, in case the page is being closed
  } catch {
    fail();
  }
}

export function keep(one: Unsaved): void {
  const { id, draft } = one;
  const { picture } = draft;
  unsaved.value = [one, ...unsaved.value.filter((other) => other.id !== id)];
  write((drafts, pictures) => {
    drafts.put({ ...one, draft: { ...draft, picture: picture && { alt: picture.alt } } }, id);
    if (!picture) pictures.delete(id);
    else if (written.get(id) !== picture.source || failed) pictures.put(picture.source, id);
    written.set(id, picture?.source);
  });
}

export function forget(id: string): void {
  written.delete(id);
  if (!unsavedOf(id)) return;
  unsaved.value = unsaved.value.filter((one) => one.id !== id);
  write((...stores) => stores.forEach((store) => store.delete(id)));
}
