// Hands the room to another class: a new run or an archived one, and a new join code.
//
// The order matters. The earlier class's phones may be voters, so they are shut out only once its
// run is archived. And a phone that stands by gets the whole state, so the new code is made only
// once that run has left it. Until then the code is *owed*, also across a reload.

import { newCode } from "/ftweb/door.js";
import { h, setText } from "/ftweb/kit.js";
import { explain, t } from "../lib/words.js";
import { newTag } from "./drafts.js";
import { caption, earlierRuns, hasBegun, load, waitingRuns } from "./history.js";
import { split } from "./parts.js";
import { dialog, students, tooLong, warn } from "./ui.js";
import { view } from "./viewed.js";

/** How long the teacher waits for the new code before the class goes on without it. */
const PATIENCE_MS = 20_000;
const OWED = "voting.code";

/** @typedef {"shut" | "keep" | "same"} CodeChoice */
/** @typedef {{keep: boolean, after: string, since: number}} Owed `after` is the run that has to go first */

/** @type {Owed | null} */
let owed = null;
try {
  owed = JSON.parse(sessionStorage.getItem(OWED) ?? "null");
} catch {
  // Storage is blocked, so a reload forgets.
}

/** @param {Owed | null} code */
function owe(code) {
  owed = code;
  try {
    sessionStorage.setItem(OWED, JSON.stringify(code));
  } catch {
    // As above.
  }
}

export const owedCode = () => owed;
export const forgetCode = () => owe(null);

/** Changes the join code that is owed, whatever is still in the state. @param {VotingConnection} connection */
export async function payCode(connection) {
  if (!owed) return;
  const { keep } = owed;
  owe(null);
  await newCode(connection, { keep });
}

/** Changes an owed join code if its time has come. Call it with each state. @param {VotingConnection} connection @param {VotingState} state */
export function settleCode(connection, state) {
  if (!owed || state.run.id === owed.after || waitingRuns(state).length || !connection.status().bridges.length) return;
  // By now the next class may be inside, on the old code. Only the teacher knows.
  const late = !owed.keep && Date.now() - owed.since > PATIENCE_MS && hasBegun(state);
  if (!late) payCode(connection).catch((error) => warn(explain(error)));
}

/**
 * Archives the results so far, begins a run, and waits for the new code if it can come.
 *
 * @param {VotingConnection} connection
 * @param {{lesson_id: string, name?: string}} run
 * @param {CodeChoice} choice
 */
async function begin(connection, run, choice) {
  const [after, before] = [connection.state?.run.id ?? "", connection.joinCode];
  await connection.send({ type: "start_run", ...run, tag: newTag() });
  if (choice === "same") return;
  // A class that is still to be shut out stays so.
  owe({ keep: choice === "keep" && (owed?.keep ?? true), after, since: Date.now() });
  if (connection.state) settleCode(connection, connection.state);
  let stop = () => {};
  await new Promise((resolve) => {
    setTimeout(resolve, PATIENCE_MS);
    stop = connection.onStatus(({ bridges }) => (connection.joinCode !== before || !bridges.length) && resolve(undefined));
  });
  stop();
}

/** The choice of a join code. It follows the class's name until the teacher makes one. @param {VotingConnection} connection @param {VotingState} state */
function createCodeChoice(connection, state) {
  const last = hasBegun(state) || state.run._name ? state.run._name : earlierRuns(state)[0]?.name;
  let touched = false;
  const texts = { shut: [t("codeShut"), t("codeShutWhy")], keep: [t("codeKeep"), t("codeKeepWhy", students(connection))], same: [t("codeSame"), t("codeSameWhy")] };
  const element = h("fieldset", { class: "code-choice", onclick: () => (touched = true) }, h("legend", {}, t("codeChoice")));
  const radios = Object.entries(texts).map(([value, [label, why]]) => {
    const radio = h("input", { type: "radio", name: "code", value, "data-testid": "code-choice", checked: value === "same" });
    element.append(h("label", {}, radio, h("span", {}, label, h("small", { class: "soft" }, why))));
    return radio;
  });
  return {
    element,
    chosen: () => /** @type {CodeChoice} */ (radios.find((radio) => radio.checked)?.value),
    /** @param {string} name */
    suggest(name) {
      const another = last !== undefined && name !== "" && name.toLowerCase() !== last.toLowerCase();
      // Without a name it is a plain restart, after which scripts and links go on working.
      if (!touched) for (const radio of radios) radio.checked = radio.value === (another ? "shut" : name ? "keep" : "same");
    },
  };
}

