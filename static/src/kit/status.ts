/** Shows the status in the page's own elements. */

// oxlint-disable-next-line import/no-absolute-path -- the page's own copy, with its connection
import { connect } from "/ftweb/client.js";
import type { FtwebStatus } from "../protocol/page-status";
import { mayContinue, showLine, shownState } from "../client/status-line";
import type { StayAwake } from "./awake";
import { h, setAttribute, setChildren, setText } from "./dom";
import { adviceInWords, hostInWords, isAlone, stateInWords, type OwnWords } from "./words";
import { loadPart } from "./later";
import type * as Awake from "../entry/awake";

/**
 * Show the status in the elements with the classes `status` (the connection), `advice` (what to do
 * about it), `hosting` (whether this tab and the laptop are needed) and `stay-awake` (a standby's
 * offer to keep its screen on).
 *
 * @param own - replaces some of the kit's texts.
 */
export function showStatus(status: FtwebStatus, own: OwnWords = {}): void {
  const parts: Record<string, (element: Element) => void> = {
    status: (element) => {
      setText(element, stateInWords(status, own));
      element.toggleAttribute("data-alone", isAlone(status));
      element.toggleAttribute("data-searching", status.searching);
    },
    advice: (element) => {
      const advice = adviceInWords(status, own);
      showLine(element, advice, mayContinue(status), connect, own.continueWithout);
    },
    hosting: (element) => showHosting(element, status, own),
    "stay-awake": (element) => void offerToStayAwake(element, status, own),
  };
  for (const [name, show] of Object.entries(parts)) {
    for (const element of Array.from(document.getElementsByClassName(name))) {
      show(element);
      setAttribute(element, "data-state", shownState(status));
    }
  }
}

function showHosting(element: Element, status: FtwebStatus, own: OwnWords): void {
  const host = hostInWords(status, own);
  if (!status.presenter) {
    setText(element, host);
    return;
  }
  const tab = element.children[0] ?? h("span");
  const laptop = element.children[1] ?? h("span", { "data-testid": "laptop-cover" });
  setText(tab, host);
  void showCover(laptop, status, own);
  setAttribute(laptop, "data-covered", String(status.survivesLaptop));
  setChildren(element, [tab, laptop]);
}

let coverWords: Promise<typeof Awake> | undefined;

/** Only presenters need these words, so they are not in a phone's first download. */
async function showCover(place: Element, status: FtwebStatus, own: OwnWords): Promise<void> {
  coverWords ??= loadPart<typeof Awake>("awake.js");
  const loaded = await coverWords.catch(() => {
    coverWords = undefined; // retry on the next status
  });
  if (loaded !== undefined) setText(place, loaded.coverInWords(status, own));
}

let offer: Promise<StayAwake> | undefined;

async function offerToStayAwake(place: Element, status: FtwebStatus, own: OwnWords): Promise<void> {
  if (status.ready) {
    offer ??= loadPart<typeof Awake>("awake.js").then((awake) => awake.createStayAwake(own));
  }
  const loaded = await offer?.catch(() => {
    offer = undefined; // retry on the next status
  });
  if (loaded === undefined) return;
  setChildren(place, [loaded.element]);
  loaded.update(status.ready, status.presenter);
}
