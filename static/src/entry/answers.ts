/** `/ftweb/answers.js`: reads and compares typed answers; docs/reference/javascript-api.md describes it. */

export { foldAnswer } from "../answers/fold";
export { writeNumber } from "../answers/number-forms";
export { readNumber } from "../answers/numbers";
export { refersToOptions } from "../answers/options";
export { isSpellingOf } from "../answers/spelling";
