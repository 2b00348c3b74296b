// Keeps a poll's box in step with the union, and times a vote, as asking/casting.py does.

import { castBallot, measureBallot } from "./ballots";
import type { SavedPoll } from "./ballots";
import { POLL_BYTES, isWritten } from "./generated";
import { CLOCK_SECONDS, findStanding, listBallotKeys, readBallots, storeBallots } from "./union";

/** A question whose timer has run. `_asked` is when it first began. */
export type TimedQuestion = Question & { ends?: number; _asked?: number };

/** Takes a device's ballot out of the box, if it has one there. The counts stay as they are. */
function withdrawBallot(poll: Poll, device: string): void {
  if (poll._of?.[device] === undefined) return;
  poll.voters -= 1;
  if (isWritten(poll)) poll._bytes = (poll._bytes ?? 0) - measureBallot(poll._of[device]);
  for (const member of [poll._of, poll._left, poll._upvoted]) delete member?.[device];
}

/** Gives a key the place in the box that another has, in place of its own. */
function handOver(poll: SavedPoll, earlier: string, key: string): void {
  storeBallots(poll, earlier, []);
  if (poll._of?.[earlier] === undefined) return;
  withdrawBallot(poll, key);
  const members: (Record<string, unknown> | undefined)[] = [poll._of, poll._held, poll._upvoted];
  for (const member of members) if (member?.[earlier]) member[key] = member[earlier];
  for (const member of [...members, poll._left]) delete member?.[earlier];
}

/**
 * Stores a union under a key, and puts the ballot that stands into the box. It includes the ballots
 * of the `moved` keys, which lose them. Returns false, with nothing changed, if there is no room.
 * `recount` must follow.
 */
export function putBallots(
  poll: Poll,
  key: string,
  united: Ballot[],
  moved: string[] = [],
): boolean {
  const { choice = null, unfinished, left } = findStanding(united, poll._revealed_at) ?? {};
  const freed = [key, ...moved].reduce((all, one) => all + measureBallot(poll._of?.[one]), 0);
  const growth = measureBallot(choice ?? undefined) - freed;
  if (growth > 0 && isWritten(poll) && (poll._bytes ?? 0) + growth > POLL_BYTES) return false;
  for (const earlier of moved) handOver(poll, earlier, key);
  if (choice === null) withdrawBallot(poll, key);
  else castBallot(poll, key, choice, unfinished);
  if (left !== undefined && poll.ends !== undefined) (poll._left ??= {})[key] = left;
  else delete poll._left?.[key];
  storeBallots(poll, key, united);
  return true;
}

/**
 * Notes when a round's key was first shown, and takes the ballots from after that out of the box.
 * `recount` must follow.
 */
export function dateReveal(poll: Poll, at: number): void {
  if (poll.practice || (poll._revealed_at ?? Infinity) <= at) return;
  poll._revealed_at = at;
  for (const key of listBallotKeys(poll)) {
    const united = readBallots(poll, key);
    if (united.some((one) => !one.undated && one.at > at + CLOCK_SECONDS))
      putBallots(poll, key, united);
  }
}

/** Returns the share of the time that was left at a vote, if that matters for the points. */
export function measureTimeLeft(question: TimedQuestion, at: number): number | undefined {
  const { ends, _asked, seconds, commitment } = question;
  if (ends === undefined || _asked === undefined || !seconds || !commitment) return undefined;
  const share = Math.max(0, 1 - Math.max(0, at - _asked) / seconds);
  // Only sixteenths are exactly between two thousandths, and Python rounds those to the even one.
  const isHalf = (16 * share) % 2 === 1;
  return isHalf ? (2 * Math.round(500 * share)) / 1000 : Number(share.toFixed(3));
}
