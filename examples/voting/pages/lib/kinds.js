// The inputs for a short answer, a number and an ordering. matching.js has the fourth marked kind.

import { writeNumber } from "/ftweb/answers.js";
import { h, setText } from "/ftweb/kit.js";
import { ANSWER_CHARS } from "./generated.js";
import { textField } from "./inputs.js";
import { credit, hasForms } from "./marks.js";
import { markEach, matching } from "./matching.js";
import { numberProblem, readings, showNumber } from "./numbers.js";
import { listOf } from "./polls.js";
import { rank } from "./ranking.js";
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

/** @param {Poll} poll */
const isRight = (poll) => poll.mine !== undefined && credit(poll, poll.mine) === 1;

/** @type {MakeInputs} */
function short(poll, cast) {
  const field = textField(ANSWER_CHARS, {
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
function number(poll, cast) {
  const { mine, unit = "" } = poll;
  const value = listOf(mine).map(showNumber)[0];
  const label = `${t("number")} ${unit}`.trim();
  const field = textField(ANSWER_CHARS, { ...AS_TYPED, dir: "ltr", "aria-label": label, value });
  const problem = h("p", { class: "problem hint", role: "alert", "data-testid": "number-problem" });
  const hint = h("p", { class: "soft hint", "data-testid": "form-hint" }, t("formHint"));
  /** @param {number} one */
  const write = (one) => (hasForms(poll) ? writeNumber(field.value, one) : one);
  const draft = () => readings(field.value, unit).map(write).join(" ");
  field.addEventListener("input", ({ isTrusted }) => isTrusted && setText(problem, ""));
  return {
    elements: [h("div", { class: "with-unit", dir: "ltr" }, field, ...rich(unit)), hint, problem],
    draft,
    isRight,
    describe: (_, choice) => listOf(choice).map(showNumber).join(),
    send() {
      setText(problem, numberProblem(readings(field.value, unit), t));
      if (!problem.textContent) void cast(draft());
    },
    update: ({ strict }) => void (hint.hidden = !strict || !hasForms(poll)),
  };
}

/** A ranking that stays in the student's own order. @type {MakeInputs} */
function ordering(asked, cast) {
  const ranking = rank(asked, cast);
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
