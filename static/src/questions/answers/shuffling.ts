/** Decides when the options of a question may be shuffled, and when they must be. */

import { refersToOptions } from "../../answers/options";
import type { FoundQuestion } from "../model";

/** Lets each phone shuffle the options, unless one of them refers to the others. */
export function allowShuffling(question: FoundQuestion): void {
  const { kind = "single", options } = question;
  const refers = options.some(({ text }) => refersToOptions(text));
  if (/^(single|multiple|ranking)$/.test(kind) && options.length > 1 && !refers)
    question.shuffled = true;
}

/**
 * Has the import reorder the options if most right answers stand in the same place. Authors who
 * rely on shuffling often write them so, and the projector would show it.
 */
export function shuffleIfPredictable(questions: FoundQuestion[]): void {
  const shuffled = questions.filter((one) => one.shuffled && !one.exact);
  const counts = new Map<number, number>();
  for (const { options } of shuffled) {
    const place = options.findIndex(({ right }) => right);
    if (place >= 0) counts.set(place, (counts.get(place) ?? 0) + 1);
  }
  if ([...counts.values()].some((count) => count > 2 && count > shuffled.length * 0.6))
    for (const question of shuffled) question.shuffle = true;
}
