/** Compares what was read of a known quiz with what was written. */

import { type Checked, SKIPS } from "../../src/questions/model";
import { readFiles } from "../../src/questions/read";
import type { KnownQuestion, QuizFile } from "./known-quizzes";
import { listFlags } from "./summaries";
import { bytesOf } from "./support";

/** "reported" is a question that was skipped, or whose table waits for its columns. */
export interface Verdict {
  outcome: "right" | "flagged" | "reported" | "wrong";
  flags: string[];
  /** What was read, for the message of a failure. */
  read: string;
}

function isReadBack(
  { text, options, right }: KnownQuestion,
  { draft, notes }: Checked,
  isUnordered = false,
): boolean {
  const written = options.map((one, at) => `${right.includes(at)} ${one}`);
  const found = draft.options.map((one) => `${one.right} ${one.text}`);
  if (isUnordered || notes.some(({ code }) => code === "shuffled"))
    for (const some of [written, found]) some.sort();
  return (
    draft.question === text &&
    draft.kind === (right.length > 1 ? "multiple" : "single") &&
    written.join("\n") === found.join("\n")
  );
}

/**
 * Returns a verdict on each question that was read or lost. A flag that `isIgnored` neither excuses
 * a misreading nor counts against a right one.
 */
export function judgeQuiz(
  quiz: KnownQuestion[],
  { name, content, isUnordered }: QuizFile,
  isIgnored: (flag: string) => boolean,
): Verdict[] {
  const [report] = readFiles([{ name, bytes: bytesOf(content) }]);
  const { questions = [], notes = [], source = [], table } = report ?? {};
  const verdicts = questions.map((one): Verdict => {
    const known = quiz.find(({ text }) => one.draft.question.includes(text));
    const [flags, read] = [
      listFlags(one).filter((flag) => !isIgnored(flag)),
      JSON.stringify(one.draft),
    ];
    if (flags.length > 0) return { outcome: "flagged", flags, read };
    return {
      outcome: known && isReadBack(known, one, isUnordered) ? "right" : "wrong",
      flags,
      read,
    };
  });
  const hasSkips = notes.some(({ code }) => SKIPS.some((one) => one === code));
  const lost = quiz.filter(
    ({ text }) => !questions.some((one) => one.draft.question.includes(text)),
  );
  return verdicts.concat(
    lost.map(({ text }) => {
      const isSkipped = source.some((one) => one.text.includes(text) && one.fate === "skipped");
      const isReported = (hasSkips && isSkipped) || table?.sure === false;
      return { outcome: isReported ? "reported" : "wrong", flags: [], read: `lost: ${text}` };
    }),
  );
}
