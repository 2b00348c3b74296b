// What the buttons under Students call.

import { editClass, loadClass } from "web/classes/class-store";
import { fileRun } from "web/classes/filing";
import { amendRun } from "web/classes/amending";
import { foldName } from "web/model/names";
import * as edits from "web/classes/list-edits";

async function edit(name, make) {
  const group = await loadClass(name);
  const id = (student) => Object.keys(group.list).find((one) => group.list[one].name === student);
  await editClass(group, make(group.list, id));
}

export default {
  amendRun,
  fileRun,
  foldName,
  add: (name, names) => edit(name, (list) => edits.addStudents(list, names)),
  rename: (name, one, to) => edit(name, (_, id) => edits.renameStudent(id(one), to)),
  merge: (name, one, into) => edit(name, (_, id) => edits.mergeStudent(id(one), into && id(into))),
  setDeleted: (name, one, on) => edit(name, (list, id) => edits.setDeleted(list, id(one), on)),
  renewCode: (name, one) => edit(name, (list, id) => edits.renewCode(list, id(one))),
  list: async (name) => Object.values((await loadClass(name)).list),
};
