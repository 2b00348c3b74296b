/**
 * Chooses the language of the runtime's own words. It is the page's `lang`, so that they agree with
 * the app's. Each folder beside this file is a language, and each file in it the words of one part.
 *
 * A part names its file in a `require` with a template, for which esbuild bundles that file of every
 * folder. So the words come with the code that shows them, and nothing is fetched once the bridge
 * is gone. No part in a phone's first download may do that.
 */

/** Returns one part's module for a language, and throws if there is none. */
type RequireWords = (language: string) => unknown;

type Texts = Readonly<Record<string, string>>;

/** The attributes of an element whose text is in one language. */
export type LanguageAttributes = { readonly lang: string; readonly dir: string };

export const IN_ENGLISH: LanguageAttributes = { lang: "en", dir: "ltr" };

/** An app may bring the words for a language that has no folder, so this is not in the folders. */
const RIGHT_TO_LEFT = /^(ar|ckb|dv|fa|he|ps|sd|ug|ur|yi)$/;

/** Return the language of a tag such as "de-AT", and its direction. */
export function parseLanguage(tag: string): { lang: string; dir: "ltr" | "rtl" } {
  const lang = tag.toLowerCase().split("-")[0] || "en";
  return { lang, dir: RIGHT_TO_LEFT.test(lang) ? "rtl" : "ltr" };
}

/** Return a part's words in a language. There are none if the language lacks the file. */
export function findWords(requireWords: RequireWords, language: string): Texts {
  try {
    return (requireWords(language) as { default: Texts }).default;
  } catch {
    return {};
  }
}

/**
 * Return a part's words, and the attributes for its element. Each word is the app's own, else the
 * one in the page's language, else the English. A part without any translation is marked as
 * English, so that it is read aloud as such, and runs from the left on any page.
 */
export function chooseWords<Words extends Texts>(
  english: Words,
  requireWords: RequireWords,
  own: object,
  tag = document.documentElement.lang,
): { words: Words; language: LanguageAttributes } {
  const { lang, dir } = parseLanguage(tag);
  const [ofApp, ofRuntime] = [own as Partial<Texts>, findWords(requireWords, lang)];
  const hasOwn = Object.keys(english).some((key) => ofApp[key] !== undefined);
  if (!hasOwn && Object.keys(ofRuntime).length === 0) {
    return { words: english, language: IN_ENGLISH };
  }
  // Among words that run from the right, an English sentence would begin with its full stop.
  const isolate = (text: string): string => (dir === "rtl" ? `\u2066${text}\u2069` : text);
  const pairs = Object.entries(english).map(([key, text]) => [
    key,
    ofApp[key] ?? ofRuntime[key] ?? isolate(text),
  ]);
  // An app's words may run from the right although its page's `lang` does not say so.
  const language = { lang: tag || lang, dir: hasOwn && dir === "ltr" ? "auto" : dir };
  return { words: Object.fromEntries(pairs) as Words, language };
}
