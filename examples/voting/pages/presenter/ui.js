// Small parts that the presenter's page uses throughout.

import { byId, h, setAttribute, setChildren } from "/ftweb/kit.js";
import { explain, t } from "../lib/words.js";

/** @param {string} id */
export const field = (id) => /** @type {HTMLInputElement} */ (byId(id));

/** Draws the page anew, after a change that is not in the state. */
export const redraw = () => document.dispatchEvent(new Event("viewed"));

/** Whether a key belongs to an input method. Safari ends the composition before it reports the key. @param {KeyboardEvent} event */
export const isComposing = (event) => event.isComposing || event.keyCode === 229;

/**
 * Says so if a field has more characters than its `data-most`. `maxlength` would cut pasted text.
 *
 * @param {HTMLInputElement | HTMLTextAreaElement} input
 */
export function tooLong({ value, dataset }) {
  const [length, most] = [[...value.trim().normalize()].length, Number(dataset["most"])];
  return length > most ? t("textTooLong", length, most) : "";
}

/** The devices that are online, without the teacher's. @param {VotingConnection} connection */
export function students(connection) {
  const { participants, presenters } = connection.status();
  return Math.max(0, participants - presenters);
}

/**
 * Shows a notice until it is closed; "" closes it. A text is an error. A node is a report, which
 * scrolls if it is long, and stays off the projector, since it may quote right answers.
 *
 * @param {string | Node} content
 */
export function warn(content) {
  byId("notice-text").replaceChildren(content);
  setAttribute(byId("notice"), "data-report", content instanceof Node);
  byId("notice").hidden = !content;
}

/**
 * Runs a control's action. Until it ends, even while offline, the control looks busy and ignores
 * presses.
 *
 * @param {HTMLElement} control
 * @param {() => unknown} work
 * @param {(text: string) => void} complain
 */
export async function attempt(control, work, complain = warn) {
  if (control.hasAttribute("aria-busy")) return;
  /** @param {string | null} value */
  const busy = (value) => ["aria-busy", "aria-disabled"].forEach((name) => setAttribute(control, name, value));
  busy("true");
  try {
    await work();
  } catch (error) {
    complain(explain(error));
  } finally {
    busy(null);
  }
}

/** @param {HTMLElement} button @param {() => unknown} work */
export function press(button, work) {
  button.onclick = () => attempt(button, work);
  return button;
}

/**
 * Shows a dialog. Resolves to whether the button named `yes` was pressed.
 *
 * @param {string | Node} content
 * @param {string} [yes]
 * @returns {Promise<boolean>}
 */
export function dialog(content, yes) {
  const buttons = h("form", { method: "dialog", class: "row" }, h("button", { class: "plain" }, t(yes ? "cancel" : "close")));
  if (yes) buttons.append(h("button", { class: "primary", value: "yes", "data-testid": "confirm-delete" }, yes));
  const element = h("dialog", { class: "panel", "aria-labelledby": "dialog-text" }, h("div", { id: "dialog-text" }, content), buttons);
  document.body.append(element);
  element.showModal();
  return new Promise((resolve) => {
    element.onclose = () => {
      element.remove();
      resolve(element.returnValue === "yes");
    };
  });
}

/**
 * Returns a function that fills `parent` with an element for each item. An item keeps its element,
 * and so its focus, for as long as its id is listed.
 *
 * @template {{id: string}} Item
 * @param {HTMLElement} parent
 * @param {(item: Item) => {element: HTMLElement, update?(item: Item): void}} create
 * @returns {(items: Item[]) => void}
 */
export function keyed(parent, create) {
  /** @type {Map<string, ReturnType<typeof create>>} */
  let made = new Map();
  return (items) => {
    const focused = document.activeElement;
    made = new Map(items.map((item) => [item.id, made.get(item.id) ?? create(item)]));
    for (const item of items) made.get(item.id)?.update?.(item);
    setChildren(parent, [...made.values()].map((one) => one.element));
    if (focused instanceof HTMLElement && focused !== document.activeElement) focused.focus();
  };
}
