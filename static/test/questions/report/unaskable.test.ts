/** A question that lacks a part, or shows its answer or markup, is flagged in every format. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { WRITERS } from "../../../src/questions/export/writers";
import type { Draft } from "../../../src/questions/model";
import { listDoubts } from "../../../src/questions/report/flags";
import { readDoubts } from "../summaries";
import { codes, docx, paragraph, read, xlsx } from "../support";

/** Returns the flags of a question that is written as "text | option | +right option | =answer". */
function judge(summary: string): string {
  const [question = "", ...parts] = summary.split(" | ");
  const accepted = parts.filter((one) => one.startsWith("=")).map((one) => one.slice(1));
  const options = parts
    .filter((one) => !one.startsWith("="))
    .map((one) => ({ text: one.replace(/^\+/, ""), right: one.startsWith("+") }));
  const kind = options.length > 0 ? "single" : accepted.length > 0 ? "short" : "text";
  return listDoubts({ kind, question, options, accepted })
    .map(([code]) => code)
    .join();
}

function expect(code: string, summaries: string[]): void {
  assert.deepEqual(
    summaries.filter((one) => judge(one) !== code).map((one) => `${one}: ${judge(one)}`),
    [],
  );
}

test("options, items or a text that a question speaks of are missing", () => {
  expect("missingList", [
    "Which of the following is a tree?",
    "Which of these trees has acorns? | =Oak",
    "Which one of the following is a tree? (2 marks)",
    "Select all that apply.",
    "Translate the following sentence:",
    "What does the following code print? | 1 | +2",
    "Match each tree with its fruit:",
    "Put these stages in order.",
    "Arrange the planets from the Sun outwards.",
    "Match the trees with their fruits. | 1-A, 2-B | +1-B, 2-A",
    "Welche der folgenden Pflanzen ist ein Baum?",
    "Ordne die Bäume ihren Früchten zu.",
    "Laquelle de ces plantes est un arbre ?",
    "¿Cuál de las siguientes plantas es un árbol?",
    "أي مما يلي شجرة؟",
    "下列哪个是树？",
  ]);
  expect("", [
    "Which of the following is a tree? | Ivy | +Oak",
    "Which of these is a tree: ivy or oak? | =Oak",
    "Which of these, ivy, fern or oak, is a tree? | =Oak",
    "Translate the following sentence: Der Baum ist alt. | =The tree is old",
    "Translate the following sentence.\nDer Baum ist alt. | =The tree is old",
    "What does the following code print?\n```\nprint(2)\n```\n | 1 | +2",
    "What happened the following year?",
    "Who won the match in 1966? | =England",
    "In which order do the planets orbit the Sun?",
    "Put these numbers in order: 3, 1, 2 | =1 2 3",
  ]);
});

test("a picture or table that a question speaks of is missing", () => {
  expect("missingFigure", [
    "Which tree is shown in the picture? | Ivy | +Oak",
    "What does the diagram below show?",
    "Look at the map. Where is the river? | North | +South",
    "According to the table, which tree is tallest? | =Oak",
    "Use the graph to find the tallest tree. | Ivy | +Oak",
    "Which tree is this? | Ivy | +Oak",
    "Name the part marked X in Figure 2.",
    "Welchen Baum zeigt die Abbildung?",
    "Quel arbre voit-on sur l’image ?",
    "¿Qué árbol muestra la siguiente imagen?",
    "ما اسم الشجرة في الصورة التالية؟",
  ]);
  expect("", [
    "Which of the following image formats is lossless? | JPEG | +PNG",
    "Which element comes first in the periodic table? | =Hydrogen",
    "Which statement adds a row to the table? | +INSERT | SELECT",
    "Which figure of speech compares two things? | =Simile",
    "Ann has a photo of her mother's only child. Who is in the photo? | =Ann",
    "Who wrote The Picture of Dorian Gray? | =Wilde",
    "According to the table, which is taller?\nOak|30\nElm|25\nAsh|20 | Elm | +Oak",
  ]);
  const picture = { alt: "", source: "data:," };
  assert.deepEqual(
    listDoubts({ kind: "text", question: "What is in the picture?", options: [], picture }),
    [],
  );
});

test("a question shows its answer", () => {
  expect("telling", [
    "Bees carry [pollen] from flower to flower.",
    "Which has acorns? Answer: B, since it is an oak | Ivy | +Oak",
    "Was trägt Eicheln? Lösung: die Eiche | Efeu | +Eiche",
    "Acorns grow on the ___ (oak). | =Oak",
    "Acorns grow on the ___ (oke). | =Oak | =~~ oke",
    "Acorns grow on the ___, as on any oak. | =Oak",
    "Acorns grow on the ___ oak. | ivy | +oak",
  ]);
  expect("oddOption", [
    "Which has acorns? | Ivy | +Oak (correct)",
    "Which has acorns? | Ivy | +Oak ✓ of course",
    "Which has acorns? | +Ivy | Oak [richtig]",
    "Which has acorns? | +Oak | Ivy Answer: A",
  ]);
  expect("", [
    "Describe an oak. [4 marks]",
    "Is a[i] an element of the array?",
    "___ cat sat on the mat. | =The",
    "Rain can ___ (affect/effect) a tree. | =affect",
    "Of oak and ivy, the ___ is taller. | ivy | +oak",
    "Solution: 5 g of salt in a litre. How strong is it? | =weak",
    "Which hand? | Left hand (left) | +Right hand (right)",
  ]);
});

