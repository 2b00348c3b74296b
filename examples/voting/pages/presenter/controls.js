// Runs the lesson: by buttons, by arrow keys, or by a clicker, which sends Page Up and Page Down.

import { byId, h, setAttribute, setText } from "/ftweb/kit.js";
import { t } from "../lib/words.js";
import { newTag } from "./drafts.js";
import { actionsFor } from "./steps.js";
import { attempt, field, press } from "./ui.js";

/** The kit guards clicks, but a clicker's key can bounce too, and would reveal what it has just asked. */
const BOUNCE_MS = 700;

export const STEP_KEYS = ["ArrowLeft", "ArrowRight", "PageUp", "PageDown"];

/** @param {VotingConnection} connection @returns {Draw} */
export function createControls(connection) {
  addQuickPolls(connection);
  watchKeys();

  /** @param {import("./steps.js").Action} action @param {boolean} byKey */
  async function run({ type, poll_id }, byKey) {
    const question = connection.state?._questions[poll_id ?? ""];
    const sealed = type === "reveal" && question?._sealed;
    await connection.send({ type, ...(poll_id !== undefined && { poll_id }), ...(sealed && { key: await connection.open(sealed) }) });
    if (byKey && type === "open_poll" && question?.kind !== "slide") await new Promise((resolve) => setTimeout(resolve, BOUNCE_MS));
  }

  return (state, lesson) => {
    const actions = actionsFor(state, lesson);
    for (const id of ["previous", "next", "close", "show"]) {
      const [action, button] = [actions[id], field(id)];
      button.onclick = ({ detail }) => attempt(button, () => action && run(action, detail === 0));
      // "Next" stays in the finale, or "Back" would move under the pointer.
      const stays = id === "next" && !action && !!state.run.finale;
      if (stays && document.activeElement === button) byId("stage").focus();
      button.disabled = stays;
      button.hidden = !action && !stays;
      setText(button, t(action?.label ?? id));
      setAttribute(button, "data-testid", action?.handle ?? id);
    }
    drawKeepOpen(connection, state, lesson);
  };
}

/** Keeps the lesson's Q&A open. A lesson without one gets one. @param {VotingConnection} connection @param {VotingState} state @param {Lesson} lesson */
function drawKeepOpen(connection, { run, current, lesson: lesson_id, _questions: questions }, { _order: order }) {
  const box = field("take-questions");
  async function chosen() {
    const found = [current ?? "", ...order].find((id) => questions[id]?.kind === "questions");
    const made = { type: "create_poll", tag: newTag(), kind: "questions", question: t("anyQuestions"), open: false, lesson_id };
    return found ?? Object(await connection.send(made)).poll_id;
  }
  box.checked = !!run.kept_open;
  // The box shows what the server has, so the click itself must not change it.
  box.onclick = (event) => {
    event.preventDefault();
    void attempt(box, async () => connection.send({ type: "keep_open", poll_id: run.kept_open ? null : await chosen() }));
  };
}

/** The teacher asks aloud, and types nothing. @param {VotingConnection} connection */
function addQuickPolls(connection) {
  const polls = [
    { name: `${t("yes")} / ${t("no")}`, kind: "single", options: [t("yes"), t("no")] },
    { name: "A–D", kind: "single", options: [..."ABCD"] },
    { name: "1–5", kind: "rating" },
  ];
  for (const { name, ...poll } of polls) {
    const button = h("button", { class: "plain", "data-testid": "quick" }, name);
    byId("quick").append(press(button, () => connection.send({ type: "quick_poll", tag: newTag(), question: t("quick"), ...poll })));
  }
}

/** @param {Document} page this page, or the small window. */
export function watchKeys(page = document) {
  const [left, right] = document.dir === "rtl" ? ["next", "previous"] : ["previous", "next"];
  page.addEventListener("keydown", (event) => {
    const id = { ArrowLeft: left, ArrowRight: right, PageUp: "previous", PageDown: "next" }[event.key];
    if (!id || event.repeat || event.altKey || event.ctrlKey || event.metaKey) return;
    // A clicker works with the cursor in an empty editor. In a draft the keys are for writing.
    const busy = ["dialog, #notice-text, #importing textarea", byId("cancel").hidden ? [] : "#editor", event.key.startsWith("Page") ? [] : ".field, [type=radio]"];
    if (page.activeElement?.closest(busy.flat().join())) return;
    event.preventDefault();
    byId(id).click();
  });
}
