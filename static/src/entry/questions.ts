export { readQuestions, readTable, writeQuestions } from "../questions/page";
export { exportNotes } from "../questions/export/moodle-warnings";
export { FLAGS, ROLES, SKIPS } from "../questions/model";
export type {
  Accounted,
  Checked,
  Columns,
  Fact,
  Note,
  Picked,
  Report,
  Sheet,
  Sheets,
  SourceLine,
} from "../questions/model";
