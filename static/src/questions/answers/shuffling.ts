/** Decides when the options of a question may be shuffled, and when they must be. */

import type { FoundQuestion } from "../model";

/**
 * Texts that depend on the options' order: "None of the above", "Both A and B", or a letter of its
 * own.
 */
const REFERENCES_TO_OPTIONS = [
  /^\(?b[.)] /i,
  /\b(above|below|previous|preceding|(all|none|both|neither) of (these|them)|oben|obige|genannte|vorherige|anterior|ci-dess|précédent|precedent|acima|bovenstaand|powyższ|di atas)|выше|перечисленн|以上|上述|上記|سبق|أعلاه|السابق/i,
  /(^|[\s(])[A-Ea-e]\)?( ?[,&+和] ?| (and|n?or|und|oder|et|ou|[yeoи]) | و ?)\(?[B-Fb-f]([\s).,]|$)/,
  /\b(options?|answers?|choices?|antwort(en)?|réponses?|opci[oó]n(es)?|both) \(?[a-e1-5]\b/i,
];

/** Lets each phone shuffle the options, unless one of them refers to the others. */
export function allowShuffling(question: FoundQuestion): void {
  const { kind = "single", options } = question;
  const refers = options.some(({ text }) => REFERENCES_TO_OPTIONS.some((one) => one.test(text)));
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
