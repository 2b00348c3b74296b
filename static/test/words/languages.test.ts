/** The runtime's languages: each is complete, and a page gets words whatever its language is. */

import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { chooseWords, findWords, parseLanguage } from "../../src/words/language";

declare const FTWEB_ROOT: string;

const WORDS = join(FTWEB_ROOT, "static", "src", "words");
const LANGUAGES = readdirSync(WORDS).filter((name) => !name.includes("."));
const FILES = new Set(LANGUAGES.flatMap((language) => readdirSync(join(WORDS, language))));

const listGaps = (text: string): string => (text.match(/\{\w*\}/g) ?? []).join(" ");

function readWords(language: string, file: string): Readonly<Record<string, string>> {
  const part = file.replace(/\.ts$/, "");
  return findWords((folder) => require(`../../src/words/${folder}/${part}.ts`), language);
}

/** The keys of notices are their English, so those of all translations together stand for it. */
function readEnglish(file: string): Readonly<Record<string, string>> {
  if (file !== "notices.ts") return readWords("en", file);
  const keys = LANGUAGES.flatMap((language) => Object.keys(readWords(language, file)));
  return Object.fromEntries(keys.map((key) => [key, key]));
}

function listFaults(language: string, file: string): string[] {
  const [english, words] = [readEnglish(file), readWords(language, file)];
  return Object.keys({ ...english, ...words }).flatMap((key) => {
    const [original, text] = [english[key], words[key]];
    if (original === undefined) return `${language}/${file} has "${key}", which English lacks`;
    if (!text) return `${language}/${file} lacks "${key}"`;
    if (listGaps(text) === listGaps(original)) return [];
    return `${language}/${file}: "${key}" needs the gaps of "${original}", in their order`;
  });
}

for (const language of LANGUAGES.filter((name) => name !== "en")) {
  test(`${language} has every word, with the gaps of its English`, () => {
    assert.equal(
      parseLanguage(language).lang,
      language,
      "Name the folder as in `pt`, not `pt-BR`.",
    );
    assert.ok(Object.keys(readWords(language, "door.ts")).length > 0, `${language} lacks door.ts`);
    const faults = [...FILES].flatMap((file) => listFaults(language, file));
    assert.ok(faults.length === 0, faults.join("\n"));
  });
}

const ENGLISH = { open: "Open.", shut: "Shut." };
const TRANSLATIONS: Record<string, object> = {
  en: ENGLISH,
  de: { open: "Offen." },
  ar: { open: "مفتوح." },
};

const requireWords = (folder: string): unknown => ({
  default: TRANSLATIONS[folder] ?? assert.fail("not in the bundle"),
});

function choose(tag: string, own: object = {}): string[] {
  const { words, language } = chooseWords(ENGLISH, requireWords, own, tag);
  return [words.open, words.shut, language.lang, language.dir];
}

test("a word is the app's own, else in the page's language, else English", () => {
  assert.deepEqual(choose("DE-at"), ["Offen.", "Shut.", "DE-at", "ltr"]);
  assert.deepEqual(choose("de", { open: "Auf.", shut: undefined }), [
    "Auf.",
    "Shut.",
    "de",
    "auto",
  ]);
  assert.deepEqual(choose(""), ["Open.", "Shut.", "en", "ltr"]);
});

test("an English word among Arabic ones keeps its own direction", () => {
  assert.deepEqual(choose("ar"), ["مفتوح.", "\u2066Shut.\u2069", "ar", "rtl"]);
});

test("a part is marked as English on a page in another language, unless the app translates it", () => {
  assert.deepEqual(choose("he", { title: "הצבעה" }), ["Open.", "Shut.", "en", "ltr"]);
  assert.deepEqual(choose("he", { open: "פתוח.", shut: "סגור." }), ["פתוח.", "סגור.", "he", "rtl"]);
});
