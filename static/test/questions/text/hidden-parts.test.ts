/** Answers, items and questions that stand where a reader does not expect them. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { readSummaries } from "../summaries";
import { codes, type Content, docx, paragraph, read, run } from "../support";

const expect = (file: Content, ...questions: string[]): void =>
  assert.deepEqual(readSummaries(file), questions, typeof file === "string" ? file : undefined);
const toWord = (text: string): Content =>
  docx(text.split("\n").map((line) => paragraph(line.replaceAll(">", "&gt;"))));

const GAPS = [
  "short: A plant takes up water through its ___. | =roots",
  "short: Bees carry ___ from one flower to the next. | =pollen",
];
const GUESSED = GAPS.map((one) => `${one} !guessedBlank`);
const writeGaps = (mark: string): string =>
  `1. A plant takes up water through its ${mark.replace("@", "roots")}.\n\n2. Bees carry ${mark.replace("@", "pollen")} from one flower to the next.`;

test("an answer in the place of its blank is taken out", () => {
  for (const mark of ["{{c1::@}}", "{1:SHORTANSWER:=@}", "{:SA:=@}", "{=@}"])
    expect(toWord(writeGaps(mark)), ...GAPS);
  for (const mark of ["[@]", "[[@]]", "{@}", "【@】"]) {
    expect(toWord(writeGaps(mark)), ...GUESSED);
    expect(writeGaps(mark), ...GUESSED);
  }
  expect("1. [Bees] carry pollen.", "short: ___ carry pollen. | =Bees !guessedBlank");
  expect("1. Bees carry [pollen].\nAnswer: pollen", "short: Bees carry ___. | =pollen");
  expect(
    "1. A week has [7] days.\n2. [Bees] carry [pollen].\n3. It is [grey|gray].",
    "number: A week has ___ days. | =7 !guessedBlank",
    "___ carry ___. | (Bees; pollen) !guessedBlank",
    "short: It is ___. | =grey | =gray | =~~ grey | gray !guessedBlank",
  );
  expect(toWord("1. Oaks have {1:MC:cones~=acorns}."), "Oaks have ___. | cones | +acorns");
  assert.ok(codes(read(toWord("1. {1:SA:=Bees} carry {1:SA:=pollen}."))).includes("otherKind"));
});

test("a star in brackets is a blank, and several blanks make a written question", () => {
  expect(
    "1. A [*] has acorns.\n2. [*] and [*] make honey.\n\nAnswers:\n1. oak\n2. Bees; flowers",
    "short: A ___ has acorns. | =oak",
    "___ and ___ make honey. | (Bees; flowers)",
  );
  expect("1. [Bees] carry [pollen].\nkind: short", "___ carry ___. | (Bees; pollen) !guessedBlank");
});

test("stress within a sentence is an answer only with further signs", () => {
  expect(writeGaps("___@___"), ...GUESSED);
  expect(writeGaps("**@**"), ...GUESSED);
  expect(`# Fill in the blanks\n\n${writeGaps("**@**")}`, ...GUESSED);
  expect(`# Lückentext\n\n${writeGaps("(@)")}`, ...GUESSED);
  const underlined = writeGaps("|@|")
    .split("\n\n")
    .map((line) =>
      line.split("|").map((part, at) => run(part, at === 1 ? '<w:u w:val="single"/>' : "")),
    );
  expect(
    docx(
      ["Fill in the gaps", ...underlined.map((runs) => runs.join(""))].map((one) => paragraph(one)),
    ),
    ...GUESSED,
  );
});

test("brackets that hold no answer stay", () => {
  for (const text of [
    "Explain [briefly] why leaves fall in autumn.",
    "Leaves fall in autumn for a reason [2 marks]",
    "Leaves fall in autumn for a reason. [Easy]",
    "The value of items[index] may be anything.",
    "The function is positive on [0, 1] and nowhere else.",
    "The value of `[head]` may be anything.",
    "Is a [leaf] green?",
    "The concentration [H+] rises in acids.",
    "The set {a} has one element.",
    "You are [a farmer]. Describe your day.",
  ])
    assert.deepEqual(
      read(`# Plants\n\n1. ${text}\n\n2. ${text}`).questions.map(({ draft }) => draft.question),
      [text, text],
    );
});

test("pairs and an order that stand only in the key become the question's items", () => {
  const wanted = [
    "matching: Match each tree with its fruit: | Oak>acorn | Pine>cone | Hazel>nut",
    "ordering: Order these stages from first to last: | Seed | Shoot | Flower | Fruit",
  ];
  const [match, order] = [
    "1. Match each tree with its fruit:",
    "2. Order these stages from first to last:",
  ];
  for (const [pairs, items] of [
    ["Oak = acorn; Pine = cone; Hazel = nut", "Seed; Shoot; Flower; Fruit"],
    ["Oak → acorn, Pine → cone, Hazel → nut", "Seed → Shoot → Flower → Fruit"],
    ["Oak - acorn; Pine - cone; Hazel - nut.", "Seed, Shoot, Flower, Fruit."],
    ["Oak: acorn, Pine: cone, Hazel: nut", "Seed > Shoot > Flower > Fruit"],
    ["Oak=acorn\n   Pine=cone\n   Hazel=nut", "Seed\n   Shoot\n   Flower\n   Fruit"],
  ])
    for (const text of [
      `${match}\n\n${order}\n\nAnswers:\n1. ${pairs}\n2. ${items}`,
      `${match}\nAnswer: ${pairs}\n\n${order}\nAnswer: ${items}`,
    ]) {
      expect(text, ...wanted);
      expect(toWord(text), ...wanted);
    }
  expect(
    "1. Yhdistä:\nAnswer: tammi = terho; mänty = käpy",
    "matching: Yhdistä: | tammi>terho | mänty>käpy !guessedKind",
  );
  expect("1. Solve:\nAnswer: x = 1; y = 2", "Solve: | (x = 1; y = 2)");
  expect(
    "1. What do plants need in order to grow?\nAnswer: air, light, water",
    "What do plants need in order to grow? | (air, light, water)",
  );
  assert.match(readSummaries(`${match}\nAnswer: 1-B, 2-A`).join(), / !/);
});

test("a numbered answer belongs to its own question", () => {
  const asked = [
    "Why do leaves fall in autumn?",
    "How does a seed travel?",
    "Name three parts of a flower.",
  ];
  const quiz = asked.map((text, at) => `${at + 1}. ${text}`).join("\n\n");
  const wanted = [...asked.slice(0, 2), `${asked[2]} | (1. Petal\n2. Sepal\n3. Stamen)`];
  for (const label of ["Correct answer:", "Model answer:", "**Answer:**", "Lösung:", "Réponse :"])
    for (const indent of ["", "  "])
      expect(
        `${quiz}\n${label}\n${indent}1. Petal\n${indent}2. Sepal\n${indent}3. Stamen`,
        ...wanted,
      );
  expect(`${quiz}\nAnswer:\n\n1. Petal\n\n2. Sepal\n\n3. Stamen`, ...wanted);
  expect(
    "1. Where?\n2. Which town has 2 rivers?\n\nLösung:\n1. Lima\n2. Lyon",
    "short: Where? | =Lima",
    "short: Which town has 2 rivers? | =Lyon",
  );
  expect(`${quiz}\nAnswer: 1. Petal\n2. Sepal\n3. Stamen`, ...wanted);
  expect(
    `${quiz}\nAnswer: 1. Petal, 2. Sepal, 3. Stamen`,
    ...wanted.map((one) => one.replaceAll("\n", ", ")),
  );
  expect(
    `${quiz}\n\nAnswers:\n1. Frost\n2. Wind\n3. Petal, sepal, stamen`,
    `short: ${asked[0]} | =Frost`,
    `short: ${asked[1]} | =Wind`,
    `${asked[2]} | (Petal, sepal, stamen)`,
  );
  assert.match(
    readSummaries(`${quiz}\n\nAnswer:\n1. Petal\n2. Sepal\n3. Stamen`)[2] ?? "",
    /!unsureKey/,
  );
});

test("a numbered answer is told from a key also without blank lines", () => {
  for (const text of [
    "1. Why?\n2. How?\n3. Name the parts of a flower.\nAnswer:\n1. Petal\n2. Sepal\n3. Stamen",
    "1. 为什么？\n2. 怎样？\n3. 写出花的三个部分。\n答案：\n1. 花瓣\n2. 花萼\n3. 雄蕊",
  ])
    assert.deepEqual(
      read(toWord(text)).questions.map(({ draft }) => draft.explanation?.split("\n").length),
      [undefined, undefined, 3],
    );
  expect(
    "1. Why?\n\n2. Solve 2x = 4.\nAnswer: 2\nSolution:\n1. Halve it\n2. Check it\n3. Smile",
    "Why?",
    "number: Solve 2x = 4. | =2 | (1. Halve it\n2. Check it\n3. Smile)",
  );
});

test("bulleted questions with room for their answers are no options", () => {
  const asked = ["What is a root for?", "Why are leaves green?", "How do ferns spread?"];
  const write = (below: string) =>
    `# Plants\n\n${asked.map((text) => `- ${text}\n${below}\n`).join("\n")}`;
  for (const room of ["\n    ```\n\n    ```", "\n```text\n```", "  __________", "  Answer: ______"])
    expect(write(room), ...asked);
  expect(
    write("\n    `Write below`\n\n    ```\n\n    ```"),
    ...asked.map((text) => `${text}\n\`Write below\``),
  );
  expect(
    write("______").replaceAll("- ", "a) ").replace("a) Why", "b) Why").replace("a) How", "c) How"),
    ...asked,
  );
  expect(
    "# Plants\n\n- Describe a root.\n  ______\n- Name any one fern.\n  ______",
    "Describe a root.",
    "Name any one fern.",
  );
  expect(write("  Answer: Luck"), ...asked.map((text) => `short: ${text} | =Luck`));
  expect(
    "Pick the polite one.\n- What?\n- Pardon?\nAnswer: B",
    "Pick the polite one. | What? | +Pardon?",
  );
});
