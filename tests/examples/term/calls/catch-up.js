// What the buttons of a catch-up call.

import { amendRun } from "web/classes/amending";
import { sendList } from "web/classes/class-store";
import { send, state } from "web/model/server";
import { loadOriginal, sendCatchUp } from "web/results/catch-up-steps";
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
  /** Resolves to the key of the word that says why it cannot start, if it cannot. */
  async catchUp(id, withSlides = false) {
    const run = await loadOriginal(id).catch((error) => error.message);
    if (typeof run === "string") return run;
    await send("start_run", { lesson_id: state.value.lesson });
    await sendCatchUp(run, withSlides);
    await sendList();
  },
};
