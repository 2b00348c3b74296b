/** A flag that repeats one fact about the file names that fact, and a question's own doubt does not. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { readDoubts } from "../summaries";

const repeat = (count: number, write: (number: number) => string, between = "\n\n"): string =>
  Array.from({ length: count }, (_, at) => write(at + 1)).join(between);

/** A question whose right option alternates between the two places. */
const choice = (number: number, right: string): string =>
  `${number}. Which is tree ${number}?\na) ${number % 2 ? `${right}\nb) Ivy` : `Ivy\nb) ${right}`}`;

test("what most questions have in common is a fact about the file", () => {
  const rows = (header: string, row: string) =>
    `${header}\n${repeat(3, (at) => `Tree ${at}?,${row}`, "\n")}`;
  const files: [string, string][] = [
    [repeat(3, (at) => `${at}. Tree ${at}?\na) Oak *\nb) Ivy`), "#marks"],
    [repeat(3, (at) => `${at}. Tree ${at}?\na) Ivy\nb) **Oak**`), "#marks"],
    [rows("Question,A,B", "Ivy,*Oak"), "#marks"],
    [repeat(3, (at) => choice(at, "Oak")), "#noKey"],
    [repeat(3, (at) => `Tree ${at}? {~Ivy ~Oak}`), "#noKey"],
    [repeat(3, (at) => `${at}. Which is tree ${at}?\nivy | oak | fern`), "#layout"],
    [repeat(3, (at) => choice(at * 11, "Oak ✓")), "#numbers"],
    [rows("Question,A,B,Answer,Time", "Ivy,Oak,B,20000"), "#times"],
    [rows("Question,A,B,Answer,Type", "Ivy,Oak,B,Botany"), "#kinds"],
    [rows("Question,Answer,A,B", "Oak,Ivy,Fern"), "#answerColumn"],
  ];
  for (const [text, facts] of files)
    assert.deepEqual(readDoubts(text), [facts, facts, facts], text);
  assert.deepEqual(
    new Set(readDoubts(repeat(9, (at) => `${at}. Tree ${at}?\n*a) Oak\nb) Ivy`))),
    new Set(["#samePlace"]),
  );
});

test("a doubt that few questions have is their own", () => {
  assert.deepEqual(readDoubts(choice(1, "**Oak**")), ["guessedMark"]);
  const marked = (odd: string) => repeat(5, (at) => choice(at, at < 3 ? odd : "Oak ✓"));
  assert.deepEqual(readDoubts(marked("**Oak**")), ["guessedMark", "guessedMark", "", "", ""]);
  assert.deepEqual(readDoubts(marked("Oak")), ["noAnswer", "noAnswer", "", "", ""]);
});

const listDoubts = (text: string): string[] => readDoubts(text).filter(Boolean);

test("a mark in one section is a fact, and a remark on two right options of many is chance", () => {
  assert.deepEqual(
    listDoubts(repeat(30, (at) => choice(at, at < 11 && at % 2 ? "Oak *" : "Oak ✓"))),
    Array.from({ length: 5 }, () => "#marks"),
  );
  assert.deepEqual(
    listDoubts(repeat(30, (at) => choice(at, at < 3 ? `Oak ${at} (tall) ✓` : "Oak ✓"))),
    [],
  );
});

test("a question keeps its own doubt beside a fact", () => {
  assert.deepEqual(
    readDoubts([1, 2, 4].map((at) => `${at}. Tree ${at}?\na) Oak *\nb) Ivy`).join("\n\n")),
    ["#marks", "#marks", "#marks gap"],
  );
  const tasks = [
    "Describe how an oak spreads.",
    "Explain why leaves are green.",
    "Match each tree with its fruit.",
  ];
  assert.deepEqual(
    readDoubts([choice(1, "Oak ✓"), ...tasks.map((text, at) => `${at + 2}. ${text}`)].join("\n\n")),
    ["", "#written", "#written", "missingList"],
  );
});
