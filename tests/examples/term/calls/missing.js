// A laptop that lacks some of the archive's files.

import { ask, connection, errors, setGlobal } from "../runtime.js";
import { editClass, loadClass, MissingLessonsError, sendList } from "web/classes/class-store";
import { addStudents } from "web/classes/list-edits";
import { loadMarkedRun, loadTerm } from "web/results/loading";
import { notice } from "web/ui/notice";

/** Resolves to the ids of the lessons for want of which some work is refused, or else to null. */
const findRefusal = (work) =>
  work.then(
    () => null,
    (error) => {
      if (!(error instanceof MissingLessonsError)) throw error;
      return error.lessons.map(({ run }) => run.id).sort();
    },
  );

export default {
  /** From here on the page has a bridge that says which files it has. */
  askBridgeForFiles() {
    errors.areExpected = true;
    connection.status = () => ({ bridge: "http://laptop", bridges: ["laptop"] });
    setGlobal("fetch", async ({ pathname }) => {
      const complete = await ask({ status: pathname.split("/")[3] });
      return complete ? Response.json({ complete }) : new Response("", { status: 404 });
    });
  },
  trySendList: () => findRefusal(sendList()),
  tryTerm: (name) => findRefusal(loadTerm(name)),
  tryResults: (id) => findRefusal(loadMarkedRun(id)),
  async tryAdd(name, student) {
    const group = await loadClass(name);
    return findRefusal(editClass(group, addStudents(group.list, [student])));
  },
  notice: () => notice.value,
};
