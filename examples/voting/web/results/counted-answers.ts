// Gathers the typed answers that count for some student, from all rounds and sittings of a question,
// and finds those among them that a teacher may want to accept or refuse.

import { credit, findRow, getBallot, listMarkedRounds, listOwnAnswers } from "/lib/marks.js";
import { byVotes, same } from "/lib/polls.js";
import { eraseBallots } from "../classes/erase-ballots";
import { isTyped } from "../rules/generated";
import { attendees } from "../rules/roll";
import { hasOnlyOtherCapitals, isLenient, listLenientAnswers } from "./lenient-answers";
import type { MarkedRun } from "./marks";
import { listNearMisses } from "./near-misses";

const MOST_NEAR_MISSES = 8;

export interface Round {
  id: string;
  poll: Poll;
}

/** An answer with its votes in all rounds. Its sign and its button are those of `round`. */
export type OfferedAnswer = Row & { round: Round };

export interface OfferedAnswers {
  near: OfferedAnswer[];
  lenient: OfferedAnswer[];
}

/** Counts the answers of a poll that may be shown. */
type Tally = (poll: Poll) => Row[];

/** Whether two sittings asked for the same, so that what is accepted in one holds in the other. */
export const isSameTask = (one: Poll, other: Poll): boolean =>
  one.kind === other.kind &&
  ((one.question === other.question && one.picture?.id === other.picture?.id) ||
    same(listOwnAnswers(one.right ?? []).sort(), listOwnAnswers(other.right ?? []).sort()));

/** Returns a typed question's marked rounds, each without the answers that a later one replaces. */
export function listCountedRounds(
  { polls, names, list }: Pick<MarkedRun, "polls" | "names" | "list">,
  id: string,
): Round[] {
  const marked = listMarkedRounds(polls, id, names._amendments?.rounds ?? {}).flatMap((one) =>
    polls[one] && isTyped(polls[one]) ? { id: one, poll: polls[one] } : [],
  );
  const students = marked.length > 1 ? attendees(names, list) : [];
  return marked.map((round, at) => {
    const later = marked.slice(at + 1).map(({ poll }) => poll);
    if (later.length === 0) return round;
    const hasAnswered = (device: string) => later.some((one) => getBallot(one, device));
    const replaced = new Set([
      ...Object.keys(round.poll._of ?? {}).filter(hasAnswered),
      ...students.flatMap(({ devices }) => (devices.some(hasAnswered) ? devices : [])),
    ]);
    return { id: round.id, poll: eraseBallots(round.poll, replaced) };
  });
}

/**
 * Joins the rows that `list` finds in each round. If an answer has different marks there, it stands
 * for a round in which it has `shownCredit`, so that its button reaches those who are left.
 */
function joinRows(
  rounds: Round[],
  list: Tally,
  shownCredit: number,
  toKey: typeof findRow,
): OfferedAnswer[] {
  const found = new Map<string, OfferedAnswer>();
  for (const round of rounds) {
    const alike = rounds.filter(({ poll }) => isSameTask(poll, round.poll));
    for (const row of list(round.poll)) {
      const key = JSON.stringify(alike.map(({ id, poll }) => [id, toKey(poll, row.id)]));
      const known = found.get(key);
      const isKept = known && credit(known.round.poll, known.id) === shownCredit;
      const shown = isKept ? known : { ...row, id: known?.id ?? row.id, round };
      found.set(key, { ...shown, votes: row.votes + (known?.votes ?? 0) });
    }
  }
  return [...found.values()].sort(byVotes);
}

const rankCapitals = ({ id, round }: OfferedAnswer): number =>
  Number(hasOnlyOtherCapitals(round.poll, id));

/** Returns the near misses of some rounds, and the answers that count there only by leniency. */
export function listOfferedAnswers(rounds: Round[], tally: Tally): OfferedAnswers {
  // An answer that is refused is in the other list.
  const listNear: Tally = (poll) =>
    listNearMisses(poll, tally(poll)).filter(({ id }) => credit(poll, id) || !isLenient(poll, id));
  // A strict poll counts each spelling by itself.
  const listLenient: Tally = (poll) => listLenientAnswers(poll, tally({ ...poll, strict: true }));
  return {
    near: joinRows(rounds, listNear, 0, findRow).slice(0, MOST_NEAR_MISSES),
    lenient: joinRows(rounds, listLenient, 1, (_, answer) => answer).sort(
      (one, other) => rankCapitals(one) - rankCapitals(other),
    ),
  };
}
