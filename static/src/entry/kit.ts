/**
 * `/ftweb/kit.js`: what pages of most apps need besides the connection. With `/ftweb/kit.css` it
 * makes the examples look alike; docs/reference/javascript-api.md describes it.
 */

import { defineJoinElement } from "../kit/join";

export { showStatus } from "../kit/status";
export { guardClicks } from "../kit/clicks";
export { byId, h, setAttribute, setChildren, setText } from "../kit/dom";
export { createJoin } from "../kit/join";
export { onPress } from "../kit/press";
export { errorInWords } from "../kit/words";

defineJoinElement();
