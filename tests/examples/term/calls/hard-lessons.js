// Reads a file's bytes as the teacher's page does.

import { applyStrictDefaults } from "web/model/giveaway";
import { FLAGS } from "../../../../static/src/questions/model";
import { loadQuestions } from "../questions.js";

export default {
  /** Returns the drafts, each with the codes of its flags. */
  async readQuestionFile(name, bytes) {
    const { readFiles } = await loadQuestions();
    const [report] = readFiles([{ name, bytes: Uint8Array.from(bytes) }]);
    return applyStrictDefaults(report).questions.map(({ draft, notes }) => ({
      ...draft,
      flags: notes.map(({ code }) => code).filter((code) => FLAGS.includes(code)),
    }));
  },
};
