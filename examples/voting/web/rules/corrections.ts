// Judges a change to a question that a class has answered, as editing/corrections.py does.

/** Whether a text has left one place and come to another. */
export const isAnyMoved = (old: string[], now: string[]): boolean =>
  old.some(
    (text, at) => now[at] !== text && now.some((one, to) => one === text && old[to] !== text),
  );
