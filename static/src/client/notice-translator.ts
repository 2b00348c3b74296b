/**
 * Translates a notice, phrase by phrase. It works from the English, since that is all that an app's
 * own descriptions and a laptop with an earlier release give. What no phrase matches stays as it is.
 *
 * A phrase may have gaps, which its translation has in the same order: `{}` is any text, such as a
 * name, `{n}` a number, and `{d}` a date. It begins after punctuation or after another phrase, so
 * words inside a title are left alone.
 */

import { NOTICE_WORDS } from "./notice-words";

export interface NoticeTranslator {
  readonly language: string;
  readonly direction: "ltr" | "rtl";
  readonly translate: (english: string) => string;
}

interface Phrase {
  readonly pattern: RegExp;
  readonly translation: string;
}

const MONTHS = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(" ");

/** "Tue 04 Mar 2025", "4 March" or "4 March 2025". */
const DATE = String.raw`(?:\w{3} )?\d\d? (?:${MONTHS.join("|")})[a-z]*(?: \d{4})?`;

const GAP = /\{[nd]?\}/g;
const GAP_PATTERNS: Readonly<Record<string, string>> = {
  "{}": "(.{1,1000}?)",
  "{n}": String.raw`(\d+(?:,\d{3})*)`,
  "{d}": `(${DATE}|an unknown day)`,
};

/** Up to where the next phrase may begin. */
const UNKNOWN = /^.*?(?:[.,;:] | \(|$)/s;

/** `own` are the app's words. Those whose key has a space are phrases. */
export function createNoticeTranslator(pageLanguage: string, own: object = {}): NoticeTranslator {
  const [language = ""] = pageLanguage.toLowerCase().split("-");
  const texts = new Map<string, unknown>();
  for (const [english, all] of Object.entries(NOTICE_WORDS))
    texts.set(english, (all as Record<string, unknown>)[language]);
  for (const [key, text] of Object.entries(own))
    if (key.includes(" ") || texts.has(key)) texts.set(key, text);
  const phrases = [...texts]
    .filter((pair): pair is [string, string] => typeof pair[1] === "string")
    // "sent on {d} or earlier" must come before "sent on {d}".
    .sort(([one], [other]) => other.length - one.length)
    .map(compilePhrase);
  if (phrases.length === 0) return { language: "en", direction: "ltr", translate: (text) => text };
  phrases.push(compilePhrase(["{d}", "{d}"]));
  const direction = /^(ar|fa|he|ur)$/.test(language) ? "rtl" : "ltr";
  const fill = (gap: string, value: string): string => {
    if (gap === "{n}") return Number(value.replaceAll(",", "")).toLocaleString(language || "en");
    const text = gap === "{d}" ? formatDate(value, language || "en") : value;
    // Right to left, the parts of an address or a date would otherwise change places.
    return direction === "rtl" ? `\u2068${text}\u2069` : text;
  };
  return { language, direction, translate: (english) => translateText(english, phrases, fill) };
}

function compilePhrase([english, translation]: [string, string]): Phrase {
  const source = english.replace(
    /[.*+?^$()|[\]\\]|\{[nd]?\}|[{}]/g,
    (found) => GAP_PATTERNS[found] ?? `\\${found}`,
  );
  return { pattern: new RegExp(`^${source}(?=[.,;:)]*(?: |$))`), translation };
}

function translateText(
  english: string,
  phrases: readonly Phrase[],
  fill: (gap: string, value: string) => string,
): string {
  let [done, rest] = ["", english];
  while (rest !== "") {
    const [length, text] = translateStart(rest, phrases, fill);
    const [punctuation = ""] = /^[.,;:() ]*/.exec(rest.slice(length)) ?? [];
    done += text + punctuation;
    rest = rest.slice(length + punctuation.length);
  }
  return done;
}

/** Return the length of a text's first phrase, and its translation. */
function translateStart(
  english: string,
  phrases: readonly Phrase[],
  fill: (gap: string, value: string) => string,
): [number, string] {
  const matches = phrases.flatMap(({ pattern, translation }) => {
    const [found, ...values] = pattern.exec(english) ?? [];
    return found ? [{ found, values, translation }] : [];
  });
  // A gap can run on into later phrases, so the match with the least in its gaps is the right one.
  const [best] = matches.sort(
    (one, other) => one.values.join("").length - other.values.join("").length,
  );
  if (!best) {
    const [unknown = english] = UNKNOWN.exec(english) ?? [];
    return [unknown.length, unknown];
  }
  const { found, values, translation } = best;
  return [found.length, translation.replace(GAP, (gap) => fill(gap, values.shift() ?? ""))];
}

function formatDate(english: string, language: string): string {
  const [, day, month = "", year] = /(\d+) (\w{3})\w*(?: (\d+))?/.exec(english) ?? [];
  if (day === undefined) return "?";
  // Without a year, any leap year has the day.
  const date = new Date(Number(year ?? 2000), MONTHS.indexOf(month), Number(day));
  const form = { day: "numeric", month: "long" } as const;
  return date.toLocaleDateString(language, year ? { ...form, year: "numeric" } : form);
}
