/** Seeded: a known quiz, in any layout and style of key, is read back rightly or is flagged. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { judgeQuiz, type Verdict } from "./judge-quiz";
import { AWKWARD, drawQuiz, FORMATS, PLAIN, type QuizFile } from "./known-quizzes";
import { seeded } from "./support";

const ROUNDS = Number(process.env["FTWEB_INPUTS"] ?? 300);

/** This share of the awkward questions needs no flag, so that flagging them all cannot pass. */
const LEAST_RIGHT = 0.93;

/** Whether the manual announces a flag: for a mark that is a guess, or answers in one place. */
const isAnnounced = (flag: string, { isGuess }: QuizFile): boolean =>
  flag === "samePlace" || (flag === "guessedMark" && isGuess === true);

for (const [format, [write, share]] of Object.entries(FORMATS)) {
  /** Lists the verdicts on all rounds, with only the flags that are not announced. */
  const judgeRounds = (pools: string[][]): (Verdict & { message: string })[] =>
    Array.from({ length: Math.ceil(ROUNDS * share) }, (_, round) => {
      const random = seeded((round + 1) * 7_919);
      const quiz = drawQuiz(random, pools);
      const file = write(quiz, random);
      return judgeQuiz(quiz, file, (flag) => isAnnounced(flag, file)).map((one) =>
        Object.assign(one, {
          message: `seed ${round + 1}, ${file.layout}:\n${file.shown}\n${one.read} ${one.flags.join()}`,
        }),
      );
    }).flat();

  test(`${format}: plain options are read back, with no flag that the manual lacks`, () => {
    for (const { outcome, message } of judgeRounds(PLAIN)) assert.equal(outcome, "right", message);
  });

  test(`${format}: awkward options are read back or flagged, and mostly read back`, () => {
    const verdicts = judgeRounds(AWKWARD);
    for (const { outcome, message } of verdicts) assert.notEqual(outcome, "wrong", message);
    const right = verdicts.filter(({ outcome }) => outcome === "right").length;
    assert.ok(right >= verdicts.length * LEAST_RIGHT, `${right} of ${verdicts.length}`);
  });
}
