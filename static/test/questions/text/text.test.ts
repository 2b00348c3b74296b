/** Quizzes in Markdown and plain text, as people write them. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { brief, codes, read } from "../support";

const BARKS = "Which barks? | Cat | +Dog | Cow";
const MOOS = "Which moos? | +Cow | Hen";

function expect(text: string, questions: string[], reported?: string[]): void {
  const report = read(text);
  assert.deepEqual(brief(report), questions, text);
  if (reported) assert.deepEqual(codes(report), reported, text);
}

/** The same options under a heading, in ftweb's own layout, and under a number. */
function withOption(option: string, after = ""): string[] {
  return [
    `# Pets\n\n## Which barks?\n- Cat\n- ${option}\n- Cow\n${after}`,
    `### Which barks?\n\n* Cat\n* ${option}\n* Cow\n${after}`,
    `1. Which barks?\n   a) Cat\n   b) ${option}\n   c) Cow\n${after}`,
    `Which barks?\nA. Cat\nB. ${option}\nC. Cow\n${after}`,
  ];
}

test("a tick is understood wherever it stands", () => {
  const ticks = [
    "[X] Dog",
    "[✓] Dog",
    "[✔️] Dog",
    "[+] Dog",
    "[correct] Dog",
    "☑ Dog",
    "✅ Dog",
    "Dog ✓",
    "Dog :white_check_mark:",
    "Dog ✔️",
    "Dog [x]",
    "Dog (correct)",
    "Dog (Correct answer)",
    "Dog **(correct)**",
    "Dog <-- correct",
    "Dog ←",
    "Dog - correct",
    "Dog (richtig)",
    "Dog (bonne réponse)",
    "Dog (correcta)",
    "Dog // correct: it does",
    "(correct) Dog",
    "Dog ✅ (Correct)",
    "Dog <!-- correct -->",
  ];
  for (const text of ticks.flatMap((tick) => withOption(tick))) expect(text, [BARKS], []);
});

test("emphasis is a guess, which is flagged", () => {
  const marks = [
    "**Dog**",
    "__Dog__",
    "*Dog*",
    "*Dog",
    "Dog*",
    "Dog *",
    "Dog (*)",
    "<b>Dog</b>",
    "<u>Dog</u>",
    "==Dog==",
    "(x) Dog",
    "Dog (right)",
    "Dog [TRUE]",
    "Dog <- answer",
    "Dog ⭐",
    "Dog ✓ because it does",
    "**Dog** (it does)",
  ];
  for (const text of marks.flatMap((mark) => withOption(mark)))
    expect(text, [BARKS], ["guessedMark"]);
  for (const option of ["**b) Dog**", "**b)** Dog"])
    expect(`1. Which barks?\na) Cat\n${option}\nc) Cow`, [BARKS], ["guessedMark"]);
  expect("## Which barks?\n- Cat\n+ Dog\n- Cow", [BARKS], ["guessedMark"]);
  for (const text of withOption("[x] **Dog**")) expect(text, [BARKS], ["unmarked"]);
});

test("an answer line names a letter, a number or a text", () => {
  const lines = [
    "Answer: B",
    "ANSWER:b",
    "**Answer:** B",
    "**Answer: B) Dog**",
    "Answer: 2",
    "Ans. B",
    "Correct answer: dog",
    "Correct: (b)",
    "The correct answer is B.",
    "Answer - B",
    "> Answer: B",
    "✅ Answer: B. Dog",
    "Answer: B (Dog)",
    "Answer: Option B",
    "Answer: B. They do.",
    "Answer:\nB",
    "#### Answer\n\nDog",
    "(Answer: B)",
    "Lösung: B",
    "Réponse : B",
    "Respuesta correcta: b",
    "الإجابة: B",
    "Key: B",
    "Right: Dog",
    "<!-- answer: B -->",
    "<details><summary>Answer</summary>B</details>",
    "<details>\n<summary><b>Answer</b></summary>\n<p>\n\n#### Answer: B\n\n- They do.\n\n</p>\n</details>",
  ];
  for (const line of lines)
    for (const gap of ["", "\n"])
      for (const text of withOption("Dog", gap + line)) expect(text, [BARKS]);
  for (const line of ["Answer: A, B", "Answers: a and b", "Answer: AB", "Answer: Cat; Dog"]) {
    for (const text of withOption("Dog", line))
      expect(text, ["Which barks? | +Cat | +Dog | Cow"], []);
  }
});

