// The panel of the class in progress: its name, its results, and the way to the earlier ones.

import { byId, h, setText } from "/ftweb/kit.js";
import { t } from "../lib/words.js";
import { openArchive } from "./archive.js";
import { endClass, startClass } from "./handover.js";
import { caption, earlierRuns, hasBegun, inWords, runOf } from "./history.js";
import { earlierCount } from "./limits.js";
import { resultButtons } from "./results.js";
import { attempt, press, tooLong, warn } from "./ui.js";
import { viewedId } from "./viewed.js";

export { startClass };

/** @param {VotingConnection} connection @returns {Draw} */
export function createRuns(connection) {
  const name = h("input", { class: "field", "data-testid": "run-name", "data-most": 80, dir: "auto", placeholder: t("className"), "aria-label": t("className") });
  name.onchange = () => (tooLong(name) ? warn(tooLong(name)) : attempt(name, () => connection.send({ type: "rename_run", name: name.value.trim() })));
  const standing = h("p", { class: "soft small", "data-testid": "run-date" });
  // Scripts know this button by both handles.
  const start = h("button", { class: "plain", "data-testid": "start-class" }, h("span", { "data-testid": "restart" }, t("startClass")));
  const end = h("button", { class: "plain", "data-testid": "end-class" }, t("endClass"));
  const archive = h("button", { class: "plain", "data-testid": "archive", onclick: () => openArchive(connection) });
  let shownId = "";
  const whose = h("p", { class: "soft small" });
  const handles = { view: "view-results", xlsx: "export-xlsx", csv: "export-csv", students: "export-students" };
  const results = h("div", { class: "run-results" }, h("h3", {}, t("results")), whose, h("div", { class: "row small" }, ...resultButtons(connection, handles, () => shownId)));
  byId("runs").append(h("h2", {}, t("classNow")), standing, name, h("div", { class: "row" }, start, end, archive), results);

  return (state, lesson) => {
    const [viewed, begun] = [viewedId(state), hasBegun(state)];
    if (document.activeElement !== name && !name.hasAttribute("aria-busy")) name.value = state.run._name;
    setText(standing, `\u2068${lesson._title || t("untitled")}\u2069 · ${begun ? inWords(state.run._date) : t("notBegun")}`);
    setText(archive, `${t("archive")} (${earlierCount(state)})`);
    if (!begun && document.activeElement === end) archive.focus();
    end.hidden = !begun;
    press(start, () => startClass(connection, viewed));
    press(end, () => endClass(connection, state.lesson));
    // The latest results of the lesson that the teacher looks at.
    const shown = runOf(state, viewed) ?? earlierRuns(state).find((run) => run.lesson_id === viewed);
    results.hidden = !shown;
    shownId = shown?.id ?? "";
    whose.hidden = shownId === state.run.id;
    if (shown && !whose.hidden) setText(whose, caption(shown));
  };
}
