// Reads the files that the state names, and knows which of them the laptop lacks. A laptop that has
// rescued a class has the state, but none of the archive's files, PDFs, pictures or handouts.

import { signal } from "@preact/signals";
import { sha256 } from "/ftweb/client.js";
import { download, held } from "/ftweb/files.js";
import type { Manifest } from "/ftweb/files.js";
import { t } from "/lib/words.js";
import { notice, showNotice } from "../ui/notice";
import { connection } from "./server";

/** When a download is given up. It would wait for ever for a file that no bridge has whole. */
const STALLED_MS = 8000;
/** How long another bridge has to begin sending a file that this page's bridge lacks. */
const ELSEWHERE_MS = 1500;
/** A bridge that does not answer must not hold up a file of which this browser has a copy. */
const ANSWER_MS = 1000;
const WATCH_MS = 1000;
/** How many missing files are asked about at a time. Hundreds a second would slow the class. */
const WATCHED_AT_ONCE = 10;

/** The ids of the files that were wanted and are missing, the one to ask about next first. */
const missingIds = new Set<string>();

/** Counts the times that missing files have come. Whatever failed for want of one follows it. */
export const fileArrivals = signal(0);

/** Returns a file's id at the bridges: see "The manifest" in docs/reference/files.md. */
function computeId(file: Manifest): Promise<string> {
  const head = ["ftweb file 1", file.name, file.media_type, file.size, file.chunk_bytes];
  return sha256(`${[...head, file.sha256, ...file.chunks].join("\n")}\n`);
}

/** Asks the page's bridge whether it has all of a file. Resolves to undefined without an answer. */
async function askBridge(id: string, patience = ANSWER_MS): Promise<boolean | undefined> {
  const { bridge } = connection.status();
  if (!bridge) return undefined;
  const asking = new AbortController();
  const timer = setTimeout(() => asking.abort(), patience);
  try {
    const address = new URL(`/ftweb/files/${id}/status`, bridge);
    const response = await fetch(address, { signal: asking.signal, cache: "no-store" });
    const text = await response.text();
    if (response.ok) return (JSON.parse(text) as { complete: boolean }).complete;
    return response.status === 404 ? false : undefined;
  } catch {
    return undefined;
  } finally {
    clearTimeout(timer);
  }
}

/** Whether the page's bridge says that it lacks a file. `fileArrivals` tells when it has come. */
export async function isMissing(file: Manifest, patience?: number): Promise<boolean> {
  if (!connection.status().bridge) return false;
  const id = await computeId(file);
  if ((await askBridge(id, patience)) !== false) return false;
  missingIds.add(id);
  return true;
}

let copies: Promise<readonly string[]> | undefined;

/** Whether this browser has a copy of a file. The list serves for a while, since it is slow. */
async function hasCopy(file: Manifest): Promise<boolean> {
  copies ??= held()
    .catch(() => [])
    .finally(() => setTimeout(() => (copies = undefined), WATCH_MS));
  return (await copies).includes(file.sha256);
}

/** Says that a file is neither on the laptop nor in this browser, or that the laptop is away. */
export class UnavailableFileError extends Error {}

/** Downloads a file. Rejects at once if it is missing, where `download` would wait for it. */
export async function readStoredFile(file: Manifest): Promise<Blob> {
  const isFirstLoss = missingIds.size === 0;
  if (!(await isMissing(file)) || (await hasCopy(file))) return downloadWithin(file, STALLED_MS);
  // Waiting for each of many would take minutes. Bridges fetch one another's files anyway.
  if (isFirstLoss && connection.status().bridges.length > 1)
    return downloadWithin(file, ELSEWHERE_MS);
  throw new UnavailableFileError(t("fileMissing"));
}

/** Downloads a file, unless no byte comes for that many milliseconds. */
async function downloadWithin(file: Manifest, patience: number): Promise<Blob> {
  let [most, moved] = [0, performance.now()];
  const task = download(file, {
    onProgress({ bytes }) {
      if (bytes > most) [most, moved] = [bytes, performance.now()];
    },
  });
  const watch = setInterval(() => performance.now() - moved > patience && task.cancel(), 500);
  try {
    return await task.done;
  } catch (error) {
    if ((error as { code?: string }).code !== "closed") throw error;
    await isMissing(file); // a bridge may notice the loss only as it reads the file
    const word = connection.status().bridges.length ? "fileMissing" : "fileNeedsLaptop";
    throw new UnavailableFileError(t(word), { cause: error });
  } finally {
    clearInterval(watch);
  }
}

/** Asks about the next few missing files. Resolves to whether any has come. */
async function findArrivals(): Promise<boolean> {
  const ids = [...missingIds].slice(0, WATCHED_AT_ONCE);
  const answers = await Promise.all(ids.map((id) => askBridge(id)));
  for (const [at, id] of ids.entries()) {
    missingIds.delete(id);
    if (!answers[at]) missingIds.add(id);
  }
  return answers.includes(true);
}

/** Keeps asking for the missing files. When some come, the notice about them goes. */
export function watchMissingFiles(): void {
  setTimeout(async () => {
    if (await findArrivals()) {
      const shown = notice.peek();
      if (typeof shown === "string" && shown.includes(t("fileMissing"))) showNotice("");
      fileArrivals.value++;
    }
    watchMissingFiles();
  }, WATCH_MS);
}
