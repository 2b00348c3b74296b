// The editor's list of options. An empty one is always there, and a pasted list becomes options.

import { byId, h, setChildren } from "/ftweb/kit.js";
import { letter } from "../lib/polls.js";
import { t } from "../lib/words.js";

/** As in questions.py. */
const OPTIONS = 20;
const OPTION_CHARS = 300;

/**
 * Empty options are left out of the question.
 *
 * @param {(problem?: string) => void} changed is called after a change that fires no input event.
 */
export function createOptions(changed) {
  /** @type {{input: HTMLTextAreaElement, box: HTMLInputElement, element: HTMLElement}[]} */
  let lines = [];
  const all = () => lines.map(({ input, box }) => ({ text: input.value.trim(), right: box.checked }));

  /** Puts `texts` in the place of `count` lines. @param {number} at @param {number} count @param {string[]} texts */
  function splice(at, count, texts) {
    const [before, after] = [all().slice(0, at), all().slice(at + count).filter(({ text }) => text)];
    const fitting = texts.slice(0, OPTIONS - before.length - after.length);
    fill([...before, ...fitting.map((text) => ({ text, right: false })), ...after]);
    lines[Math.max(0, at + fitting.length - 1)]?.input.focus();
    changed(fitting.length < texts.length ? t("optionsLeftOut", OPTIONS, texts.length - fitting.length) : undefined);
  }

  function append({ text, right } = { text: "", right: false }) {
    const at = lines.length;
    const input = h("textarea", { class: "field", rows: 1, "data-testid": "new-option", "aria-label": t("option", letter(at)), "data-most": OPTION_CHARS, dir: "auto" }, text);
    const box = h("input", { type: "checkbox", "data-testid": "new-right", "aria-label": `${t("rightAnswer")}: ${letter(at)}`, title: t("rightAnswer"), checked: right });
    input.oninput = grow;
    input.onkeydown = (event) => {
      if (event.key !== "Backspace" || input.value || input.readOnly) return;
      event.preventDefault();
      splice(at, 1, []);
    };
    input.onpaste = (event) => {
      const pasted = event.clipboardData?.getData("text") ?? "";
      const texts = pasted.match(/\S.*/g) ?? [];
      const replaces = input.selectionEnd - input.selectionStart === input.value.length;
      // Code is one option, and so are lines that are added to a text.
      if (texts.length < 2 || !replaces || input.readOnly || /```|\$\$/.test(pasted)) return;
      event.preventDefault();
      splice(at, 1, texts);
    };
    lines.push({ input, box, element: h("li", {}, h("b", { class: "soft", "aria-hidden": "true" }, letter(at)), input, box) });
  }

  function grow() {
    while (lines.length < 2 || (lines.length < OPTIONS && lines.at(-1)?.input.value)) append();
    setChildren(byId("options"), lines.map((line) => line.element));
  }

  /** @param {Draft["options"]} options */
  function fill(options) {
    lines = [];
    for (const option of options) append(option);
    grow();
  }

  return { fill, read: () => all().filter(({ text }) => text) };
}
