/** Recognises options whose meaning depends on the order of all. */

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

/** Whether an option may refer to the others, so that shuffling would change its meaning. */
export const refersToOptions = (text: string): boolean =>
  REFERENCES_TO_OPTIONS.some((one) => one.test(text));
