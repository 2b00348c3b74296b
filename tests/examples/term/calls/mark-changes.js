// What the dialogs call that say whose marks a change would alter.

import { previewUndo } from "web/results/apply-correction";
import { previewCorrection } from "web/results/correction-dialog";
import { loadMarkedRun } from "web/results/loading";
import {
  joinMarkedColumns,
  previewDeletion,
  previewJoin,
  previewSeparation,
  separateMarkedSitting,
} from "web/results/mark-previews";
import { previewEdit } from "web/results/offer-correction";
import { listOtherClasses } from "web/results/other-classes";
import { previewRound } from "web/results/round-choice";
import { sealDraft, toDraft } from "web/model/drafts";
import { state } from "web/model/server";

const describe = (changes) => changes.map(({ name, before, after }) => [name, before, after]);

export default {
  joinMarkedColumns,
  separateMarkedSitting,
  previewJoin: async (id, other) => describe((await previewJoin(id, other)).changes),
  previewSeparation: async (id) => describe(await previewSeparation(id)),
  listGainingAfterKey: async (id) =>
    (await previewSeparation(id)).flatMap(({ name, isAfterKey }) => (isAfterKey ? name : [])),
  previewDeletion: async (id) => describe(await previewDeletion(id)),
  previewUndo: async (runId, id) => describe(await previewUndo(runId, id)),
  previewRound: async (runId, id, chosen) =>
    describe(await previewRound(await loadMarkedRun(runId), id, chosen)),
  async previewEdit(id, changes) {
    const stored = state.value._questions[id];
    const sealed = await sealDraft({ ...(await toDraft(stored)), ...changes }, stored);
    return describe(await previewEdit(id, stored, sealed));
  },
  async previewCorrection(runId, id, fields) {
    const [run, form] = [await loadMarkedRun(runId), new FormData()];
    for (const [name, value] of fields) form.append(name, value);
    const target = { run, id, poll: run.polls[id] };
    return describe(await previewCorrection(target, await listOtherClasses(target), form));
  },
};
