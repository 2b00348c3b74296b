/**
 * Translates a notice from its phrase (ftweb/app/api/phrases.py). Each key is looked up, numbers and
 * days take the language's form, and somebody's text is put in as it is. A key without a translation
 * stays English, and so do its numbers and days.
 */

import * as v from "valibot";

import { parseLanguage } from "../words/language";
import { findNoticeWords } from "../words/notices";
import { createNoticeParser, type Day, GAP, listGaps, orderValues } from "./notice-parser";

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

type Value = string | number | Phrase | { english: string } | (Day & { text: string });

const part = v.optional(v.number());
const PhraseSchema: v.GenericSchema<Phrase> = v.object({
  key: v.string(),
  values: v.array(
    v.union([
      v.string(),
      v.number(),
      v.lazy(() => PhraseSchema),
      v.object({ english: v.string() }),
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
  // The app's other words have keys such as "title", which plain English must not match.
  const phrases = [...texts].filter(([key]) => key.includes(" "));
  const isEnglish = phrases.length === 0;
  const page: Tongue = isEnglish ? ENGLISH : { language: lang, direction: dir };
  const { language, direction } = page;

  const parser = isEnglish
    ? undefined
    : createNoticeParser(phrases, (value) => {
        if (typeof value === "number") return value.toLocaleString(language);
        const text = typeof value === "string" ? value : formatDay(value, language);
        // Right to left, the parts of an address or a date would otherwise change places.
        return direction === "rtl" ? `\u2068${text}\u2069` : text;
      });

  const render = (value: Value | undefined, around: Tongue): Piece[] => {
    if (value === undefined) return [];
    if (typeof value === "string") return [{ isolated: value }];
    if (typeof value === "number") return [value.toLocaleString(around.language)];
    if ("text" in value)
      return [{ isolated: around === ENGLISH ? value.text : formatDay(value, language) }];
    if ("english" in value) {
      const text = parser?.translateString(value.english) ?? value.english;
      return text === value.english ? [text] : embedPieces([text], page, around);
    }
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
    translate({ text, phrase }) {
      if (phrase === undefined || phrase === null) return [parser?.translateNotice(text) ?? text];
      // A later release may have further types of values.
      return render(v.is(PhraseSchema, phrase) ? phrase : text, page);
    },
  };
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
