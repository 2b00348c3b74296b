// Stores what the teacher has written and not saved, in this browser. IndexedDB has room for
// pictures, and needs no secure context.

import { signal } from "@preact/signals";
import { t } from "/lib/words.js";
import type { EditedDraft } from "../model/fields";
import { showNotice } from "../ui/notice";

/** How long the editor waits for IndexedDB. Some browsers never answer. */
const OPEN_MS = 3000;
/** A picture has a record of its own, so that it is not written again with every key. */
const STORES = ["drafts", "pictures"];

export interface UnsavedDraft {
  /** That of the question which it changes, or else a new one. */
  id: string;
  lesson: string;
  /** The time of its last change. */
  at: number;
  draft: EditedDraft;
}

/** All unsaved drafts, the newest first. */
export const unsavedDrafts = signal<UnsavedDraft[]>([]);
export const findUnsavedDraft = (id: string): UnsavedDraft | undefined =>
  unsavedDrafts.value.find((one) => one.id === id);

/** The pictures that this page has written, by draft. */
const written = new Map<string, string | undefined>();
let database: IDBDatabase | undefined;
let failed = false;

const awaitRequest = <Result>(request: IDBRequest): Promise<Result> =>
  new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result as Result);
    request.onerror = () => reject(request.error);
  });

async function loadDrafts(): Promise<void> {
  const opening = indexedDB.open("voting-drafts");
  opening.onupgradeneeded = () => STORES.forEach((name) => opening.result.createObjectStore(name));
  database = await awaitRequest<IDBDatabase>(opening);
  const reading = database.transaction(STORES);
  const stored = await awaitRequest<UnsavedDraft[]>(reading.objectStore("drafts").getAll());
  await Promise.all(
    stored.map(async ({ id, draft }) => {
      const source = await awaitRequest<string | undefined>(
        reading.objectStore("pictures").get(id),
      );
      draft.picture = source ? draft.picture && { ...draft.picture, source } : undefined;
    }),
  );
  const earlier = stored.filter(({ id }) => !findUnsavedDraft(id)).sort((a, b) => b.at - a.at);
  unsavedDrafts.value = [...unsavedDrafts.value, ...earlier];
}

export const draftsLoaded = Promise.race([
  loadDrafts().catch(() => undefined),
  new Promise((resolve) => setTimeout(resolve, OPEN_MS)),
]);

addEventListener("beforeunload", (event) => {
  if (failed && unsavedDrafts.value.length > 0) event.preventDefault();
});

function reportFailure(): void {
  if (!failed) showNotice(t("draftsNotKept"));
  failed = true;
}

function writeStores(change: (drafts: IDBObjectStore, pictures: IDBObjectStore) => void): void {
  try {
    if (!database) return reportFailure();
    const writing = database.transaction(STORES, "readwrite");
    writing.onabort = reportFailure;
    change(writing.objectStore("drafts"), writing.objectStore("pictures"));
    writing.commit(); // now, in case the page is being closed
  } catch {
    reportFailure();
  }
}

export function storeDraft(one: UnsavedDraft): void {
  const { id, draft } = one;
  const { picture } = draft;
  unsavedDrafts.value = [one, ...unsavedDrafts.value.filter((other) => other.id !== id)];
  writeStores((drafts, pictures) => {
    drafts.put({ ...one, draft: { ...draft, picture: picture && { alt: picture.alt } } }, id);
    if (!picture) pictures.delete(id);
    else if (written.get(id) !== picture.source || failed) pictures.put(picture.source, id);
    written.set(id, picture?.source);
  });
}

export function deleteDraft(id: string): void {
  written.delete(id);
  if (!findUnsavedDraft(id)) return;
  unsavedDrafts.value = unsavedDrafts.value.filter((one) => one.id !== id);
  writeStores((...stores) => stores.forEach((store) => store.delete(id)));
}
