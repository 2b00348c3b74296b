// What the dialogs call that add a list of students, and that save a term for a gradebook.

import { editClass, loadClass } from "web/classes/class-store";
import { NameImport } from "web/classes/name-import";
import * as files from "web/results/gradebook-files";
import { loadTerm } from "web/results/loading";

const BUILDERS = { moodle: files.buildMoodleFile, canvas: files.buildCanvasFile };

export default {
  /** Pastes a list, corrects entries by their line, and presses Add. Returns what is shown. */
  async pasteList(name, text, corrections = {}) {
    const group = await loadClass(name);
    const intake = new NameImport(group.list);
    intake.paste(text);
    for (const entry of intake.entries.value) intake.correctEntry(entry, corrections[entry.line]);
    const remarks = intake.verdicts.value.map(({ remark }) => remark ?? "new").sort();
    try {
      await editClass(group, await intake.buildEdit(group.list));
      return { remarks };
    } catch (error) {
      return { remarks, problem: error.message };
    }
  },
  /** `term` is a class's name, or a term that the test has made up. */
  async saveGradebook(term, gradebook, options) {
    const loaded = typeof term === "string" ? (await loadTerm(term)).term : term;
    for (const column of loaded.columns) column.changes ??= new Map();
    const { table, ...rest } = BUILDERS[gradebook](loaded, options);
    return { text: files.formatGradebookCsv(table), ...rest };
  },
  moodleFields: files.listMoodleFields,
};
