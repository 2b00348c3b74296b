/**
 * Translates a notice from its phrase (ftweb/app/api/phrases.py). Each key is looked up, numbers and
 * days take the language's form, and somebody's text is put in as it is. A key without a translation
 * stays English.
 */

import * as v from "valibot";

import { parseLanguage } from "../words/language";
import { findNoticeWords } from "../words/notices";
import { createNoticeParser, type Day, GAP } from "./notice-parser";

/** A stretch of a translation. A name or a day has its own direction, so it is isolated. */
export type Piece = string | { readonly isolated: string };

/** What a notice or a choice says. */
export interface NoticeWording {
  readonly text: string;
  readonly phrase?: unknown;
}

export interface NoticeTranslator {
  readonly language: string;
  readonly direction: "ltr" | "rtl";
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
  for (const [key, text] of Object.entries(own)) if (typeof text === "string") texts.set(key, text);
  // The app's other words have keys such as "title", which plain English must not match.
  const phrases = [...texts].filter(([key]) => key.includes(" "));
  const isEnglish = phrases.length === 0;
  const [language, direction] = isEnglish ? (["en", "ltr"] as const) : [lang, dir];

  const parse = isEnglish
    ? (english: string) => english
    : createNoticeParser(phrases, (value) => {
        if (typeof value === "number") return value.toLocaleString(language);
        const text = typeof value === "string" ? value : formatDay(value, language);
        // Right to left, the parts of an address or a date would otherwise change places.
        return direction === "rtl" ? `\u2068${text}\u2069` : text;
      });

  const findWords = (key: string): string => texts.get(key) ?? key;
  const render = (value: Value | undefined): Piece[] => {
    if (value === undefined) return [];
    if (typeof value === "string") return [{ isolated: value }];
    if (typeof value === "number") return [value.toLocaleString(language)];
    if ("english" in value) return [parse(value.english)];
    if ("text" in value) return [{ isolated: isEnglish ? value.text : formatDay(value, language) }];
    const [first = "", ...rest] = findWords(value.key).split(GAP);
    return [first, ...rest.flatMap((after, at) => render(value.values[at]).concat(after))];
  };

  return {
    language,
    direction,
    lookUp: (key, count = 0) => findWords(key).replace("{n}", count.toLocaleString(language)),
    translate({ text, phrase }) {
      if (phrase === undefined || phrase === null) return [parse(text)];
      // A later release may have further types of values.
      return render(v.is(PhraseSchema, phrase) ? phrase : text);
    },
  };
}

function formatDay({ day, month, year }: Day, language: string): string {
  // Without a year, any leap year has the day.
  const date = new Date(year ?? 2000, (month ?? NaN) - 1, day ?? NaN);
  if (Number.isNaN(date.getTime())) return "?";
  const form = { day: "numeric", month: "long" } as const;
  return date.toLocaleDateString(language, year ? { ...form, year: "numeric" } : form);
}
