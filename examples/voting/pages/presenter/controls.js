// Runs the lesson: by buttons, by arrow keys, or by a clicker, which sends Page Up and Page Down.

import { byId, h, setAttribute, setText } from "/ftweb/kit.js";
import { t } from "../lib/words.js";
import { newTag } from "./drafts.js";
import { press } from "./ui.js";

/** "Next" is locked this long after asking a question, so a double press reveals nothing. */
const DOUBLE_PRESS_MS = 700;

/** @typedef {{label: string, type: string, poll_id: string | null, handle?: string}} Action */

/**
 * What each button does now. "Next" alone steps through a lesson: ask, reveal, ask, reveal.
 *
 * @param {VotingState} state
 * @param {Lesson} lesson
 * @returns {Record<string, Action | undefined>}
 */
function actionsFor({ current, polls }, { _order: order }) {
  const poll = polls[current ?? ""];
  const at = current === null ? order.length : order.indexOf(current);
  /** @param {string} label @param {string} type */
  const act = (label, type, poll_id = current) => ({ label, type, poll_id });
  /** @param {string} label @param {string} type */
  const toggle = (label, type) => ({ ...act(label, type), handle: type.replace("_", "-") });
  /** @param {string | null} id */
  const goTo = (id = null) => act("next", id === null || polls[id] ? "select_poll" : "open_poll", id);

  // Going back never gives away a question that has not been asked.
  const before = order.slice(0, at).filter((id) => polls[id]).pop() ?? null;
  const previous = before === current ? undefined : act("previous", "select_poll", before);
  if (!poll) {
    const unasked = current ?? order.find((id) => !polls[id]);
    return { previous, next: unasked ? act("start", "open_poll", unasked) : order[0] ? goTo(order[0]) : undefined };
  }
  const open = poll.status === "open";
  const revealed = !open && (poll.commitment ? poll.right : poll.shown);
  return {
    previous,
    next: revealed ? goTo(order[at + 1]) : act("reveal", "reveal"),
    close: open ? toggle("closeVoting", "close_poll") : poll.right ? undefined : toggle("reopen", "reopen_poll"),
    show: poll.kind === "questions" ? undefined : poll.shown ? toggle("hidePhones", "hide_results") : toggle("showPhones", "show_results"),
  };
}

/** @param {VotingConnection} connection @returns {Draw} */
export function createControls(connection) {
  addQuickPolls(connection);
  watchKeys();
  watchFullScreen();

  /** @param {Action} action */
  async function run({ type, poll_id }) {
    const sealed = type === "reveal" && connection.state?.polls[poll_id ?? ""]?._sealed;
    await connection.send({ type, poll_id, ...(sealed && { key: await connection.open(sealed) }) });
    if (type === "open_poll") await new Promise((resolve) => setTimeout(resolve, DOUBLE_PRESS_MS));
  }

  return (state, lesson) => {
    const actions = actionsFor(state, lesson);
    for (const id of ["previous", "next", "close", "show"]) {
      const action = actions[id];
      const button = press(byId(id), () => action && run(action));
      button.hidden = !action;
      if (action) setText(button, t(action.label));
      setAttribute(button, "data-testid", action?.handle ?? id);
    }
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

function watchKeys() {
  const [left, right] = document.dir === "rtl" ? ["next", "previous"] : ["previous", "next"];
  document.addEventListener("keydown", (event) => {
    const id = { ArrowLeft: left, ArrowRight: right, PageUp: "previous", PageDown: "next" }[event.key];
    const busy = document.activeElement?.closest(event.key?.startsWith("Page") ? "dialog" : "dialog, .field, [type=radio]");
    if (!id || busy || event.repeat || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    byId(id).click();
  });
}

/** Full screen hides the rail. Where the browser refuses full screen, the rail is hidden anyway. */
function watchFullScreen() {
  /** @param {boolean} on */
  function show(on) {
    setAttribute(document.body, "data-stage-only", on);
    setAttribute(byId("full-screen"), "aria-pressed", String(on));
  }
  byId("full-screen").onclick = () => {
    const on = !document.body.hasAttribute("data-stage-only");
    show(on);
    (on ? document.documentElement.requestFullscreen?.() : document.exitFullscreen?.())?.catch(() => {});
  };
  document.onfullscreenchange = () => show(document.fullscreenElement !== null);
}
