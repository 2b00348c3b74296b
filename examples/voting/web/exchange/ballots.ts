// Adds a ballot to a finished poll, as `cast` in ballots.py does to an open one.

import { isArranged } from "/lib/marks.js";
import { fold, isWritten, listOf } from "/lib/polls.js";

type SavedPoll = Poll & { _approved?: string[]; _held?: Record<string, true> };

function isPublic(poll: SavedPoll, device: string, text: string): boolean {
  const key = fold(text, poll);
  if (poll.moderated || poll._held?.[device]) return !!poll._approved?.includes(key);
  return !poll._hidden?.includes(key);
}

function weighBallot(poll: Poll, device: string, chosen: string[]): [string, number][] {
  if (poll.kind === "ranking") return chosen.map((id, place) => [id, chosen.length - place]);
  if (isArranged(poll)) return chosen.map((id, at) => [`${at}:${id}`, 1]);
  if (!isWritten(poll)) return chosen.map((id) => [id, 1]);
  return chosen.flatMap((text) => (isPublic(poll, device, text) ? [[`=${text}`, 1]] : []));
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
    for (const [name, votes] of weighBallot(poll, device, chosen))
      counts[name] = (counts[name] ?? 0) + votes;
}
