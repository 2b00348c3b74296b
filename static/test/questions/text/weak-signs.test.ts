/** What one weak sign suggests is left alone, or flagged, or asked once for the whole file. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { readDoubts, readSummaries } from "../summaries";
import { type Content, docx, paragraph, read, run } from "../support";

const expect = (file: Content, ...questions: string[]): void =>
  assert.deepEqual(readSummaries(file), questions, typeof file === "string" ? file : undefined);
const toWord = (text: string): Content =>
  docx(text.split("\n").flatMap((line) => (line ? paragraph(line) : [])));
const listTexts = (file: Content): string[] =>
  read(file).questions.map(({ draft }) => draft.question);
const bold = (text: string): string => run(text, "<w:b/>");

test("brackets are blanks only if the teacher says so, once for the file", () => {
  assert.deepEqual(readDoubts("1. Bees carry [pollen].\n2. The sun gives off [white] light."), [
    "#blanks",
    "#blanks",
  ]);
  for (const texts of [
    ["Trace le segment [AB].", "Place le milieu de [A'C']."],
    ["Sea {a, b} un conjunto.", "Sea {x | x > 0} otro conjunto."],
  ])
    assert.deepEqual(listTexts(`1. ${texts[0]}\n2. ${texts[1]}`), texts);
  assert.deepEqual(readDoubts("1. Trace le segment [AB] en rouge."), [""]);
  assert.deepEqual(listTexts("1. Trace [AB] en rouge.\n2. Bees carry [pollen]."), [
    "Trace [AB] en rouge.",
    "Bees carry ___.",
  ]);
});

test("the remarks of a key are no part of the items to order or match", () => {
  for (const key of ["hen (2), bee (6), crab (10)", "hen = 2; bee = 6; crab = 10"])
    expect(
      `1. Order by legs: crab, hen, bee\nAnswer: ${key}`,
      `ordering: Order by legs: crab, hen, bee | hen | bee | crab | (${key})`,
    );
  expect(
    "1. Match oak and pine with cone and acorn.\nAnswer: oak = acorn (oak nut); pine = cone",
    "matching: Match oak and pine with cone and acorn. | oak>acorn | pine>cone",
  );
  for (const [text, key] of [
    ["Order these animals by their legs.", "hen (2), bee (6), crab (10)"],
    ["Order these battles.", "1066 Hastings, 1415 Agincourt, 1815 Waterloo"],
    ["Ordne: 1/2; 0,3; 40 %", "0,3 < 0,4 < 0,5"],
    ["Order by legs: crab, hen, bee", "hen has 2, bee has 6, crab has 10"],
  ])
    assert.deepEqual(readDoubts(`1. ${text}\nAnswer: ${key}`), ["oddOption"], key);
  for (const [text, key] of [
    ["Order the planets from Mercury outwards.", "Mercury, Venus, Earth"],
    ["Order: iron (III), tin (IV), iron (II)", "iron (II), iron (III), tin (IV)"],
  ])
    assert.deepEqual(readDoubts(`1. ${text}\nAnswer: ${key}`), [""], key);
});

test("a question about a pair or a match is no command to match", () => {
  assert.deepEqual(readDoubts("1. Which pair is right?\na) oak → nut\nb) pine → cone"), [
    "guessedKind",
  ]);
  expect(
    "1. How did the match end?\nAnswer: Peru - two, Chile - one",
    "How did the match end? | (Peru - two, Chile - one)",
  );
});

test("an option does not swallow another line in silence", () => {
  const options = "1. Which barks?\na) Cat\n*b) Dog\nc) Cow";
  for (const end of [
    "\n   Only dogs can bark.",
    "\n  Page 1 of 2",
    "\n\tHuom: helppo",
    "\n oikein on toinen",
    "\tVastaus: b",
  ])
    assert.deepEqual(readDoubts(options + end), ["joinedLine"], end);
  assert.deepEqual(readDoubts(options.replace("Cat", "Cat\nPage 1 of 2")), ["joinedLine"]);
  for (const line of [" Rpta= Dog", "   Rpta.: b", "\tSvar: dog"])
    expect(`${options.replace("*", "")}\n${line}`, "Which barks? | Cat | +Dog | Cow !guessedMark");
  for (const end of ["\n   or bull", ", unless it has grown up with the dogs of\n   Saint Bernard"])
    expect(options + end, `Which barks? | Cat | +Dog | Cow${end.replace("\n   ", "\n")}`);
});

const SUMS = ["1. 47\nAnswer: 50\n2. 82\nAnswer: 80", "3. 470\nAnswer: 500\n4. 820\nAnswer: 800"];
const writeSections = (ten: string, hundred: string, [one, two] = SUMS): string =>
  `${ten}\n${one}\n\n${hundred}\n${two}`;

test("an instruction begins each question of its group that cannot stand alone, and is asked about", () => {
  const [ten, hundred] = ["Pyöristä kymmeniin.", "Pyöristä satoihin."];
  const wanted = [
    `number: ${ten}\n47 | =50`,
    `number: ${ten}\n82 | =80`,
    `number: ${hundred}\n470 | =500`,
    `number: ${hundred}\n820 | =800`,
  ].map((one) => `${one} !instruction`);
  const text = writeSections(ten, hundred);
  expect(text, ...wanted);
  assert.equal(read(text).title, "");
  assert.ok(read(text).source.every(({ fate }) => fate === "question" || fate === "key"));
  expect(`# Luvut\nNimi: ______\n\n${writeSections(`## ${ten}`, `## ${hundred}`)}`, ...wanted);
  expect(
    `${writeSections(ten, hundred, ["1. 47\n2. 82", "3. 470\n4. 820"])}\n\nAnswers\n1. 50\n2. 80\n3. 500\n4. 800`,
    ...wanted,
  );
  assert.deepEqual(
    listTexts(text.replaceAll("in.", "in")),
    listTexts(text).map((one) => one.replace(".", "")),
  );
  expect(
    "Give the past.\n1. go → ___\nAnswer: went",
    "short: Give the past.\ngo → ___ | =went !instruction",
  );
  assert.deepEqual(listTexts(toWord(text)), listTexts(text));
  assert.deepEqual(readDoubts(toWord(text)), Array(4).fill("#instructions"));
  expect(
    "Translate into French.\n1. I have a cat.\n2. Why is it here?",
    "Translate into French.\nI have a cat. !instruction",
    "Why is it here?",
  );
});

test("a line that may be an instruction, or a text to read, is asked about once", () => {
  const passage =
    "Ida lives on a farm by the sea. Every morning she feeds the geese, and then she rows across the bay to her school. Her brother stays at home and mends the nets.";
  for (const text of [
    `# Tens\n${SUMS[0]}`,
    `## Tens\n${SUMS[0]}`,
    "Pyöristä.\n47\nAnswer: 50\n\n82\nAnswer: 80",
    `A. Kymmenet\n${SUMS[0]}`,
    "Setze ins Perfekt.\n1. Er ___ (gehen).\nAnswer: ist gegangen\n2. Ich lese.\nAnswer: Ich habe gelesen.",
    `# Ida\n\n${passage}\n\n1. What does she feed?\nAnswer: geese\n2. Is she late?\nAnswer: no`,
  ])
    assert.deepEqual(readDoubts(text), ["#instructions", "#instructions"], text);
  const choices = ["Who?\na) cat\n*b) dog", "What?\n*a) geese\nb) hens", "Where?\na) sea\n*b) bay"];
  const [first, ...others] = choices.map((text, at) => `${at + 1}. ${text}`);
  assert.deepEqual(readDoubts([first, "Text 2", passage, ...others].join("\n\n")), [
    "",
    "#instructions",
    "#instructions",
  ]);
  assert.deepEqual(
    readDoubts("1. Who?\nAnswer: Ida\n\nUse the map for 2 and 3.\n2. Why?\n3. How?\n4. When?"),
    ["", "#instructions", "#instructions", ""],
  );
});

test("questions that stand alone, and explanations, stay as they are", () => {
  expect("# Sums\n1. 3 + 4\nAnswer: 7", "number: 3 + 4 | =7");
  expect("Good luck!\n\n1. Ice floats.\nAnswer: True", "Ice floats. | +True | False");
  expect("Fill in the blanks.\n1. A ___ barks.\nAnswer: dog", "short: A ___ barks. | =dog");
  for (const gap of ["\n", "\n\n"])
    expect(
      `Round these.\n1. 47\nAnswer: 50${gap}It goes up.${gap}2. 82\nAnswer: 80${gap}It goes down.`,
      "number: Round these.\n47 | =50 | (It goes up.) !instruction",
      "number: Round these.\n82 | =80 | (It goes down.) !instruction",
    );
  expect(
    "1. Who barks?\nAnswer: Dog\n\nNow to the birds.\n2. Who crows?\nAnswer: Cock",
    "short: Who barks? | =Dog",
    "short: Who crows? | =Cock",
  );
  expect("## For or since?\n1. ___ May\nAnswer: since", "short: ___ May | =since");
  assert.deepEqual(listTexts("1. She sings.\n→ She ______ yesterday."), [
    "She sings.\n→ She ______ yesterday.",
  ]);
});

test("an initial in an option is no further option", () => {
  expect("1. Who?\nA. Kant\nB. Locke\nC. D. Hume\nAnswer: C", "Who? | Kant | Locke | +D. Hume");
});

test("a sheet's heading is no part of the first question", () => {
  const asked = ["Who barks?", "Who purrs?"];
  const write = (heading: string[], label: (number: number) => string) =>
    docx(
      [
        ...heading,
        ...asked.flatMap((text, at) => [
          label(at + 1) + run(text),
          "A) Cat",
          "B) Dog",
          "Answer: B",
        ]),
      ].map((one) => paragraph(one)),
    );
  const wanted = asked.map((text) => `${text} | Cat | +Dog`);
  for (const name of ["Question @ :", "Question n°@ :", "Frage @\u00A0:", "Oppgave @:"])
    expect(
      write(["Pets", "Class 5"], (at) => bold(name.replace("@", String(at))) + run(" ")),
      ...wanted,
    );
  for (const heading of [[bold("Pets")], ["Pets", "Name: ______"], ["Pets", "Ms Oke\t3 May"]]) {
    const file = write(heading, () => "");
    expect(file, ...wanted);
    assert.equal(read(file).title, "Pets");
  }
  assert.deepEqual(readDoubts(write(["Pets"], () => "")), ["joinedLine", ""]);
  assert.deepEqual(readDoubts(write(["Rex is a pet."], () => "")), ["", ""]);
  expect("**Question 1 :** Who barks?\nA) Cat\nB) Dog\nAnswer: B", wanted[0] ?? "");
});

test("parts that have their own answers, or each set a task, are no options", () => {
  const task = "Work out:\na) 3 + 4\nb) 5 + 6";
  for (const gap of ["\n", "\n   "])
    expect(
      `1. Work out:\na) 3 + 4${gap}Answer: 7\nb) 5 + 6${gap}Answer: 11`,
      `${task} | (a) 7\nb) 11)`,
    );
  expect(`1. ${task}`, `${task} !guessedKind`);
  expect(
    "1. A bee flies 6 km.\na) How long does it take?\nb) Draw its way.",
    "A bee flies 6 km.\na) How long does it take?\nb) Draw its way. !guessedKind",
  );
  expect("1. Which is 7?\na) 3 + 4\nb) 5 + 6", "Which is 7? | 3 + 4 | 5 + 6");
  expect(`1. ${task}\nAnswer: a`, "Work out: | +3 + 4 | 5 + 6");
});

test("an instruction is not added where a question stands alone", () => {
  expect(
    "Answer all questions.\n1. Who barks?\n2. Symbol for gold\n3. Who purrs?\n\nAnswers\n1. Dog\n2. Au\n3. Cat",
    "short: Who barks? | =Dog",
    "short: Symbol for gold | =Au",
    "short: Who purrs? | =Cat",
  );
  expect(
    "Solve for x.\n1. 2x = 8\nAnswer: 4\n2. 12 × 12\nAnswer: 144",
    "number: Solve for x.\n2x = 8 | =4 !instruction",
    "number: 12 × 12 | =144 !instruction",
  );
  assert.deepEqual(listTexts("Estimate.\n1. 48 × 21\nAnswer: 1000"), ["Estimate.\n48 × 21"]);
});

test("a heading does not join the question or the key above it in silence", () => {
  const text = "1. Name a bird\n@\n2. Who purrs?\n\nAnswers\n1. Hen\n2. Cat";
  for (const line of ["Mammals", "\nMammals", "\nNow to the mammals.", "\nNow to the mammals.\n"])
    assert.deepEqual(readDoubts(text.replace("@", line)), ["joinedLine", ""], line);
  for (const line of ["that lays our eggs", "\nWhich lays our eggs?"])
    assert.deepEqual(readDoubts(text.replace("@", line)), ["", ""], line);
  for (const [one, two] of [
    ["Section A", "Section B"],
    ["Osa yksi", "Osa kaksi"],
  ])
    expect(
      `## ${one}\n1. Who barks?\n2. Who crows?\n## ${two}\n1. Who purrs?\n\nAnswers\n${one}\n1. Dog\n2. Cock\n${two}\n1. Cat`,
      "short: Who barks? | =Dog",
      "short: Who crows? | =Cock",
      "short: Who purrs? | =Cat",
    );
});

test("the last option keeps its second line, or the question is flagged", () => {
  const full = "It pumps blood through the whole body and to";
  const write = (first: string, below: string) =>
    `1. Why?\na) ${first}\nb) ${full}\n${below}\nAnswer: a`;
  expect(write("No", "the lungs"), `Why? | +No | ${full}\nthe lungs`);
  expect(write(`${full}\nRome`, "Paris"), `Why? | +${full}\nRome | ${full}\nParis`);
  expect(write("No", "Paris"), `Why? | +No | ${full} !leftLine`);
  expect("1. Who?\na) Cat\n*b) Dog\nCow", "Who? | Cat | +Dog !leftLine");
  for (const below of ["(2 marks)", "Part B", "\nBirds"])
    expect(`1. Who?\na) Cat\n*b) Dog\n${below}`, "Who? | Cat | +Dog");
});

test("a list with dashes is no feedback, also where a star marks options", () => {
  expect(
    "1. Match the moons:\n- Titan -> Saturn\n- Io -> Jupiter\n\n2. Who?\n- Try again.\na) Cat\n*b) Dog",
    "matching: Match the moons: | Titan>Saturn | Io>Jupiter",
    "Who? | Cat | +Dog",
  );
});

test("a number to round is no round of a quiz", () => {
  for (const head of ["## ", ""])
    for (const task of ["Round 2.46 to one decimal place.", "Round 47 (to the nearest ten)."])
      assert.deepEqual(
        readSummaries(`# Sums\n\n${head}${task}\nAnswer: 5\n\n${head}Which city?\nAnswer: Lima`),
        [`number: ${task} | =5`, "short: Which city? | =Lima"],
      );
  assert.equal(read("## Round 2.46 to a tenth.\n- 2.4\n- [x] 2.5").questions.length, 1);
});

test("a question between two that need the instruction is asked about too", () => {
  const text =
    "Translate into French.\n1. the dog\nAnswer: le chien\n2. How are you?\nAnswer: Ça va\n3. the cat\nAnswer: le chat";
  assert.deepEqual(readDoubts(text), ["#instructions", "#instructions", "#instructions"]);
});

test("an underlined digit gets no stars in a document with headings", () => {
  const number = run("1. Which is in 4") + run("5", '<w:u w:val="single"/>') + run("6?");
  const file = docx([paragraph("## Digits"), paragraph(number), paragraph("Answer: 50")]);
  assert.deepEqual(readSummaries(file), ["number: Which is in 456? | =50 !unsureFormat"]);
});
