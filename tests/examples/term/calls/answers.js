// The page's functions for typed answers.

import { rightAnswer } from "/lib/marks.js";
import { readings } from "/lib/numbers.js";
import { tallyAnswers } from "web/results/marks";
import { listNearMisses } from "web/results/near-misses";
import { loadQuestions } from "../questions.js";

export default {
  rightAnswer,
  listNearMisses: (poll) => listNearMisses(poll, tallyAnswers(poll)).map(({ id }) => id),
  /** Returns what a phone sends for each text, or null if it asks for a number. */
  typeNumbers: (texts, unit) =>
    texts.map((text) => readings(text, unit)).map((all) => (all.length === 1 ? `${all}` : null)),
  async importText(text) {
    const { readFiles } = await loadQuestions();
    const [report] = readFiles([{ name: "quiz.txt", bytes: new TextEncoder().encode(text) }]);
    return report.questions.map(({ draft }) => draft);
  },
};
