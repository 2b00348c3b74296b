// Notices a class that was left open after its students have gone, and ends it.

import { computed } from "@preact/signals";
import { explain } from "/lib/words.js";
import { connection, lesson, send, state } from "../model/server";
import { IDLE_SECONDS } from "../rules/generated";
import { showNotice } from "../ui/notice";
import { tick } from "../ui/tick";

/** Whether nothing has been asked or answered for so long that the students have left. */
export const isIdle = computed(() => {
  const { _date, _active = _date } = state.value.run;
  return !!tick.value && _active !== null && connection.time() - _active > IDLE_SECONDS;
});

/**
 * Ends a class that was left open, or the next one's phones would get its names as they stand by.
 */
export function watchIdle(): void {
  const isDue = computed(
    () => isIdle.value && !!lesson.value.names._listed && Object.keys(state.value.polls).length > 0,
  );
  isDue.subscribe((due) => {
    if (due) send("automatic:end_idle_run").catch((error) => showNotice(explain(error)));
  });
}
