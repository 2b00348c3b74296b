// Watches the requests that this laptop has set aside, for votes that the teacher has not seen.

/* oxlint-disable no-await-in-loop -- one file or message at a time keeps the page responsive */

import { computed, signal } from "@preact/signals";
import type * as Backups from "/ftweb/backups.js";
import { explain } from "/lib/words.js";
import { connection, send, state, status } from "../model/server";
import { addLateVotes, listLateOffers } from "./late-offers";
import type { LateOffer } from "./late-offers";
import { listUndecidedRequests } from "./late-requests";
import type { LateRequest } from "./late-requests";
import type { LatePhone } from "./late-votes";
import { isLaptopsOwnPage } from "../merge/set-aside";
import { loadBackups } from "../merge/sources";

declare global {
  interface VotingState {
    /** By a list of set-aside requests, how many of them the teacher has decided about. */
    _late_seen?: Record<string, number>;
  }
}

/** What the teacher is asked about. Her click adds nothing that has come since. */
export interface LateVotes {
  requests: LateRequest[];
  /** How long each list was. */
  counts: Record<string, number>;
  offers: LateOffer[];
  /** Why the offers are not known. */
  problem?: string;
}

export const lateVotes = signal<LateVotes | undefined>(undefined);

/** Returns what is new in the lists, and what it would add. */
export async function findLateVotes(
  lists: Record<string, readonly Backups.SetAsideRequest[]>,
): Promise<LateVotes> {
  const seen = state.peek()._late_seen ?? {};
  const requests = listUndecidedRequests(lists, seen, connection.time());
  const longer = Object.entries(lists).filter(([id, { length }]) => length > (seen[id] ?? 0));
  const counts = Object.fromEntries(longer.map(([id, { length }]) => [id, length]));
  try {
    return { requests, counts, offers: await listLateOffers(requests) };
  } catch (error) {
    return { requests, counts, offers: [], problem: explain(error) };
  }
}

/** Adds the late votes of the phones that she has ticked, and stops offering all of them. */
export async function decideLateVotes(
  { requests, counts, offers }: LateVotes,
  isTicked: (offer: LateOffer, phone: LatePhone) => boolean,
): Promise<void> {
  for (const offer of offers) {
    const ticked = offer.phones.flatMap((phone) => (isTicked(offer, phone) ? phone.id : []));
    await addLateVotes(offer.id, requests, new Set(ticked));
  }
  for (const [list_id, count] of Object.entries(counts))
    await send("settle_late_requests", { list_id, count });
}

/** Dismisses ftweb's own notices about these lists, which say that their votes do not count. */
export async function dismissLateNotices({ counts }: LateVotes): Promise<void> {
  for (const { id, notice } of await (await loadBackups()).listSetAside(connection))
    if (notice && id in counts) connection.answerNotice(notice);
}

async function readLists(): Promise<Record<string, Backups.SetAsideRequest[]>> {
  const { listSetAside, readSetAsideRequests } = await loadBackups();
  const lists: Record<string, Backups.SetAsideRequest[]> = {};
  for (const { id, kind } of await listSetAside(connection))
    if (kind === "requests") lists[id] = await readSetAsideRequests(connection, id);
  return lists;
}

/** Looks again whenever the bridge has news, or a run may have changed its place or its file. */
export function watchLateVotes(): () => void {
  const cause = computed(() => {
    const { notices, bridges } = status.value;
    const { run, _archive, _late_seen } = state.value;
    const files = lateVotes.value && Object.values(_archive).map(({ file }) => file?.sha256);
    return JSON.stringify([notices, bridges.length, _late_seen, files && [run.id, files]]);
  });
  let latest = 0;
  async function look(): Promise<void> {
    const turn = ++latest;
    const found = await readLists().then(findLateVotes, () => undefined);
    if (turn === latest)
      lateVotes.value = found?.offers.length || found?.problem ? found : undefined;
  }
  return isLaptopsOwnPage() ? cause.subscribe(() => void look()) : () => {};
}
