// Shares out the teacher's corrections of a column among its sittings.
// It is the inverse of results/column-fold.ts.

import { listRounds } from "/lib/marks.js";
import { same } from "/lib/polls.js";
import { isAnyMoved } from "../rules/corrections";
import { isTyped } from "../rules/generated";
import { fromColumnKey } from "./column-keys";

const haveSamePlaces = (old: string[] = [], now: string[] = []): boolean =>
  old.length === now.length && !isAnyMoved(old, now);

/** Whether a ballot means the same in two polls. Either may have been edited since it was asked. */
export const canShareBallots = (one: Poll, other: Poll): boolean =>
  one.kind === other.kind &&
  haveSamePlaces(one.options, other.options) &&
  haveSamePlaces(one.targets, other.targets);

const wasAnswered = ({ polls }: Run, first: string): boolean =>
  listRounds(polls, first).some((id) => polls[id]?.voters);

/** Returns the part of a column's amendments that is stored with one of its `sittings`. */
export function shareAmendments(changes: Amendments, sitting: Run, sittings: Run[]): Amendments {
  const owners = Object.entries(changes.owners ?? {}).flatMap(([key, id]) => {
    const device = fromColumnKey(sitting.id, key);
    return device === undefined ? [] : [[device, id] as const];
  });
  // Marks stand once, so that they are not earned twice if the sittings are separated.
  const marks = Object.entries(changes.marks ?? {}).map(
    ([id, mark]) =>
      [id, typeof mark !== "string" && sitting !== sittings[0] ? null : mark] as const,
  );
  const rounds = Object.entries(changes.rounds ?? {}).filter(
    ([first]) => sitting === sittings.find((one) => wasAnswered(one, first)),
  );
  const parts = { owners, marks, rounds, answers: Object.entries(changes.answers ?? {}) };
  return Object.fromEntries(
    Object.entries(parts).flatMap(([kind, entries]) =>
      entries.length > 0 ? [[kind, Object.fromEntries<unknown>(entries)]] : [],
    ),
  );
}

/** Returns the sittings that had a column's question, each with its poll. Others had another. */
export const listSittingsAsked = (
  sittings: ArchivedRun[],
  first: string,
  shown: Poll,
): { run: ArchivedRun; poll: Poll }[] =>
  sittings.flatMap((run) => {
    const poll = run.polls[first];
    if (!poll || !canShareBallots(poll, shown)) return [];
    // A list of accepted answers would replace one that the teacher does not have before her.
    const isSame =
      same(poll.right, shown.right) || (poll.question === shown.question && !isTyped(poll));
    return isSame ? { run, poll } : [];
  });
