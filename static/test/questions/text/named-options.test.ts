/** Keys that have a label and a text, that can be either, or that answer the parts of a task. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { readSummaries } from "../summaries";
import { type Content, docx, paragraph, xlsx } from "../support";

const writeQuestion = (options: string[], number = 1, labels = "ABCDE"): string =>
  [`${number}. Which?`, ...options.map((text, at) => `${labels[at]}) ${text}`)].join("\n");

/** Reads a file, and returns each question's right options and flags: "4 !twoReadings". */
const readKeys = (content: Content): string[] =>
  readSummaries(content).map((one) =>
    (one.match(/(?<=\| \+).*?(?= \|| !|$)|!\w+/g) ?? []).join(" "),
  );

/** Expects the same of a key in each place where one may stand. */
function expectKey(options: string[], key: string, wanted: string): void {
  const question = writeQuestion(options);
  const rows = [
    ["Question", ...options.map((_, at) => `Option ${at + 1}`), "Correct answer"],
    ["Which?", ...options, key],
  ];
  const files = {
    line: `${question}\nAnswer: ${key}`,
    bold: `${question}\n**Answer:** **${key}**`,
    below: `${question}\n\nAnswer key\n1. ${key}`,
    table: `${question}\n\n## Answers\n| No. | Answer |\n|-|-|\n| 1 | ${key} |`,
    Word: docx(`${question}\nAnswer: ${key}`.split("\n").map((line) => paragraph(line))),
    Excel: xlsx(rows),
  };
  for (const [name, file] of Object.entries(files))
    assert.deepEqual(readKeys(file), [wanted], `${name}: ${key}`);
}

const NUMBERS = ["2", "3", "4", "6"];
const CITIES = ["Lima", "Paris, France", "the United States", "Rome"];

test("a label with its option's text names one option", () => {
  for (const form of ["C) #", "C. #", "(c) #", "C - #", "C: #", "C (#)", "# (C)", "Option C: #"])
    for (const text of ["4", "1/2", "-1", "1.2", "A and B", "D", "(1, 2)"])
      expectKey(["1", "2", text, "x"], form.replace("#", text), text);
  assert.deepEqual(readKeys(`${writeQuestion(NUMBERS, 1, "1234")}\nAnswer: 3) 4`), ["4"]);
});

test("several labels with their texts name several options", () => {
  for (const key of ["A) 2, C) 4", "A. 2 and C. 4", "a) 2 c) 4", "2 (A); 4 (C)", "A (2), C (4)"])
    expectKey(NUMBERS, key, "2 4");
  expectKey(NUMBERS, "A) 2, B) 3", "2 3");
  expectKey(["1, 2", "2", "1/2"], "A) 1, 2, C) 1/2", "1, 2 1/2");
});

test("neither an initial behind a box nor the labels in a key begin options", () => {
  assert.deepEqual(readKeys("1. Which?\nA. [ ] -2   B. [x] C. elegans"), []);
  expectKey(["oak", "elm", "fir", "ivy"], "oak (A) and elm (B) and fir (C)", "oak elm fir");
});

test("a label and a text that disagree are flagged", () => {
  for (const key of ["C) 3", "C) 5", "3 (C)", "C - 2, since each pair counts", "C) 2 and 4"])
    expectKey(NUMBERS, key, "4 !signsDisagree");
  for (const key of ["A) Rome", "A) Paris", "A) Quito"])
    expectKey(CITIES, key, "Lima !signsDisagree");
  expectKey(["1", "1/2", "1 1/2"], "A) 1 1/2", "1 !signsDisagree");
});

test("a reason, or the option in other words, is no doubt", () => {
  for (const key of ["C) four", "C) 4 wings", "C) 4 (2 pairs)", "C) 4, as 2 + 2 = 4", "C) 4.0"])
    expectKey(NUMBERS, key, "4");
  for (const key of [
    "C) USA",
    "C) United States",
    "C. It is the largest.",
    "C (easy)",
    "C) correct",
  ])
    expectKey(CITIES, key, "the United States");
  expectKey(CITIES, "B) Paris", "Paris, France");
  expectKey(CITIES, "D) Rome is a city", "Rome");
});

test("a number among numbers is no list of places", () => {
  for (const key of ["1/2", "1.2"]) expectKey(["0.5", "0.25", "3"], key, "!unclearMark");
});

/** Reads a question with this key, in a file whose other questions have the `others`. */
function readAmong(options: string[], key: string, others: string[], labels = "ABCDE"): string {
  const questions = others.map(
    (other, at) => `${writeQuestion(CITIES, at + 2, labels)}\nAnswer: ${other}`,
  );
  const first = `${writeQuestion(options, 1, labels)}\nAnswer: ${key}`;
  return readKeys([first, ...questions].join("\n\n"))[0] ?? "";
}

