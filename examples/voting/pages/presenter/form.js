// The editor's fields, read and filled as one draft. They are made for a teacher who types while the
// class waits: Enter goes to the next one. They take text of any length, and say if it is too long.

import { byId, h, setAttribute, setText } from "/ftweb/kit.js";
import { isWritten } from "../lib/polls.js";
import { explain, t } from "../lib/words.js";
import { dataUrl, loadPicture } from "./drafts.js";
import { createOptions } from "./options.js";
import { field, isComposing, tooLong } from "./ui.js";

/** @type {Kind[]} */
const KINDS = ["single", "multiple", "rating", "ranking", "text", "cloud", "questions", "slide"];
/** More than any camera's photo. The page holds it in memory until it is saved. */
const PICTURE_MB = 50;

/** @param {string} text */
export const complain = (text) => setText(byId("problem"), text);

/** @param {() => void} onChange is called after each change by the teacher. */
export function createForm(onChange) {
  const options = createOptions(changed);
  const picture = createPicture(changed);
  /** @type {Kind} */
  let kind = "single";
  /** A file can label the three middle steps of a rating. The form keeps them. @type {Draft["options"]} */
  let middle = [];

  /** @param {string} [problem] */
  function changed(problem) {
    const long = measure();
    complain(problem ?? long);
    onChange();
  }

  /** @param {Kind} chosen */
  function arrange(chosen) {
    kind = chosen;
    showFieldsOf(kind);
  }

  for (const one of KINDS) {
    const radio = h("input", { type: "radio", name: "kind", id: `kind-${one}`, oninput: () => arrange(one) });
    byId("kinds").append(h("label", { "data-testid": "kind", "data-kind": one }, radio, h("span", {}, t(`${one}Kind`))));
  }
  for (const texts of [[t("yes"), t("no")], [t("true"), t("false")], [..."ABCD"]]) {
    const onclick = () => {
      options.fill(texts.map((text) => ({ text, right: false })));
      changed();
    };
    byId("ready-made").append(h("button", { type: "button", class: "quiet", onclick }, texts.join(" / ")));
  }
  byId("composer").addEventListener("input", ({ target }) => target === byId("picture") || changed());
  byId("composer").onkeydown = (event) => pressEnter(event, kind);

  function readOptions() {
    if (hasChoices(kind)) return options.read().map(({ text, right }) => ({ text, right: right && canBeQuiz(kind) }));
    const [low, high] = [field("low").value.trim(), field("high").value.trim()];
    return kind === "rating" && (low || high) ? [{ text: low || "1", right: false }, ...middle, { text: high || "5", right: false }] : [];
  }

  return {
    /** Resolves once a picture that was just chosen is part of the draft. */
    settled: picture.settled,
    /** @returns {Draft} */
    read: () => ({
      kind,
      question: field("new-question").value,
      options: readOptions(),
      seconds: (kind !== "slide" && field("seconds").valueAsNumber) || undefined,
      picture: picture.read(),
    }),
    /** @param {Draft} draft */
    fill(draft) {
      const steps = draft.kind === "rating" ? draft.options : [];
      const values = { "new-question": draft.question, low: steps[0]?.text, high: steps.at(-1)?.text, seconds: draft.seconds };
      for (const [id, value] of Object.entries(values)) field(id).value = String(value ?? "");
      middle = steps.slice(1, -1);
      options.fill(draft.kind === "rating" ? [] : draft.options);
      picture.fill(draft.picture);
      if (draft.seconds) setAttribute(byId("more"), "open", true);
      arrange(draft.kind);
      complain(measure());
    },
  };
}

/** @param {Kind} kind */
const canBeQuiz = (kind) => kind === "single" || kind === "multiple";

/** @param {Kind} kind */
const hasChoices = (kind) => canBeQuiz(kind) || kind === "ranking";

