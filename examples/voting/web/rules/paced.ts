// Works out which questions a self-paced lesson has, as asking/paced.py does.

/** Returns the ids of what students go through. */
export function listPacedSteps({ _questions: questions }: VotingState, lesson: Lesson): string[] {
  const latest = new Map<string, string>();
  for (const id of lesson._order) {
    const first = questions[id]?.first ?? id;
    const { _flag, quick, commitment, page } = questions[first] ?? {};
    if (!_flag && (!quick || commitment) && (!page || lesson._on_phones)) latest.set(first, id);
  }
  return [...latest.values()];
}
