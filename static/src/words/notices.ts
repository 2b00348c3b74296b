/** The phrases of a presenter's notices. Their keys are their English, so `en` has no such file. */

import { findWords } from "./language";

declare const require: (path: string) => unknown;

/** Return the translations of ftweb's phrases into a language such as "de", by their English. */
export function findNoticeWords(language: string): Readonly<Record<string, string>> {
  return findWords((folder) => require(`./${folder}/notices.ts`), language);
}