test("an unclear mark makes nothing right, and is removed and flagged", () => {
  const texts = [
    ...["[?] Dog", "[o] Dog"].flatMap((mark) => withOption(mark)),
    ...["Answer: E", "Answer: Wolf"].flatMap((line) => withOption("Dog", line)),
    ...withOption("[x] Dog", "Answer: A"),
    "## Which barks?\n- [ ] Cat\n- [yes] Dog\n- [ ] Cow",
    "## Which barks?\n- **Cat**\n- Dog*\n- Cow",
  ];
  for (const text of texts) expect(text, ["Which barks? | Cat | Dog | Cow"], ["unclearMark"]);
});

test("text that only looks like a mark stays", () => {
  expect(
    "## Type?\n- int\n- int*\n- [1]\n- [a] or [b]\n- []",
    ["Type? | int | int* | [1] | [a] or [b] | []"],
    [],
  );
  expect(
    "## Where?\n- Top - left\n- Top - right\n- √2\n- -3",
    ["Where? | Top - left | Top - right | √2 | -3"],
    [],
  );
  expect(
    "## Is it?\n- Correct\n- Incorrect\n- Time: a river",
    ["Is it? | Correct | Incorrect | Time: a river"],
    [],
  );
  expect("Which?\nA. B\nB. A\nANSWER: A", ["Which? | +B | A"], []);
  expect("Sum?\nA. 2\nB. 1\nANSWER: 1", ["Sum? | 2 | +1"], []);
  expect(
    "A. Lincoln was born in?\nA. 1809\nB. 1909\nANSWER: A",
    ["A. Lincoln was born in? | +1809 | 1909"],
    [],
  );
});

test("questions are found in many layouts", () => {
  const layouts = [
    "Which barks?\nA. Cat\nB. Dog\nC. Cow\nANSWER: B\nWhich moos?\nA. Cow\nB. Hen\nANSWER: A",
    "Pets\n\nWhich barks?\n\nA) Cat\n\nB) Dog\n\nC) Cow\n\nANSWER: B\n\nWhich moos?\n\nA) Cow\n\nB) Hen\n\nANSWER: A",
    "Q1: Which barks?\n(a) Cat\n*(b) Dog\n(c) Cow\nQ2: Which moos?\n*(a) Cow\n(b) Hen",
    "**Question 1**\nWhich barks?\nA. Cat\nB. Dog ✓\nC. Cow\n\n**Question 2**\nWhich moos?\nA. Cow ✓\nB. Hen",
    "**1. Which barks?**\n- A) Cat\n- B) Dog\n- C) Cow\n\n**Answer:** B\n\n---\n\n**2. Which moos?**\n- A) Cow\n- B) Hen\n\n**Answer:** A",
    "## Pets\n\nWhich barks?\n- Cat\n- [x] Dog\n- Cow\n\nWhich moos?\n- [x] Cow\n- Hen",
    "1. Which barks?\n   1. Cat\n   2. Dog\n   3. Cow\n   Answer: 2\n2. Which moos?\n   1. Cow\n   2. Hen\n   Answer: 1",
    "Which barks?\n1) Cat\n2) Dog\n3) Cow\nAnswer: 2\n\nWhich moos?\n1) Cow\n2) Hen\nAnswer: 1",
    "1. Which barks? a) Cat b) Dog c) Cow\nAnswer: b\n2. Which moos?\nA. Cow\tB. Hen\nAnswer: A",
    "Which barks?\nCat\nDog\nCow\nAnswer: Dog\n\nWhich moos?\nCow\nHen\nAnswer: Cow",
    "1. Which barks?\nCat\n*Dog\nCow\n\n2. Which moos?\n*Cow\nHen",
    "---\ntitle: Pets\nshuffle: true\n---\nWhich barks?\n---\n- ( ) Cat\n- (x) Dog\n- ( ) Cow\n<!-- one\nmore -->\n## Which moos?\nOptions:\n- [x] Cow\n- [ ] Hen",
    "Quiz title: Pets\nPoints: 2\n1. Which barks?\n... Think.\n+ Good.\n- It is the dog.\na) Cat\n... No.\n*b) Dog\n... Yes.\nc) Cow\n\n1. Which moos?\n*a) Cow\nb) Hen",
    "- Which barks?\n  - Cat\n  - [x] Dog\n  - Cow\n- Which moos?\n  - [x] Cow\n  - Hen",
    "١. Which barks?\nأ) Cat\nب) Dog\nج) Cow\nالإجابة: ب\n٢. Which moos?\nأ) Cow\nب) Hen\nالإجابة: أ",
  ];
  for (const text of layouts) {
    for (const saved of [
      text,
      `\uFEFF${text.replaceAll("\n", "\r\n")}\r\n`,
      text.replaceAll("\n", "  \r"),
    ])
      expect(saved, [BARKS, MOOS]);
  }
});

