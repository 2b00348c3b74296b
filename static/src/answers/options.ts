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
  /^(both|neither|all)\W*$|^(all|none) of the (mentioned|answers|choices|options|given|listed)\b/i,
  /^(toute?s|aucune|todas|ninguna|nenhuma|tutte|nessuna|alle|keine)\b.{0,12} (réponses|respuestas|respostas|risposte|antworten|opciones)/i,
];

/** Whether a word that may refer to options has an object of its own: "Below 0 °C". */
const hasOwnObject = (text: string): boolean =>
  /\b(?:above|below|previous|preceding) (?!are\b|is\b|and\b|answer|option|choice|statement)\w/i.test(
    text,
  ) && !/^\W*(?:all|none|both|neither|either|any)\b/i.test(text);

/** Whether an option may refer to the others, so that shuffling would change its meaning. */
export const refersToOptions = (text: string): boolean =>
  REFERENCES_TO_OPTIONS.some((one) => one.test(text)) && !hasOwnObject(text);
