// Adds a ballot to a finished poll, as `cast` in ballots.py does to an open one.

import { fold, isWritten, listOf } from "/lib/polls.js";
import { weighBallot } from "../classes/erase-ballots";
import type { SavedPoll } from "../classes/erase-ballots";

function isPublic(poll: SavedPoll, device: string, text: string): boolean {
  const key = fold(text, poll);
  if (poll.moderated || poll._held?.[device]) return !!poll._approved?.includes(key);
  return !poll._hidden?.includes(key);
}

/** Puts a ballot into a poll and counts it, unless the device has one there. */
export function addBallot(poll: Poll, device: string, choice: Choice): void {
  const [box, chosen] = [(poll._of ??= {}), listOf(choice)];
  if (device in box) return;
  box[device] = choice;
  poll.voters = Object.keys(box).length;
  if (isWritten(poll))
    poll._bytes = (poll._bytes ?? 0) + new TextEncoder().encode(chosen.join("")).length;
  for (const counts of poll._all ? [poll._all, poll.counts] : [poll._counts ?? poll.counts])
    for (const [name, votes] of weighBallot(poll, chosen, (text) => isPublic(poll, device, text)))
      counts[name] = (counts[name] ?? 0) + votes;
}
