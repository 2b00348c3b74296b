// Finds the answers that count only by leniency, which a teacher may want to refuse: `Mutter` for
// `Mütter`, and `84/7` for `12`.

import { credit, hasForms, isWrittenAs, listAccepted, TOLERATED } from "/lib/marks.js";
import { rangeOf, readValue } from "/lib/numbers.js";
import { byVotes } from "/lib/polls.js";
import { isTyped } from "../rules/generated";

const isTakenBy = (poll: Poll, answer: string, entry: string): boolean =>
  credit({ ...poll, right: [TOLERATED + entry] }, answer) === 1;

/** Whether an entry takes an answer with no leniency but its tolerance. */
function isExact(poll: Poll, answer: string, entry: string): boolean {
  const isOtherValue = poll.kind === "number" && readValue(answer) !== rangeOf(entry)[0];
  return isOtherValue
    ? isTakenBy({ ...poll, strict: true }, answer, entry)
    : isWrittenAs(poll, answer, entry);
}

/** Whether an answer counts only by leniency, or would if it were not refused. */
export function isLenient(poll: Poll, answer: string): boolean {
  if (!isTyped(poll) || (poll.kind === "number" && !hasForms(poll))) return false;
  const taking = listAccepted(poll.right ?? []).filter((one) => isTakenBy(poll, answer, one));
  return taking.length > 0 && !taking.some((one) => isExact(poll, answer, one));
}

export const hasOnlyOtherCapitals = (poll: Poll, answer: string): boolean =>
  listAccepted(poll.right ?? []).some((one) =>
    isWrittenAs(poll, answer.toLowerCase(), one.toLowerCase()),
  );

/**
 * Returns those of a poll's `spellings` that count only by leniency, the most frequent first, but
 * those with only other capitals last. One that is refused stays in the list, so no button moves.
 */
export function listLenientAnswers(poll: Poll, spellings: Row[]): Row[] {
  const found: Row[] = [];
  for (const row of spellings.filter(({ id }) => isLenient(poll, id)).sort(byVotes)) {
    const alike = found.find(({ id }) => isWrittenAs(poll, row.id, id));
    if (alike) alike.votes += row.votes;
    else found.push({ ...row });
  }
  const rank = ({ id }: Row): number => Number(hasOnlyOtherCapitals(poll, id));
  return found.sort((one, other) => rank(one) - rank(other) || byVotes(one, other));
}
