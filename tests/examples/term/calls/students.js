// What the buttons under Students call.

import { editClass, enrolStudents, loadClass } from "web/classes/class-store";
import { fileRun } from "web/classes/filing";
import { amendRun } from "web/classes/amending";
import { foldName } from "web/rules/matching";
import { loadRun } from "web/classes/runs";
import { listRounds } from "web/model/rounds";
import * as edits from "web/classes/list-edits";

const findId = (list, name) => Object.keys(list).find((one) => list[one].name === name);

async function edit(name, make) {
  const group = await loadClass(name);
  await editClass(
    group,
    make(group.list, (student) => findId(group.list, student)),
  );
}

export default {
  async setHandMark(runId, student, mark) {
    const { list } = await loadClass((await loadRun(runId)).name);
    await amendRun(runId, { marks: { [findId(list, student)]: mark } });
  },
  /** `number` is the round's, or null to undo the choice. */
  async countRound(runId, first, number) {
    const rounds = listRounds((await loadRun(runId)).polls, first);
    await amendRun(runId, { rounds: { [first]: number && rounds[number - 1] } });
  },
  fileRun,
  foldName,
  async add(name, names) {
    const group = await loadClass(name);
    await enrolStudents(group, edits.addStudents(group.list, names));
  },
  rename: (name, one, to) => edit(name, (_, id) => edits.renameStudent(id(one), to)),
  merge: (name, one, into) => edit(name, (_, id) => edits.mergeStudent(id(one), into && id(into))),
  setDeleted: (name, one, on) => edit(name, (list, id) => edits.setDeleted(list, id(one), on)),
  renewCode: (name, one) => edit(name, (list, id) => edits.renewCode(list, id(one))),
  renewAllCodes: (name) => edit(name, edits.renewAllCodes),
  list: async (name) => Object.values((await loadClass(name)).list),
};
