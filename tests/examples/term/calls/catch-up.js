// What the buttons of a catch-up call.

import { sendList } from "web/classes/class-store";
import { send, state } from "web/model/server";
import { loadOriginal, sendCatchUp } from "web/results/catch-up-steps";

export default {
  /** Resolves to the key of the word that says why it cannot start, if it cannot. */
  async catchUp(id, withSlides = false) {
    const run = await loadOriginal(id).catch((error) => error.message);
    if (typeof run === "string") return run;
    await send("start_run", { lesson_id: state.value.lesson });
    await sendCatchUp(run, withSlides);
    await sendList();
  },
};
