// Decides which late votes go into one poll, and under which key.
//
// 1. They go in one by one, since it depends on the order who has asked a question first, and which
//    part of an unfinished text is public. Whether the poll is still open does not matter.
// 2. One replaces a stored ballot only if it is later than every vote that the poll has had.
// 3. A stored ballot of a student's other phone stands. Of her late phones, the last one counts.
// 4. Where an earlier addition has parked a ballot of a phone, only its later votes go in. The others
//    may be that ballot again, without the requests that said whose it was.

import { same } from "/lib/polls.js";
import { copyJson } from "../model/copy";
import { castBallot, recount } from "../rules/ballots";
import type { SavedPoll } from "../rules/ballots";
import { withdrawBallot } from "../rules/casting";
import { isFreeText, isListed } from "../rules/generated";
import { PARKED } from "../rules/roll";
import { groupBy } from "../merge/ids";
import type { DatedPoll } from "./late-requests";
import { PARKED_LATE } from "./late-seats";
import type { Stay } from "./late-seats";

interface Vote {
  /** Null takes the ballot back. */
  choice: Choice | null;
  at: number;
  /** The share of the time that was left. */
  left?: number;
  /** The phone sent it by itself, so free text waits for approval. */
  unfinished?: true;
}

/** `student` is who the phone was at that time. */
export type LateVote = Vote & { stay: Stay; student: string | undefined };

/** A vote with the key of its seat. */
export type LateBallot = Vote & { key: string };

/** Where each stay's ballots go, and all keys of its student. */
export type StayKeys = Map<Stay, { key: string; all: string[] }>;

/** Returns those of one student's votes that count, in order, and the key that they go under. */
function chooseVotes(
  poll: DatedPoll,
  votes: LateVote[],
  places: StayKeys,
): [chosen: LateVote[], key: string | undefined] {
  const stored = votes[0] && places.get(votes[0].stay)?.all.find((key) => poll._of?.[key]);
  if (stored) {
    // The phone that the run has seated takes up the ballots that she has left on an earlier one.
    const canReplace = (stay: Stay): boolean =>
      places.get(stay)?.key === stored || (!!stay.isStored && stored.startsWith(PARKED));
    const since = poll._voted_at ?? Infinity;
    return [votes.filter(({ stay, at }) => canReplace(stay) && at > since), stored];
  }
  // What a phone took back before it was hers takes nothing from her other phones.
  const isVoid = ({ stay, at }: LateVote): boolean =>
    votes.some(
      (one) =>
        one.stay === stay && one.at >= at && !one.choice && one.student !== stay.seat?.student,
    );
  const own = votes.filter(({ stay }) => !stay.isIntruder);
  const hers = own.length ? own : votes.filter(({ stay }) => stay === votes[0]?.stay);
  const isAlone = hers.every(({ stay }) => stay === hers[0]?.stay);
  const chosen = isAlone ? hers : hers.filter((one) => !isVoid(one));
  const last = chosen[chosen.length - 1];
  return [chosen, last && places.get(last.stay)?.key];
}

/** Puts ballots into a poll, and counts all again. Returns those for which there was room. */
export function castLateBallots(poll: DatedPoll, ballots: LateBallot[]): LateBallot[] {
  const cast = ballots.filter(({ key, choice, at, left, unfinished }) => {
    if (choice === null) withdrawBallot(poll, key);
    else if (!castBallot(poll, key, choice, unfinished)) return false;
    if (left !== undefined) (poll._left ??= {})[key] = left;
    poll._voted_at = Math.max(poll._voted_at ?? 0, at);
    return true;
  });
  recount(poll);
  return cast;
}

/** Returns the devices of which an earlier addition has parked a ballot. */
function listParkedDevices({ _of = {} }: SavedPoll): Set<string> {
  const keys = Object.keys(_of).filter((key) => key.startsWith(PARKED_LATE));
  return new Set(keys.map((key) => key.replaceAll(PARKED_LATE, "")));
}

const readBallot = ({ _of, _left, _held, _upvoted }: SavedPoll, key: string): unknown[] =>
  _of?.[key] ? [_of, _left, _held, _upvoted].map((member) => member?.[key]) : [];

/**
 * Returns the ballots that some votes become, in order. `changes` has the keys whose ballot is then
 * another, each with the stay that has voted last.
 */
export function planLateBallots(
  poll: DatedPoll,
  votes: LateVote[],
  places: StayKeys,
): { ballots: LateBallot[]; changes: [key: string, stay: Stay][] } {
  const added = listParkedDevices(poll);
  const placed = votes.filter(
    ({ stay, at }) => places.has(stay) && (!added.has(stay.device) || at > (poll._voted_at ?? 0)),
  );
  const wanted = new Map<LateVote, LateBallot[]>();
  const written: { keys: string[]; stay: Stay }[] = [];
  for (const hers of groupBy(placed, ({ stay }) => places.get(stay)?.all[0] ?? "").values()) {
    const [chosen, key] = chooseVotes(poll, hers, places);
    const last = chosen[chosen.length - 1];
    if (!last || !key) continue;
    // Her ballots on phones that she has left would count again if she took this one back.
    const parked = (places.get(last.stay)?.all ?? []).filter(
      (one) => last.stay.isStored && one !== key && one.startsWith(PARKED) && poll._of?.[one],
    );
    // Of the other kinds, a ballot leaves no trace when it is replaced.
    (isFreeText(poll) || isListed(poll) ? chosen : [last]).forEach((vote, place) => {
      const { stay: _, student: __, ...ballot } = vote;
      const withdrawn = place ? [] : parked.map((one) => ({ key: one, choice: null, at: vote.at }));
      wanted.set(vote, [{ ...ballot, key }, ...withdrawn]);
    });
    written.push({ keys: [key, ...parked], stay: last.stay });
  }
  const after = copyJson(poll);
  const ballots = castLateBallots(
    after,
    placed.flatMap((vote) => wanted.get(vote) ?? []),
  );
  const isChanged = (key: string): boolean => !same(readBallot(poll, key), readBallot(after, key));
  const changed = written.filter(({ keys }) => keys.some(isChanged));
  return { ballots, changes: changed.map(({ keys: [key = ""], stay }) => [key, stay]) };
}
