export { readQuestions, writeQuestions } from "../questions/page";
export { FLAGS, SKIPS } from "../questions/model";
export type { Checked, Note, Report } from "../questions/model";
