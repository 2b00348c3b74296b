/**
 * `/ftweb/files.js`, with which pages share and download files; docs/reference/files.md describes it. It is
 * separate from client.js, since most pages need no files.
 *
 * The first call starts a worker, which does all the work.
 */

import { FILE_COPY_BYTES, FILES_COPIED_BYTES } from "./limits";
import type {
  AboutJob,
  CopyBounds,
  Counts,
  FileProgress,
  FilesToPage,
  LowRoom,
  PageToFiles,
} from "./messages";
import { browserKey, findTokens, TICKET } from "../client/keys";
import { browserStorage, tabStorage } from "../client/storage";
import { otherVersion, startWorker, type PageWorker } from "../module";
import type { FtwebStatus } from "../protocol/page-status";
import type { Manifest } from "./manifest";

/** Defined by the build, as in client/page.ts. */
declare const FTWEB_BUILD: string;
const RUNTIME = new URL(`runtime/${FTWEB_BUILD}/`, new URL("/ftweb/", import.meta.url));

/** How often to read the list of bridges that client.js keeps in the tab's storage. */
const LOOK_MS = 1_000;

/**
 * The worker starts or restarts after this delay at the latest, since the tab may be asked to keep
 * copies. The delay lets the page load first.
 */
const START_MS = 3_000;

/** Why a file could not be shared or downloaded. Codes are those of docs/reference/errors.md. */
export class FileError extends Error {
  override readonly name = "FileError";

  constructor(
    readonly code: string,
    message: string,
  ) {
    super(message);
  }
}

export interface Options {
  /** Called about ten times a second, and at each change of the phase. */
  readonly onProgress?: (progress: FileProgress) => void;
}

/** A transfer in progress. */
export interface Task<T> {
  readonly done: Promise<T>;
  pause(): void;
  resume(): void;
  cancel(): void;
}

export interface Sharing extends Task<void> {
  /** Resolves once the file is hashed. Send the result to the app, so that others see the file. */
  readonly described: Promise<{ readonly id: string; readonly manifest: Manifest }>;
}

interface Waiting {
  onProgress(progress: FileProgress): void;
  described(id: string, manifest: Manifest): void;
  ended(value: unknown): void;
  failed(error: FileError): void;
}

const waiting = new Map<number, Waiting>();
let lastJob = 0;
let worker: PageWorker | undefined;
const watchers = new Set<(hashes: readonly string[]) => void>();
const countWatchers = new Set<(browsers: Counts) => void>();
const roomWatchers = new Set<(low: LowRoom) => void>();
let lastHeld: readonly string[] | undefined;

/** Read once: without storage, each call would return a new key. */
const browser = browserKey(browserStorage);

/** The page's settings, replayed when the worker is replaced. */
const settings = new Map<string, PageToFiles>();
let toldSetup = "";

function post(message: PageToFiles): void {
  setUp(false);
  (worker ?? start()).postMessage(message);
  if (message.kind === "keep" || message.kind === "copying") settings.set(message.kind, message);
}

function start(): PageWorker {
  const made = startWorker(new URL("files-worker.js", RUNTIME), "ftweb-files");
  worker = made;
  made.onmessage = ({ data }: MessageEvent<FilesToPage>) => {
    if (data.kind === "held") {
      lastHeld = data.hashes;
      for (const watcher of watchers) watcher(data.hashes);
    } else if (data.kind === "counted") {
      for (const watcher of roomWatchers) watcher(data.low);
      for (const watcher of countWatchers) watcher(data.browsers);
    } else hear(data);
  };
  made.onerror = ended;
  setUp(true);
  for (const message of settings.values()) made.postMessage(message);
  return made;
}

/** The worker failed to load, or crashed. The next call or a timer starts a new one. */
function ended(event?: ErrorEvent): void {
  worker?.terminate();
  worker = undefined;
  const message = otherVersion(event?.error)?.message ?? "The files worker stopped. Try again.";
  const error = new FileError("connect_failed", message);
  for (const one of waiting.values()) one.failed(error);
  waiting.clear();
  startLater();
}

function startLater(): void {
  setTimeout(() => worker ?? start(), START_MS);
}

/** Send the bridges and the credentials to the worker. */
function setUp(always: boolean): void {
  if (worker === undefined) return;
  const ticket = browserStorage.getItem(TICKET) ?? "";
  const setup = { kind: "setup", token: token(), ticket, origins: origins(), browser } as const;
  const text = JSON.stringify(setup);
  if (always || text !== toldSetup) worker.postMessage(setup satisfies PageToFiles);
  toldSetup = text;
}

function hear(message: AboutJob): void {
  const one = waiting.get(message.job);
  if (one === undefined) return;
  switch (message.kind) {
    case "progress":
      one.onProgress(message.progress);
      return;
    case "manifest":
      one.described(message.id, message.manifest);
      return;
    case "shared":
      one.ended(undefined);
      break;
    case "downloaded":
      one.ended(message.blob);
      break;
    case "list":
      one.ended(message.hashes);
      break;
    case "failed":
      one.failed(new FileError(message.code, message.message));
      break;
  }
  waiting.delete(message.job);
}

function begin<T>(options: Options, message: (job: number) => PageToFiles): Task<T> {
  return beginSharing<T>(options, message).task;
}

