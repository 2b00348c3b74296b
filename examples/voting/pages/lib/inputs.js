// What a student fills in. lists.js and kinds.js have the kinds that load later.

import { loadModule } from "/ftweb/client.js";
import { h, setAttribute, setChildren } from "/ftweb/kit.js";
import { ANSWER_CHARS, CLOUD_WORD_CHARS, CLOUD_WORDS } from "./generated.js";
import { rich } from "./rich.js";
import { listOf, mixed, rows, same, share } from "./polls.js";
import { t } from "./words.js";

/** @type {Partial<Record<Kind, MakeInputs>>} */
export const INPUTS = { single: choose, multiple: choose, rating: choose, text: write, cloud: write, slide: () => ({ elements: [], update() {} }) };

/** later.js adds the list of the class's answers. @type {LateParts} */
export const LATE = {};

/** Okabe and Ito's palette, which colour-blind people can tell apart. With six shapes, no two options look alike. */
const HUES = ["#0072b2", "#e69f00", "#009e73", "#cc79a7", "#56b4e9", "#d55e00", "#f0e442"];

/** Gives an option its colour and shape, the same on phone and projector. @param {HTMLElement} element @param {number} index */
export function dress(element, index) {
  element.style.cssText = `--hue:${HUES[index % 7]};--on-hue:${index % 7 ? "#000" : "#fff"}`;
  element.dataset["shape"] = String(index % 6);
  return element;
}

/** @param {Row} row @param {string | number} text */
export const tally = (row, text = row.votes) => h("b", { "data-testid": "tally", "data-option-id": row.id, "data-votes": row.votes }, text);

/** Cuts nothing: it says when a text is too long. @param {number} most @param {Parameters<typeof h>[1]} attributes */
export function textField(most, attributes) {
  const field = h("input", { class: "field", dir: "auto", ...attributes });
  // This Enter only confirms a word in an input method. Safari marks it as 229.
  field.onkeydown = (event) => event.key !== "Enter" || !(event.isComposing || event.keyCode === 229);
  /** @type {Load} */ (loadModule)("/ftweb/text.js").then(({ limitLength }) => {
    limitLength(field, most, (length) => t("tooLong", length, most));
    field.dispatchEvent(new Event("input"));
  }, () => {});
  return field;
}

/** @type {MakeInputs} */
function choose(poll, cast) {
  const several = poll.kind === "multiple";
  // Four or more short options stand in two columns.
  const half = poll.kind !== "rating" && poll.options.length > 3 && !poll.options.some((text) => /\S{11}|[^]{25}|[$`]/.test(text));
  const options = (poll.shuffled ? mixed(rows(poll)) : rows(poll)).map((row) => {
    const input = h("input", { type: several ? "checkbox" : "radio", name: "choice", value: row.id });
    const place = h("span");
    const element = h("label", { class: "option", "data-half": half, "data-testid": "option", "data-option-id": row.id });
    element.append(input, h("span", { class: "mark shape", hidden: poll.shuffled }, row.mark), h("span", { dir: "auto" }, ...rich(poll.shuffled ? row.label || row.mark : row.label)), place);
    if (poll.kind !== "rating" && !poll.shuffled) dress(element, Number(row.id));
    return { input, place, element };
  });
  const chosen = () => options.filter(({ input }) => input.checked).map(({ input }) => input.value).sort((a, b) => Number(a) - Number(b));
  let unsent = false;
  options.forEach(({ input }, index) => {
    input.oninput = () => (several ? (unsent = true) : cast(input.value));
    // Arrow keys only move. By default they would vote for each option on the way.
    input.onkeydown = (event) => {
      const step = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1, Enter: 0 }[event.key];
      if (step === undefined) return;
      event.preventDefault();
      if (step) options[(index + step + options.length) % options.length]?.input.focus();
      else input.click();
    };
  });
  return {
    elements: options.map(({ element }) => element),
    send: several ? () => cast(chosen()) : undefined,
    draft: several ? chosen : undefined,
    // A neighbour could copy the letter.
    describe: poll.shuffled ? (_, choice) => listOf(choice).map((id) => poll.options[Number(id)]).join(", ") : undefined,
    update(poll, choice) {
      if (poll.status !== "open" || same(chosen(), poll.mine)) unsent = false;
      if (!unsent) for (const { input } of options) input.checked = listOf(choice).includes(input.value);
      const undecided = poll.status === "open" && !chosen().length;
      rows(poll).forEach((row) => {
        const option = options.find(({ input }) => input.value === row.id);
        if (!option) return;
        setAttribute(option.element, "data-solid", !poll.shown && (undecided || option.input.checked));
        option.element.style.setProperty("--share", String(poll.shown ? share(poll, row) : 0));
        setAttribute(option.element, "data-right", poll.right?.includes(row.id));
        setAttribute(option.element, "data-wrong", poll.right && !poll.right.includes(row.id));
        setChildren(option.place, poll.shown ? [tally(row)] : []);
      });
    },
  };
}

/** @type {MakeInputs} */
function write(poll, cast, source) {
  const cloud = poll.kind === "cloud";
  const fields = (cloud ? Array.from({ length: CLOUD_WORDS }, () => CLOUD_WORD_CHARS) : [ANSWER_CHARS]).map((most, index) =>
    textField(most, { "data-testid": "text-answer", "aria-label": t(poll.kind), value: listOf(poll.mine)[index] }),
  );
  const list = h("ol", { class: "answers" });
  const below = h("div", { class: "more", hidden: true });
  /** @type {((poll: Poll) => void) | undefined} */
  let draw;
  function draft() {
    const texts = fields.map((field) => field.value.trim()).filter(Boolean);
    return cloud ? texts : texts.join();
  }
  /** @param {Poll} poll */
  function update(poll) {
    // A word in any field will do.
    if (fields[0]) fields[0].required = !draft().length;
    draw ??= LATE.listAnswers?.(list, below, source);
    draw?.(poll);
  }
  return { elements: [...fields, list], below, draft, send: () => void cast(draft()), update };
}
