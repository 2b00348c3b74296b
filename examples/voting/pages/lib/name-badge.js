// Shows the student that a phone is taken for in the page's header, with "Not me". Below that
// come "Continue here" and other remarks, and a new code is among the settings.

import { byId, h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { hasChangedHands, rememberUser } from "./last-user.js";
import { getOwnCode } from "./own-code.js";
import { explain, t } from "./words.js";

/** The state may lag behind the reply to `attend`. A phone without a name after this has lost it. */
const STATE_LAGS_MS = 1000;

/**
 * Runs a button's work, and ignores further presses until it is done.
 * @param {HTMLElement} button @param {() => Promise<unknown>} work
 */
export function runBusy(button, work) {
  if (button.hasAttribute("aria-busy")) return;
  setAttribute(button, "aria-busy", "true");
  void work().finally(() => setAttribute(button, "aria-busy", null));
}

/** @param {(message: object) => Promise<unknown>} send @param {(text: string) => void} complain */
export function createBadge(send, complain) {
  /** @param {object} message */
  const request = (message) => send(message).catch((error) => complain(explain(error)));
  const label = h("p", { class: "own-name", dir: "auto" });
  const notMe = h("button", { class: "plain", "data-testid": "not-me" }, t("notMe"));
  const goOn = h("button", { class: "plain", "data-testid": "continue-here" }, t("continueHere"));
  const elsewhere = h("p", { class: "elsewhere", role: "status", "data-testid": "elsewhere" });
  const unlisted = h(
    "p",
    { class: "elsewhere", role: "status", "data-testid": "not-listed" },
    t("notListed"),
  );
  // name.css shows this while the question on the screen is anonymous.
  const anonymous = h("p", { class: "anonymous", "data-testid": "anonymous" }, t("isAnonymous"));
  const code = h("b", { "data-testid": "my-code", dir: "ltr" });
  // Folded, since neighbours look on.
  const fold = h(
    "details",
    { class: "own-code" },
    h("summary", {}, t("yourCode")),
    code,
    " ",
    t("codeWhy"),
  );
  const element = h("div", { class: "who" });
  notMe.addEventListener("click", () => runBusy(notMe, () => request({ type: "not_me" })));
  goOn.addEventListener("click", () =>
    runBusy(goOn, () => request({ type: "attend", take_over: true })),
  );

  /** @type {Names | undefined} */
  let names;
  let hasAnswered = false;
  let attending = 0;

  function draw() {
    const [name, card] = [names?.mine, names?.cards?.mine];
    const isElsewhere = !name && !attending && !names?.claims?.mine;
    setText(label, name ?? card?.name ?? "");
    setAttribute(label, "data-testid", name ? "my-name" : "taken-for");
    setText(elsewhere, t(hasAnswered ? "elsewhereAnswered" : "elsewhere"));
    const own = getOwnCode(names);
    if (code.textContent !== own) fold.open = false;
    setText(code, own);
    const isKnown = name || card;
    setChildren(byId("who"), [...(isKnown ? [label] : []), ...(card?.canDisown ? [notMe] : [])]);
    if (!name || !own) fold.remove();
    else if (!fold.isConnected) byId("settings").prepend(fold);
    setChildren(element, [
      ...(isElsewhere ? [elsewhere, goOn] : []),
      ...(card?.canDisown && card.unlisted ? [unlisted] : []),
      anonymous,
    ]);
  }

  return {
    element,
    /**
     * Takes or declines the seat of the student that the class's list knows this phone for.
     * @param {Names | undefined} now
     */
    async answerCard(now) {
      const card = now?.cards?.mine;
      attending++;
      await request({ type: card && hasChangedHands(card) ? "not_me" : "attend" });
      await new Promise((resolve) => setTimeout(resolve, STATE_LAGS_MS));
      attending--;
      draw();
    },
    /** @param {Names | undefined} now @param {boolean} answered */
    update(now, answered) {
      [names, hasAnswered] = [now, answered];
      if (now?.mine && now.cards?.mine) rememberUser(now.cards.mine);
      draw();
    },
  };
}