test("the file's other keys say whether a key is a label or a text", () => {
  const [articles, groups, sums] = [
    ["an", "a", "many"],
    ["O", "A", "B"],
    ["4", "1", "2"],
  ];
  assert.equal(readAmong(articles, "a", ["Lima", "Rome"]), "a");
  assert.equal(readAmong(articles, "a", ["a", "d"]), "an");
  assert.equal(readAmong(articles, "a (bee begins with no vowel)", ["Lima"]).split(" ")[0], "a");
  assert.equal(readAmong(groups, "B", ["Lima", "Rome"]), "B !twoReadings");
  assert.equal(readAmong(groups, "B", ["A", "D) Rome"]), "A");
  assert.equal(readAmong(sums, "2", ["Rome"], "1234"), "2 !twoReadings");
  assert.equal(readAmong(sums, "2", ["4"], "1234"), "1");
  assert.equal(readAmong(sums, "2", ["4"]), "1");
  assert.equal(readAmong(sums, "2", ["D"]), "2");
  assert.equal(readAmong(sums, "2: one and one", ["D"]), "2");
  assert.equal(readAmong(["x", "y", "A and B"], "A and B", ["Rome"]), "A and B");
});

test("without them, or if they differ, such a key is flagged", () => {
  for (const others of [[], ["Lima", "D"]]) {
    assert.equal(readAmong(["an", "a", "many"], "a", others), "a !twoReadings");
    assert.equal(readAmong(["O", "A", "B"], "B", others), "A !twoReadings");
  }
  assert.equal(readAmong(["4", "1", "2"], "2", [], "1234"), "1 !twoReadings");
  assert.equal(readAmong(["x", "y", "A and B"], "A and B", ["D"]), "A and B !twoReadings");
  assert.equal(readAmong(["10", "20", "30"], "2", ["Rome"]), "20 !twoReadings");
  assert.deepEqual(readKeys("## Sum?\n- 2\n- 1\nAnswer: 1"), ["1 !twoReadings"]);
});

test("Aiken, a tick, or readings that agree leave no doubt", () => {
  assert.deepEqual(readKeys("Which?\nA. O\nB. A\nC. B\nANSWER: B"), ["A"]);
  assert.deepEqual(readKeys("1. Which?\nA. O\nB. A\nC. B ✓\nAnswer: B"), ["B"]);
  assert.equal(readAmong(["A", "B", "O"], "B", []), "B");
});

const TASKS = ["1. Work out:\na) 3 + 4\nb) 1 + 1", "2. Name the young of:\na) frogs\nb) swans"];
const writeTasks = (key: string): string => `${TASKS.join("\n\n")}\n\nAnswers${key}`;

test("a key with an answer to each letter makes a written question of parts", () => {
  for (const file of [
    writeTasks("\n1. a) 7 b) 2\n2. a) tadpoles b) cygnets"),
    writeTasks("\n1. a) 7\n   b) 2\n2.\na) tadpoles\nb) cygnets"),
    writeTasks("\n1a) 7\n1b) 2\n2. a) tadpoles\n2. b) cygnets"),
    writeTasks("\n| No. | Answer |\n|-|-|\n| 1 | a) 7 b) 2 |\n| 2 | a) tadpoles b) cygnets |"),
    writeTasks(": 1. a) 7 b) 2 2. a) tadpoles b) cygnets"),
    `${TASKS[0]}\nAnswer: a) 7 b) 2\n\n${TASKS[1]}\nAnswer: a) tadpoles\nb) cygnets`,
  ])
    for (const content of [file, docx(file.split("\n").map((line) => paragraph(line)))])
      assert.deepEqual(
        readSummaries(content).map((one) => one.replaceAll("\n", " ")),
        [
          "Work out: a) 3 + 4 b) 1 + 1 | (a) 7 b) 2)",
          "Name the young of: a) frogs b) swans | (a) tadpoles b) cygnets)",
        ],
        file,
      );
});

test("a key to only some parts is flagged", () => {
  const question = writeQuestion(["3 + 4", "frogs", "swans"], 1, "abc");
  for (const key of ["a) 7", "b) tadpoles", "a) 7 c) cygnets", "a) 7\nb) tadpoles"])
    for (const start of ["\nAnswer: ", "\n\nAnswers\n1. "])
      assert.match(readKeys(question + start + key)[0] ?? "", /!/, start + key);
});
