/** Tables that a program has written: keys that count from 0, and HTML in the cells. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { assertFirstQuestion } from "../assertions";
import { readDoubts, readSummaries } from "../summaries";
import { brief, read, xlsx } from "../support";

const table = (header: string, ...keys: string[]): string =>
  [header, ...keys.map((key, at) => `Tree ${at}?,Birch,Oak,Pine,Elm,"${key}"`)].join("\n");

const readRights = (content: string): string[] =>
  read(content).questions.map(({ draft }) =>
    draft.options.flatMap(({ text, right }) => (right ? text : [])).join(),
  );

function expect(content: string, rights: string[], doubt = ""): void {
  assert.deepEqual(
    [readRights(content), readDoubts(content)],
    [rights, rights.map(() => doubt)],
    content,
  );
}

const name = (pattern: string, from: number): string =>
  `question,${[0, 1, 2, 3].map((at) => pattern.replace("#", String(at + from))).join()}`;

test("a key counts from 0 if the options' headers do", () => {
  for (const pattern of ["choice_#", "Option #", "options[#]", "answers/#", "Antwort #", "a#", "#"])
    expect(table(`${name(pattern, 0)},correct`, "1", "3"), ["Oak", "Elm"]);
  const header = `${name("choice_#", 0)},correct`;
  expect(table(header, "1.0", "[1, 2]", "Choice 2", "choice_3"), [
    "Oak",
    "Oak,Pine",
    "Pine",
    "Elm",
  ]);
  expect(table(header, "B", "Pine"), ["Oak", "Pine"]);
  expect(`${header}\nSum?,4,3,2,1,1\nTree?,Birch,Oak,Pine,Elm,2`, ["3", "Pine"]);
  expect(`${header}\nSum?,1,3,2,4,1`, [""], "unclearMark");
});

test("or if its own header says so, or it has a 0", () => {
  for (const key of [
    "Correct (0-3)",
    "Answer (0-based)",
    "Correct answer (zero-indexed)",
    "Key (from 0)",
  ])
    expect(table(`${name("Option #", 1)},${key}`, "1", "3"), ["Oak", "Elm"]);
  expect(table("Question,A,B,C,D,Answer", "0;2", "1"), ["Birch,Pine", "Oak"]);
  expect(table(`${name("Option #", 1)},correctIndex`, "0", "3"), ["Birch", "Elm"]);
  expect(table(`${name("Option #", 1)},correctIndex`, "1", "4"), ["Birch", "Elm"]);
  expect(table(`${name("Option #", 1)},Correct`, "1", "3"), ["Birch", "Pine"]);
});

test("signs that disagree, or only hint, are a question about the file", () => {
  const header = `${name("choice_#", 0)},correct`;
  expect(table(header, "1", "4"), ["Birch", "Elm"], "#fromOne");
  expect(table(header, "4"), ["Elm"], "signsDisagree");
  expect(table(`${header} (1-4)`, "1", "2"), ["Birch", "Oak"], "#fromOne");
  expect(table(`${name("Option #", 1)},correct_index`, "1", "2"), ["Birch", "Oak"], "#fromOne");
  expect(table("Question,A,B,C,D,Answer index", "1", "2"), ["Oak", "Pine"], "#fromZero");
  const mixed = table("Question,A,B,C,D,Answer", "0", "0", "2", "4");
  assert.deepEqual(readRights(mixed), ["Birch", "Birch", "Pine", ""]);
  assert.deepEqual(readDoubts(mixed), ["#fromZero", "#fromZero", "#fromZero", "unclearMark"]);
});

const HEADER = "Question,Option 1,Option 2,Correct answer\n";

test("HTML in cells is drawn", () => {
  const rows = {
    "<p style='color: green'>Which has acorns?</p>,Pine,Oak,B": "Which has acorns? | Pine | +Oak",
    "<div>Name the tree.</div>,<p>Pine</p>,<p>Oak</p>,Oak": "Name the tree. | Pine | +Oak",
    "<P>Look.</P><P>Which?</P>,Pine,<span>Oak</span>,<span>Oak</span>":
      "Look.\nWhich? | Pine | +Oak",
    "Look.<br />Which is <b>not</b> <5 m?,Ivy,Oak,B": "Look.\nWhich is **not** <5 m? | Ivy | +Oak",
    "Which is water?,CO<sub>2</sub>,H<sub>2</sub>O,B": "Which is water? | CO₂ | +H₂O",
    "Who wrote &quot;Emma&quot;?,O&#039;Brien,Austen &amp; Co,B": `Who wrote "Emma"? | O'Brien | +Austen & Co`,
    "<p>Which tag is &lt;b&gt;?</p>,<p>&lt;i&gt;</p>,<b>,B": "Which tag is <b>? | <i> | +<b>",
    "Which has acorns?,,,<p><b>Oak</b></p>": "short: Which has acorns? | =Oak",
  };
  for (const [row, summary] of Object.entries(rows))
    assert.deepEqual(readSummaries(HEADER + row), [summary]);
  assertFirstQuestion(
    xlsx([
      ["Question", "A", "B", "Answer", "Explanation"],
      ["&lt;p>Which?&lt;/p>", "Ivy", "Oak", "B", "&lt;p>It is.&lt;/p>"],
    ]),
    { question: "Which?", explanation: "It is." },
  );
  assertFirstQuestion(
    `${HEADER}<p>Which?<img src='oak.png'></p>,Ivy,Oak,B`,
    { question: "Which?" },
    "missingPicture",
  );
});

test("a question about HTML keeps its tags", () => {
  for (const row of [
    "What does <br> do?,Nothing,A new line",
    "In HTML: what is <b>Hi</b>?,Italic,Bold",
    "Which makes a word bold?,<i>Hi</i>,<b>Ho</b>",
    "Which is larger?,<h6>Hi</h6>,<h1>Hi</h1>",
    "Which is the larger?,<h6>Hi</h6>,<h1>Ho</h1>",
    "Which entity is a space?,&lt;,&nbsp;",
    "What does &amp; mean?,Or,And",
  ])
    assert.deepEqual(readSummaries(`${HEADER}${row},B`), [
      row.replace(",", " | ").replace(",", " | +"),
    ]);
});

test("a key that counts from 0 may be written with any digits", () => {
  for (const key of ["１", "١", "1.0", "1E+00"]) {
    const report = read(`question,choice_0,choice_1,choice_2,correct\nWhich?,Elm,Oak,Fir,${key}`);
    assert.deepEqual(brief(report), ["Which? | Elm | +Oak | Fir"], key);
  }
});
