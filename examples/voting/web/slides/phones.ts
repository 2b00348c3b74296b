// Draws the slides that phones are to get, and shares them. See editing/slides.py.

/* oxlint-disable no-await-in-loop -- one file at a time leaves room for the stage */

import { computed } from "@preact/signals";
import { share } from "/ftweb/files.js";
import { explain, t } from "/lib/words.js";
import { dataUrlToBlob } from "../model/pictures";
import { lesson, send, state, status } from "../model/server";
import { fileArrivals } from "../model/stored-files";
import { showNotice } from "../ui/notice";
import { waitUntil } from "../ui/wait-until";
import { drawPage } from "./decks";
import type { Page } from "./decks";

/**
 * The size of a slide's picture. Small print can be read when zoomed, and a hall can load it at
 * once.
 */
const SIZE = [1280, 1600] as const;
/**
 * How many slides go into one file. A self-paced lesson shows all its slides, and a bridge keeps
 * a limited number of files.
 */
const PER_FILE = 10;
/** A remote leaves the work to the laptop's page, if there is one. */
const REMOTE_WAITS_MS = 2000;
const RETRY_MS = 30_000;

type MissingPages = [id: string, page: Page][];

const sleep = (milliseconds: number) => new Promise((done) => setTimeout(done, milliseconds));

const missingPages = computed((): MissingPages => {
  const { run, polls, current } = state.value;
  const { _on_phones, _order, _decks } = lesson.value;
  if (!_on_phones || !status.value.bridge) return [];
  return (run.paced ? _order : [current ?? ""]).flatMap((id) => {
    const page = polls[id]?.page;
    return page && _decks?.[page.deck] && !run.pages?.[page.deck + page.number] ? [[id, page]] : [];
  });
});

async function sharePages(pages: MissingPages): Promise<void> {
  let content = new Blob();
  const parts: Record<string, number[]> = {};
  for (const [id, page] of pages) {
    const { canvas, text } = await drawPage(page, SIZE);
    // `toBlob` waits until the page is idle, which can take seconds.
    const [start, picture] = [content.size, dataUrlToBlob(canvas.toDataURL("image/jpeg", 0.8))];
    content = new Blob([content, picture, text]);
    parts[id] = [start, start + picture.size, content.size];
  }
  const sharing = share(new File([content], "slides"));
  await sharing.done;
  await send("automatic:show_pages", { manifest: (await sharing.described).manifest, parts });
}

let working = false;

async function shareMissingPages(): Promise<void> {
  working = true;
  if (matchMedia("(pointer: coarse)").matches) await sleep(REMOTE_WAITS_MS);
  while (missingPages.peek().length > 0) {
    await sharePages(missingPages.peek().slice(0, PER_FILE)).catch((error) => {
      showNotice(t("slidesNotShared", explain(error)));
      const arrivals = fileArrivals.peek();
      return Promise.race([sleep(RETRY_MS), waitUntil(() => fileArrivals.value > arrivals)]);
    });
  }
  working = false;
}

/** Shares each slide as soon as the phones need it. Returns a function that stops this. */
export const watchPhones = (): (() => void) =>
  missingPages.subscribe(({ length }) => void (length > 0 && !working && shareMissingPages()));
