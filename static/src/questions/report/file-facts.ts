/**
 * Marks the flags that repeat one fact about the whole file, such as "a star marks the right
 * answer". Each question keeps its flag, with the fact's name, so that the page can ask once.
 */

import type { Checked, Code, Draft, Fact, Note } from "../model";

/** A flag, the fact that it may state, and the group of questions that one is compared with. */
type Habit = [Code, Fact, getGroup: (draft: Draft) => string];

const byKind = ({ kind }: Draft): string => (kind === "multiple" ? "single" : kind);
const asOne = (): string => "";

/** The flags that state a fact if most questions of their group have them. */
const HABITS: Habit[] = [
  ["guessedMark", "marks", byKind],
  ["noAnswer", "noKey", byKind],
  ["guessedKind", "layout", byKind],
  ["unsureList", "layout", asOne],
  ["quote", "quotes", asOne],
  ["gap", "numbers", asOne],
  ["badTime", "times", asOne],
  ["badKind", "kinds", asOne],
];

/** So many uses of one mark are a habit, even if it is that of one section only. */
const MARK_HABIT = 5;

/** Returns a flag that states a fact. It stays a question's own if no other question has it. */
export const asFact = (note: Note, fact: Fact): Note => ({ ...note, fact });

/** Returns what two flags must share to be one habit. Bold type is not the habit of a file of stars. */
const getHabitKey = ({ code, values }: Note): string =>
  code === "guessedMark" ? String(values) : "";

function markHabit(results: Checked[], [code, fact, getGroup]: Habit): void {
  const enough = code === "guessedMark" ? MARK_HABIT : Infinity;
  const sizes = new Map<string, number>();
  const habits = new Map<string, { group: string; notes: Note[] }>();
  for (const { draft, notes } of results) {
    const [group, own] = [getGroup(draft), notes.filter((one) => one.code === code)];
    sizes.set(group, (sizes.get(group) ?? 0) + 1);
    if (!own[0]) continue;
    const key = `${group} ${getHabitKey(own[0])}`;
    if (!habits.get(key)?.notes.push(own[0])) habits.set(key, { group, notes: [own[0]] });
  }
  for (const { group, notes } of habits.values())
    if (notes.length > Math.min(Math.max(1, (sizes.get(group) ?? 0) / 2), enough - 1))
      for (const note of notes) note.fact = fact;
}

export function markFileFacts(results: Checked[]): void {
  for (const habit of HABITS) markHabit(results, habit);
  const stating = results.flatMap((one) => one.notes.filter(({ fact }) => fact));
  for (const fact of new Set(stating.map((note) => note.fact))) {
    const [only, another] = stating.filter((note) => note.fact === fact);
    if (only && !another) delete only.fact;
  }
}
