// Adds the words that no first vote waits for, and English wherever the page's language has a gap.

import { words } from "./words.js";

/** @typedef {(path: `/words/${string}`) => Promise<{ default: Record<string, string> }>} LoadWords */

/**
 * Returns the words of some folders in one language. Later folders replace the words of earlier ones.
 * @param {LoadWords} load @param {string[]} folders @param {string} language
 */
async function loadFolders(load, folders, language) {
  const parts = await Promise.all(folders.map((folder) => load(`/words/${folder}${language}.js`)));
  return Object.fromEntries(parts.flatMap((part) => Object.entries(part.default)));
}

/** On a page that runs from the right, English would begin with its full stop. @param {string} text */
const isolateSentence = (text) =>
  document.dir === "rtl" && /[.!?…]$/.test(text) ? `\u2066${text}\u2069` : text;

/**
 * Adds the words of these folders, such as "quiz/". Returns whether English had to fill a gap.
 * @param {LoadWords} load @param {string[]} folders
 */
export async function addWords(load, folders) {
  const { lang } = document.documentElement;
  const [translated, english] = await Promise.all([
    loadFolders(load, folders, lang),
    loadFolders(load, lang === "en" ? [] : ["", ...folders], "en"),
  ]);
  Object.assign(words, translated);
  // A language may use its plural for one, too.
  const gaps = Object.entries(english).filter(
    ([key]) => !(key in words || key.replace(/1$/, "") in words),
  );
  for (const [key, text] of gaps) words[key] = isolateSentence(text);
  for (const element of document.querySelectorAll("[data-t]")) {
    const key = element.getAttribute("data-t") ?? "";
    if (element.textContent === key) element.textContent = words[key] ?? key;
  }
  return gaps.length > 0;
}
