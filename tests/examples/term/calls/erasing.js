// What "Delete for good" calls.

import { editClass, loadClass } from "web/classes/class-store";
import { countLessons, eraseStudent, listErasable } from "web/classes/erasing";
import { ask, connection } from "../runtime.js";

export default {
  /** Each name with the number of lessons that the confirmation gives. */
  async erasable(name) {
    const group = await loadClass(name);
    const all = listErasable(group).map((one) => [one.name, countLessons(group, one.id)]);
    return Object.fromEntries(all);
  },
  /** Gives the other classes that have her, or else the error. */
  async erase(name, student) {
    const { id } = listErasable(await loadClass(name)).find((one) => one.name === student);
    return eraseStudent(name, id).catch((error) => error.message);
  },
  countEdits: async (name) => (await loadClass(name)).edits.length,
  setGradebook: async (name, id, gradebook) =>
    editClass(await loadClass(name), { [id]: { gradebook } }),
  /** For a real bridge, which opens archive files. */
  sealInPython() {
    connection.seal = (value) => ask({ seal: value });
    connection.open = (sealed) => ask({ open: sealed });
  },
};