/** @param {Kind} kind */
function showFieldsOf(kind) {
  field(`kind-${kind}`).checked = true;
  byId("choosing").hidden = !hasChoices(kind);
  byId("scale").hidden = kind !== "rating";
  byId("free").hidden = !isWritten({ kind });
  byId("timed").hidden = field("seconds").disabled = kind === "slide";
  if (kind === "slide") setAttribute(byId("more"), "open", true);
  setText(byId("create"), t(kind === "slide" ? "showSlide" : "start"));
  setAttribute(byId("choosing"), "data-quiz", canBeQuiz(kind));
}

/** Makes room for the texts, and marks those that are too long. Returns what is wrong with the first. */
function measure() {
  const problems = [...byId("composer").querySelectorAll("[data-most]")].map((element) => {
    const input = /** @type {HTMLInputElement | HTMLTextAreaElement} */ (element);
    if (input instanceof HTMLTextAreaElement) input.rows = Math.min(12, input.value.split("\n").length);
    const problem = input.closest("#composer [hidden]") ? "" : tooLong(input);
    input.setCustomValidity(problem);
    setAttribute(input, "aria-invalid", problem ? "true" : null);
    return problem;
  });
  return problems.find(Boolean) ?? "";
}

/** @param {KeyboardEvent} event @param {Kind} kind */
function pressEnter(event, kind) {
  const { target } = event;
  if (event.key !== "Enter" || isComposing(event) || !(target instanceof HTMLElement)) return;
  if (event.ctrlKey || event.metaKey) {
    event.preventDefault();
    byId(byId("create").hidden ? "save" : "create").click();
    return;
  }
  if (target instanceof HTMLTextAreaElement) {
    const fences = target.value.slice(0, target.selectionStart).split("```").length - 1;
    if (event.shiftKey || kind === "slide" || fences % 2) return; // a new line
  } else if (target.matches("button, summary, [type=file]")) return;
  event.preventDefault();
  const fields = [...byId("composer").querySelectorAll("#new-question, #choosing:not([hidden]) .field, #scale:not([hidden]) .field, #create:not([hidden]), #save")];
  if (fields.includes(target)) /** @type {HTMLElement} */ (fields[fields.indexOf(target) + 1]).focus();
}

/** A picture is chosen, pasted or dropped. @param {(problem?: string) => void} changed */
function createPicture(changed) {
  let source = "";
  let loading = Promise.resolve();
  /** Counts the choices, so that a slow picture does not land in another draft. */
  let turn = 0;

  function show(address = "") {
    turn += 1;
    source = address;
    byId("pictured").hidden = !source;
    if (source) setAttribute(byId("more"), "open", true);
    else field("picture").value = "";
  }

  /** @param {File} file */
  async function take(file) {
    const mine = ++turn;
    try {
      if (file.size > PICTURE_MB * 1e6) throw new Error(t("hugePicture", PICTURE_MB));
      const address = await dataUrl(file).catch(() => Promise.reject(new Error(t("badPicture"))));
      await loadPicture(address);
      if (mine !== turn) return;
      show(address);
      changed();
    } catch (error) {
      field("picture").value = "";
      complain(explain(error));
    }
  }

  /** @param {Event} event @param {File | undefined} file */
  function offer(event, file) {
    if (!file) return;
    event.preventDefault();
    loading = take(file);
  }

  field("picture").onchange = (event) => offer(event, field("picture").files?.[0]);
  byId("editor").addEventListener("dragover", (event) => event.dataTransfer?.types.includes("Files") && event.preventDefault());
  byId("editor").ondrop = (event) => offer(event, event.dataTransfer?.files[0]);
  byId("editor").onpaste = (event) => {
    const [file, text] = [event.clipboardData?.files[0], event.clipboardData?.getData("text")];
    // Office programs add a picture of the text that was copied.
    if (!text || text === file?.name) offer(event, file);
  };
  byId("no-picture").onclick = () => {
    show();
    changed();
    byId("picture").focus();
  };
  return {
    settled: () => loading,
    read: () => (source ? { source, alt: field("alt").value } : undefined),
    /** @param {Draft["picture"]} picture */
    fill(picture) {
      field("picture").value = "";
      field("alt").value = picture?.alt ?? "";
      show(picture?.source);
    },
  };
}
