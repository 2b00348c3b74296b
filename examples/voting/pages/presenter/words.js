// Adds the words that only the presenter's page needs.

import { translate, words } from "../lib/words.js";

Object.assign(words, (await import(`../words/presenter/${document.documentElement.lang}.js`)).default);
translate();
