// What dropping a backup on the page calls. A backup is what `back_up` in page.py returns.

import { errors, toBlob, unseal } from "../runtime.js";
import { addRightAnswers, loadRun } from "web/classes/runs";
import { addOffers } from "web/merge/add";
import { collectBackup } from "web/merge/collect";
import { compareCollection } from "web/merge/compare";
import { saveCorrection } from "web/results/correction-dialog";
import { toKeyedPoll } from "web/results/other-classes";
import { state as ownState } from "web/model/server";

async function compare({ state, files, key, verdicts }) {
  const open = async (sealed) => unseal(sealed, key);
  async function read(file) {
    if (!(file.sha256 in files)) throw new Error("file_missing");
    return toBlob(file, files[file.sha256]);
  }
  return compareCollection(await collectBackup({ state, open, read, verdicts }));
}

const readMarking = ({ question, options, right, weight = 1 }) => ({
  question,
  options,
  right,
  weight,
});

export default {
  async classMarking(runId, id) {
    return readMarking((await addRightAnswers(await loadRun(runId))).polls[id]);
  },
  lessonMarking: async (id) => readMarking(await toKeyedPoll(ownState.value._questions[id])),
  /** Saves the dialog of a correction, with the fields that are not in `changes` as it shows them. */
  async correctParts(runId, id, changes, also) {
    const [run, form] = [await addRightAnswers(await loadRun(runId)), new FormData()];
    const { question, options, right = [], weight } = { ...readMarking(run.polls[id]), ...changes };
    const fields = [
      ["question", question],
      ["accepted", right.join("\n")],
      weight ? ["weight", weight] : ["out", "on"],
      ...options.map((text) => ["option", text]),
      ...right.map((at) => [`right${at}`, "on"]),
      ...also.map((one) => ["also", one]),
    ];
    for (const [name, value] of fields) form.append(name, value);
    await saveCorrection(run, id, run.polls[id], form);
  },
  async rightAnswers(runId) {
    const { polls } = await addRightAnswers(await loadRun(runId));
    return Object.fromEntries(Object.entries(polls).map(([id, { right }]) => [id, right]));
  },
  explainErrors: () => (errors.areExpected = true),
  offers: async (backup) => (await compare(backup)).offers,
  /** Adds what is ticked, or else the offers with these keys. Returns the error that stopped it. */
  async addBackup(backup, keys) {
    const comparison = await compare(backup);
    const ticked = comparison.offers.flatMap(({ key, ticked }) => (ticked ? key : []));
    return addOffers(comparison, new Set(keys ?? ticked)).then(
      ({ problems }) => [...comparison.problems, ...problems].join("\n") || null,
      (error) => error.code ?? error.stack,
    );
  },
};
