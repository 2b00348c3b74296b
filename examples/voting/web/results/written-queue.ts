// Lists a question's open answers for marking, and saves their marks.

import { amendRun } from "../classes/amending";
import type { Headings } from "./headings";
import { listPeople, markQuestion, roundToHundredths } from "./marks";
import type { AskedQuestion, MarkedRun } from "./marks";
import { findWrittenAnswer, formatAnswerKey } from "./written-marks";

export interface WrittenAnswer {
  key: string;
  text: string;
  /** Everybody who wrote this text. */
  names: string[];
  share: number | undefined;
}

/** Returns the answers that count in a question's `rounds`, by their first student's name. */
export function listWrittenAnswers(
  run: MarkedRun,
  rounds: AskedQuestion[],
  w: Headings,
): WrittenAnswer[] {
  const found = new Map<string, WrittenAnswer>();
  for (const { name, devices } of listPeople(run, w)) {
    for (const question of rounds) {
      const text = findWrittenAnswer(question.poll, devices);
      const { credit, counts, waits } = markQuestion(question, devices);
      if (text === undefined || !question.written || !(counts || waits)) continue;
      const key = formatAnswerKey(question.poll.first ?? question.id, text);
      const entry = found.get(key) ?? { key, text, names: [], share: credit };
      found.set(key, entry);
      entry.names.push(name);
    }
  }
  return [...found.values()];
}

/** Returns the marks that have a button: the whole numbers, half of the weight, and all of it. */
export function listMarkSteps(weight: number): number[] {
  const whole = Array.from({ length: Math.floor(weight) + 1 }, (_, marks) => marks);
  return [...new Set([...whole, weight / 2, weight])].sort((a, b) => a - b);
}

/** Returns the marks that a key gives, if any. */
export function readMarkKey(
  { key, code }: Pick<KeyboardEvent, "key" | "code">,
  weight: number,
): number | undefined {
  if (key === "+") return weight;
  if (key === "." || key === ",") return weight / 2;
  // The row of digits types other signs on a French or Arabic keyboard.
  const digit = /^\d$/.exec(key)?.[0] ?? /^Digit(\d)$/.exec(code)?.[1];
  return digit !== undefined && Number(digit) <= roundToHundredths(weight)
    ? Math.min(Number(digit), weight)
    : undefined;
}

let queue = Promise.resolve();

/** Saves an answer's share of the weight, after those before it. Null takes the mark back. */
export function saveWrittenMark(runId: string, key: string, share: number | null): Promise<void> {
  const saved = queue.then(() => amendRun(runId, { answers: { [key]: share } }));
  queue = saved.catch(() => undefined);
  return saved;
}
