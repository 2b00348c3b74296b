// The class in progress and the earlier ones: starting, reopening, and their results.

import { save } from "/ftweb/files.js";
import { byId, h } from "/ftweb/kit.js";
import { t } from "../lib/words.js";
import { byOption, byStudent } from "./csv.js";
import { newTag } from "./drafts.js";
import { dialog, press } from "./ui.js";
import { viewedId } from "./viewed.js";

/**
 * Asks, and then gives a lesson to a new class. Resolves to whether it did.
 *
 * @param {VotingConnection} connection
 * @param {string} lesson_id
 */
export async function startClass(connection, lesson_id) {
  if (!(await dialog(t("restart"), t("restart")))) return false;
  await connection.send({ type: "start_run", lesson_id, tag: newTag() });
  return true;
}

/** @param {VotingConnection} connection @returns {Draw} */
export function createRuns(connection) {
  /** @param {string} handle @param {string} label */
  const button = (handle, label) => h("button", { class: "quiet", "data-testid": handle }, t(label));
  const [results, students, restart] = [button("export-csv", "csv"), button("export-students", "csvStudents"), button("restart", "restart")];
  byId("runs").append(results, students, restart);
  return (state, lesson) => {
    const name = lesson._title || t("untitled");
    students.hidden = Object.keys(lesson.names._of).length === 0;
    /** @param {string} text @param {string} suffix */
    const saveCsv = (text, suffix) => save(new Blob([text], { type: "text/csv" }), `${name} ${new Date(connection.time() * 1000).toLocaleDateString("sv")}${suffix}.csv`);
    press(results, () => saveCsv(byOption(state, lesson), ""));
    press(students, () => saveCsv(byStudent(state, lesson), ` ${t("students")}`));
    press(restart, () => startClass(connection, viewedId(state)));
  };
}
