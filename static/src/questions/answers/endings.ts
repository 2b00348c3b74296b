/** Reads a key that gives a word with a second ending: "cansado/a", "étudiant(e)", "Lehrer*in". */

import { FUNCTION } from "./formulas";

/** A word, its ending in brackets or behind a sign, and perhaps the plural's "s" of "ami(e)s". */
const WITH_ENDING =
  /(^|[ '’])([\p{L}\p{M}]{3,})(?: ?\(-?(\p{Ll}{1,6})\)(s?)|(?:\/-?|[·*:]|(?: \/|,) -)(\p{Ll}{1,6}))(?=$|[ .!?])/gu;

/** Each pattern matches "word/ending". Its group is what stays of the word. */
const RULES = [
  /^(.+)o\/a$|^(.+nt|jef)e\/a$/,
  /^(.+)[oe]s\/as$/,
  /^(.+(?:or|ol|[áéíó]n|és))\/a$/,
  /^(\p{Lu}.+?)e?\/in(?:nen)?$/u,
  /^(.+[^e])\/es?$/,
  /^(.+n)\/ne$|^(.+l)\/le$|^(.+t)\/te$/,
  /^(.+eu)[xr]\/se$|^(.+)eu[xr]\/euse$/,
  /^(.+)teur\/trice$|^(.+t)eur\/rice$/,
  /^(.+)f\/ve$|^(.+)if\/ive$/,
  /^(.+)er\/ère$|^(.+)ier\/ière$/,
];

function attachEnding(word: string, ending: string): string | undefined {
  const parts = RULES.map((rule) => rule.exec(`${word}/${ending}`)).find(Boolean);
  return parts && !FUNCTION.test(word) ? parts.slice(1).join("") + ending : undefined;
}

/** Lists a key with the first endings and with the second, or nothing if it has no known ending. */
export function listEndingForms(text: string): string[] {
  const forms = [false, true].map((isSecond) =>
    text.replace(
      WITH_ENDING,
      (whole, before: string, word: string, inside?: string, plural?: string, behind?: string) => {
        const second = attachEnding(word, inside ?? behind ?? "");
        return second ? before + (isSecond ? second : word) + (plural ?? "") : whole;
      },
    ),
  );
  return forms[0] === text ? [] : forms;
}

/** Whether a key seems to have an ending, known or not: "dobry/a", "blanc(-he)". */
export const mayHaveEnding = (text: string): boolean =>
  /\p{L}\p{Ll}{3}(?:\/[aeiouyая]|[/(]-\p{Ll}{1,6}\)?)(?: |$)/u.test(text);