/** @param {VotingState} state */
const archiveNote = (state) => (hasBegun(state) || Object.keys(state._paused).length ? h("p", {}, t("toArchive")) : null);

/**
 * Asks, and then gives a lesson to a new class. Resolves to whether it did.
 *
 * @param {VotingConnection} connection
 * @param {string} lesson_id
 */
export async function startClass(connection, lesson_id) {
  const { state } = connection;
  if (!state) return false;
  const known = new Set([state.run._name, ...earlierRuns(state).map(({ name }) => name)].filter(Boolean));
  const code = createCodeChoice(connection, state);
  const name = h("input", { class: "field", "data-testid": "class-name", list: "class-names", "data-most": 80, dir: "auto", autocomplete: "off" });
  const problem = h("p", { class: "problem", role: "alert" });
  // A class that has a name but has not begun is still waiting for its lesson.
  if (!hasBegun(state)) name.value = state.run._name;
  name.oninput = () => {
    code.suggest(name.value.trim());
    setText(problem, tooLong(name));
    form.closest("dialog")?.querySelector("button[value=yes]")?.toggleAttribute("disabled", !!tooLong(name));
  };
  const form = h(
    "form",
    { class: "handover" },
    h("h2", {}, t("startTitle", state.lessons[lesson_id]?._title || t("untitled"))),
    h("label", {}, t("className"), name),
    problem,
    h("datalist", { id: "class-names" }, ...[...known].map((value) => h("option", { value }))),
    archiveNote(state),
    code.element,
  );
  form.onsubmit = (event) => {
    event.preventDefault();
    if (!tooLong(name)) form.closest("dialog")?.close("yes");
  };
  if (!(await dialog(form, t("startClass")))) return false;
  await begin(connection, { lesson_id, name: name.value.trim() }, code.chosen());
  return true;
}

/** Asks, and then archives the class in progress. The join code stays. @param {VotingConnection} connection @param {string} lesson_id */
export async function endClass(connection, lesson_id) {
  if (await dialog(t("endSure"), t("endClass"))) await begin(connection, { lesson_id }, "same");
}

/**
 * Asks, and then goes on with an earlier class. Resolves to whether it did.
 *
 * @param {VotingConnection} connection
 * @param {import("./history.js").Listed} listed
 */
export async function reopenClass(connection, listed) {
  const run = await load(connection, listed.id);
  const { state } = connection;
  if (!state) return false;
  const title = h("h2", {}, t("reopenTitle", caption(listed)));
  if (listed.paused) {
    if (!(await dialog(title, t("reopenClass")))) return false;
    await connection.send({ type: "select_lesson", lesson_id: run.lesson_id });
  } else {
    const code = createCodeChoice(connection, state);
    code.suggest(run.name);
    if (!(await dialog(h("div", { class: "handover" }, title, archiveNote(state), code.element), t("reopenClass")))) return false;
    // The phones that are to be shut out must be gone before another class's answers arrive.
    if (code.chosen() !== "same") await begin(connection, { lesson_id: state.lesson }, code.chosen());
    const parts = split(run);
    for (const [part, content] of parts.entries()) await connection.send({ type: "reopen_part", run_id: run.id, part, ...content });
    await connection.send({ type: "reopen_run", run_id: run.id, parts: parts.length });
  }
  view();
  return true;
}
