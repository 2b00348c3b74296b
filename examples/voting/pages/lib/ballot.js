// A question on a phone, with the receipt for its vote.

import { h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { isWritten } from "./generated.js";
import { LATE } from "./inputs.js";
import { describe, listOf, same } from "./polls.js";
import { rich } from "./rich.js";
import { t } from "./words.js";

/** The first paragraph is the headline. Code, lists and further paragraphs are not. @param {Question} poll */
export function heading({ question }) {
  const first = question.split(/\n(?=\s*(?:\n|```|\$\$|[-•*] |\d+[.)] ))/)[0] ?? "";
  const head = /```|^\$\$/.test(first) ? "" : first;
  const body = question.slice(head.length).replace(/^\s*\n/, "");
  const headline = head ? h("h1", { dir: "auto", "data-long": head.length > 160 }, ...rich(head, true)) : null;
  return h("div", { class: "question", "data-testid": "poll-question" }, headline, body && "\n", body && h("div", { dir: "auto" }, ...rich(body, true)));
}

/** @param {Question} poll @param {string} [source] */
export const image = ({ picture }, source) => (picture || source ? h("img", { src: source ?? LATE.findPicture?.(picture?.id ?? "") ?? `/ftweb/files/${picture?.id}`, alt: picture?.alt ?? "" }) : undefined);

/** Whether this device's answer to a revealed quiz question is right. @param {Poll} poll */
const isRight = ({ mine, right }) => (typeof mine === "string" ? !!right?.includes(mine) : same(mine, right));

/** @type {Record<string, string>} */
const LOOKS = { correct: "right", partly: "wrong", wrong: "wrong" };

let ballots = 0;

/** @param {Poll} poll @param {Inputs} inputs @param {() => void} [withdraw] */
export function createBallot(poll, inputs, picture = image(poll), withdraw) {
  const question = Object.assign(heading(poll), { id: `ballot-${++ballots}` });
  // A fieldset can be disabled, but does not stretch what it holds. So another box does that.
  const fields = h("fieldset", { role: "none" }, ...inputs.elements);
  const group = h("div", { class: "fields", role: "group", "aria-labelledby": question.id }, fields);
  const explanation = h("p", { class: "explanation", dir: "auto", "data-testid": "explanation" });
  const recorded = h("b", { "data-testid": "my-vote" });
  const sending = h("b", { "data-testid": "sending" }, t("sending"));
  const hint = h("span");
  const words = h("p", { role: "status" });
  const submit = h("button", { class: "primary", "data-testid": "submit-vote" }, t("send"));
  const takeBack = h("button", { type: "button", class: "take-back", "data-testid": "take-back", "aria-label": t("takeBack"), title: t("takeBack") }, "✕");
  takeBack.onclick = () => withdraw?.();
  const element = h("form", { class: "ballot", "data-kind": poll.kind, "data-written": isWritten(poll) }, question, picture, poll.page && h(/** @type {"div"} */ ("slide-page"), { "data-page": poll.page.deck + poll.page.number }));
  if (poll.kind !== "slide") {
    const naming = poll.named ? t("named") : poll.named === false && isWritten(poll) ? t("nameless") : "";
    element.prepend(h("p", { class: "soft task" }, t(poll.kind), naming && " · ", h(isWritten(poll) ? "b" : "span", {}, naming)));
    element.append(group, explanation, inputs.below ?? "", h("div", { class: "receipt" }, words, takeBack, submit));
  }
  element.onsubmit = (event) => {
    event.preventDefault();
    inputs.send?.();
  };
  let drawn = "";
  let edited = false;
  /** What was sent last. The class may have recorded it with other spaces. @type {Choice | undefined} */
  let sent;

  /** @param {Poll} poll @param {Mine} mine */
  function update(poll, mine) {
    element.oninput = () => {
      edited = true;
      update(poll, mine);
    };
    fields.disabled = poll.status !== "open";
    submit.hidden = fields.disabled || !inputs.send;
    const { earlier, isAnsweredEarlier } = poll;
    const choice = isAnsweredEarlier ? poll.mine : (mine.recorded ?? earlier?.answer?.choice);
    inputs.update(poll, mine.sending ?? choice);
    const text = t("yourVote", earlier?.answer?.text ?? (inputs.describe ?? describe)(poll, choice));
    if (text !== drawn) recorded.replaceChildren(...(isWritten(poll) ? [text] : rich(text)));
    drawn = text;
    if (!poll.explanation || !explanation.firstChild) explanation.replaceChildren(...(poll.explanation ? rich(poll.explanation, true) : []));
    sent = mine.problem ? undefined : (mine.sending ?? sent);
    const voted = listOf(choice ?? earlier?.answer?.text).length > 0;
    // Pressing an upvote again takes it back.
    takeBack.hidden = fields.disabled || !voted || !!earlier?.answer || poll.kind === "questions";
    const draft = edited && !fields.disabled && inputs.draft?.();
    const unsent = voted && draft !== false && draft !== undefined && !same(draft, choice) && !same(draft, sent);
    const next = earlier && !unsent && (!fields.disabled || earlier.standing !== "draft") ? earlier.hint : poll.isKeySeen ? "keySeen" : fields.disabled ? "ended" : !voted ? "notVoted" : unsent ? "unsent" : poll.moderated ? "toApprove" : "canChange";
    setText(hint, mine.problem || t(next));
    hint.className = mine.problem || unsent ? "problem" : earlier ? "" : "soft";
    setAttribute(hint, "data-testid", unsent && "unsent");
    setChildren(words, mine.sending ? [sending] : voted ? [recorded, hint] : [hint]);
    setAttribute(element, "data-unseen", fields.disabled && !!earlier && !choice);
    // In a quiz a tick would be read as "right".
    setAttribute(element, "data-recorded", (voted || !!isAnsweredEarlier) && !mine.sending && !unsent && (earlier ? (LOOKS[earlier.verdict] ?? "quiz") : poll.right ? ((inputs.isRight ?? isRight)(poll) ? "right" : "wrong") : poll.commitment ? "quiz" : true));
  }

  return { element, update };
}
