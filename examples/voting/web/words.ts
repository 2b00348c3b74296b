// Adds the quiz's and the presenter's words to the phone's.

import { addWords } from "/lib/more-words.js";

await addWords((path) => import(path), ["quiz/", "presenter/"]);
