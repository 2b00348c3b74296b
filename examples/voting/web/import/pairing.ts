// Works out how a corrected file changes its lessons.

import { LESSON_QUESTIONS } from "../rules/generated";

const MOST_LESSONS = 200;

export interface QuestionEntry {
  id: string;
  lesson: string;
  /** Its picture has the file's id as its source. */
  draft: Draft;
}

const toSortedJson = (items: unknown[]): string[] => items.map((one) => JSON.stringify(one)).sort();

/** Returns a text that is the same for two imports of one question, however each was shuffled. */
export function fingerprintDraft(draft: Draft): string {
  const options = draft.shuffled ? toSortedJson(draft.options) : draft.options;
  return JSON.stringify({ ...draft, options, distractors: toSortedJson(draft.distractors ?? []) });
}

function sharesOptions({ options }: Draft, other: Draft): boolean {
  const shared = options.filter(({ text }) => other.options.some((one) => one.text === text));
  return 2 * shared.length >= options.length;
}

function groupEntries(
  entries: QuestionEntry[],
  keyOf: (draft: Draft) => string,
): Map<string, QuestionEntry[]> {
  const groups = new Map<string, QuestionEntry[]>();
  for (const entry of entries) {
    const key = keyOf(entry.draft);
    if (!groups.get(key)?.push(entry)) groups.set(key, [entry]);
  }
  return groups;
}

/** Whether one text is the other with a few letters changed in one place, and the same numbers. */
function isRespelled(a: string, b: string): boolean {
  const shorter = Math.min(a.length, b.length);
  let [head, tail] = [0, 0];
  while (head < shorter && a[head] === b[head]) head++;
  while (head + tail < shorter && a.at(-1 - tail) === b.at(-1 - tail)) tail++;
  const changed = [a, b].map((text) => text.slice(head, text.length - tail));
  return changed.every((text) => text.length <= 2 && !/\p{N}/u.test(text));
}

const RULES: [key: (draft: Draft) => string, fits: (old: Draft, fresh: Draft) => boolean][] = [
  [fingerprintDraft, () => true],
  [({ question }) => question, sharesOptions],
  [
    (draft) => fingerprintDraft({ ...draft, question: "", strict: undefined }),
    (a, b) => isRespelled(a.question, b.question),
  ],
];

/**
 * Finds for each question of the file the one that it corrects. In doubt there is none, since it
 * would get that one's votes.
 */
export function pairQuestions(
  old: QuestionEntry[],
  fresh: QuestionEntry[],
): Map<QuestionEntry, QuestionEntry> {
  const [pairs, free] = [new Map<QuestionEntry, QuestionEntry>(), new Set(old)];
  for (const [keyOf, fits] of RULES) {
    const groups = groupEntries([...free], keyOf);
    for (const entry of fresh.filter((one) => !pairs.has(one))) {
      const found = groups
        .get(keyOf(entry.draft))
        ?.find((one) => free.has(one) && fits(one.draft, entry.draft));
      if (found && free.delete(found)) pairs.set(entry, found);
    }
  }
  return pairs;
}

/**
 * Returns the file's questions by lesson. An old one stays where its votes are. A new one follows
 * the one before it, or goes to the next lesson that has `room`, which may be a further one.
 */
export function distributeQuestions(
  fresh: QuestionEntry[],
  pairs: Map<QuestionEntry, QuestionEntry>,
  lessons: string[],
  room: number[],
): QuestionEntry[][] {
  const [parts, left] = [lessons.map((): QuestionEntry[] => []), [...room]];
  let at = 0;
  for (const entry of fresh) {
    const old = pairs.get(entry);
    if (old) at = lessons.indexOf(old.lesson);
    else {
      while ((left[at] ?? LESSON_QUESTIONS) <= 0) at++;
      left[at] = (left[at] ?? LESSON_QUESTIONS) - 1;
    }
    (parts[at] ??= []).push(entry);
  }
  return parts;
}

/**
 * Returns `order` with the `wanted` ids in their order. They change places among themselves, so
 * that slides keep theirs.
 */
export function reorderIds(order: string[], wanted: string[]): string[] {
  const next = wanted.filter((id) => order.includes(id));
  return order.map((id) => (wanted.includes(id) ? (next.shift() ?? id) : id));
}

export const PART_SUFFIX = / (\d+)\/(\d+)$/;

/** Groups the ids of the lessons that one file became, such as "Sums 1/2" and "Sums 2/2". */
export function groupLessonParts(titles: [id: string, title: string][]): string[][] {
  const [found, seen] = [new Map<string, string[]>(), new Map<string, number>()];
  for (const [id, title] of titles) {
    seen.set(title, (seen.get(title) ?? 0) + 1);
    const [part = 0, parts = 0] = PART_SUFFIX.exec(title)?.slice(1).map(Number) ?? [];
    // "Maths 2025/26" is no part.
    const isPart = part > 0 && part <= parts && parts <= MOST_LESSONS;
    const key = isPart ? `${title.replace(PART_SUFFIX, "")} ${parts} ${seen.get(title)}` : id;
    found.set(key, Object.assign(found.get(key) ?? [], { [isPart ? part : 0]: id }));
  }
  return [...found.values()].map((ids) => ids.filter(Boolean));
}
