// A question on a phone, with the receipt for its vote.

import { h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { describe, isWritten, listOf } from "./polls.js";
import { rich } from "./rich.js";
import { t } from "./words.js";

/** @param {Question} poll */
export const heading = (poll) => h("h1", { class: "question", "data-testid": "poll-question", dir: "auto" }, ...rich(poll.question));

/** @param {Question} poll @param {string} [source] */
export const image = ({ picture }, source) => (picture || source ? h("img", { src: source ?? `/ftweb/files/${picture?.id}`, alt: picture?.alt ?? "" }) : undefined);

/** @param {Poll} poll @param {Inputs} inputs */
export function createBallot(poll, inputs, picture = image(poll)) {
  const fields = h("fieldset", { "aria-label": poll.question }, ...inputs.elements);
  const count = h("p", { class: "soft" });
  const recorded = h("b", { "data-testid": "my-vote" });
  const sending = h("b", { "data-testid": "sending" }, t("sending"));
  const hint = h("span");
  const words = h("p", { role: "status" });
  const submit = h("button", { class: "primary", "data-testid": "submit-vote" }, t("send"));
  const receipt = h("div", { class: "receipt" }, words, submit);
  const kind = h("p", { class: "soft" }, t(poll.kind), poll.named ? ` · ${t("named")}` : "");
  const element = h("form", { class: "ballot", "data-kind": poll.kind }, kind, heading(poll), picture, fields, count, receipt);
  element.onsubmit = (event) => {
    event.preventDefault();
    inputs.send?.();
  };
  let drawn = "";
  return {
    element,
    /** @param {Poll} poll @param {Mine} mine */
    update(poll, mine) {
      fields.disabled = poll.status !== "open";
      submit.hidden = fields.disabled || !inputs.send;
      inputs.update(poll, mine.sending ?? mine.recorded);
      const text = t("yourVote", describe(poll, mine.recorded));
      if (text !== drawn) recorded.replaceChildren(...(isWritten(poll) ? [text] : rich(text)));
      drawn = text;
      const voted = listOf(mine.recorded).length > 0;
      const next = fields.disabled ? "ended" : !voted ? "notVoted" : poll.moderated ? "toApprove" : "canChange";
      setText(hint, mine.problem || t(next));
      hint.className = mine.problem ? "problem" : "soft";
      setChildren(words, mine.sending ? [sending] : voted ? [recorded, hint] : [hint]);
      setAttribute(element, "data-recorded", voted && !mine.sending);
      setText(count, t("votes", poll.voters));
    },
  };
}
