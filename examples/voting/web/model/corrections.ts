// Applies a teacher's corrections and the right answers to a run before it is marked. Its ballots
// never change.

import type { MarkingSetting } from "../rules/settings";
import { noteCorrection } from "../rules/union";
import { listRounds } from "./rounds";

/**
 * A change to a question's wording, key or weight. It is stored sealed beside an archived run, by
 * the id of the question's first round.
 */
export type Correction = Pick<
  Poll,
  "question" | "options" | MarkingSetting | "commitment" | "_sealed" | "right"
> & {
  /** When each part was changed (correction-times.ts). */
  changed?: Record<string, number>;
};

declare global {
  interface ArchivedRun {
    /** The ids of the questions that were corrected since the run was archived. */
    corrected?: string[];
  }
}

/** Applies the corrections that are stored beside a run. One that was undone is null. */
export function applyCorrections(
  run: ArchivedRun,
  stored: [id: string, Correction | null][],
): ArchivedRun {
  const polls = { ...run.polls };
  const corrections = stored.filter((one): one is [string, Correction] => one[1] !== null);
  for (const [first, { right, question, options, changed: _, ...marking }] of corrections) {
    for (const id of listRounds(polls, first)) {
      const poll = polls[id];
      if (!poll) continue;
      const noted = { ...poll };
      noteCorrection(noted, { ...poll, question, options });
      // An unrevealed answer stays sealed, since the class may be reopened.
      polls[id] = {
        ...noted,
        question,
        options,
        ...(poll.named && marking),
        ...(poll.right && right && { right }),
      };
    }
  }
  return { ...run, polls, corrected: corrections.map(([id]) => id) };
}

/** Returns the answers that a key lists, or else the ids of the options that it marks. */
export function parseRightAnswers(key: string): string[] {
  if (key.startsWith("[")) return JSON.parse(key.slice(0, key.lastIndexOf(":"))) as string[];
  return Array.from(key.split(":")[0] ?? "").flatMap((sign, at) =>
    sign === "1" ? String(at) : [],
  );
}

/**
 * Adds the right answers that were never revealed. A key that `open` cannot give leaves its
 * question unmarked.
 */
export async function addUnrevealedAnswers(
  run: ArchivedRun,
  open: (sealed: string) => Promise<unknown>,
): Promise<ArchivedRun> {
  const polls = Object.entries(run.polls).map(async ([id, poll]): Promise<[string, Poll]> => {
    const key = !poll.right && poll._sealed && (await open(poll._sealed));
    if (!key || typeof key !== "string") return [id, poll];
    // Of a remote's reveal that came late, only the time is stored.
    const isSecret = poll._revealed_at === undefined;
    return [id, { ...poll, right: parseRightAnswers(key), ...(isSecret && { unrevealed: true }) }];
  });
  return { ...run, polls: Object.fromEntries(await Promise.all(polls)) };
}
