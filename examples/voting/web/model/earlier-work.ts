// Finds where a class goes on with a lesson that it has begun in an earlier sitting.

import { findEarlierStanding } from "../rules/earlier";
import { attendees } from "../rules/roll";

/**
 * Returns the place in `order` at which a class goes on: after the last question that it has
 * finished. It is 0 if no question is left there, or if only other students have come today.
 */
export function findPlaceToGoOn(state: VotingState, { names }: Lesson, order: string[]): number {
  if (!names.earlier) return 0;
  const { shown, _work = {} } = names.earlier;
  const came = attendees(names);
  if (came.length > 0 && !came.some(({ id }) => id in _work)) return 0;
  // In a test that students took at their own speed, an answer says nothing of the questions before.
  const isQuiz = order.some((id) => state._questions[id]?.commitment);
  function isFinished(id: string): boolean {
    if (isQuiz) return id in shown;
    const standings = new Set(Object.keys(_work).map((one) => findEarlierStanding(names, one, id)));
    return standings.has("stands") && !standings.has("draft");
  }
  const place = order.map(isFinished).lastIndexOf(true) + 1;
  return order.slice(place).some((id) => state._questions[id]?.kind !== "slide") ? place : 0;
}
