/** `/ftweb/text.js`: takes and shows text as people type it; docs/reference/javascript-api.md describes it. */

export { drawText, loadMaths } from "../text/draw";
export { guessEncoding } from "../text/encoding";
export { isComposing, limitLength } from "../text/fields";
export type { Mark } from "../text/markup";
