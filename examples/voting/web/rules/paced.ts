// Works out which questions a self-paced lesson has, and which of them a student has answered.

/** Returns the ids of what students go through, as paced.py does. */
export function listPacedSteps(
  { _questions: questions, polls }: VotingState,
  lesson: Lesson,
): string[] {
  if (lesson.names._catch_up) return lesson._order.filter((id) => polls[id]);
  const latest = new Map<string, string>();
  for (const id of lesson._order) {
    const first = questions[id]?.first ?? id;
    const { _flag, quick, commitment, page } = questions[first] ?? {};
    if (!_flag && (!quick || commitment) && (!page || lesson._on_phones)) latest.set(first, id);
  }
  return [...latest.values()];
}

/** Whether a step counts towards a student's progress. Nobody has to ask the teacher a question. */
export const wantsAnswer = ({ kind }: Question): boolean =>
  kind !== "slide" && kind !== "questions";

export const hasAnswered = (poll: Poll, devices: string[]): boolean =>
  devices.some((device) => !!poll._of?.[device]?.length);
