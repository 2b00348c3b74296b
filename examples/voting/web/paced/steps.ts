// Works out how far a student has come in a self-paced lesson.

export const hasAnswered = (poll: Poll, devices: string[]): boolean =>
  devices.some((device) => !!poll._of?.[device]?.length);
