/** Keys that name several options, sloppy labels, and layouts that can only be guessed. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { writeMarkdown } from "../../../src/questions/export/markdown";
import { readSummaries } from "../summaries";
import { codes, read } from "../support";

const expect = (text: string, ...questions: string[]): void =>
  assert.deepEqual(readSummaries(text), questions, text);
function flagged(text: string): void {
  const all = readSummaries(text);
  assert.deepEqual(
    all.filter((one) => !one.includes(" !")),
    [],
    text,
  );
  assert.ok(all.length > 0, text);
}

const TREES = "1. Which?\nA) oak\nB) ivy\nC) elm\nD) fir\n";

test("a key that names several options is read or flagged", () => {
  for (const start of [`${TREES}Answer: `, `${TREES}\nAnswers\n1. `]) {
    for (const key of [
      "A, C, and D are correct.",
      "Options a, c and d",
      "A, C sowie D sind richtig",
      "A) oak, C) elm and D) fir",
      "1, 3 and 4 are right",
      "oak, elm and fir are correct",
    ])
      expect(start + key, "Which? | +oak | ivy | +elm | +fir");
    expect(`${start}A, C ja D`, "Which? | +oak | ivy | +elm | +fir !twoReadings");
    for (const key of [
      "A (C counts too)",
      "c, a ovat oikein",
      "C - but A is fine",
      "A, not C",
      "A - C",
      "A, CD",
      "C. A is also right",
      "A\nand C",
      "A) oak\n\nC) elm",
      "oak (also elm)",
      "1, 3 ja 4",
      "oak, elm ja fir",
      "A) oak\nC) elm",
      "A,\nC",
    ])
      flagged(start + key);
    expect(
      `${start}B. A vine is not a real tree.`,
      "Which? | oak | +ivy | elm | fir | (A vine is not a real tree.)",
    );
  }
});

test("labels may be sloppy", () => {
  const wanted = "Which? | i | +x";
  for (const head of ["Question 1->", "Q1 /", "Q1 : -", "Q1) Question:", "1. **Frage:**"])
    expect(`${head} Which?\na ) i\nb ) x\nAns [b]`, wanted);
  for (const key of ["Answer: B) x", "*Answer: b*", "Ans:- b", "Réponse correcte :\nb) x"])
    expect(`Which?\na. i\nb x\n${key}`, wanted);
  expect("Which?\n- b. i\n- d. x\nAnswer: b", "Which? | +i | x !letterGap");
  expect("1. How much?\n*Answer: 0.25*", "number: How much? | =0.25");
  expect("Question 1:\nWhich?\na) i\n*b) x Question 2:\nWhich?\na) i\n*b) x", wanted, wanted);
  expect(
    "## Which?\nAnswers:\n- [ ] A\n```\ni\n```\n- [x] B\n```\nx\n```",
    "Which? | ```\ni\n``` | +```\nx\n```",
  );
});

test("options without labels are a guess", () => {
  const layouts = {
    "oak\nivy\nelm": "ivy | elm !guessedKind",
    "oak\nivy\nelm\nivy": "+ivy | elm !guessedKind",
    "oak || ivy || elm": "ivy | elm !guessedKind",
    "oak, **ivy,** elm": "+ivy | elm !guessedMark !guessedKind",
  };
  for (const [lines, end] of Object.entries(layouts))
    expect(
      `Which?\n${lines}\nAnd now?\n${lines}`,
      `Which? | oak | ${end}`,
      `And now? | oak | ${end}`,
    );
});

test("questions in a row stay apart", () => {
  expect("## Trees\nWho?\nWho said “Why?”", "Who?", "Who said “Why?”");
  expect("## 1. Trees\n1. Who?\n2. Why?", "Who?", "Why?");
  const lines = ["Who?", "Why?", "Name any old tree.", "When?"];
  expect(`## Trees\n${lines.join("\n")}`, ...lines.map((line) => `${line} !guessedKind`));
});

test("what only looks like a question is flagged", () => {
  flagged('{\n  question: "Which?",\n  options: ["oak", "ivy"],\n  correct: "ivy",\n}');
  for (const title of ["", "# Trees\n"]) flagged(`${title}## Mine\n- 1. oak\n- 2. ivy`);
  flagged("1. Which?\na) oak\nb) ivy And now\na) elm\n*b) fir");
  for (const title of ["", "## Matching\n", "Match these.\n\n"])
    for (const items of [
      "1. Oak\n2. Pine\n3. Palm\n\nA. date\nB. acorn\nC. cone",
      "1. Oak ___\n2. Pine ___\n3. Palm ___\nA. date\nB. acorn\nC. cone",
    ])
      flagged(`${title}${items}\n\nAnswer key\n1. B\n2. C\n3. A`);
});

test("right answers in one place are flagged, unless ftweb has surely written them", () => {
  const typed = read(`# Trees\n${"\n## Which?\n- [x] oak\n- ivy\n- moss\n- fern\n".repeat(5)}`);
  assert.deepEqual(
    codes(typed),
    Array.from({ length: 5 }, () => "samePlace"),
  );
  const drafts = typed.questions.map(({ draft }) => draft);
  assert.deepEqual(codes(read(writeMarkdown("Trees", drafts))), ["ownSamePlace"]);
});
