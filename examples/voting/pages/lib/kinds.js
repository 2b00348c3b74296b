// The inputs for a short answer, a number, matching and ordering.

import { h, setAttribute, setText } from "/ftweb/kit.js";
import { textField } from "./inputs.js";
import { LISTS } from "./lists.js";
import { credit, listRightParts } from "./marks.js";
import { numberProblem, readings, showNumber } from "./numbers.js";
import { listOf } from "./polls.js";
import { rich } from "./rich.js";
import { t } from "./words.js";

export const KINDS = { short, number, matching, ordering };

/** A phone would correct the spelling that is being asked for, or suggest another's answer. */
const AS_TYPED = {
  "data-testid": "text-answer",
  required: true,
  autocomplete: "off",
  autocapitalize: "off",
  autocorrect: "off",
  spellcheck: "false",
};
/** An option that has no match yet, as in ballots.py. */
const UNMATCHED = "-";
/** What a drop-down list cannot show. */
const UNWIELDY = /[$*`\n]|.{36}/;

/** @param {Poll} poll */
const isRight = (poll) => poll.mine !== undefined && credit(poll, poll.mine) === 1;

/** @type {MakeInputs} */
function short(poll, cast) {
  const field = textField(200, {
    ...AS_TYPED,
    "aria-label": t("short"),
    value: listOf(poll.mine)[0],
  });
  const hint = h("p", { class: "soft hint" }, t("strictHint"));
  const draft = () => field.value.trim();
  return {
    elements: [field, hint],
    draft,
    isRight,
    send: () => void cast(draft()),
    update: ({ strict }) => void (hint.hidden = !strict),
  };
}

/** A text field, since an iPhone's number pad has no minus. @type {MakeInputs} */
function number({ mine, unit = "" }, cast) {
  const value = listOf(mine).map(showNumber)[0];
  const label = `${t("number")} ${unit}`.trim();
  const field = textField(200, { ...AS_TYPED, dir: "ltr", "aria-label": label, value });
  const problem = h("p", { class: "problem hint", role: "alert", "data-testid": "number-problem" });
  const draft = () => readings(field.value, unit).join(" ");
  field.addEventListener("input", ({ isTrusted }) => isTrusted && setText(problem, ""));
  return {
    elements: [h("div", { class: "with-unit", dir: "ltr" }, field, ...rich(unit)), problem],
    draft,
    isRight,
    describe: (_, choice) => listOf(choice).map(showNumber).join(),
    send() {
      setText(problem, numberProblem(readings(field.value, unit), t));
      if (!problem.textContent) void cast(draft());
    },
    update() {},
  };
}

/** @param {Iterable<Element>} items @param {Poll} poll */
function markEach(items, poll) {
  const parts = poll.mine && poll.right && listRightParts(poll, listOf(poll.mine));
  [...items].forEach((item, at) => {
    setAttribute(item, "data-marked", parts && (parts.includes(at) ? "✓" : "✗"));
  });
}

/** @type {MakeInputs} */
function matching({ options, targets = [], mine }, cast) {
  const listed = targets.some((text) => UNWIELDY.test(text));
  const pairs = options.map((text) => {
    const select = h("select", { class: "field", required: true, "data-testid": "match" });
    select.append(new Option("…", ""));
    targets.forEach((target, id) => {
      select.append(new Option(listed ? `${id + 1}. ${target}` : target, String(id)));
    });
    const name = h("span", { dir: "auto" }, ...rich(text));
    return { select, element: h("label", { class: "pair" }, name, select) };
  });
  const elements = pairs.map(({ element }) => element);
  const legend = h("ol", { class: "legend", hidden: !listed });
  if (listed) legend.append(...targets.map((text) => h("li", {}, ...rich(text))));
  const draft = () => pairs.map(({ select }) => select.value);
  /** @param {Choice | undefined} choice */
  const showChoice = (choice) =>
    pairs.forEach(({ select }, at) => (select.value = choice?.[at]?.replace(UNMATCHED, "") ?? ""));
  showChoice(mine);
  return {
    elements: [legend, ...elements],
    draft,
    send: () => void cast(draft()),
    sendPart: () => void cast(draft().map((id) => id || UNMATCHED)),
    update(poll, choice) {
      // What is marked is what was sent.
      if (poll.right) showChoice(choice);
      markEach(elements, poll);
    },
  };
}

/** A ranking that stays in the student's own order. @type {MakeInputs} */
function ordering(asked, cast) {
  const ranking = LISTS.ranking(asked, cast);
  const [list] = /** @type {[Element]} */ (ranking.elements);
  return {
    ...ranking,
    isRight,
    update(poll, choice) {
      ranking.update({ ...poll, shown: false }, choice);
      markEach(list.children, poll);
    },
  };
}
