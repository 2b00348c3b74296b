/** A key, a line or a mark that has a second reading is flagged, and its plain neighbour is not. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { readDoubts, readSummaries } from "../summaries";
import { docx, paragraph, run } from "../support";

const expectDoubts = (text: string, ...doubts: string[]): void =>
  assert.deepEqual(readDoubts(text), doubts, text);
const numberLines = (...texts: string[]): string =>
  texts.map((text, at) => `${at + 1}. ${text}`).join("\n");

const writeHalves = (key: string) =>
  `1. Half of 14?\n1) 6\n2) 7\nAnswer: ${key}\n\n2. Half of 4?\n1) 2\n2) 3\nAnswer: 2`;

test("keys with a label and a text say nothing about a bare key", () => {
  for (const key of ["2) 7", "2) 7, since 7 + 7 = 14"])
    expectDoubts(writeHalves(key), "", "twoReadings");
  expectDoubts(writeHalves("2"), "", "");
  for (const key of ["b) dog", "dog (b)"])
    expectDoubts(
      numberLines(`Who?\na) cat\nb) dog\nAnswer: ${key}`, "2b - b?\na) b\nb) 2\nAnswer: B"),
      "",
      "twoReadings",
    );
});

test("joined letters are the option that says so, unless other keys join letters", () => {
  const group = "Which group?\nA) A\nB) B\nC) AB\nAnswer: AB";
  assert.deepEqual(readSummaries(numberLines(group)), ["Which group? | A | B | +AB"]);
  expectDoubts(numberLines(group, "Trees?\nA) oak\nB) cat\nC) elm\nAnswer: AC"), "twoReadings", "");
});

test("a line that touches the last question is no title of the key", () => {
  const fruit = "1. Which is a fruit?\nA. Leek\nB. Apple\n";
  for (const title of ["\n\nAnswer key\n", "\nAnswer key\n", "\n\nVastaukset\n", "\n\n"])
    assert.deepEqual(readSummaries(`${fruit}None of these${title}1. B`), [
      "Which is a fruit? | Leek | +Apple !leftLine",
    ]);
  for (const title of ["Vastaukset", "\nFruit quiz\nAnswer key"])
    expectDoubts(`${fruit}${title}\n1. B`, "");
  const full = "The pull of the Moon on the oceans and on the\nsolid Earth";
  assert.deepEqual(readSummaries(`1. Why?\nA. Wind\nB. ${full}\n\nAnswer key\n1. B`), [
    `Why? | Wind | +${full}`,
  ]);
  assert.deepEqual(readSummaries("1. Name the capital\nof Peru\n\nAnswers\n1. Lima"), [
    "short: Name the capital\nof Peru | =Lima",
  ]);
});

test("a typed key that may go on in the next line is flagged", () => {
  for (const start of ["1. Who?\nAnswer: ", "1. Who?\n\nAnswers\n1. "]) {
    for (const key of ["Ludwig\nvan Beethoven", "Ludwig van\nBeethoven"])
      expectDoubts(start + key, "twoReadings");
    for (const below of ["He was deaf.", "Explanation: deaf", "\nDeaf"])
      expectDoubts(`${start}Beethoven\n${below}`, "");
  }
});

test("a hint that is left out is flagged, unless most questions have one", () => {
  const hinted = "What is the area?\nHint: use 3 for pi.\nAnswer: 300";
  expectDoubts(numberLines(hinted, "Who?\nPoints: 2\nAnswer: Ida"), "leftLine", "");
  expectDoubts(numberLines(hinted, hinted, hinted), "", "", "");
});

test("numbers that may be the places of items are flagged", () => {
  const steps = "1. Put the steps in order.\na) Bake\nb) Mix\nc) Pour\nAnswer: ";
  expectDoubts(`${steps}3, 1, 2`, "twoReadings");
  for (const key of ["3, 2, 1", "b, c, a"]) expectDoubts(steps + key, "");
  expectDoubts("1. Järjestä.\na) Bake (3)\nb) Mix (1)\nc) Pour (2)", "oddOption");
  expectDoubts("1. How was it?\na) Good (3)\nb) Fair (2)\nc) Poor (1)", "");
});

test("a number behind a question is flagged, unless it is its marks", () => {
  const keyed = "Who?\nAnswer: Ida";
  expectDoubts(numberLines(keyed, "How many legs has a bee? (6)", keyed), "", "telling", "");
  expectDoubts(numberLines("What is 7 x 8? (56)", "What is 6 x 7? (42)"), "telling", "telling");
  expectDoubts(numberLines("What is 7 x 8? (2)", "Why? (3 marks)", "How? (25)"), "", "", "");
  expectDoubts(numberLines(keyed, keyed, "Why? (2)", "How? (4)"), "", "", "", "");
});

test("letters in brackets are answers among such answers", () => {
  const [group, bees] = ["The rarest blood group is [AB].", "Bees carry [pollen]."];
  const file = numberLines(
    group,
    "Limes have vitamin [C].",
    bees,
    "Cows eat [hay].",
    "Hens lay [eggs].",
  );
  assert.deepEqual(readSummaries(file).slice(0, 2), [
    "short: The rarest blood group is ___. | =AB !guessedBlank",
    "short: Limes have vitamin ___. | =C !guessedBlank",
  ]);
  expectDoubts(numberLines(group, bees), "telling", "guessedBlank");
});

test("an emphasised word in a sentence that asks nothing is flagged", () => {
  const lima = run("1. The capital of Peru is ") + run("Lima", '<w:u w:val="single"/>') + run(".");
  assert.deepEqual(readDoubts(docx([paragraph(lima), paragraph("2. Why?")])), ["telling", ""]);
  expectDoubts(numberLines("Explain the end of **Hamlet** to a child.", "Why **not**?"), "", "");
});

test("an instruction ends at a heading", () => {
  for (const gap of ["\n", "\n\n"]) {
    const text = `Translate.\n1. dog\n2. cat\n\nGeography${gap}3. Capital of Peru\n\nAnswers\n1. perro\n2. gato\n3. Lima`;
    assert.deepEqual(readSummaries(text).slice(1), [
      "short: Translate.\ncat | =gato !instruction",
      "short: Capital of Peru | =Lima",
    ]);
  }
});

test("a short passage is asked about too", () => {
  const asked = numberLines("Where does Tom live?\nAnswer: Leeds", "How many dogs?\nAnswer: 2");
  expectDoubts(
    `Tom lives in Leeds. He has two dogs.\n\n${asked}`,
    "#instructions",
    "#instructions",
  );
  expectDoubts(`Work alone. Good luck!\n\n${asked}`, "", "");
});
