/**
 * `/ftweb/verdicts.js`: a presenter's page asks its bridge whether the results that phones computed
 * are right (docs/reference/checking.md). A verdict is no part of the state, which any host can write.
 */

import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";
import * as v from "valibot";

import { VerdictsById, type Verdicts } from "../protocol/verdicts";

/** What is needed of a presenter's connection. */
export interface BridgedPresenter {
  readonly presenterUrl: string;
  status(): { readonly bridge: string | null };
}

/** The bridge waits up to ten seconds for its checks. A laptop that has gone says nothing at all. */
const PATIENCE_MS = 15_000;

const Answer = v.object({ verdicts: VerdictsById });

/**
 * Ask the page's bridge for its verdicts. They cover the state that the page had before this call.
 *
 * @returns null if the page has no bridge, gets no answer, or has left that bridge meanwhile.
 */
export async function getVerdicts(connection: BridgedPresenter): Promise<Verdicts | null> {
  const { bridge } = connection.status();
  if (bridge === null) return null;
  const token = new URLSearchParams(connection.presenterUrl.split("#")[1]).get("presenter") ?? "";
  const stop = new AbortController();
  const timer = setTimeout(() => stop.abort(), PATIENCE_MS);
  try {
    const answer = await fetch(new URL("/ftweb/verdicts", bridge), {
      headers: { "ftweb-token": bytesToHex(sha256(utf8ToBytes(`ftweb verdicts ${token}`))) },
      cache: "no-store",
      signal: stop.signal,
    });
    const { verdicts } = v.parse(Answer, await answer.json());
    return answer.ok && connection.status().bridge === bridge ? verdicts : null;
  } catch {
    return null;
  } finally {
    clearTimeout(timer);
  }
}
