/**
 * `/ftweb/backups.js`, with which a presenter's page on the laptop itself reads a backup, or data
 * that was set aside; docs/reference/files.md describes it.
 *
 * The bridge does the work, and the backup's keys stay there. It closes a backup that is idle, or
 * one too many. Such a backup is opened again here, unnoticed.
 */

import * as v from "valibot";

import type { Manifest } from "../files/manifest";
import { VerdictsById, type Verdicts } from "../protocol/verdicts";
import { BackupError, makeUnreachableError, parseAnswer, post, postProven } from "./requests";
import type { Presenter } from "./requests";
import { Unsealer } from "./unsealer";

/** A backup, or set-aside data, that is open for reading. */
export interface Backup<State = unknown> {
  /** As a presenter sees it, upgraded to the version of the app that is running. */
  readonly state: State;
  /** When the backup was taken or the data set aside, in seconds since 1970; 0 if unknown. */
  readonly taken: number;
  /** How many files that this laptop's own state lacked were put back from the backup. */
  readonly mended: number;
  /** What its laptop had found when it checked the results, as `getVerdicts` gives it. */
  readonly verdicts: Verdicts;
  /** Open a value that was sealed for the backup's presenters. Rejects with `bad_seal`. */
  open(sealed: string): Promise<unknown>;
  /** The verified content of one of its files. Rejects with `file_missing`. */
  read(manifest: Manifest): Promise<Blob>;
  /** Have the bridge delete its temporary copy. It never rejects. */
  close(): Promise<void>;
}

export interface OpenProgress {
  /** `sending` hands the file to the bridge. `checking` follows, with `done` equal to `total`. */
  readonly phase: "sending" | "checking";
  /** In bytes. */
  readonly done: number;
  readonly total: number;
}

export interface OpenOptions {
  readonly onProgress?: ((progress: OpenProgress) => void) | undefined;
  /** Cancels the opening, which then rejects as `fetch` does. */
  readonly signal?: AbortSignal | undefined;
}

/** Something that this laptop has set aside in a merge, a rescue or a restore. */
export interface SetAside {
  readonly id: string;
  /** `data` is for `openSetAside`, and `requests` for `readSetAsideRequests`. */
  readonly kind: "data" | "requests";
  /** In seconds since 1970. */
  readonly made: number;
  /** The id of its notice, until a presenter dismisses that. */
  readonly notice?: string | undefined;
  /** It is a class that phones had, and the present data has all of it. */
  readonly merged?: boolean | undefined;
}

/** A request that a merge has left out, or has answered differently. */
export interface SetAsideRequest {
  readonly reason: "changed" | "late" | "incomplete" | "doubt";
  readonly device_id: string;
  readonly presenter: boolean;
  /** When it was first accepted, in seconds since 1970; 0 if unknown. */
  readonly at: number;
  readonly message: unknown;
  /** What its sender was answered. */
  readonly reply: unknown;
}

const PIECE_BYTES = 8 * 1024 * 1024;

/** From its two ends the bridge can refuse a file before gigabytes of it are sent. */
const HEAD_BYTES = 1024;
const TAIL_BYTES = 4 * 1024 * 1024;

const Begun = v.object({ handle: v.string() });
const Opened = v.object({
  state: v.unknown(),
  taken: v.number(),
  mended: v.number(),
  verdicts: v.optional(VerdictsById, {}),
});
const Unsealed = v.array(v.nullable(v.object({ value: v.unknown() })));
const Listed = v.array(
  v.object({
    id: v.string(),
    kind: v.picklist(["data", "requests"]),
    made: v.number(),
    notice: v.optional(v.string()),
    merged: v.optional(v.boolean()),
  }),
);
const Requests = v.array(
  v.object({
    reason: v.picklist(["changed", "late", "incomplete", "doubt"]),
    device_id: v.string(),
    presenter: v.boolean(),
    at: v.number(),
    message: v.unknown(),
    reply: v.unknown(),
  }),
);

type Session = v.InferOutput<typeof Begun> & v.InferOutput<typeof Opened>;

