// Makes the poll for a question that is asked, as serving.py and lessons.py do.

import { RULES } from "/lib/marks.js";
import { canBeMarkedByHand, canBeModerated, hasRules, isSolved } from "./generated";

type Sources = Pick<VotingState, "_questions" | "lessons" | "settings">;

/** Whether a question is an open one in a lesson with right answers. */
function isMarkedByHand(
  { _questions, lessons }: Sources,
  { lesson_id, polls }: Pick<Run, "lesson_id" | "polls">,
  id: string,
  question: Question,
): boolean {
  if (!canBeMarkedByHand(question) || question.weight === 0) return false;
  const [first, order] = [question.first ?? id, lessons[lesson_id]?._order ?? []];
  if (!order.includes(first) || _questions[first]?.quick || polls[first]?.named === false)
    return false;
  return order.some((one) => _questions[one]?.commitment);
}

/** Returns a closed poll without ballots, for a question of a run. */
export function createPoll(
  now: Sources,
  run: Pick<Run, "lesson_id" | "polls">,
  id: string,
  question: Question,
): Poll {
  const isMarked = !!question.commitment || isMarkedByHand(now, run, id, question);
  const isSecret = isMarked || isSolved(question);
  const isHidden = !isSecret && question.kind !== "questions" && question.kind !== "slide";
  return {
    ...question,
    status: "closed",
    shown: false,
    given: true,
    counts: {},
    voters: 0,
    _of: {},
    named: now.settings.names || isMarked,
    ...(hasRules(question) && { rules: RULES }),
    ...(isSecret && { _counts: {} }),
    ...(isHidden && { _all: {}, _ftweb_alias: ["counts", "_all"] }),
    ...(now.settings.moderated && canBeModerated(question) && { moderated: true }),
  };
}
