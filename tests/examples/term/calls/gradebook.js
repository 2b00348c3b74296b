// What the dialogs call that add a list of students, and that save a term for a gradebook.

import { editClass, loadClass } from "web/classes/class-store";
import { NameImport } from "web/classes/name-import";
import * as files from "web/results/gradebook-files";
import { loadTerm } from "web/results/loading";

const BUILDERS = { moodle: files.buildMoodleExport, canvas: files.buildCanvasExport };
const NAMES = { moodle: "Moodle", canvas: "Canvas" };

/** `term` is a class's name, or a term that the test has made up. */
async function readTerm(term) {
  const loaded = typeof term === "string" ? (await loadTerm(term)).term : term;
  for (const column of loaded.columns) column.changes ??= new Map();
  return loaded;
}

/** Saves with what the dialog suggests, apart from `choices`. Returns the files as `texts`. */
async function exportGradebook(term, gradebook, choices) {
  const loaded = await readTerm(term);
  const options = { ...files.suggestOptions(loaded, NAMES[gradebook]), ...choices };
  const { files: saved, ...rest } = BUILDERS[gradebook](loaded, options);
  return { texts: saved.map(({ table }) => files.formatGradebookCsv(table)), ...rest };
}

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
  exportGradebook,
  /** Saves all lessons and students in one file, as `text`, with each lesson's own marks. */
  async saveGradebook(term, gradebook, choices) {
    const loaded = await readTerm(term);
    const whole = { lessons: loaded.columns.map((_, at) => at), outOf: null, erases: true };
    const { texts, ...rest } = await exportGradebook(loaded, gradebook, { ...whole, ...choices });
    return { text: texts[0], ...rest };
  },
  moodleFields: files.listMoodleFields,
};
