/**
 * Shared by both pages: a quiz's key, and the elements for its questions.
 *
 * @module
 *
 * @typedef {{question: string, options: string[]}} Question
 * @typedef {object} Quiz
 * @property {Question[]} questions
 * @property {string} commitment the key's SHA-256; also the quiz's id
 * @property {string} sealed the key, for presenters
 * @property {string | null} key after the reveal
 * @property {Record<string, Record<string, number>>} [_of] for presenters, the answers by device, by question
 * @property {Record<string, number>} [mine] this device's answers
 *
 * @typedef {{quiz: Quiz | null}} State
 * @typedef {typeof loadModule<typeof import("/ftweb/text.js")>} Load
 */

import { loadModule } from "/ftweb/client.js";
import { h, setAttribute, setText } from "/ftweb/kit.js";

/**
 * Returns a key whose hash is safe to publish. Without the salt, anyone could try all keys.
 *
 * @param {number[]} right the right option of each question
 */
export function writeKey(right) {
  const salt = Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, "0"));
  return JSON.stringify({ salt: salt.join(""), right });
}

/**
 * The right option of each question, once they have been revealed.
 *
 * @param {Quiz} quiz
 * @returns {number[] | null}
 */
export function rightOptions({ key }) {
  return key === null ? null : /** @type {{right: number[]}} */ (JSON.parse(key)).right;
}

/**
 * Fills an element. The code that draws code, emphasis and maths loads only if there may be some.
 *
 * @param {HTMLElement} element
 * @param {string} text
 */
function typed(element, text) {
  element.append(text);
  if (/[$*`]/.test(text)) /** @type {Load} */ (loadModule)("/ftweb/text.js").then(({ drawText }) => drawText(element, text), () => {});
  return element;
}

/**
 * One question. With `choose` its options are radio buttons.
 *
 * @param {Question} question
 * @param {number} index
 * @param {((option: number) => void) | null} choose
 */
export function createQuestion({ question, options }, index, choose) {
  const rows = options.map((text, option) => {
    const button = choose && h("input", { type: "radio", name: `question-${index}`, onchange: () => choose(option) });
    const note = h("span", { class: "note" });
    const element = h(
      choose ? "label" : "div",
      { class: "option", "data-testid": "option", "data-question": index, "data-option": option },
      button,
      typed(h("span", { class: "text", dir: "auto" }), text),
      note,
    );
    return { element, button, note };
  });
  const title = h("legend", { class: "question", dir: "auto", "data-testid": "question" }, `${index + 1}. `, typed(h("span"), question));
  return {
    element: h("li", {}, h("fieldset", {}, title, ...rows.map(({ element }) => element))),
    /**
     * @param {object} now
     * @param {number | undefined} now.chosen by this device
     * @param {number | undefined} now.right after the reveal
     * @param {(option: number) => string} now.note
     */
    update({ chosen, right, note }) {
      for (const [option, row] of rows.entries()) {
        if (row.button) {
          row.button.checked = option === chosen;
          row.button.disabled = right !== undefined;
        }
        setAttribute(row.element, "data-chosen", option === chosen);
        setAttribute(row.element, "data-right", option === right);
        setText(row.note, note(option));
      }
    },
  };
}