/** Open a backup of this app, from any laptop and any release. Nothing is restored. */
export function openBackup<State = unknown>(
  connection: Presenter,
  file: Blob,
  options: OpenOptions = {},
): Promise<Backup<State>> {
  return makeBackup(options, async ({ onProgress, signal }) => {
    const total = file.size;
    const ends = [file.slice(0, HEAD_BYTES), file.slice(Math.max(HEAD_BYTES, total - TAIL_BYTES))];
    const body = await readPiece(new Blob(ends));
    const begun = postProven(connection, "begin", { query: { size: `${total}` }, body, signal });
    return finishOpening(await begun, signal, async (handle) => {
      for (let done = 0; done < total; done += PIECE_BYTES) {
        onProgress?.({ phase: "sending", done, total });
        const reading = readPiece(file.slice(done, done + PIECE_BYTES));
        // oxlint-disable-next-line no-await-in-loop -- the bridge appends them in their order
        await reading.then((piece) => post("append", { handle, body: piece, signal }));
      }
      onProgress?.({ phase: "checking", done: total, total });
    });
  });
}

/** Open set-aside data, by an `id` from `listSetAside`. */
export function openSetAside<State = unknown>(
  connection: Presenter,
  id: string,
  options: Pick<OpenOptions, "signal"> = {},
): Promise<Backup<State>> {
  return makeBackup(options, async ({ signal }) =>
    finishOpening(await postProven(connection, "begin", { query: { id }, signal }), signal),
  );
}

/** List what the laptop that served this page has set aside, the newest first. */
export async function listSetAside(connection: Presenter): Promise<SetAside[]> {
  return parseAnswer(Listed, await postProven(connection, "list"));
}

/** Read set-aside requests, by an `id` from `listSetAside`. */
export async function readSetAsideRequests(
  connection: Presenter,
  id: string,
): Promise<SetAsideRequest[]> {
  return parseAnswer(Requests, await postProven(connection, "requests", { query: { id } }));
}

/** Read part of a file before sending it: `fetch` would blame the network for a pulled stick. */
async function readPiece(piece: Blob): Promise<Blob> {
  const bytes = await piece.arrayBuffer().catch(() => {
    throw new BackupError("file_missing", "The file was moved or changed. Choose it again.");
  });
  return new Blob([bytes]);
}

async function finishOpening(
  begun: Response,
  signal: AbortSignal | undefined,
  send?: (handle: string) => Promise<void>,
): Promise<Session> {
  const { handle } = await parseAnswer(Begun, begun);
  try {
    await send?.(handle);
    return { handle, ...(await parseAnswer(Opened, await post("open", { handle, signal }))) };
  } catch (error) {
    await closeHandle(handle);
    throw error;
  }
}

async function closeHandle(handle: string): Promise<void> {
  await post("close", { handle }).catch(() => undefined);
}

async function makeBackup<State>(
  options: OpenOptions,
  begin: (options: OpenOptions) => Promise<Session>,
): Promise<Backup<State>> {
  const { handle: first, state, taken, mended, verdicts } = await begin(options);
  let handle = first;
  let reopening: Promise<void> | undefined;
  let isClosed = false;

  async function reopen(): Promise<void> {
    try {
      ({ handle } = await begin({}));
    } finally {
      reopening = undefined;
    }
  }

  async function ask(action: string, question: unknown): Promise<Response> {
    const [used, body] = [handle, JSON.stringify(question)];
    try {
      return await post(action, { handle: used, body });
    } catch (error) {
      const wasDropped = error instanceof BackupError && error.code === "backup_closed";
      if (isClosed || !wasDropped) throw error;
      if (used === handle) await (reopening ??= reopen());
      return post(action, { handle, body });
    }
  }

  const unsealer = new Unsealer(async (batch) => parseAnswer(Unsealed, await ask("unseal", batch)));
  return {
    state: state as State,
    taken,
    mended,
    verdicts,
    open: (sealed) => unsealer.open(sealed),
    async read(manifest) {
      const content = await (await ask("read", manifest)).blob().catch(() => undefined);
      if (content?.size !== manifest.size) throw makeUnreachableError();
      return content.slice(0, content.size, manifest.media_type);
    },
    async close() {
      isClosed = true;
      await reopening?.catch(() => undefined);
      await closeHandle(handle);
    },
  };
}
