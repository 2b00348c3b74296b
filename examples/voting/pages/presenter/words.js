// Adds the words that only the presenter's page needs.

import { translate, words } from "../lib/words.js";

for (const part of ["stage", "prepare", "results", "import", "text"]) {
  Object.assign(words, (await import(`../words/presenter/${part}.js`)).default[document.documentElement.lang]);
}
translate();
