// What a self-paced lesson consists of, and how far the students have got.

/** What students should have, as in paced.py. */
export function listPacedSteps({ _questions: questions }: VotingState, lesson: Lesson): string[] {
  const latest = new Map<string, string>();
  for (const id of lesson._order) {
    const first = questions[id]?.first ?? id;
    const { _flag, quick, commitment, page } = questions[first] ?? {};
    if (!_flag && (!quick || commitment) && (!page || lesson._on_phones)) latest.set(first, id);
  }
  return [...latest.values()];
}

/** Nobody has to ask the teacher a question. */
export const wantsAnswer = ({ kind }: Question): boolean =>
  kind !== "slide" && kind !== "questions";

export const hasAnswered = (poll: Poll, devices: string[]): boolean =>
  devices.some((device) => !!poll._of?.[device]?.length);
