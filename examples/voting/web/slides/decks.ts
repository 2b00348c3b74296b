// Opens the PDFs of the class's lesson and of the one that the teacher looks at, and draws their
// pages.

import { computed, effect } from "@preact/signals";
import { loadModule } from "/ftweb/client.js";
import { link } from "/ftweb/files.js";
import { t } from "/lib/words.js";
import { viewedLessonId } from "../model/place";
import { connection, state } from "../model/server";
import { fileArrivals, readStoredFile, UnavailableFileError } from "../model/stored-files";
import type * as Engine from "./engine";

export type Page = NonNullable<Question["page"]>;

const openDecks = new Map<string, Promise<Engine.Pdf>>();

/** The PDF that is being imported. The import closes it. */
export const importingDecks = new Map<string, Engine.Pdf>();

export const loadEngine = (): Promise<typeof Engine> =>
  loadModule<typeof Engine>("/built/pdf.js").catch(() => {
    throw new Error(t("pdfNoReader"));
  });

async function fetchDeck(tag: string): Promise<Engine.Pdf> {
  const lesson = Object.values(state.peek().lessons).find((one) => one._decks?.[tag]);
  const [deck, manifest] = [lesson?._decks?.[tag], lesson?._files?.[tag]];
  if (!deck || !manifest) throw new Error(t("pdfRemoved"));
  const [{ cipher, openPdf }, key, file] = await Promise.all([
    loadEngine(),
    connection.open(deck.key),
    readStoredFile(manifest).catch((error: unknown) => {
      if (error instanceof UnavailableFileError) throw error;
      return fetch(link(deck.id, manifest.name)); // a private window in Safari stores no files
    }),
  ]);
  return openPdf(cipher(key as number[]).decrypt(new Uint8Array(await file.arrayBuffer())));
}

/** Opens a PDF once. After a failure, the next call tries again. */
function openDeck(tag: string): Promise<Engine.Pdf> {
  const pdf = openDecks.get(tag) ?? fetchDeck(tag);
  openDecks.set(tag, pdf);
  pdf.catch(() => openDecks.delete(tag));
  return pdf;
}

export async function drawPage(
  page: Page,
  size: Engine.Size,
  signal?: AbortSignal,
): Promise<Engine.DrawnPage> {
  return (importingDecks.get(page.deck) ?? (await openDeck(page.deck))).draw(
    page.number,
    size,
    signal,
  );
}

const listDeckTags = (id: string): string[] => Object.keys(state.value.lessons[id]?._decks ?? {});

/**
 * Opens PDFs before they are shown, while the laptop is there. Returns a function that stops this.
 */
export function watchDecks(): () => void {
  const needed = computed(() =>
    [state.value.lesson, viewedLessonId.value].flatMap(listDeckTags).join(),
  );
  return effect(() => {
    const tags = needed.value.split(",").filter(Boolean);
    void fileArrivals.value; // a PDF that was missing is opened as soon as it has come
    for (const tag of tags) void openDeck(tag);
    for (const [tag, pdf] of openDecks) {
      if (tags.includes(tag)) continue;
      openDecks.delete(tag);
      pdf.then((one) => one.close()).catch(() => undefined);
    }
  });
}
