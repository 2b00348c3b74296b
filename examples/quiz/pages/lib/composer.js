/**
 * The form for writing a quiz. The right answer shows only while its question is being edited,
 * since the page may be on the projector.
 *
 * @module
 *
 * @typedef {{question: string, options: string[], right: number}} Draft
 */

import { h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { limitLength } from "/ftweb/text.js";

const LETTERS = ["A", "B", "C", "D"];
/** As in `app.py`. */
const QUESTIONS = 30;
const QUESTION_CHARS = 2000;
const OPTION_CHARS = 300;
/** Drafts survive a reload and the quiz itself, so the next class can reuse them. */
const STORED = "quiz.drafts";

/** @param {(drafts: Draft[]) => Promise<void>} start */
export function createComposer(start) {
  /** @type {Draft[]} */
  let drafts = stored();
  /** The draft that the form replaces. It stays in the list meanwhile, so a reload cannot lose it. */
  let edited = /** @type {Draft | undefined} */ (undefined);
  const question = h("textarea", { id: "new-question", "data-testid": "new-question", rows: 3, dir: "auto" });
  const options = LETTERS.map((letter, index) => ({
    text: h("input", {
      type: "text",
      "data-testid": "new-option",
      "aria-label": `Answer ${letter}`,
      dir: "auto",
      autocomplete: "off",
    }),
    right: h("input", {
      type: "radio",
      name: "right",
      value: index,
      "data-testid": "new-right",
      "aria-label": `${letter} is correct`,
    }),
  }));
  const problem = h("p", { class: "problem", role: "alert", hidden: true });
  const list = h("ol", { class: "drafts", "aria-label": "Questions so far", "data-testid": "drafts" });
  const begin = h("button", { type: "button", class: "primary", "data-testid": "start", onclick: () => void launch() }, "Start the quiz");
  const save = h("button", { class: "plain", "data-testid": "add" });
  const form = h(
    "form",
    {
      class: "composer",
      onsubmit(/** @type {Event} */ event) {
        event.preventDefault();
        if (add()) question.focus();
      },
    },
    h("label", { for: "new-question" }, "Question"),
    question,
    h("p", { class: "soft" }, "Answers. Mark the correct one."),
    ...options.map(({ text, right }, index) => h("div", { class: "new-option" }, right, h("span", { "aria-hidden": "true" }, LETTERS[index]), text)),
    problem,
    save,
  );

  limitLength(question, QUESTION_CHARS);
  for (const { text } of options) limitLength(text, OPTION_CHARS);

  /** Adds the question in the form, or says what it lacks. */
  function add() {
    if (!form.reportValidity()) return false;
    const draft = read();
    setText(problem, typeof draft === "string" ? draft : "");
    setAttribute(problem, "hidden", typeof draft !== "string");
    if (typeof draft === "string") return false;
    change(edited ? drafts.map((one) => (one === edited ? draft : one)) : [...drafts, draft]);
    form.reset();
    return true;
  }

  /** Like `add`, but accepts an empty form. */
  function finish() {
    const texts = [question, ...options.map(({ text }) => text)];
    return texts.every(({ value }) => value.trim() === "") || add();
  }

  /** @param {Draft} draft */
  function edit(draft) {
    if (draft === edited || !finish()) return;
    question.value = draft.question;
    for (const [index, { text, right }] of options.entries()) {
      text.value = draft.options[index] ?? "";
      right.checked = index === draft.right;
    }
    edited = draft;
    change(drafts);
    question.focus();
  }

  /** @returns {Draft | string} the question, or what is missing */
  function read() {
    const written = options.filter(({ text }) => text.value.trim() !== "");
    const right = written.findIndex(({ right }) => right.checked);
    if (question.value.trim() === "") return "Write a question.";
    if (written.length < 2) return "Write at least two answers.";
    if (right < 0) return "Mark the correct answer.";
    if (!edited && drafts.length >= QUESTIONS) return `A quiz has up to ${QUESTIONS} questions.`;
    return { question: question.value.trim(), options: written.map(({ text }) => text.value.trim()), right };
  }

  /** @param {Draft[]} next */
  function change(next) {
    drafts = next;
    edited = next.find((one) => one === edited);
    setText(save, edited ? "Save question" : "Add question");
    store(next);
    setChildren(
      list,
      next.map((draft) =>
        h(
          "li",
          {},
          h("span", { class: "text", dir: "auto" }, draft.question),
          act("Edit", draft, () => edit(draft)),
          act("Remove", draft, () => change(drafts.filter((one) => one !== draft))),
        ),
      ),
    );
  }

  async function launch() {
    if (!finish() || (drafts.length === 0 && !add())) return;
    begin.disabled = true;
    await start(drafts);
    begin.disabled = false;
  }

  change(drafts);
  return h("div", { class: "writing" }, h("h2", {}, "Write a quiz"), list, form, begin);
}

/**
 * @param {string} word
 * @param {Draft} draft
 * @param {() => void} onclick
 */
function act(word, draft, onclick) {
  return h("button", { type: "button", class: "quiet", "aria-label": `${word} “${draft.question}”`, onclick }, word);
}

/** @returns {Draft[]} */
function stored() {
  try {
    return /** @type {Draft[]} */ (JSON.parse(localStorage.getItem(STORED) ?? "[]"));
  } catch {
    return [];
  }
}

/** @param {Draft[]} drafts */
function store(drafts) {
  try {
    localStorage.setItem(STORED, JSON.stringify(drafts));
  } catch {
    // Storage is blocked: drafts last as long as the page.
  }
}
