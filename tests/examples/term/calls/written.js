// What the dialog calls that marks open answers.

import { HEADINGS } from "web/results/headings";
import { loadMarkedRun } from "web/results/loading";
import { listAskedQuestions, listWaitingAnswers } from "web/results/marks";
import * as queue from "web/results/written-queue";

async function listWritten(runId) {
  const run = await loadMarkedRun(runId);
  return queue.listWrittenAnswers(run, listAskedQuestions(run), HEADINGS);
}

export default {
  listWritten,
  /** `shares` are by the answers' texts. The presses are quicker than the saving. */
  async markWritten(runId, shares) {
    const answers = (await listWritten(runId)).filter(({ text }) => text in shares);
    await Promise.all(
      answers.map(({ key, text }) => queue.saveWrittenMark(runId, key, shares[text])),
    );
  },
  listWaiting: async (runId) => listWaitingAnswers(await loadMarkedRun(runId), HEADINGS),
  listMarkSteps: queue.listMarkSteps,
  readMarkKey: queue.readMarkKey,
};
