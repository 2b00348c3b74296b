// Finds the rounds of a question that was asked more than once. Each round is a poll of its own
// (lessons.py).

import { listRounds } from "/lib/marks.js";

export { listRounds };

declare global {
  interface Question {
    /**
     * Whether a further round came after the right answer, and so is not marked (rules/rounds.py).
     */
    practice?: boolean;
  }

  interface Poll {
    /** A vote that counts was cast after the projector had shown the right answer. */
    _voted_after_reveal?: true;
  }
}

type QuestionsById = Record<string, Question>;

/** Returns each question's number, which its rounds share. A page of a PDF has none. */
export function numberQuestions(order: string[], questions: QuestionsById): Record<string, number> {
  const counted = order.filter((id) => !questions[id]?.page);
  const firsts = counted.filter((id) => !questions[id]?.first);
  return Object.fromEntries(
    counted.map((id) => [id, firsts.indexOf(questions[id]?.first ?? id) + 1]),
  );
}

/** Whether a class in the state has seen a question's right answer. */
export function isRevealed(state: VotingState, id: string): boolean {
  return [state, ...Object.values(state._paused)].some(({ polls }) =>
    listRounds(polls, id).some((one) => polls[one]?.right),
  );
}