test("an answer may share a line, or have a letter of its own", () => {
  const texts = [
    "1. Which barks? (Answer: B)\na) Cat\nb) Dog\nc) Cow",
    "# Pets\n\n## Which barks? (Answer: B)\n- Cat\n- Dog\n- Cow",
    "Which barks?\na) Cat\nb) Dog\nc) Cow  Answer: b",
    "Which barks?\na) Cat\nb) Dog\nc) Cow\nd) Answer: b",
  ];
  for (const text of texts) expect(text, [BARKS], []);
  expect("1. Which barks? (B)\nA. Cat\nB. Dog\nC. Cow", [BARKS], ["guessedMark"]);
  expect(
    "1. Pick the right answer: a dog\na) barks\nb) moos",
    ["Pick the right answer: a dog | barks | moos"],
    [],
  );
  expect("Why?\nHow so?", ["Why?", "How so?"], []);
});

test("rarer layouts", () => {
  expect("## Which barks?\n- Cat (false)\n- Dog (true)\n- Cow (false)", [BARKS], []);
  expect("## Which barks?\n- ~~Cat~~\n- Dog\n- ~~Cow~~", [BARKS], []);
  expect("1. Which barks?\n(i) Cat\n(ii) Dog\n(iii) Cow\nAnswer: (ii)", [BARKS], []);
  expect("Q: Which moos?\nOption A: Cow\nOption B: Hen\nCorrect: A", [MOOS], []);
  expect(
    "Q: Who?\nA: SECRET\n\nQ: Cats bark. (T/F)",
    ["Who?", "Cats bark. (T/F) | True | False"],
    ["noAnswer"],
  );
});

test("an answer key at the end is applied, and is no question", () => {
  const quiz = "1. Which barks?\na) Cat\nb) Dog\nc) Cow\n\n2. Which moos?\na) Cow\nb) Hen\n\n";
  const keys = [
    "Answer key\n1. B\n2. A",
    "## Answers\n\n1. b) Dog\n2. a) Cow",
    "**Answers:**\n1-B, 2-A",
    "Answers: 1. B 2. A",
    "1. B\n2. A",
    "Lösungen\n2. Cow\n1. Dog",
    "Answer Key:\n| Question | Answer |\n|---|---|\n| 1 | B |\n| 2 | A |",
    "Solutions\n1. **B** - Dogs bark.\n   They do.\n2. **A** - Cows moo.",
  ];
  for (const key of keys) expect(quiz + key, [BARKS, MOOS]);
});

test("feedback never becomes a question's text or an option", () => {
  const remarks = [
    "Explanation: SECRET",
    "**Explanation:**\n\nSECRET\n\n- SECRET\n- SECRET",
    "> SECRET",
    "SECRET.",
    "\nSECRET.",
    "  - SECRET",
    "- Feedback: SECRET",
    "[reference](SECRET)",
    "\n```\nSECRET\n```",
    "### Explanation\nSECRET",
    "Rationale: SECRET\nSECRET",
  ];
  for (const remark of remarks) {
    for (const [first, second] of [
      ["## ", "## "],
      ["1. ", "2. "],
      ["", ""],
    ]) {
      const text = `${first}Which barks?\n- Cat\n- [x] Dog\n- Cow\n${remark}\n\n${second}Which moos?\n- [x] Cow\n- Hen\n${remark}`;
      expect(text, [BARKS, MOOS]);
      const report = read(text);
      assert.ok(
        codes(report).length > 0 ||
          report.questions.every(({ draft }) => draft.explanation?.includes("SECRET")),
        text,
      );
    }
  }
  expect("## Which barks?\nHint: SECRET\n- Cat\n  > SECRET\n- [x] Dog\n  Correct! SECRET\n- Cow", [
    BARKS,
  ]);
  expect("1) Which moos?\n~ SECRET\n@ SECRET\n*a. Cow\nb. Hen\n\nType: F\n2) Who?\na. SECRET", [
    MOOS,
    "Who?",
  ]);
  expect("## Which barks?\nAnswer: Dog\n- Cat\n- Dog\n- Cow", [BARKS], []);
  expect("1. Why?\nAnswer: SECRET\nSECRET\n2. How? (Answer: SECRET)\n3. Dogs bark.\nAnswer: true", [
    "Why?",
    "How?",
    "Dogs bark. | +True | False",
  ]);
  expect(
    "1. Who?\n* SECRET\n\n2. Sum?\n= 5\n\n3. Which moos?\n*a) Cow\nb) Hen",
    ["Who?", "Sum?", MOOS],
    [],
  );
});

