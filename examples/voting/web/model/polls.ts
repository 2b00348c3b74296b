// Answers what the stage needs to know about a poll: whether its results start hidden, and what was
// written.

import { fold, listOf } from "/lib/polls.js";
import { isWatched } from "../rules/generated";

export interface PollWithId {
  id: string;
  poll: Poll;
}

/** Returns a question as a poll that nobody has voted in. */
export const toEmptyPoll = (question: Question): Poll => ({
  ...question,
  status: "ready",
  shown: false,
  counts: {},
  voters: 0,
});

/**
 * Whether a poll's results are hidden at first. Results that grow while people vote would sway
 * them, and a quiz hides them until its reveal. A cloud and the class's questions are meant to be
 * watched.
 */
export function startsCovered({ kind, status, commitment, shown, _skipped }: Poll): boolean {
  if (isWatched({ kind })) return false;
  return !!_skipped || ((status !== "closed" || !!commitment) && !shown);
}

export interface WrittenAnswer {
  /** What its spellings share. */
  folded: string;
  answer: string;
  standing: "shown" | "waiting" | "hidden";
}

const known = new WeakMap<Poll, WrittenAnswer[]>();

/**
 * Returns every written answer, also those that the class does not see, in the order in which they
 * came.
 */
export function listWrittenAnswers(poll: Poll): WrittenAnswer[] {
  const all = known.get(poll) ?? readBallots(poll);
  known.set(poll, all);
  return all;
}

function readBallots(poll: Poll): WrittenAnswer[] {
  const { _of = {}, _hidden, counts, _all = counts, _counts = _all } = poll;
  const texts = new Map(
    Object.values(_of)
      .flatMap(listOf)
      .map((text) => [fold(text, poll), text]),
  );
  const hidden = new Set(_hidden);
  return Array.from(texts, ([folded, answer]) => ({
    folded,
    answer,
    standing: `=${answer}` in _counts ? "shown" : hidden.has(folded) ? "hidden" : "waiting",
  }));
}
