// Finds the rounds of a question that was asked more than once. Each round is a poll of its own
// (lessons.py).

type QuestionsById = Record<string, Question>;

/** Returns the ids of all rounds of a question, given any of them. */
export function listRounds(polls: QuestionsById, id: string): string[] {
  const first = polls[id]?.first ?? id;
  const further = Object.keys(polls).filter((other) => polls[other]?.first === first);
  return [first, ...further.sort((a, b) => (polls[a]?.round ?? 0) - (polls[b]?.round ?? 0))];
}

/** Returns each question's number, which its rounds share. A page of a PDF has none. */
export function numberQuestions(order: string[], questions: QuestionsById): Record<string, number> {
  const counted = order.filter((id) => !questions[id]?.page);
  const firsts = counted.filter((id) => !questions[id]?.first);
  return Object.fromEntries(
    counted.map((id) => [id, firsts.indexOf(questions[id]?.first ?? id) + 1]),
  );
}

/** Returns the round that is marked: the last one with votes. */
export function findMarkedRound(polls: Record<string, Poll>, id: string): string {
  return listRounds(polls, id).reduce((last, one) => (polls[one]?.voters ? one : last));
}

/** Whether a class in the state has seen a question's right answer. */
export function isRevealed(state: VotingState, id: string): boolean {
  return [state, ...Object.values(state._paused)].some(({ polls }) =>
    listRounds(polls, id).some((one) => polls[one]?.right),
  );
}