test("options may be code or lists, and long ones move into the question", () => {
  expect(
    "#### Q1. Which?\n\n- [ ] A\n\n```py\nif a:\n    b\n```\n\n- [x] B\n\n```py\nc\n```\n\n```\nSECRET\n```",
    ["Which? | ```py\nif a:\n    b\n``` | +```py\nc\n```"],
  );
  expect(
    "#### Q1. Which?\n- [x] A\n\n1. Up\n2. Down\n\n- [ ] B\n\n1. Down\n2. Up",
    ["Which? | +1. Up\n2. Down | 1. Down\n2. Up"],
    [],
  );
  const long = "very ".repeat(70).trim();
  expect(
    `## Which?\n- short\n- [x] ${long}`,
    [`Which?\n**A** short\n**B** ${long} | A | +B`],
    ["lettered"],
  );
  expect("## Which?\n```\nx = 1\n- [ ] a\n- [x] b", ["Which?\n```\nx = 1\n``` | a | +b"]);
});

test("a text looks as it did in its file", () => {
  expect("Is *a* or `b` 2*3*4, $x^2$?\nA. \\(y\\)\nB. <b>\nANSWER: A", [
    "Is \\*a\\* or \\`b\\` 2\\*3\\*4, $x^2$? | +$y$ | <b>",
  ]);
  expect(
    "### Is _a_ [b](http://b) &lt; H<sub>2</sub>O, $a_1 b_2$ or ___?\n- `_c_` __init__\n- List<String> <b>",
    ["Is *a* b < H₂O, $a_1 b_2$ or ___? | `_c_` __init__ | List<String> <b>"],
  );
  expect("1. What is printed?\nfor i in x:\n    print(i)\na) 1\n*b) 2", [
    "What is printed?\nfor i in x:\n    print(i) | 1 | +2",
  ]);
});

test("what cannot be used is named with its line, and the rest is kept", () => {
  const report = read(
    "## Fine?\n\n## Too few\n- one\n\n## Why?\nkind: poem\ntime: soon\n\n## Same\n- a\n- [x] a\n- b",
  );
  assert.deepEqual(brief(report), ["Fine?", "Why?", "Same | +a | b"]);
  const notes = [...report.notes, ...report.questions.flatMap((one) => one.notes)];
  assert.deepEqual(
    notes.map(({ line, code }) => `${line} ${code}`),
    ["3 fewOptions", "7 badKind", "8 badTime", "10 sameOptions"],
  );
  expect(
    "1. Which moos?\n*a) Cow\nb) Hen\n2. Or?\na) x\nb) y",
    [MOOS, "Or? | x | y"],
    ["noAnswer"],
  );
});

test("the loose syntax and the exports of ftweb 1.0 are read as they were", () => {
  const loose = read(
    "# Café\n\n    ##Primes?\n    Time: 20 s\n    ![A [big] sieve](data:image/png;base64,AA)\n    * [X] 2\n    2. [ ] [x] 4\n    - [x]7\n    ## One word\n    Kind : Cloud\n",
  );
  assert.deepEqual(
    [loose.title, ...brief(loose)],
    ["Café", "Primes? | +2 | [x] 4 | +7", "One word"],
  );
  const [first, second] = loose.questions.map(({ draft }) => draft);
  assert.deepEqual(
    [first?.seconds, first?.picture?.alt, second?.kind],
    [20, "A [big] sieve", "cloud"],
  );
  const exported =
    "# Old\n\n## Part one\n\n## 2. Is _a_ <b>b</b> {=c}?\n- [ ] [x] d\n- [x] A. e*\n- B. f\n\n## Answer: yes?\n- [ ] [1]\n- [ ] [x] 2\n";
  expect(
    exported,
    ["Part one", "2. Is _a_ <b>b</b> {=c}? | [x] d | +A. e* | B. f", "Answer: yes? | [1] | [x] 2"],
    ["markupShown"],
  );
});

test("a question's marking is read in any layout, and a wrong one is flagged", () => {
  for (const text of withOption("[x] Dog", "marking: weight=0,5")) {
    expect(text, [BARKS], []);
    assert.equal(read(text).questions[0]?.draft.weight, 0.5);
  }
  for (const marking of ["weight=11", "weight=", "weight=-1", "partial"]) {
    for (const text of withOption("[x] Dog", `marking: ${marking}`))
      expect(text, [BARKS], ["badMarking"]);
  }
});
