// What the results of a catch-up call.

import { amendRun } from "web/classes/amending";
import { fileWithCatchUps } from "web/results/catch-up-runs";
import { loadCatchUp } from "web/results/loading";

export default {
  amendRun,
  fileWithCatchUps,
  async catchUpNotes(id) {
    const { original, ignored, changed } = await loadCatchUp(id);
    return [
      original?.id ?? null,
      ...ignored.map(({ name, reason }) => `${name} ${reason}`),
      ...changed,
    ];
  },
};
