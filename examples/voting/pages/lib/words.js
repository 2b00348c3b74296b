// The page's words, in the browser's language.

const LANGUAGES = ["en", "ar", "de", "es", "fr"];

const lang = navigator.languages.map((tag) => tag.split("-")[0] ?? "").find((tag) => LANGUAGES.includes(tag)) ?? "en";

/** @type {Record<string, string>} */
export const words = (await import(`../words/${lang}.js`)).default;

/** Each value replaces a {}. A key ending in 1 is the singular. @param {string} key @param {(string | number)[]} values */
export function t(key, ...values) {
  const text = (values[0] === 1 && words[key + 1]) || words[key] || key;
  return text.replaceAll("{}", () => values.shift()?.toLocaleString(lang) ?? "");
}

/** @param {unknown} error */
export function explain(error) {
  const { code, message } = Object(error);
  return words[code] ?? String(message);
}

/**
 * @param {string} what
 * @param {{ code: string } | null} error
 */
export function explainOutcome(what, error, outOfReach = false) {
  if (error === null) return t(outOfReach ? "away" : "counts", what);
  return t("lost", what, explain(error));
}

function translate() {
  for (const element of document.querySelectorAll("[data-t]")) element.textContent = t(element.getAttribute("data-t") ?? "");
}

Object.assign(document.documentElement, { lang, dir: t("dir") });
translate();
