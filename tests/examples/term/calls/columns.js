// What Go on, Join and Separate call.

import { addEarlier } from "/lib/earlier.js";
import { sendList } from "web/classes/class-store";
import { sendEarlier } from "web/results/column-earlier";
import { findEarlierColumn, goOnWithColumn, restoreQuestions } from "web/classes/going-on";
import {
  joinColumns,
  listSittingIds,
  listSittings,
  separateSitting,
} from "web/classes/column-links";
import { listAbsentStudents } from "web/classes/roll-call";
import { lesson, send, state } from "web/model/server";
import { openKey } from "web/model/keys";
import { inRoom } from "web/model/scene";
import { expectedVotes, missingStudents } from "web/present/awaited";
import { loadMarkedRun } from "web/results/loading";

export default {
  addEarlier: (seen, id) => addEarlier(seen, id, seen.polls[id]),
  openKey: (id) => openKey(state.value.polls[id]),
  countAwaited(pages) {
    inRoom.value = pages;
    return { expected: expectedVotes.value, missing: missingStudents.value.map(({ name }) => name) };
  },
  joinColumns,
  listSittingIds,
  sendEarlier,
  separateSitting,
  listAbsent: () => listAbsentStudents(lesson.value.names).map(({ name }) => name),
  async listForewarned(id) {
    const { forewarned, list } = await loadMarkedRun(id);
    return forewarned.map(({ student, counts }) => [list[student].name, counts]);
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
