/** Several options in one cell. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { listFlags, readSummaries } from "../summaries";
import { read, xlsx } from "../support";

/** Returns the first row's wrong options, sorted, and then its flags. */
function readWrongOptions(rows: string[][], headers = ["Wrong answers"]): string[] {
  const table = [
    ["Question", "Correct answer", ...headers],
    ...rows.map((row, at) => [`Which ${at}?`, ...row]),
  ];
  const [first] = read(xlsx(table)).questions;
  assert.ok(first);
  const wrong = first.draft.options.filter(({ right }) => !right).map(({ text }) => text);
  return [...wrong.sort(), ...listFlags(first)];
}

test("a cell of wrong options is split at any usual separator", () => {
  for (const separator of [", ", ",", ";", "; ", "|", " | ", "\n", " / ", "、", "，", "، ", "；"])
    assert.deepEqual(readWrongOptions([["Bee", ["Ant", "Fly", "Moth"].join(separator)]]), [
      "Ant",
      "Fly",
      "Moth",
    ]);
  for (const [right, cell, expected] of [
    ["4,5", "1,5, 2,5, 3,5", ["1,5", "2,5", "3,5"]],
    ["(0, 0)", "(1, 2), (3, 4), (5, 6)", ["(1, 2)", "(3, 4)", "(5, 6)"]],
    ["Rome, Italy", "Bonn, Germany; Paris, France", ["Bonn, Germany", "Paris, France"]],
    ["Bee", "a) Ant b) Fly", ["Ant", "Fly"]],
    ["Bee", "['Ant', 'Fly']", ["Ant", "Fly"]],
    ["Bee", "Ant", ["Ant"]],
  ] as const)
    assert.deepEqual(readWrongOptions([[right, cell]]), expected);
});

test("a separator that may be part of an option is flagged", () => {
  for (const [right, cell, ...expected] of [
    ["Rome, Italy", "Paris, France", "Paris, France"],
    ["Rome", "Paris, France", "France", "Paris"],
    ["4 July 1776", "July 14, 1789", "July 14, 1789"],
    ["Malcolm X", "Martin Luther King, Jr.", "Martin Luther King, Jr."],
    ["2", "1,5", "1,5"],
    ["Yes", "No, it sinks", "No, it sinks"],
    ["x = 1;", "x == 1;", "x == 1;"],
    ["x", "|x|", "|x|"],
  ] as const)
    assert.deepEqual(readWrongOptions([[right, cell]]), [...expected, "unsureList"]);
  assert.match(String(readSummaries("Question;Options;Answer\nWhich?;1,5,2,5;B")), /!unsureList/);
});

test("the other rows suggest what one comma means, and the header settles it", () => {
  const rows = [
    ["Bee", "Ant, Fly"],
    ["Oak", "Elm, Fir"],
    ["Cod", "Eel, Ray"],
  ];
  assert.deepEqual(readWrongOptions(rows), ["Ant", "Fly", "unsureList"]);
  assert.deepEqual(readWrongOptions([["Rome", "Paris, France"]], ["Wrong answer 1"]), [
    "Paris, France",
  ]);
  const headers = ["Wrong 1", "Wrong 2"];
  assert.deepEqual(readWrongOptions([["Bee", "Ant, Fly, Moth", "Wasp"]], headers), [
    "Ant, Fly, Moth",
    "Wasp",
  ]);
  assert.deepEqual(readWrongOptions([["Bee", "Ant, Fly, Moth"]], headers), [
    "Ant, Fly, Moth",
    "unsureList",
  ]);
});

test("the lettered parts of a task are no options", () => {
  const [summary] = readSummaries(
    xlsx([["Question", "Answer"], ["A bee flies. a) How far? b) How fast?"]]),
  );
  assert.match(summary ?? "", /^A bee flies. a\) How far\? b\) How fast\?/);
});
