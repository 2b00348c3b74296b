/** Typed answers, pairs, orders, explanations and answer keys, as people type them. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { parseNumberAnswer } from "../../../src/questions/answers/numbers";
import { readMarkdown } from "../../../src/questions/text/markdown";
import { readSummaries } from "../summaries";

const expect = (text: string, ...questions: string[]): void =>
  assert.deepEqual(readSummaries(text), questions, text);

test("the answer decides the kind of a question without options", () => {
  const answers = {
    "**Paris**.": "short: What? | =Paris",
    "colour / color": "short: What? | =colour | =color | =~~ colour / color",
    "Paris (since 987)": "short: What? | =Paris | =~~ Paris (since 987) | (Paris (since 987))",
    "007": "short: What? | =007",
    "1/2": "short: What? | =1/2",
    B: "short: What? | =B !noOptions",
    "9,81 ± 0,05 m/s²": "number: What? | =9.81±0.05 | m/s²",
    "200 +- 5%": "number: What? | =200±10",
    "[1.1, 1.3]": "number: What? | =1.2±0.1",
    "−1.234.567,5": "number: What? | =-1234567.5",
    "6 × 10^23": "number: What? | =6e23",
    "٤٢": "number: What? | =42",
    "1,500": "number: What? | =1500 !twoReadings",
    "4 July": "number: What? | =4 | July !guessedKind",
    "False. It melts.": "What? | True | +False | (It melts.)",
    Richtig: "What? | +Wahr | Falsch",
    "Frozen water.": "What? | (Frozen water.)",
    "red, green, blue": "What? | (red, green, blue)",
    "\n- Solid\n- Gas": "What? | (- Solid\n- Gas)",
    "\n1. Solid\n2. Gas": "What? | (1. Solid\n2. Gas)",
    "These two:\n1. Solid\n2. Gas": "What? | (These two:\n1. Solid\n2. Gas)",
    ________: "What?",
  };
  for (const [answer, result] of Object.entries(answers))
    for (const head of ["", "### ", "Q"])
      expect(
        [1, 2, 3].map((number) => `${head}${number}. What?\n**Answer:** ${answer}\n`).join("\n"),
        result,
        result,
        result,
      );
  expect("1. A ______ barks.\n→ dog", "short: A ___ barks. | =dog");
  expect("1. A ___ and a ___.\nAnswer: dog cat", "A ___ and a ___. | (dog cat)");
  expect("# Pets\n\n## Who?\nkind: short\n- Rex\n- Bo", "short: Who? | =Rex | =Bo");
  expect(
    "1.  Who?\n*   Rex\n*   Bo\n\n2.  Sum?\n=   5\n\n3.  Why?\n____",
    "short: Who? | =Rex | =Bo",
    "number: Sum? | =5",
    "Why?",
  );
});

test("a unit is told from an exponent and from a relative tolerance", () => {
  assert.deepEqual(parseNumberAnswer("1e-9 eV"), { key: "1e-9", unit: "eV", doubtful: false });
  assert.deepEqual(parseNumberAnswer("-3 % ± 1.1250 %"), {
    key: "-3±1.125",
    unit: "%",
    doubtful: false,
  });
});

test("matching", () => {
  const lists = [
    "- Oak -> acorn\n- Pine -> cone\n- -> date",
    "1. Oak\n2. Pine\n\na) cone\nb) acorn\nc) date\nAnswer: 1-b, 2-a",
    "A. Oak\nB. Pine\n\n1. cone\n2. acorn\n3. date\nAnswer: A2 B1",
    "\n| Tree | Fruit |\n|---|---|\n| 1. Oak | A. cone |\n| 2. Pine | B. acorn |\n| | C. date |\n\nAnswer: 1 → B; 2 → A",
  ];
  for (const list of lists)
    for (const head of ["# Trees\n\n## ", "1. "])
      expect(`${head}Match:\n${list}`, "matching: Match: | Oak>acorn | Pine>cone | >date");
  expect("1. Yhdistä\na) x = 1\nb) y = 2", "matching: Yhdistä | x>1 | y>2 !guessedKind");
  expect("1. Which match?\na) x = 1\n*b) y = 2", "Which match? | x = 1 | +y = 2");
});

test("ordering", () => {
  const ordered = "ordering: Sort: | Seed | Bud | Fruit";
  for (const answer of ["C, A, B", "c → a → b", "CAB", "Seed, Bud, Fruit"])
    expect(`1. Sort:\na) Bud\nb) Fruit\nc) Seed\nAnswer: ${answer}`, ordered);
  expect("1. Sort:\na) Bud\nb) Fruit\nc) Seed\nAnswer: 3-1-2", `${ordered} !twoReadings`);
  expect("1. Sort:\n1) Bud\n2) Fruit\n3) Seed\nAnswer: 3-1-2", ordered);
  expect("# Trees\n\n## Sort:\nkind: ordering\n- Seed\n- Bud\n- Fruit", ordered);
  const [words] = readMarkdown(
    "1. Sort:\na) the\nb) dog\nc) the\nd) cat\ne) saw\nAnswer: the, cat, saw, the, dog",
  ).found;
  assert.equal(words?.kind, "ordering");
  assert.equal(words.options.map(({ text }) => text).join(" "), "the cat saw the dog");
  expect("### Sort:\n\n1. Seed\n2. Bud\n3. Fruit", `${ordered} !guessedKind`);
});

test("explanations", () => {
  const ends = [
    "Answer: B\n**Explanation:** It is so.",
    "Answer: B - It is so.",
    "Answer: B\n\n> It is so.",
    "Answer: B\n\n### Explanation\n\nIt is so.",
    "【答案】B\n【解析】It is so.",
    "<details>\n<summary>Show answer</summary>\n\nB\n\nIt is so.\n</details>",
    '\n??? question "Show answer"\n    The correct answer is **B**.\n\n    It is so.',
    "\nAnswers\n1. B\n   It is so.",
  ];
  for (const end of ends)
    expect(`1. Who?\na) Cat\nb) Dog\n${end}`, "Who? | Cat | +Dog | (It is so.)");
  expect(
    "1. Who?\na) Cat\n... No.\n*b) Dog\n... Yes.",
    "Who? | Cat | +Dog | (Cat: No.\nDog: Yes.)",
  );
});

const QUIZ = "1. Who?\na) Cat\nb) Dog\n\n2. And?\na) Cow\nb) Hen\n\n";
const KEYED = ["Who? | Cat | +Dog", "And? | +Cow | Hen"];

test("a key has any title, and many forms", () => {
  const keys = [
    "## Vastaukset\n1. b) Dog\n2. a) Cow",
    "Vastaukset\n1. Dog\n2. Cow",
    "参考答案\n1-2 BA",
    "## 🔑 Answers and notes\nDo not hand this out.\n\n- **Q1:** B\n- **Q2:** A",
    "## Solutions\n### Question 1\nB\n### Question 2\nA",
    "## Solutions\n**1. Who?**\nAnswer: B\n\n**2. And?**\nAnswer: A",
    "| No. | 1 | 2 |\n|---|---|---|\n| Key | B | A |",
    "<details><summary>Answers</summary>\n\n1. B\n2. A\n</details>",
  ];
  for (const key of keys) expect(QUIZ + key, ...KEYED);
  expect(`${QUIZ}Answers\n1. B\n2. A\n\n`.repeat(2), ...KEYED, ...KEYED);
  expect(
    `${QUIZ}## Short answer\n1. Why?\n\n## Key\n1. B\n2. A\n\n1. Luck`,
    ...KEYED,
    "short: Why? | =Luck",
  );
});

test("a key that fits two sections, or contradicts an answer line, is flagged", () => {
  assert.match(readSummaries(`${QUIZ}${QUIZ}Answers\n1. B\n2. A`).join(), /(!unsureKey.*){4}/);
  assert.match(
    readSummaries(`${QUIZ}Answer: B\n\n## Answers\n1. B\n2. A`)[1] ?? "",
    /!signsDisagree/,
  );
});

test("layouts that only the neighbouring lines explain", () => {
  expect("1 Who?\na) Cat\n*b) Dog\n2 And?\n*a) Cow\nb) Hen", ...KEYED);
  expect("1. Who?\n○ Cat\n● Dog\n2. And?\n● Cow\n○ Hen", ...KEYED);
  expect("1. Who?\n- a) Cat\n- **b) Dog (correct)**", "Who? | Cat | +Dog");
  const guessed = KEYED.map((one) => `${one} !guessedMark`);
  expect("Who?\nCat\n+ Dog\n\nAnd?\n+ Cow\nHen", ...guessed);
  expect("Who?\nA. Cat\nB. Dog\nVastaus: B\nAnd?\nA. Cow\nB. Hen\nA", ...guessed);
  expect("# Pets\n\n## Dogs\n- Who?\n- Why?\n\n## Cats\n- How?", "Who?", "Why?", "How?");
  expect("1.狗（B）叫。\nA、不 B、会", "狗( )叫。 | 不 | +会 !guessedMark");
});
