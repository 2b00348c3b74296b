// Adds up a student's marks from what her phone knows, as web/results/marks.ts does for the teacher.

import { credit, listMarkedRounds } from "./marks.js";

/**
 * Returns her marks and the possible ones, over the questions whose right answer has been shown.
 *
 * @param {Record<string, Poll>} polls
 * @param {Record<string, string>} chosen The rounds that the teacher has chosen.
 */
export function sumOwnMarks(polls, chosen) {
  const sum = { marks: 0, possible: 0 };
  for (const id of Object.keys(polls).filter((one) => !polls[one]?.first)) {
    const rounds = listMarkedRounds(polls, id, chosen).flatMap((one) => polls[one] ?? []);
    // A question that nobody answered was skipped, and is held against nobody.
    const asked = rounds.filter(({ commitment, voters }) => commitment && voters);
    asked.reverse(); // the latest first
    const [last, answered] = [asked[0], asked.find(({ mine }) => mine)];
    const right = findShownKey(polls, id, last?.round ?? 1);
    if (!last || !right) continue;
    sum.possible += last.weight ?? 1;
    if (answered?.mine)
      sum.marks += credit({ ...answered, right }, answered.mine) * (answered.weight ?? 1);
  }
  return sum;
}

/**
 * Returns a question's right answer, if this round or a later one has shown it.
 * @param {Record<string, Poll>} polls @param {string} first @param {number} round
 */
const findShownKey = (polls, first, round) =>
  Object.entries(polls).find(
    ([id, poll]) => (poll.first ?? id) === first && (poll.round ?? 1) >= round && poll.right,
  )?.[1].right;
