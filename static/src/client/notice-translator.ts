/**
 * Translates a notice from its phrase (ftweb/app/api/phrases.py). Each key is looked up, numbers and
 * days take the language's form, and somebody's text is put in as it is. A key without a translation
 * stays English, and so do its numbers and days.
 */

import * as v from "valibot";

import { parseLanguage } from "../words/language";
import { findNoticeWords } from "../words/notices";

/** A stretch of a translation. A name or a day has its own direction, so it is isolated. */
export type Piece = string | { readonly isolated: string } | Passage;

interface Tongue {
  readonly language: string;
  readonly direction: "ltr" | "rtl";
}

/** Pieces in another language than those around them. */
interface Passage extends Tongue {
  readonly pieces: readonly Piece[];
}

const ENGLISH: Tongue = { language: "en", direction: "ltr" };

/** What a notice or a choice says. */
export interface NoticeWording {
  readonly text: string;
  readonly phrase?: unknown;
}

export interface NoticeTranslator extends Tongue {
  /** Translate one of the page's own phrases. */
  readonly lookUp: (key: string, count?: number) => string;
  readonly translate: (wording: NoticeWording) => Piece[];
}

interface Phrase {
  readonly key: string;
  readonly values: readonly Value[];
}

/** A day on the laptop's calendar. What is missing is not said. */
interface Day {
  /** How it is written in English. */
  readonly text: string;
  readonly day?: number | undefined;
  readonly month?: number | undefined;
  readonly year?: number | undefined;
}

type Value = string | number | Phrase | Day;

/** `{}` is any text, `{n}` a number, and `{d}` a date. */
const GAP = /\{[nd]?\}/g;

const part = v.optional(v.number());
const PhraseSchema: v.GenericSchema<Phrase> = v.object({
  key: v.string(),
  values: v.array(
    v.union([
      v.string(),
      v.number(),
      v.lazy(() => PhraseSchema),
      v.object({ text: v.string(), day: part, month: part, year: part }),
    ]),
  ),
});

/** `own` are the app's words, among which are its phrases and any that replace ftweb's. */
export function createNoticeTranslator(pageLanguage: string, own: object = {}): NoticeTranslator {
  const { lang, dir } = parseLanguage(pageLanguage);
  const texts = new Map(Object.entries(findNoticeWords(lang)));
  for (const [key, text] of Object.entries(own))
    if (typeof text === "string" && hasSameGaps(key, text)) texts.set(key, text);
  // The app's other words have keys such as "title", and do not make the panel speak its language.
  const hasPhrases = [...texts.keys()].some((key) => key.includes(" "));
  const page: Tongue = hasPhrases ? { language: lang, direction: dir } : ENGLISH;
  const { language, direction } = page;

  const render = (value: Value | undefined, around: Tongue): Piece[] => {
    if (value === undefined) return [];
    if (typeof value === "string") return [{ isolated: value }];
    if (typeof value === "number") return [value.toLocaleString(around.language)];
    if ("text" in value)
      return [{ isolated: around === ENGLISH ? value.text : formatDay(value, language) }];
    const { key } = value;
    const words = texts.get(key) ?? key;
    // A key without words, such as a list's, belongs to the sentence around it.
    const hasWords = /\p{L}/u.test(key.replace(GAP, ""));
    const tongue = texts.has(key) ? page : hasWords ? ENGLISH : around;
    const values = orderValues(key, words, value.values);
    const [first = "", ...rest] = words.split(GAP);
    const pieces = rest.flatMap((after, at) => render(values[at], tongue).concat(after));
    return embedPieces([first, ...pieces], tongue, around);
  };

  return {
    language,
    direction,
    lookUp: (key, count = 0) =>
      (texts.get(key) ?? key).replace("{n}", count.toLocaleString(language)),
    // No frame checks a phrase, and it may have come from another laptop.
    translate: ({ text, phrase }) => render(v.is(PhraseSchema, phrase) ? phrase : text, page),
  };
}

const listGaps = (words: string): string[] => [...(words.match(GAP) ?? [])];

/** Return a key's values in its translation's order. Those of one type keep their order. */
function orderValues(
  key: string,
  translation: string,
  values: readonly Value[],
): (Value | undefined)[] {
  const unused = listGaps(key);
  return listGaps(translation).map((gap) => {
    const at = unused.indexOf(gap);
    unused[at] = "";
    return values[at];
  });
}

const hasSameGaps = (key: string, translation: string): boolean =>
  listGaps(key).sort().join("") === listGaps(translation).sort().join("");

const embedPieces = (pieces: Piece[], tongue: Tongue, around: Tongue): Piece[] =>
  tongue.language === around.language ? pieces : [{ ...tongue, pieces }];

function formatDay({ day, month, year }: Day, language: string): string {
  // Without a year, any leap year has the day. Date's constructor would add 1900 to a year below 100.
  const date = new Date(2000, 0, 1);
  date.setFullYear(year ?? 2000, (month ?? NaN) - 1, day ?? NaN);
  if (Number.isNaN(date.getTime())) return "?";
  const form = { day: "numeric", month: "long" } as const;
  return date.toLocaleDateString(language, year ? { ...form, year: "numeric" } : form);
}
