// The list of earlier classes.

import { h, setText } from "/ftweb/kit.js";
import { t } from "../lib/words.js";
import { reopenClass } from "./handover.js";
import { caption, earlierRuns, inWords } from "./history.js";
import { resultButtons, sheet } from "./results.js";
import { createSearch } from "./search.js";
import { attempt, dialog, keyed } from "./ui.js";

/** @typedef {import("./history.js").Listed} Listed */

/** @param {VotingConnection} connection */
export function openArchive(connection) {
  const list = h("ol", { class: "archive scroller" });
  const empty = h("p", { class: "soft" }, t("archiveEmpty"));
  const search = createSearch(t("findRun"), () => connection.state && draw(connection.state));
  const box = sheet(t("archive"), search.element, empty, list);
  const fill = keyed(list, (/** @type {Listed} */ run) => createRow(connection, run, box));
  /** @type {unknown[]} */
  let drawn = [];

  /** @param {VotingState} state */
  function draw(state) {
    const runs = earlierRuns(state);
    empty.hidden = runs.length > 0;
    fill(search.filter(runs, caption));
  }

  const stop = connection.onState((state) => {
    if (drawn[0] !== state._archive || drawn[1] !== state._paused) draw(state);
    drawn = [state._archive, state._paused];
  });
  box.element.addEventListener("close", stop);
}

/** @param {VotingConnection} connection @param {Listed} first @param {ReturnType<typeof sheet>} box */
function createRow(connection, first, { element: box, complain }) {
  let run = first;
  const [title, facts] = [h("h3"), h("p", { class: "soft small" })];
  const reopen = h("button", { class: "quiet", "data-testid": "reopen-run" }, t("reopenClass"));
  const remove = h("button", { class: "quiet", "data-testid": "delete-run" }, t("delete"));
  reopen.onclick = () => attempt(reopen, async () => (await reopenClass(connection, run)) && box.close(), complain);
  remove.onclick = () =>
    attempt(remove, async () => {
      if (!(await dialog(t("deleteRunSure", caption(run)), t("delete")))) return;
      box.querySelector("button")?.focus();
      await connection.send({ type: "delete_run", run_id: run.id });
    }, complain);
  const handles = { view: "archive-view", xlsx: "archive-xlsx", csv: "archive-csv", students: "archive-students" };
  const buttons = h("div", { class: "row small", role: "group" }, ...resultButtons(connection, handles, () => run.id, complain), reopen, remove);
  buttons.addEventListener("click", () => complain(""), true);
  return {
    element: h("li", { "data-testid": "archived-run", "data-run-id": run.id }, h("div", {}, title, facts), buttons),
    /** @param {Listed} now */
    update(now) {
      run = now;
      title.replaceChildren(h("bdi", {}, run.title || t("untitled")), ...(run.name ? [" · ", h("bdi", {}, run.name)] : []));
      setText(facts, [inWords(run.date), t("runStudents", run.students), t("runQuestions", run.questions), ...(run.paused ? [t("runPaused")] : [])].join(" · "));
      buttons.setAttribute("aria-label", caption(run));
    },
  };
}
