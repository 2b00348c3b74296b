// What the archive says of its runs.

import { pastRuns } from "web/classes/class-store";
import { countStudents } from "web/classes/head-counts";

export default {
  async countInArchive(id) {
    const { name, students } = pastRuns.value.find((run) => run.id === id);
    return (await countStudents(name)).get(id) ?? students;
  },
};
