/**
 * Finds phrases in plain English: in an app's plain strings, and in the notices of a laptop with an
 * earlier release. It can take a name for a phrase, so nothing that comes as a phrase goes through
 * it. What no phrase matches stays as it is.
 *
 * A phrase begins after punctuation or after another phrase.
 */

/** A day on the laptop's calendar. What is missing is not said. */
export interface Day {
  readonly day?: number | undefined;
  readonly month?: number | undefined;
  readonly year?: number | undefined;
}

type FillGap = (gap: string, value: string) => string;

interface PhrasePattern {
  readonly pattern: RegExp;
  readonly translation: string;
}

/** `{}` is any text, `{n}` a number, and `{d}` a date. A translation has them in the same order. */
export const GAP = /\{[nd]?\}/g;

const MONTHS =
  "January February March April May June July August September October November December".split(
    " ",
  );
const MONTH = [...MONTHS, ...MONTHS.map((month) => month.slice(0, 3))].join("|");

/** "Tue 04 Mar 2025", "4 March" or "4 March 2025". */
const DATE = String.raw`(?:(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun) )?\d\d? (?:${MONTH})(?: \d{4})?`;

const GAP_PATTERNS: Readonly<Record<string, string>> = {
  "{}": "(.{1,1000}?)",
  "{n}": String.raw`(\d+(?:,\d{3})*)`,
  "{d}": `(${DATE}|an unknown day)`,
};

/** Up to where the next phrase may begin. */
const UNKNOWN = /^.*?(?:[.,;:] | \(|$)/s;

/** Return a function that translates English. `format` writes what was found in a gap. */
export function createNoticeParser(
  translations: readonly (readonly [string, string])[],
  format: (value: string | number | Day) => string,
): (english: string) => string {
  const phrases = [...translations]
    // "sent on {d} or earlier" must come before "sent on {d}".
    .sort(([one], [other]) => other.length - one.length)
    .concat([["{d}", "{d}"]])
    .map(compilePhrase);
  const fill: FillGap = (gap, value) => {
    if (gap === "{n}") return format(Number(value.replaceAll(",", "")));
    return format(gap === "{d}" ? parseDay(value) : value);
  };
  return (english) => translateText(english, phrases, fill);
}

function compilePhrase([english, translation]: readonly [string, string]): PhrasePattern {
  const source = english.replace(
    /[.*+?^$()|[\]\\]|\{[nd]?\}|[{}]/g,
    (found) => GAP_PATTERNS[found] ?? `\\${found}`,
  );
  return { pattern: new RegExp(`^${source}(?=[.,;:)]*(?: |$))`), translation };
}

function translateText(english: string, phrases: readonly PhrasePattern[], fill: FillGap): string {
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
  phrases: readonly PhrasePattern[],
  fill: FillGap,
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

function parseDay(english: string): Day {
  const [, day, name = "", year] = /(\d+) (\w{3})\w*(?: (\d+))?/.exec(english) ?? [];
  if (day === undefined) return {};
  const month = MONTHS.findIndex((one) => one.startsWith(name)) + 1;
  return { day: Number(day), month, year: year ? Number(year) : undefined };
}