test("a question shows markup that it is not about", () => {
  expect("markupShown", [
    "<p>Which has acorns?</p> | Ivy | +Oak",
    "<p>Which tag makes a list?</p> | ul | +ol",
    "Which is <b>not</b> a tree? | +Ivy | Oak",
    "Which string instrument is the <b>largest</b>? | +Bass | Viola",
    "Look.<br>Which has acorns? | Ivy | +Oak",
    'Which is it? <img src="oak.png"> | Ivy | +Oak',
    "Which is water? | +H<sub>2</sub>O | CO",
    "Who wrote &quot;Emma&quot;? | =Austen",
    "Which is a band? | +Guns N&#039; Roses | Oak",
    "Which has acorns? | =<p>Oak</p>",
    "Roots take up {1:SHORTANSWER:=water}.",
    "Roots take up {=water ~air}. | +Yes | No",
    "Roots take up [[1]]. | +water | air",
    "Do ferns bloom? | yes_no.true | +yes_no.false",
    "Which has acorns?_x000D_ | Ivy | +Oak",
    "[html]Which has acorns? | Ivy | +Oak",
  ]);
  expect("", [
    "What does <br> do? | +A new line | Nothing",
    "Which tag makes a paragraph? | +<p></p> | <br>",
    "In HTML, what does <b>Hi</b> show? | +Bold type | Nothing",
    "Which makes a word bold? | +<b>Hi</b> | <i>Hi</i>",
    "Which is the largest? | +<h1>Hi</h1> | <h6>Hi</h6>",
    "What is the output of echo '<b>Hi</b>'; | +Hi | Nothing",
    "What does &amp; stand for? | +And | Or",
    "Which entity is a space? | +&nbsp; | &lt;",
    "What is `<b>Hi</b>`? | +Bold | Not",
    "Is a<b and b>c in a List<String>? | +Yes | No",
    "Is {1, 2} a subset of {1, 2, 3}? | +Yes | No",
    "What does x[[1]] select in R? | +An element | A list",
    "Do R&D and AT&T share a sign? | +Yes | No",
  ]);
});

const inEachFormat = (text: string) => [
  `1. ${text}\na) Ivy\n*b) Oak`,
  `# Trees\n\n## ${text}\n- Ivy\n- [x] Oak`,
  docx([`1. ${text}`, "a) Ivy", "b) Oak", "Answer: b"].map((one) => paragraph(one))),
  `Question,A,B,Answer\n"${text}",Ivy,Oak,B`,
  xlsx([
    ["Question", "A", "B", "Answer"],
    [text, "Ivy", "Oak", "B"],
  ]),
  `${text} {~Ivy =Oak}`,
  `<quiz><question type="multichoice"><questiontext><text>${text}</text></questiontext><answer fraction="0"><text>Ivy</text></answer><answer fraction="100"><text>Oak</text></answer></question></quiz>`,
  `<assessmentItem><responseDeclaration identifier="R"><correctResponse><value>b</value></correctResponse></responseDeclaration><itemBody>${text}<choiceInteraction responseIdentifier="R"><simpleChoice identifier="a">Ivy</simpleChoice><simpleChoice identifier="b">Oak</simpleChoice></choiceInteraction></itemBody></assessmentItem>`,
];

test("each format gets these flags", () => {
  for (const [text, code] of [
    ["Which is shown in the picture?", "missingFigure"],
    ["Which is at @@PLUGINFILE@@?", "markupShown"],
    ["Acorns grow on the ___, as on any oak.", "telling"],
  ] as const)
    for (const content of inEachFormat(text))
      assert.deepEqual(readDoubts(content), [code], String(content).slice(0, 200));
  assert.deepEqual(readDoubts("Describe the picture below. {}"), ["missingFigure"]);
});

test("what the teacher has confirmed and exported is not flagged again", () => {
  const drafts = ["What is in the picture?", "Is <b>this</b> so?", "Match these."].map(
    (question): Draft => ({ kind: "text", question, options: [] }),
  );
  for (const write of Object.values(WRITERS))
    assert.deepEqual(codes(read(write("Trees", drafts))), []);
});

test("a long text is judged quickly", () => {
  for (const piece of [
    "<p ",
    "<b>",
    "&amp",
    "{=a",
    "[a",
    "the ",
    "which ",
    ". ",
    "(answer ",
    "___ a/",
  ]) {
    const start = process.cpuUsage();
    judge(`${piece.repeat(2000 / piece.length)} | ${piece.repeat(300 / piece.length)} | +b`);
    assert.ok(process.cpuUsage(start).user < 500_000, piece);
  }
});
