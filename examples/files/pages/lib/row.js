/**
 * Draws one file of the list.
 *
 * @module
 */

import { h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import * as words from "./words.js";

/**
 * @typedef {keyof typeof BUTTONS} Act
 * @typedef {{by_name: string, by_presenter: boolean, when: string}} Sharer
 * @typedef {{name: string, facts: string, acts: Act[], sharer?: Sharer, look?: string, note?: string, hint?: string,
 *   progress: import("/ftweb/files.js").FileProgress | undefined}} View
 */

/** Text and class of each button. */
const BUTTONS = /** @type {const} */ ({
  get: ["Download", "primary"],
  preview: ["Preview", "quiet"],
  pause: ["Pause", "plain"],
  resume: ["Resume", "primary"],
  cancel: ["Cancel", "quiet"],
  replace: ["Replace", "quiet"],
  remove: ["Remove", "quiet"],
  restore: ["Undo", "plain"],
  delete: ["Delete for good", "quiet"],
});

/**
 * @param {string | null} key null for a file that is not in the state yet
 * @param {(act: Act) => void} perform
 */
export function createRow(key, perform) {
  const badge = h("span", { class: "badge", "aria-hidden": "true" });
  const name = h("bdi", { class: "name" });
  const [who, when] = [h("bdi"), h("span")];
  const shared = h("p", { class: "sharer soft" }, who, when);
  const facts = h("p", { class: "facts soft" });
  const hint = h("p", { class: "hint soft", "data-testid": "hint" });
  const acts = h("div", { class: "acts" });
  const bar = h("progress", { max: "1" });
  const state = h("span", { class: "state" });
  const line = h("p", { class: "line" }, bar, state);
  const element = h(
    "li",
    { class: "file", "data-testid": key ? "file" : "unlisted", "data-key": key },
    badge,
    h("div", { class: "what" }, name, shared, facts, hint),
    acts,
    line,
  );
  /** @type {Partial<Record<Act, HTMLElement>>} */
  const buttons = {};

  /** @param {Act} act @param {View} view */
  function button(act, view) {
    // Download and Save share a button: a copy may arrive in mid-tap.
    const [text, style] = act === "get" && view.look === "held" ? ["Save", "plain"] : BUTTONS[act];
    const made = (buttons[act] ??= h("button", { type: "button", "data-testid": act, onclick: () => perform(act) }));
    setText(made, text);
    setAttribute(made, "class", style);
    setAttribute(made, "aria-label", `${text}: ${view.name}`);
    return made;
  }

  /** @param {View} view */
  function update(view) {
    const { sharer, progress, note = "" } = view;
    setAttribute(element, "data-phase", progress?.phase ?? view.look);
    setText(badge, words.kind(view.name));
    setText(name, view.name);
    setText(facts, view.facts);
    setText(hint, view.hint ?? "");
    setAttribute(hint, "hidden", !view.hint);
    if (sharer) {
      setText(who, sharer.by_presenter ? "Presenter" : sharer.by_name || "Anonymous");
      setAttribute(who, "class", sharer.by_presenter && "official");
      setText(when, ` · ${sharer.when}`);
    }
    const focused = acts.contains(document.activeElement);
    const shown = view.acts.map((act) => button(act, view));
    setChildren(acts, shown);
    // Keep the focus in the row when its button disappears.
    if (focused && !acts.contains(document.activeElement)) shown.find((one) => !one.matches(".quiet"))?.focus();
    setAttribute(line, "hidden", !progress && note === "");
    setAttribute(bar, "hidden", !progress);
    setAttribute(bar, "aria-label", `Progress: ${view.name}`);
    bar.value = progress ? progress.bytes / (progress.size || 1) : 0;
    setText(state, progress ? `${note} ${words.progress(progress)}`.trim() : note);
  }

  return { element, update };
}
