// Puts a student's answer from an earlier sitting into a ballot's fields. It comes after her name,
// so the ballot may be on the screen by then.

import { UNMATCHED } from "./matching.js";
import { showNumber } from "./numbers.js";
import { listOf, same } from "./polls.js";

/** The earlier answer that each ballot's fields were given. @type {WeakMap<ShownBallot, Choice>} */
const filled = new WeakMap();

/**
 * Returns what a ballot's fields hold for a choice, or for none.
 * @param {Poll} poll @param {Choice | undefined} choice
 */
function listValues({ kind, options }, choice) {
  const parts = listOf(choice);
  if (kind === "number") return parts.map(showNumber);
  if (kind === "matching") return parts.map((id) => id.replace(UNMATCHED, ""));
  const isOrder = kind === "ordering" || kind === "ranking";
  return isOrder ? [(choice ? parts : [...options.keys()]).join()] : parts;
}

/**
 * Fills a ballot in, unless the student has begun to. That is no edit, so nothing is handed in.
 * Returns whether the ballot must be drawn again.
 * @param {ShownBallot} shown @param {Poll} poll As `addEarlier` returns it.
 */
export function fillEarlierAnswer(shown, poll) {
  const choice = poll.earlier?.answer?.choice;
  const isTodays = shown.mine.edited || (!poll.earlier?.answer && poll.mine);
  if ((isTodays && !poll.isAnsweredEarlier) || same(choice, filled.get(shown))) return false;
  if (choice === undefined) filled.delete(shown);
  else filled.set(shown, choice);
  const values = listValues(poll, choice);
  // Options are ticked whenever the ballot is drawn.
  const fields = shown.ballot.element.querySelectorAll("input:not([name=choice]), select");
  fields.forEach((field, at) => Object.assign(field, { value: values[at] ?? "" }));
  return true;
}
