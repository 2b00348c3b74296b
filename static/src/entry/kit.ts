/**
 * `/ftweb/kit.js`: what pages of most apps need besides the connection. With `/ftweb/kit.css` it
 * makes the examples look alike; docs/javascript-api.md describes it.
 */

import type { FtwebStatus } from "../protocol/page-status";
import { setAttribute, setText } from "../kit/dom";
import { defineJoinElement } from "../kit/join";
import { adviceInWords, hostInWords, stateInWords, type OwnWords } from "../kit/words";

export { byId, h, setAttribute, setChildren, setText } from "../kit/dom";
export { createJoin } from "../kit/join";
export { onPress } from "../kit/press";
export { errorInWords } from "../kit/words";

/**
 * Show the status in the elements with the classes `status` (the connection), `advice` (what to do
 * about it) and `hosting` (whether this tab may be closed).
 *
 * @param own - replaces some of the kit's texts.
 */
export function showStatus(status: FtwebStatus, own?: OwnWords): void {
  const words = {
    status: stateInWords(status, own),
    advice: adviceInWords(status, own),
    hosting: hostInWords(status, own),
  };
  for (const [name, text] of Object.entries(words)) {
    for (const element of Array.from(document.getElementsByClassName(name))) {
      setText(element, text);
      setAttribute(element, "data-state", status.state);
    }
  }
}

defineJoinElement();
