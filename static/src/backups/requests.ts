/** Asks `/ftweb/backups` of the bridge that served this page. docs/internals/protocol.md has the exchange. */

import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";
import * as v from "valibot";

/** Why a backup could not be read. Codes are those of docs/reference/errors.md. */
export class BackupError extends Error {
  override readonly name = "BackupError";

  constructor(
    readonly code: string,
    message: string,
  ) {
    super(message);
  }
}

/** What is needed of a presenter's connection. */
export interface Presenter {
  readonly presenterUrl: string;
}

export interface Question {
  readonly query?: Record<string, string>;
  /** Names an open backup, and stands for the proof with which it was opened. */
  readonly handle?: string;
  readonly body?: Blob | string;
  readonly signal?: AbortSignal | undefined;
}

const Refusal = v.object({ code: v.string(), message: v.string() });
const Nonce = v.object({ nonce: v.string() });

/** Post a question, and return the answer unless it is a refusal. */
export function post(action: string, { query, handle, body, signal }: Question): Promise<Response> {
  return request(`/ftweb/backups/${action}?${new URLSearchParams(query).toString()}`, {
    method: "POST",
    headers: handle === undefined ? {} : { "ftweb-handle": handle },
    body: body ?? null,
    signal: signal ?? null,
  });
}

/** Post a question with a fresh proof of the presenter token. */
export async function postProven(
  { presenterUrl }: Presenter,
  action: string,
  question: Question = {},
): Promise<Response> {
  const answer = await request("/ftweb/backup", { signal: question.signal ?? null });
  const { nonce } = await parseAnswer(Nonce, answer);
  const token = new URLSearchParams(presenterUrl.split("#")[1]).get("presenter") ?? "";
  const proof = bytesToHex(sha256(utf8ToBytes(`ftweb backup ${nonce} ${token}`)));
  return post(action, { ...question, query: { ...question.query, nonce, proof } });
}

export async function parseAnswer<T>(
  schema: v.GenericSchema<unknown, T>,
  answer: Response,
): Promise<T> {
  const parsed = v.safeParse(schema, await answer.json().catch(() => undefined));
  if (!parsed.success) throw makeUnreachableError();
  return parsed.output;
}

export function makeUnreachableError(): BackupError {
  const message = "ftweb on this laptop does not answer. Start it, and try again.";
  return new BackupError("connect_failed", message);
}

async function request(path: string, init: RequestInit): Promise<Response> {
  const answer = await fetch(path, init).catch((error: unknown) => {
    throw init.signal?.aborted ? error : makeUnreachableError();
  });
  if (answer.ok) return answer;
  const { code, message } = await parseAnswer(Refusal, answer);
  throw new BackupError(code, message);
}