function beginSharing<T>(
  options: Options,
  message: (job: number) => PageToFiles,
): { readonly task: Task<T>; readonly described: Sharing["described"] } {
  const job = ++lastJob;
  const one: Partial<Waiting> = { onProgress: (progress) => options.onProgress?.(progress) };
  const described: Sharing["described"] = new Promise((resolve, reject) => {
    one.described = (id, manifest) => resolve({ id, manifest });
    one.failed = reject;
  });
  const done = new Promise<T>((resolve, reject) => {
    const early = one.failed;
    one.ended = (value) => resolve(value as T);
    one.failed = (error) => {
      early?.(error);
      reject(error);
    };
  });
  // Callers may await only one of the two: avoid an unhandled rejection from the other.
  described.catch(() => undefined);
  done.catch(() => undefined);
  waiting.set(job, one as Waiting);
  post(message(job));
  const order = (kind: "pause" | "resume" | "cancel") => (): void => post({ kind, job });
  const task = { done, pause: order("pause"), resume: order("resume"), cancel: order("cancel") };
  return { task, described };
}

/** Upload a file to the bridges, which makes it available to everyone. */
export function share(file: File, options: Options = {}): Sharing {
  const begun = beginSharing<void>(options, (job) => ({ kind: "share", job, file }));
  return { ...begun.task, described: begun.described };
}

/**
 * Download a file from any holder. Stored chunks are not fetched again, even after a reload.
 *
 * @returns a task whose `done` resolves to the content, which is on disk, not in memory. `save`
 *   offers it to the user as a download.
 */
export function download(manifest: Manifest, options: Options = {}): Task<Blob> {
  return begin<Blob>(options, (job) => ({ kind: "download", job, manifest }));
}

/** Save content under a name, as if the user had clicked a download link. */
export function save(content: Blob, name: string): void {
  const anchor = document.createElement("a");
  anchor.href = URL.createObjectURL(content);
  anchor.download = name;
  anchor.click();
  setTimeout(() => URL.revokeObjectURL(anchor.href), 60_000);
}

/**
 * Set the app's list of files; call it with each new state. This tab uploads the chunks of them
 * that bridges lack, and deletes other files.
 */
export function keep(manifests: readonly Manifest[]): void {
  post({ kind: "keep", manifests });
}

/** The SHA-256 of each complete file in this tab. */
export function held(): Promise<readonly string[]> {
  return begin<readonly string[]>({}, (job) => ({ kind: "list", job })).done;
}

/**
 * Call `watcher` with the SHA-256 of each complete file in this tab, now and after each change.
 * That includes copies kept for others.
 *
 * @returns a function that unsubscribes.
 */
export function onHeld(watcher: (hashes: readonly string[]) => void): () => void {
  watchers.add(watcher);
  if (lastHeld !== undefined) watcher(lastHeld);
  if (worker === undefined) start();
  return () => void watchers.delete(watcher);
}

/**
 * Call `watcher` about every ten seconds with the number of browsers that hold each file, by id.
 *
 * @returns a function that unsubscribes.
 */
export function onCounted(watcher: (browsers: Counts) => void): () => void {
  countWatchers.add(watcher);
  return () => void countWatchers.delete(watcher);
}

/**
 * Call `watcher` about every ten seconds with the room for files that the bridge has left, as far
 * as it is low.
 *
 * @returns a function that unsubscribes.
 */
export function onLowRoom(watcher: (low: LowRoom) => void): () => void {
  roomWatchers.add(watcher);
  return () => void roomWatchers.delete(watcher);
}

/**
 * Limit the copies that this browser keeps of other people's files, so that each file is in two
 * browsers. The default is 64 MiB a file and 256 MiB in total; `{ fileBytes: 0 }` turns it off.
 */
export function copying({
  fileBytes = FILE_COPY_BYTES,
  allBytes = FILES_COPIED_BYTES,
}: Partial<CopyBounds>): void {
  post({ kind: "copying", fileBytes, allBytes });
}

/** The address of a file at this page's bridge, for a plain link that the browser itself follows. */
export function link(id: string, name: string): string {
  return new URL(`/ftweb/files/${id}/as/${encodeURIComponent(name)}`, bridge()).href;
}

/** Where the page is connected. Without a bridge, where it came from. */
function bridge(): string {
  const { ftweb } = globalThis as { ftweb?: { status(): FtwebStatus } };
  return ftweb?.status().bridge ?? RUNTIME.origin;
}

function token(): string {
  const stores = [tabStorage, browserStorage];
  const place = { fragment: "", path: location.pathname, stores };
  const { join, presenter } = findTokens(place, {});
  return presenter ?? join ?? "";
}

/** The page's bridge, and those that client.js knows of. */
function origins(): string[] {
  const found = new Set([bridge()]);
  try {
    const listed: unknown = JSON.parse(tabStorage.getItem("ftweb.bridges") ?? "[]");
    for (const { urls } of listed as { urls: readonly string[] }[]) {
      for (const url of urls) if (url.startsWith(location.protocol)) found.add(new URL(url).origin);
    }
  } catch {
    // The stored list is malformed; the page's bridge is enough.
  }
  return [...found];
}

startLater();
setInterval(() => setUp(false), LOOK_MS);
window.addEventListener("online", () => setUp(true));
window.addEventListener("pageshow", () => setUp(true));
