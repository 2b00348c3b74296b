// Takes ballots out of a finished poll. It undoes what `cast` in ballots.py has done.

import { fold, listOf, rows } from "/lib/polls.js";
import { copyJson } from "../model/copy";
import { measureBallot, weighBallot } from "../rules/ballots";
import type { SavedPoll } from "../rules/ballots";
import { isWritten } from "../rules/generated";

const COUNTS = new Set(["counts", "_counts", "_all"]);
/** The members that list written answers by their fold. */
const VERDICTS = ["_hidden", "_approved", "answered"] as const;

/** Returns a poll without the ballots of some devices, and without all that only they wrote. */
export function eraseBallots(given: Poll, devices: Set<string>): Poll {
  const poll: SavedPoll = copyJson(given);
  for (const device of devices) eraseBallot(poll, device);
  if (poll.voters === given.voters) return poll;
  // A poll without voters counts as skipped, which would change what the others could earn.
  poll.voters = Math.max(1, poll.voters);
  if (isWritten(poll)) eraseVerdicts(poll);
  if (poll.digest) poll.digest.answers = rows(poll).length;
  return poll;
}

function eraseBallot(poll: SavedPoll, device: string): void {
  if (poll._of && device in poll._of) {
    const chosen = listOf(poll._of[device]);
    poll.voters -= 1;
    if (poll._bytes) poll._bytes -= measureBallot(chosen);
    for (const counts of [poll.counts, poll._counts, poll._all])
      if (counts)
        subtract(
          counts,
          weighBallot(poll, chosen, (text) => wasCounted(poll, device, text, counts)),
        );
  }
  for (const [member, value] of Object.entries(poll) as [string, unknown][]) {
    const isByDevice = member.startsWith("_") && !COUNTS.has(member) && !Array.isArray(value);
    if (isByDevice && value && typeof value === "object") Reflect.deleteProperty(value, device);
  }
}

/** The answers of a device that is held count once they are approved, and then everybody's do. */
function wasCounted(
  poll: SavedPoll,
  device: string,
  text: string,
  counts: Poll["counts"],
): boolean {
  if (!poll._held?.[device]) return true;
  const written = Object.values(poll._of ?? {}).flatMap(listOf);
  return counts[`=${text}`] === written.filter((one) => one === text).length;
}

function subtract(counts: Poll["counts"], change: [string, number][]): void {
  for (const [name, votes] of change) {
    const left = (counts[name] ?? 0) - votes;
    if (left > 0) counts[name] = left;
    else Reflect.deleteProperty(counts, name);
  }
}

/** The widest fold, since a verdict may have been saved under any marking rules. */
const foldWidely = (text: string): string => fold(text, { kind: "short" });

/** Drops the verdicts on answers that no ballot has, such as one that was hidden and rewritten. */
function eraseVerdicts(poll: SavedPoll): void {
  const texts = Object.values(poll._of ?? {}).flatMap(listOf);
  const written = new Set(texts.map(foldWidely));
  for (const member of VERDICTS) {
    const keys = poll[member];
    if (keys) poll[member] = keys.filter((key) => written.has(foldWidely(key)));
  }
}
