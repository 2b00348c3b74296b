// What the dialogs of a cell call. Students are given by name.

import { amendRun, amendSitting } from "web/classes/amending";
import { fileColumn } from "web/classes/filing";
import { giveAnswers, returnAnswers, saveCell, setHandMark } from "web/results/amend-cell";
import { listClassmates } from "web/results/give-dialog";
import { loadMarkedRun, loadTerm } from "web/results/loading";

const findId = (run, name) => listClassmates(run).find((one) => one.name === name).id;

export default {
  amendRun,
  amendSitting,
  fileColumn,
  /** Returns the error that the dialog would show. */
  async saveCell(runId, name, fields) {
    const [run, form] = [await loadMarkedRun(runId), new FormData()];
    for (const [field, value] of Object.entries(fields)) form.append(field, value);
    return saveCell(run, findId(run, name), form).then(
      () => null,
      (error) => error.message,
    );
  },
  async typeMarks(runId, name, marks) {
    const run = await loadMarkedRun(runId);
    await setHandMark(run, findId(run, name), marks);
  },
  async undoHandMark(runId, name) {
    const run = await loadMarkedRun(runId);
    await setHandMark(run, findId(run, name), null);
  },
  async giveAnswers(runId, devices, name) {
    const run = await loadMarkedRun(runId);
    await giveAnswers(run, devices, findId(run, name));
  },
  returnAnswers: async (runId, devices) => returnAnswers(await loadMarkedRun(runId), devices),
  withNameless: async (name) =>
    (await loadTerm(name)).term.withNameless.map(({ run, nameless }) => [run.id, nameless]),
};
