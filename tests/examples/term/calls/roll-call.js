// What Start and End class show about who has come.

import { suggestCode } from "web/handover/code-field";
import {
  listDoubtedPhones,
  listSilentStudents,
  guessStudents,
  listAbsentStudents,
  listNamelessPhones,
} from "web/classes/roll-call";
import { loadMarkedRun } from "web/results/loading";
import { listNamelessDevices } from "web/results/marks";
import { lesson, state } from "web/model/server";

const listNames = (students) => students.map(({ name }) => name);

export default {
  doubted: () => listDoubtedPhones(lesson.value.names, state.value.polls),
  silent: () => listSilentStudents(lesson.value.names, state.value.polls).map(({ name }) => name),
  suggestCode,
  absentNames: () => listNames(listAbsentStudents(lesson.value.names)),
  namelessPhones: () => listNamelessPhones(lesson.value.names, state.value.polls),
  offeredPhones: async (id) => listNamelessDevices(await loadMarkedRun(id)),
  guessNames: (typed, names) =>
    listNames(
      guessStudents(
        typed,
        names.map((name) => ({ name })),
      ),
    ),
};
