/** A guess needs a second sign or gets a flag, and two signs that disagree always get one. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { readSummaries } from "../summaries";
import { type Content, docx, paragraph, read, run } from "../support";

const expect = (file: Content, ...questions: string[]): void =>
  assert.deepEqual(readSummaries(file), questions, typeof file === "string" ? file : undefined);

const TREES = ["Birch", "Oak", "Pine"];
/** A question for each place, with `mark` on the option there. */
const writeQuiz = (mark: string, places: number[]): string =>
  places
    .map((place, number) =>
      [
        `${number + 1}. Which?`,
        ...TREES.map(
          (tree, at) => `${"abc"[at]}) ${at === place ? mark.replace("@", tree) : tree}`,
        ),
      ].join("\n"),
    )
    .join("\n\n");
const writeWordQuiz = (style: string, places: number[], ...below: string[]): Content =>
  docx([
    ...places.flatMap((place) => [
      paragraph("Which?", 0),
      ...TREES.map((tree, at) => paragraph(run(tree, at === place ? style : ""), 1)),
    ]),
    ...below.map((line) => paragraph(line)),
  ]);
const [BIRCH = "", OAK = "", PINE = ""] = TREES.map(
  (right) => `Which? | ${TREES.join(" | ").replace(right, `+${right}`)}`,
);
const MARKS = ["**@**", "@ *", "*@", "<u>@</u>", "==@=="];
const STYLES = [
  "<w:b/>",
  '<w:u w:val="single"/>',
  '<w:highlight w:val="yellow"/>',
  '<w:color w:val="FF0000"/>',
];

test("a mark that contradicts the key is flagged, and not shown", () => {
  const key = ["Answers", "1. B", "2. C", "3. B"];
  const wanted = [OAK, PINE, `${OAK} !signsDisagree`];
  for (const mark of MARKS) {
    expect(`${writeQuiz(mark, [1, 2, 0])}\n\n${key.join("\n")}`, ...wanted);
    expect(`${writeQuiz(mark, [0])}\nAnswer: Oak`, `${OAK} !signsDisagree`);
    expect(writeQuiz(mark, [0]).replace("Oak", "Oak ✓"), `${OAK} !signsDisagree`);
  }
  for (const style of [...STYLES, "<w:i/>"])
    expect(writeWordQuiz(style, [1, 2, 0], ...key), ...wanted);
  const [note] = read(`${writeQuiz("**@**", [0])}\nAnswer: B`).questions[0]?.notes ?? [];
  assert.deepEqual(note?.values, ["Oak", "Birch"]);
});

test("italics and a pointer's star contradict nothing", () => {
  expect("## Which?\n- *Emma*\n- Dickens\nAnswer: B", "Which? | *Emma* | +Dickens");
  expect("## Which?\n- **File**\n- **Edit** menu\nAnswer: B", "Which? | **File** | +**Edit** menu");
  expect("## Which?\n- *ptr\n- &ref\nAnswer: B", "Which? | *ptr | +&ref");
  expect(writeWordQuiz("<w:i/>", [0], "Answer: B"), OAK);
});

test("two answers that differ are flagged", () => {
  const quiz = writeQuiz("@", [0]);
  for (const text of [
    `${quiz}\nAnswer: B\nAnswer: Pine`,
    `${quiz}\nAnswer: B\n\n## Answer key\n1. C`,
    `${quiz}\nAnswer: B\n\n## Answer key\n1. E`,
    `${quiz}\nAnswer: A, B\n\n## Answer key\n1. B`,
    `${quiz}\nAnswer: B\nExplanation: The correct answer is C, since it is green.`,
    `${quiz.replace("?", "? (C)")}\nAnswer: B`,
    quiz.replace("?", "? (C)").replace("b)", "*b)"),
    "1. Ice floats. (True)\nAnswer: False",
    "1. Ice floats.\nAnswer: True\n\n## Answer key\n1. False",
    "1. Where?\nAnswer: Paris\n\n## Answer key\n1. Lyon",
    "1. How many?\nAnswer: 7\n\n## Answer key\n1. 8",
  ])
    assert.match(readSummaries(text).join(), /!signsDisagree/, text);
  for (const answer of [
    "B) Pine",
    "B. Pine because it is green",
    "B) pine - it is green",
    "Pine (B)",
  ])
    for (const text of [quiz, writeQuiz("@ ✓", [1])])
      assert.match(readSummaries(`${text}\nAnswer: ${answer}`).join(), / !/, answer);
});

test("a key cannot make right what says that it is wrong", () => {
  for (const mark of ["@ (incorrect)", "@ ✗"])
    expect(`${writeQuiz(mark, [1])}\nAnswer: B`, "Which? | Birch | Oak | Pine !unclearMark");
});

test("two answers that agree are one", () => {
  expect(`${writeQuiz("@", [0]).replace("?", "? (B)")}\nAnswer: B`, OAK);
  expect(
    "1. Where?\nAnswer: São Paulo\n\n## Answer key\n1. Sao Paulo",
    "short: Where? | =São Paulo",
  );
  expect("1. Where?\na) Lima\nb) São Paulo\nAnswer: Sao Paulo", "Where? | Lima | +São Paulo");
});

test("a mark on one option of every question is no guess", () => {
  for (const mark of MARKS) expect(writeQuiz(mark, [1, 2, 0]), OAK, PINE, BIRCH);
  for (const style of STYLES) expect(writeWordQuiz(style, [1, 2, 0]), OAK, PINE, BIRCH);
  expect(
    ["B", "C", "A"].map((key) => `Which?\nA. Birch\nB. Oak\nC. Pine\nVastaus: ${key}`).join("\n\n"),
    OAK,
    PINE,
    BIRCH,
  );
});

test("a mark on several options is confirmed only where several are asked for", () => {
  const quiz = writeQuiz("@ *", [1, 2, 0, 0]).replace(/Pine$/, "Pine *");
  assert.match(readSummaries(quiz)[3] ?? "", /!guessedMark/);
  assert.doesNotMatch(readSummaries(quiz.replace("4. ", "4. Select all. ")).join(), /!/);
});

test("a mark stays a guess if it is rare, always in one place, or missing somewhere", () => {
  for (const places of [
    [1, 2],
    [0, 0, 0],
    [1, 2, 0, -1],
  ]) {
    const guesses = read(writeQuiz("@ *", places)).questions.flatMap(({ notes }) =>
      notes.filter(({ code }) => code === "guessedMark").map(({ values }) => values.join()),
    );
    assert.deepEqual(
      guesses,
      places.filter((place) => place >= 0).map(() => "…*"),
    );
  }
});
