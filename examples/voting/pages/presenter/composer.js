// The form for a question. It is made for a teacher who types while the class waits: Enter goes to
// the next option, an empty option is always there, and a pasted list becomes options.

import { byId, h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { isWritten, letter } from "../lib/polls.js";
import { t } from "../lib/words.js";
import { dataUrl, toMessage } from "./drafts.js";
import { attempt, dialog, field } from "./ui.js";

/** @type {Kind[]} */
const KINDS = ["single", "multiple", "rating", "ranking", "text", "cloud", "questions"];
/** As in questions.py. */
const OPTIONS = 20;
const OPTION_CHARS = 120;

/**
 * Returns a function that opens a question for editing.
 *
 * @param {VotingConnection} connection
 * @returns {(id: string, draft: Draft) => void}
 */
export function createComposer(connection) {
  const form = createForm();
  /** @type {string | null} */
  let editing = null;
  /** @param {string} text */
  const complain = (text) => setText(byId("problem"), text);

  /** @param {string | null} id @param {Draft} draft */
  function load(id = null, draft = { kind: form.read().kind, question: "", options: [] }) {
    editing = id;
    form.fill(draft);
    complain("");
    setText(byId("composer-title"), t(id ? "edit" : "newQuestion"));
    byId("cancel").hidden = !id;
    byId("create").hidden = !!id;
  }

  /** The form is cleared only once the question exists. @param {boolean} open */
  async function submit(open) {
    const replaces = editing && connection.state?._questions[editing] ? editing : null;
    if (connection.state?.polls[replaces ?? ""] && !(await dialog(t("dropsVotes"), t("save")))) return;
    const message = await toMessage(connection, form.read());
    await connection.send({ ...message, open, replaces });
    load();
    // Not "Next": a second Enter would reveal the answer.
    byId(open ? "stage" : "new-question").focus();
  }

  byId("composer").onsubmit = async (event) => {
    event.preventDefault();
    if (byId("composer").querySelector("[aria-busy]")) return;
    const button = event.submitter ?? byId("create");
    const fields = byId("composer").querySelectorAll(".field");
    for (const one of fields) setAttribute(one, "readonly", true);
    await attempt(button, () => submit(button.id === "create"), complain);
    for (const one of fields) setAttribute(one, "readonly", false);
  };
  byId("composer").onkeydown = (event) => {
    if (event.key !== "Enter" || event.isComposing) return;
    const fields = [...byId("composer").querySelectorAll("textarea, #choosing:not([hidden]) .field, #scale:not([hidden]) .field, #create:not([hidden]), #save")];
    const at = fields.findIndex((one) => one === event.target);
    if (event.ctrlKey || event.metaKey) byId(editing ? "save" : "create").click();
    else if (document.activeElement?.matches("button, summary, [type=file]")) return;
    else if (at >= 0) /** @type {HTMLElement} */ (fields[at + 1]).focus();
    event.preventDefault();
  };
  byId("cancel").onclick = () => {
    load();
    byId("new-question").focus();
  };
  load();
  return (id, draft) => {
    load(id, draft);
    byId("new-question").focus();
  };
}

/** The fields, read and filled as one draft. */
function createForm() {
  const options = createOptions();
  /** @type {Kind} */
  let kind = "single";
  let source = "";
  /** A file can label the three middle steps of a rating. The form keeps them. @type {Draft["options"]} */
  let middle = [];
  const canBeQuiz = () => kind === "single" || kind === "multiple";

  for (const one of KINDS) {
    const radio = h("input", { type: "radio", name: "kind", id: `kind-${one}`, onchange: () => arrange(one) });
    byId("kinds").append(h("label", { "data-testid": "kind", "data-kind": one }, radio, h("span", {}, t(`${one}Kind`))));
  }
  for (const texts of [[t("yes"), t("no")], [t("true"), t("false")], [..."ABCD"]]) {
    const onclick = () => options.fill(texts.map((text) => ({ text, right: false })));
    byId("ready-made").append(h("button", { type: "button", class: "quiet", onclick }, texts.join(" / ")));
  }
  field("picture").onchange = async () => {
    const file = field("picture").files?.[0];
    setPicture(file && (await dataUrl(file)));
  };
  byId("no-picture").onclick = () => setPicture();

  function setPicture(address = "") {
    source = address;
    byId("pictured").hidden = !source;
    if (!source) field("picture").value = "";
  }

  /** @param {Kind} chosen */
  function arrange(chosen) {
    kind = chosen;
    field(`kind-${kind}`).checked = true;
    byId("choosing").hidden = kind === "rating" || isWritten({ kind });
    byId("scale").hidden = kind !== "rating";
    byId("free").hidden = !isWritten({ kind });
    setAttribute(byId("choosing"), "data-quiz", canBeQuiz());
  }

  function readOptions() {
    if (isWritten({ kind })) return [];
    if (kind !== "rating") return options.read().map(({ text, right }) => ({ text, right: right && canBeQuiz() }));
    const [low, high] = [field("low").value.trim(), field("high").value.trim()];
    return low || high ? [{ text: low || "1", right: false }, ...middle, { text: high || "5", right: false }] : [];
  }

  return {
    /** @returns {Draft} */
    read: () => ({
      kind,
      question: field("new-question").value,
      options: readOptions(),
      seconds: field("seconds").valueAsNumber || undefined,
      picture: source ? { source, alt: field("alt").value } : undefined,
    }),
    /** @param {Draft} draft */
    fill({ kind, question, options: given, seconds, picture }) {
      const steps = kind === "rating" ? given : [];
      const values = { "new-question": question, low: steps[0]?.text, high: steps.at(-1)?.text, seconds, alt: picture?.alt };
      for (const [id, value] of Object.entries(values)) field(id).value = String(value ?? "");
      middle = steps.slice(1, -1);
      options.fill(kind === "rating" ? [] : given);
      setPicture(picture?.source);
      if (seconds || picture) setAttribute(byId("more"), "open", true);
      arrange(kind);
    },
  };
}

/** The list of options. Empty ones are left out of the question. */
function createOptions() {
  /** @type {{input: HTMLInputElement, box: HTMLInputElement, element: HTMLElement}[]} */
  let lines = [];
  const all = () => lines.map(({ input, box }) => ({ text: input.value.trim(), right: box.checked }));

  function append({ text, right } = { text: "", right: false }) {
    const at = lines.length;
    const input = h("input", { class: "field", "data-testid": "new-option", "aria-label": t("option", letter(at)), maxlength: OPTION_CHARS, dir: "auto", value: text });
    const box = h("input", { type: "checkbox", "data-testid": "new-right", "aria-label": `${t("rightAnswer")}: ${letter(at)}`, title: t("rightAnswer"), checked: right });
    /** @param {string[]} texts replace this line */
    const replace = (texts) => {
      fill([...all().slice(0, at), ...texts.map((text) => ({ text, right: false })), ...all().slice(at + 1)]);
      lines[Math.max(0, at + texts.length - 1)]?.input.focus();
    };
    input.oninput = grow;
    input.onkeydown = (event) => {
      if (event.key !== "Backspace" || input.value) return;
      event.preventDefault();
      replace([]);
    };
    input.onpaste = (event) => {
      const texts = event.clipboardData?.getData("text").match(/\S.*/g) ?? [];
      if (texts.length < 2) return;
      event.preventDefault();
      replace(texts);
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
    for (const option of options.slice(0, OPTIONS)) append(option);
    grow();
  }

  return { fill, read: () => all().filter(({ text }) => text) };
}
