// What importing a file, and the buttons below its samples, call.

import { loadQuestions } from "../questions.js";
import { FLAGS, SKIPS } from "../../../../static/src/questions/model";
import { addLessons } from "web/import/add-lessons";
import { listSamples } from "web/import/samples";
import * as edits from "web/import/shape-edits";
import { toDraft } from "web/model/drafts";
import { getFlag } from "web/model/flags";
import { state } from "web/model/server";

const outcomes = [];
const listRows = () =>
  outcomes.flatMap((outcome) => outcome.blocks.value.map((block) => ({ block, outcome })));
const getRows = (at) => listSamples(listRows())[at].rows;

export default {
  /** Imports a text, or a report as a reader would make it. */
  async importQuestions(given, name = "quiz.txt") {
    const { readFiles } = await loadQuestions();
    const [report] =
      typeof given === "string" ? readFiles([{ name, bytes: Buffer.from(given) }]) : [given];
    outcomes.push(await addLessons(report, { FLAGS, SKIPS }, () => true));
    return outcomes.at(-1).lessons;
  },
  samples: () =>
    listSamples(listRows()).map(({ row: { block }, rows, unused }) => ({
      question: state.value._questions[block.id].question,
      count: rows.length,
      lines: [...block.lines, ...(block.shared ?? [])].map(({ text }) => text),
      unused: unused.map(({ text }) => text),
      corrections: edits.listCorrections(rows).map(([name, some]) => `${name} ${some.length}`),
    })),
  async correctShape(at, name, options = {}) {
    const rows = new Map(edits.listCorrections(getRows(at))).get(name);
    await edits.correctRows(rows, name, options);
    return edits.shapeEdits.value[0];
  },
  leaveOutShape: (at) => edits.leaveOutRows(getRows(at)).then(() => edits.shapeEdits.value[0]),
  undoShapeEdit: () => edits.undoEdit(edits.shapeEdits.value[0]).catch((error) => error.message),
  importedDrafts: () =>
    Promise.all(
      outcomes
        .flatMap(({ lessons }) => lessons.flatMap((id) => state.value.lessons[id]._order))
        .map(async (id) => ({
          ...(await toDraft(state.value._questions[id])),
          id,
          flag: getFlag(id),
        })),
    ),
};
