// Adds up a student's marks from what her phone knows, as web/results/marks.ts does for the teacher.

import { canBeMarkedByHand } from "./generated.js";
import { credit, listMarkedRounds, wasGiven } from "./marks.js";

/**
 * Returns her marks and the possible ones, over the questions whose right answer has been shown.
 *
 * @param {Record<string, Poll>} polls
 * @param {Record<string, string>} chosen The rounds that the teacher has chosen.
 * @param {ReturnType<typeof import("./earlier.js").readEarlier>} [earlier] From earlier sittings.
 */
export function sumOwnMarks(polls, chosen, earlier) {
  let marks = earlier?.marks ?? 0;
  const weights = new Map(Object.entries(earlier?.shown ?? {}));
  for (const id of Object.keys(polls).filter((one) => !polls[one]?.first)) {
    if (earlier?.answered.has(id)) continue;
    const rounds = listMarkedRounds(polls, id, chosen).flatMap((one) => polls[one] ?? []);
    const asked = rounds.filter((poll) => poll.commitment && wasGiven(poll));
    asked.reverse(); // the latest first
    const last = asked.find(({ voters }) => voters) ?? asked[asked.length - 1];
    const answered = asked.find(({ mine }) => mine);
    const right = findShownKey(polls, id, last?.round ?? 1);
    if (last && !right) weights.delete(id); // what she has answered today is not marked yet
    if (!last || !right) continue;
    const weight = earlier?.shown[id] ?? last.weight ?? 1;
    weights.set(id, weight);
    if (answered?.mine) marks += credit({ ...answered, right }, answered.mine) * weight;
  }
  return { marks, possible: [...weights.values()].reduce((sum, weight) => sum + weight, 0) };
}

/**
 * Whether the teacher's table has a question that `sumOwnMarks` leaves out, or may get one: its
 * right answer is still secret, or it is marked by hand.
 *
 * @param {Record<string, Poll>} polls
 * @param {Record<string, string>} chosen
 * @param {Names["earlier"]} [earlier] The questions of earlier sittings.
 */
export const hasUnmarkedQuestions = (polls, chosen, earlier) =>
  !!earlier?.questions.some((id) => !(id in earlier.shown)) ||
  Object.keys(polls)
    .flatMap((id) => (polls[id]?.first ? [] : listMarkedRounds(polls, id, chosen)))
    .some((id) => {
      const poll = polls[id];
      if (!poll?.named || poll.weight === 0 || !wasGiven(poll)) return false;
      if (!poll.commitment) return canBeMarkedByHand(poll);
      return !findShownKey(polls, poll.first ?? id, poll.round ?? 1);
    });

/**
 * Returns a question's right answer, if this round or a later one has shown it.
 * @param {Record<string, Poll>} polls @param {string} first @param {number} round
 */
const findShownKey = (polls, first, round) =>
  Object.entries(polls).find(
    ([id, poll]) => (poll.first ?? id) === first && (poll.round ?? 1) >= round && poll.right,
  )?.[1].right;
