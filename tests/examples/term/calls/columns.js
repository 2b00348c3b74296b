// What Go on, Join and Separate call.

import { sendList } from "web/classes/class-store";
import { sendEarlier } from "web/results/column-earlier";
import { findEarlierColumn, goOnWithColumn, restoreQuestions } from "web/classes/going-on";
import { joinColumns, listSittingIds, listSittings, separateSitting } from "web/classes/column-links";
import { listAbsentStudents } from "web/classes/roll-call";
import { lesson, send, state } from "web/model/server";
import { loadMarkedRun } from "web/results/loading";

export default {
  joinColumns,
  listSittingIds,
  sendEarlier,
  separateSitting,
  listAbsent: () => listAbsentStudents(lesson.value.names).map(({ name }) => name),
  async listForewarned(id) {
    const { forewarned, list } = await loadMarkedRun(id);
    return forewarned.map((one) => list[one].name);
  },
  findEarlierColumn: (name, lessonId) => findEarlierColumn(name, lessonId)?.id,
  /** Resolves to the new sitting's id. */
  async goOn(id) {
    const [{ lesson_id, name }] = listSittings(id);
    if (!state.value.lessons[lesson_id]) await restoreQuestions(id);
    await send("start_run", { lesson_id, name });
    await goOnWithColumn(state.value.run.id, id);
    await sendList();
    await sendEarlier();
    return state.value.run.id;
  },
};
