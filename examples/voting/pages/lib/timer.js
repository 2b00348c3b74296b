// The time that is left for a question.

import { h, setText } from "/ftweb/kit.js";
import { t } from "./words.js";

/** Counts down by the server's clock. The server closes the poll. @param {VotingConnection} connection */
export function createTimer(connection) {
  const element = h("p", { class: "timer", role: "timer", "data-testid": "timer", hidden: true });
  let ticking = 0;

  function tick() {
    clearTimeout(ticking);
    const { status, ends = 0, seconds = 0 } = connection.state?.polls[connection.state.current ?? ""] ?? {};
    element.hidden = status !== "open" || !ends;
    if (element.hidden) return;
    setText(element, t("seconds", Math.max(0, Math.min(seconds, Math.ceil(ends - connection.time())))));
    ticking = setTimeout(tick, 250);
  }

  connection.onState(tick);
  return element;
}
