// Works out how far a student has come in a self-paced lesson.

/** Whether a step counts towards a student's progress. Nobody has to ask the teacher a question. */
export const wantsAnswer = ({ kind }: Question): boolean =>
  kind !== "slide" && kind !== "questions";

export const hasAnswered = (poll: Poll, devices: string[]): boolean =>
  devices.some((device) => !!poll._of?.[device]?.length);
