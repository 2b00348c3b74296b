// Checks and saves the teacher's corrections of one student in one lesson.

import { readings } from "/lib/numbers.js";
import { t } from "/lib/words.js";
import { amendRun } from "../classes/amending";
import { findSeatedStudents } from "./cell-changes";
import type { HandMark } from "./cell-changes";
import {
  getList,
  listAskedQuestions,
  listWeights,
  roundToHundredths,
  sumPossibleMarks,
} from "./marks";
import type { MarkedRun } from "./marks";

/** The most that a mark by hand can be. */
const MOST_MARKS = 1000;

/**
 * Returns the number in a typed mark. Both a point and a comma are decimal signs, since no mark
 * needs a thousands separator.
 */
export function parseMark(typed: string): number | undefined {
  // "3/5" would be read as 0.6, though it means three marks of five.
  if (/[/⁄]/.test(typed)) return undefined;
  const [value] = readings(typed.replace(/[,،]/g, "."), "", ".");
  return value === undefined ? undefined : roundToHundredths(value);
}

/** Reads a typed mark, or throws why it is none. Only a `bonus` may exceed the possible marks. */
function readMark(typed: string, possible: number, bonus: boolean): number {
  const value = parseMark(typed);
  if (value === undefined) throw new Error(t("markNoNumber", 2.5));
  if (value < 0 || value > MOST_MARKS) throw new Error(t("markOutOfRange", MOST_MARKS));
  if (value > possible && !bonus) throw new Error(t("markTooHigh", value, possible));
  return value;
}

/** Sets a student's mark by hand, for the questions that count now. Null undoes it. */
export function setHandMark(run: MarkedRun, id: string, hand: HandMark | null): Promise<void> {
  const of = listWeights(listAskedQuestions(run));
  return amendRun(run.id, {
    marks: { [id]: typeof hand === "number" ? { marks: hand, of } : hand },
  });
}

/** Gives the answers of devices to a student. They replace her mark by hand, which would hide them. */
export function giveAnswers(run: MarkedRun, devices: string[], id: string): Promise<void> {
  const seated = findSeatedStudents(run.names, getList(run));
  const owners = devices.map((device) => [device, seated.get(device) === id ? null : id] as const);
  return amendRun(run.id, { owners: Object.fromEntries(owners), marks: { [id]: null } });
}

/** Returns the answers of devices to whoever they were taken for, or to nobody. */
export const returnAnswers = (run: MarkedRun, devices: string[]): Promise<void> =>
  amendRun(run.id, { owners: Object.fromEntries(devices.map((device) => [device, null])) });

/** Saves the form of a cell's dialog. Its `choice` is a kind of mark, or `phone:` and a device. */
export async function saveCell(run: MarkedRun, id: string, form: FormData): Promise<void> {
  const choice = form.get("choice") as string;
  if (choice === "excused" || choice === "absent") return setHandMark(run, id, choice);
  if (choice.startsWith("phone:")) return giveAnswers(run, [choice.slice("phone:".length)], id);
  const possible = roundToHundredths(sumPossibleMarks(listAskedQuestions(run)));
  return setHandMark(run, id, readMark(form.get("marks") as string, possible, form.has("bonus")));
}
