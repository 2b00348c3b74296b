// What the box with late votes calls, and the list of answers that wait under Results. `lists` stands
// for the requests that the bridge has set aside.

import { decideLateVotes, findLateVotes } from "web/late/late-store";
import {
  countAnswer,
  describeBallot,
  listUncountedAnswers,
  uncountAnswer,
} from "web/late/uncounted-answers";
import { loadMarkedRun } from "web/results/loading";

const findAnswer = async (runId, name) =>
  listUncountedAnswers(await loadMarkedRun(runId)).find((one) => one.name === name);

export default {
  async listLatePhones(lists) {
    const { offers, problem } = await findLateVotes(lists);
    return problem ?? offers.flatMap(({ phones }) => phones);
  },
  async listUncounted(lists) {
    return (await findLateVotes(lists)).offers.map(({ uncounted }) => uncounted);
  },
  /** Takes the box as it is offered, but for the lines of the `unticked` and `ticked` devices. */
  async addLateVotes(lists, unticked = [], ticked = []) {
    const isTicked = (_, { device, doubt }) =>
      ticked.includes(device) || (!doubt && !unticked.includes(device));
    await decideLateVotes(await findLateVotes(lists), isTicked);
  },
  async addLateVotesAsOffered(lists) {
    await decideLateVotes(await findLateVotes(lists), (_, { doubt }) => !doubt);
  },
  /** Each line under Results: her name, her answer, why it waits, and whether it counts. */
  async listUncountedAnswers(runId) {
    return listUncountedAnswers(await loadMarkedRun(runId)).map((one) => [
      one.name,
      describeBallot(one.poll, one.ballot),
      one.reasons.join(" "),
      !!one.counted,
    ]);
  },
  countAnswer: async (runId, name, picked) => countAnswer(await findAnswer(runId, name), picked),
  uncountAnswer: async (runId, name) => uncountAnswer(await findAnswer(runId, name)),
};
