// Takes a ballot back, and times a vote, as asking/casting.py and `vote` in app.py do.

import { measureBallot } from "./ballots";
import { isWritten } from "./generated";

/** A question whose timer has run. `_asked` is when it first began. */
export type TimedQuestion = Question & { ends?: number; _asked?: number };

/** Takes a device's ballot out of the box, if it has one there. The counts stay as they are. */
export function withdrawBallot(poll: Poll, device: string): void {
  if (poll._of?.[device] === undefined) return;
  poll.voters -= 1;
  if (isWritten(poll)) poll._bytes = (poll._bytes ?? 0) - measureBallot(poll._of[device]);
  for (const member of [poll._of, poll._left, poll._upvoted]) delete member?.[device];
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
