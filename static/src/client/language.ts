/** The entry for the page's `lang`, else the English one. */
export function inPageLanguage<Words>(all: { en: Words } & Record<string, Words>): Words {
  const [language = ""] = document.documentElement.lang.toLowerCase().split("-");
  return all[language] ?? all.en;
}
