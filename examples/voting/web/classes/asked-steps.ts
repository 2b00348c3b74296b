// Lists the questions of a run without their answers, so that they can be asked again.

import { wasGiven } from "/lib/marks.js";
import { t } from "/lib/words.js";
import { listRounds } from "../model/rounds";
import {
  DISPLAY_SETTINGS,
  MARKING_SETTINGS,
  MEANING_SETTINGS,
  wantsAnswer,
} from "../rules/generated";

/** What is taken from a poll. Everything else may tell how the class answered. */
const COPIED_MEMBERS = new Set<string>([
  "kind",
  "question",
  "options",
  "picture",
  "targets",
  "commitment",
  "_sealed",
  ...DISPLAY_SETTINGS,
  ...MEANING_SETTINGS,
  ...MARKING_SETTINGS,
]);

/**
 * Whether a student is asked a question on a later day. Alone, she could not answer
 * anonymously, and a quick poll's question was only spoken.
 */
function isWorthAsking({ polls }: ArchivedRun, id: string, poll: Poll): boolean {
  if (!poll.named || !wantsAnswer(poll)) return false;
  if (!poll._sealed && poll.question === t("quick")) return false;
  return listRounds(polls, id).some((round) => wasGiven(polls[round]));
}

/** Returns the first round of what the class was asked, without its answers. */
export function listAskedSteps(run: ArchivedRun): [id: string, step: object][] {
  return run.order.flatMap((id): [string, object][] => {
    const poll = run.polls[id];
    if (!poll || poll.first || poll.page) return [];
    if (!isWorthAsking(run, id, poll)) return [];
    const members = Object.entries(poll).filter(([name]) => COPIED_MEMBERS.has(name));
    return [[id, Object.fromEntries(members)]];
  });
}
