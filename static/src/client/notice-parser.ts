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
  readonly key: string;
  readonly translation: string;
  /** Matches the phrase at a text's start. */
  readonly start: RegExp;
  /** Matches a text that is only this phrase. */
  readonly whole: RegExp;
}

interface PhraseMatch {
  readonly key: string;
  readonly length: number;
  readonly translated: string;
}

export interface NoticeParser {
  /** Translate a whole notice, in which nothing marks where a name ends. */
  readonly translateNotice: (english: string) => string;
  /** Translate one of an app's plain strings, which is most often a single phrase. */
  readonly translateString: (english: string) => string;
}

/** `{}` is any text, `{n}` a number, and `{d}` a date. */
export const GAP = /\{[nd]?\}/g;

export const listGaps = (words: string): string[] => [...(words.match(GAP) ?? [])];

/** Return a key's values in its translation's order. Those of one type keep their order. */
export function orderValues<T>(
  key: string,
  translation: string,
  values: readonly T[],
): (T | undefined)[] {
  const unused = listGaps(key);
  return listGaps(translation).map((gap) => {
    const at = unused.indexOf(gap);
    unused[at] = "";
    return values[at];
  });
}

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

/** Return functions that translate English. `format` writes what was found in a gap. */
export function createNoticeParser(
  translations: readonly (readonly [string, string])[],
  format: (value: string | number | Day) => string,
): NoticeParser {
  const phrases = [...translations]
    // "sent on {d} or earlier" must come before "sent on {d}".
    .sort(([one], [other]) => other.length - one.length)
    .concat([["{d}", "{d}"]])
    .map(compilePhrase);
  const fill: FillGap = (gap, value) => {
    if (gap === "{n}") return format(Number(value.replaceAll(",", "")));
    return format(gap === "{d}" ? parseDay(value) : value);
  };
  return {
    translateNotice: (english) => translateText(english, phrases, fill).translated,
    translateString(english) {
      const inParts = translateText(english, phrases, fill);
      const whole = findMatch(english, phrases, "whole", fill);
      // "It is {}." also matches two sentences. But only the string's end can close a last gap.
      return (whole && (whole.key.endsWith("{}") || inParts.found < 2) ? whole : inParts)
        .translated;
    },
  };
}

function compilePhrase([key, translation]: readonly [string, string]): PhrasePattern {
  const source = key.replace(
    /[.*+?^$()|[\]\\]|\{[nd]?\}|[{}]/g,
    (found) => GAP_PATTERNS[found] ?? `\\${found}`,
  );
  const start = new RegExp(`^${source}(?=[.,;:)]*(?: |$))`);
  return { key, translation, start, whole: new RegExp(`^${source}$`) };
}

/** Translate phrase by phrase, and count those that were found. */
function translateText(
  english: string,
  phrases: readonly PhrasePattern[],
  fill: FillGap,
): { translated: string; found: number } {
  let [translated, rest, found] = ["", english, 0];
  while (rest !== "") {
    const match = findMatch(rest, phrases, "start", fill);
    const length = match?.length ?? (UNKNOWN.exec(rest)?.[0] ?? rest).length;
    const [punctuation = ""] = /^[.,;:() ]*/.exec(rest.slice(length)) ?? [];
    translated += (match?.translated ?? rest.slice(0, length)) + punctuation;
    rest = rest.slice(length + punctuation.length);
    if (match) found += 1;
  }
  return { translated, found };
}

function findMatch(
  english: string,
  phrases: readonly PhrasePattern[],
  extent: "start" | "whole",
  fill: FillGap,
): PhraseMatch | undefined {
  const matches = phrases.flatMap((phrase) => {
    const [found, ...values] = phrase[extent].exec(english) ?? [];
    return found ? [{ ...phrase, found, values }] : [];
  });
  // A gap can run on into later phrases, so the match with the least in its gaps is the right one.
  const [best] = matches.sort(
    (one, other) => one.values.join("").length - other.values.join("").length,
  );
  if (!best) return undefined;
  const { key, translation, found } = best;
  const values = orderValues(key, translation, best.values);
  const translated = translation.replace(GAP, (gap) => fill(gap, values.shift() ?? ""));
  return { key, length: found.length, translated };
}

function parseDay(english: string): Day {
  const [, day, name = "", year] = /(\d+) (\w{3})\w*(?: (\d+))?/.exec(english) ?? [];
  if (day === undefined) return {};
  const month = MONTHS.findIndex((one) => one.startsWith(name)) + 1;
  return { day: Number(day), month, year: year ? Number(year) : undefined };
}
