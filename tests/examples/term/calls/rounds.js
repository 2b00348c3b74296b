// What the buttons for rounds and corrections call.

import { undoCorrection } from "web/results/apply-correction";
import { loadMarkedRun } from "web/results/loading";
import { correctOtherClasses, listOtherClasses } from "web/results/other-classes";
import { chooseRound } from "web/results/round-choice";

async function findTarget(runId, id) {
  const run = await loadMarkedRun(runId);
  return { run, id, poll: run.polls[id] };
}

export default {
  chooseRound,
  corrected: async (runId) => (await loadMarkedRun(runId)).corrected,
  undoCorrection: async (runId, id) => undoCorrection(await loadMarkedRun(runId), id),
  /** By id, whether a class can be ticked, and the remark that keeps it from being ticked. */
  async otherClasses(runId, id) {
    const others = await listOtherClasses(await findTarget(runId, id));
    return Object.fromEntries(others.map((one) => [one.id, [!!one.target, one.remark]]));
  },
  /** Repeats a new key in the ticked classes. Returns the error, if there is one. */
  async repeatKey(runId, id, right, ticked) {
    const source = await findTarget(runId, id);
    const others = await listOtherClasses(source);
    const after = { ...source.poll, right };
    return correctOtherClasses(others, ticked, source.poll, after).catch(String);
  },
};
