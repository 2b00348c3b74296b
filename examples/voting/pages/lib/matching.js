// The input for matching: a student taps an option and its match, in either order. Each option
// also has an unseen drop-down list, which holds its match and serves keys, screen readers and scripts.

import { byId, h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { dress } from "./inputs.js";
import { listRightParts } from "./marks.js";
import { readPlainText } from "./plain-text.js";
import { letter, listOf } from "./polls.js";
import { rich } from "./rich.js";

/** An option that has no match, as in ballots.py. */
export const UNMATCHED = "-";
/** What half a phone's width cannot hold: a long word, a sentence, a formula or code. */
const LONG = /\S{12}|[^]{36}|[$`]/;

/** Returns each pair on a line of its own. @param {Poll} poll @param {string[]} choice */
export const describePairs = ({ options, targets = [] }, choice) =>
  choice.map((id, at) => `${options[at]} = ${targets[Number(id)]}`).join("\n");

/** Ticks or crosses each part of a revealed answer. @param {Iterable<Element>} items @param {Poll} poll */
export function markEach(items, poll) {
  // An earlier answer that comes with its credit had another key.
  const hasKey = poll.earlier?.answer?.credit === undefined && poll.right;
  const parts = poll.mine && hasKey && listRightParts(poll, listOf(poll.mine));
  [...items].forEach((item, at) => {
    setAttribute(item, "data-marked", parts && (parts.includes(at) ? "✓" : "✗"));
  });
}

/** @param {number} at */
const drawShape = (at) => h("span", { class: "mark shape" }, letter(at));

/** @param {string} text @param {number} at @param {string[]} targets */
function createOption(text, at, targets) {
  const attributes = { "aria-label": text, "data-testid": "match" };
  const select = h("select", attributes, new Option("…", ""));
  select.append(...targets.map((target, id) => new Option(target, String(id))));
  const match = h("span", { class: "matched", dir: "auto", "aria-hidden": "true" });
  const name = h("span", { dir: "auto" }, ...rich(text));
  const element = h("div", { class: "option", "data-testid": "match-option" });
  element.append(drawShape(at), h("span", {}, name, match), select);
  return { element: dress(element, at), select, match, name };
}

/** @param {string} text */
function createTarget(text) {
  const shapes = h("span", { class: "shapes" });
  const attributes = { type: "button", tabindex: -1, class: "option", "data-repeat": true };
  const element = h("button", { ...attributes, "data-testid": "match-target" });
  const name = h("span", { dir: "auto" }, ...rich(text));
  element.append(name, shapes);
  return { element, shapes, name };
}

/**
 * Labels the drop-down lists with the texts as they are drawn, which happens once their code is there.
 * @param {ReturnType<typeof createOption>[]} options @param {ReturnType<typeof createTarget>[]} targets
 */
function labelLists(options, targets) {
  const observer = new MutationObserver(() => {
    const labels = targets.map(({ name }) => readPlainText(name));
    for (const { select, name } of options) {
      setAttribute(select, "aria-label", readPlainText(name));
      [...select.options].slice(1).forEach((one, id) => setText(one, labels[id] ?? ""));
    }
  });
  for (const { name } of [...options, ...targets])
    observer.observe(name, { childList: true, subtree: true });
}

/** @type {MakeInputs} */
export function matching({ options: texts, targets: targetTexts = [], mine }, cast) {
  const options = texts.map((text, at) => createOption(text, at, targetTexts));
  const targets = targetTexts.map(createTarget);
  labelLists(options, targets);
  const columns = [options, targets].map((all) => h("div", {}, ...all.map((one) => one.element)));
  const isLong = [...texts, ...targetTexts].some((text) => LONG.test(text));
  const board = h("div", { class: "pairs", "data-long": isLong }, ...columns);
  const readMatches = () => options.map(({ select }) => select.value);
  /** Some of the pairs are an answer too, and may earn a part of the mark. */
  const draft = () => (readMatches().join("") ? readMatches().map((id) => id || UNMATCHED) : []);
  /** The option and the target that have been tapped, or -1. A second tap lets go. */
  const picked = { option: -1, target: -1 };
  let drawn = "";

  function draw() {
    const [ids, isOpen] = [readMatches(), !board.closest(":disabled")];
    if (!isOpen) picked.option = picked.target = -1;
    options.forEach(({ element }, at) => {
      setAttribute(element, "data-picked", at === picked.option);
      setAttribute(element, "data-solid", isOpen && ids[at] !== "");
    });
    targets.forEach(({ element }, id) => {
      setAttribute(element, "aria-pressed", String(id === picked.target));
      setAttribute(element, "data-picked", id === picked.target);
    });
    if (drawn === ids.join()) return;
    drawn = ids.join();
    options.forEach(({ match }, at) => {
      setChildren(match, ids[at] ? rich(targetTexts[Number(ids[at])] ?? "") : []);
    });
    targets.forEach(({ shapes }, id) => {
      const owners = ids.flatMap((one, at) => (one === String(id) ? at : []));
      shapes.replaceChildren(...owners.map((at) => dress(h("span", {}, drawShape(at)), at)));
    });
  }

  /** @param {"option" | "target"} side @param {number} at */
  function pick(side, at) {
    picked[side] = picked[side] === at ? -1 : at;
    const select = options[picked.option]?.select;
    if (select && picked.target >= 0) {
      select.value = String(picked.target);
      setText(
        byId("aloud"),
        `${select.getAttribute("aria-label")} = ${select.selectedOptions[0]?.text}`,
      );
      picked.option = picked.target = -1;
      select.dispatchEvent(new Event("input", { bubbles: true }));
    }
    draw();
  }

  options.forEach(({ element, select }, at) => {
    element.addEventListener("click", ({ target }) => {
      if (!select.contains(/** @type {Node} */ (target))) pick("option", at);
    });
  });
  targets.forEach(({ element }, id) => element.addEventListener("click", () => pick("target", id)));

  /** @param {Choice | undefined} choice */
  const showChoice = (choice) =>
    options.forEach(
      ({ select }, at) => (select.value = choice?.[at]?.replace(UNMATCHED, "") ?? ""),
    );
  showChoice(mine);
  return {
    elements: [board],
    draft,
    send: () => void cast(draft()),
    update(poll, choice) {
      // What is marked is what was sent.
      if (poll.right) showChoice(choice);
      markEach(columns[0]?.children ?? [], poll);
      draw();
    },
  };
}
