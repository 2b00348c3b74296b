/** What counts for a key that students type: all of it as written, and the right parts of it. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { foldAnswer } from "../../../src/answers/fold";
import { readNumber } from "../../../src/answers/numbers";
import type { Checked, Draft } from "../../../src/questions/model";
import { listFlags, readSummaries } from "../summaries";
import { docx, paragraph, read } from "../support";

/** Reads one key from an answer line, an answer key, a Word file and a table. */
function readEverywhere(key: string, question = "What is it?"): Checked[] {
  return [
    `1. ${question}\nAnswer: ${key}`,
    `## ${question}\n\n**Answer:** ${key}`,
    `1. ${question}\n\n2. Who?\n\nAnswers\n1. ${key}\n2. Ada`,
    docx([paragraph(`1. ${question}`), paragraph(`Lösung: ${key}`)]),
    `Question,Answer\n"${question}","${key.replaceAll('"', '""')}"`,
  ].map((file) => read(file).questions[0] ?? assert.fail(key));
}

function counts({ kind, accepted = [], unit = "" }: Draft, typed: string): boolean {
  if (kind === "number")
    return readNumber(typed, { unit }).some((one) => accepted.map(Number).includes(one));
  return accepted.some((one) => foldAnswer(one.replace(/^~~ /, "")) === foldAnswer(typed));
}

/** A key, what counts beside it, and what does not. */
type Case = [key: string, right: string[], wrong?: string[], question?: string];

function expect(cases: Case[], flags: string[], asWritten = true): void {
  for (const [key, right, wrong = [], question] of cases)
    for (const one of readEverywhere(key, question)) {
      const all = [...(asWritten ? [key] : []), ...right, ...wrong];
      assert.deepEqual(
        [key, all.filter((typed) => counts(one.draft, typed)), listFlags(one)],
        [key, all.slice(0, all.length - wrong.length), flags],
      );
    }
}

test("a key that only looks divisible stays whole", () => {
  expect(
    [
      ["iron (II)", ["iron(II)"], ["iron"]],
      ["iron (III) oxide", [], ["iron oxide"]],
      ["NaCl (aq)", [], ["NaCl"]],
      ["2 (x + 1)", ["2(x+1)"], ["2"]],
      ["f(x)", [], ["f"]],
      ["m / s", ["m/s"], ["m", "s"]],
      ["km/h", [], ["km"]],
      ["TCP/IP", [], ["TCP"]],
      ["a - b", ["a-b"], ["a"]],
      ["2**3", [], ["23"]],
      ["%", []],
      ["8. Mai", [], ["8"]],
      ["H₂O", ["H2O"]],
      ["1914–1918", ["1914-1918"], ["1914"]],
    ],
    [],
  );
  expect([["fight or flight", [], ["fight", "flight"]]], ["twoReadings"]);
});

test("alternatives and remarks with a second sign need no flag", () => {
  expect(
    [
      ["car / automobile", ["car", "automobile"]],
      ["Sun | Sol", ["Sun", "Sol"]],
      ["colour/color", ["colour", "color"]],
      ["grey or gray", ["grey", "gray"]],
      ["Everest or Mount Everest", ["Everest", "Mount Everest"]],
      ["7 or seven", ["7", "seven"]],
      ["sieben (7)", ["7", "sieben"]],
      ["either neon or argon", ["neon", "argon"]],
      ["neon OR argon", ["neon", "argon"]],
      ["neon or argon", ["neon", "argon"], [], "Name one noble gas"],
      ["car (or automobile)", ["car", "automobile"]],
      ["Auto (auch: Wagen)", ["Auto", "Wagen"]],
      ["deoxyribonucleic acid (DNA)", ["DNA", "deoxyribonucleic acid"]],
      ["Paris (the capital since 987)", ["Paris"], ["the capital since 987"]],
      ["Paris (not Lyon or Nice)", ["Paris"], ["Lyon", "Nice"]],
      ["Paris – it is on the Seine", ["Paris"]],
      ["5 kg (since 2 + 3 = 5)", ["5 kg", "5"], ["2"]],
      ["(the) Sun", ["Sun", "the Sun"], ["the"]],
      ["electron(s)", ["electron", "electrons"]],
      ["“Hamlet”", ["Hamlet", '"Hamlet"']],
      ["Paris.", ["Paris"]],
      ["New York.", ["New York"]],
      ["2x + 1.", ["2x+1"]],
      ["'Hamlet'", ["Hamlet"]],
      ["[oxygen]", ["oxygen"]],
      ["oxygen (2 marks) - leaves give it off", ["oxygen"]],
      ["carbon dioxide.", ["carbon dioxide"], [], "Leaves take up ___ by day."],
      ["about 300", ["300"]],
      ["x = 5", ["5"], [], "What is x, if 2x = 10?"],
    ],
    [],
  );
});

test("a part that may not be enough counts, and is flagged", () => {
  expect(
    [
      ["sink or swim", ["sink"]],
      ["Auto oder Wagen", ["Auto", "Wagen"]],
      ["to be or not to be", ["to be"]],
      ["5 or 6", ["5", "6"]],
      ["北京或北平", ["北京"]],
      ["input/output", ["input"]],
      ["Mercury (planet)", ["Mercury"], ["planet"]],
      ["mass / volume", ["mass"], [], "What is the formula of density?"],
      ["Austria – Hungary", [], ["Austria"]],
    ],
    ["twoReadings"],
  );
});

test("a formula is a short answer, however it is spaced", () => {
  expect(
    [
      ["x² + 2x + 1", ["x^2+2x+1"], ["x^2"]],
      ["x² - 2x - 1", ["x^2-2x-1"]],
      ["V = I × R", ["V=I*R"]],
      ["F = m a", ["F=ma", "F=m a"], ["F"]],
      ["E = ½ m v²", ["E=1/2mv^2"]],
      ["2H₂ + O₂ → 2H₂O", ["2H2+O2->2H2O"]],
      ["C + O → CO", ["C+O->CO"], ["C +"]],
      ["2 Na (s) + Cl₂ (g) → 2 NaCl (s)", ["2Na(s)+Cl2(g)->2NaCl(s)"]],
      ["(x + 1)(x - 1)", ["(x+1)(x-1)"]],
      ["a² + b² = c².", ["a^2+b^2=c^2"]],
      ["y = 2 sin x + 1", ["y=2sinx+1"]],
      ["-1 ≤ x ≤ 5", ["-1<=x<=5"]],
      ["speed = distance / time", ["speed=distance/time"], ["time"]],
      ["carbon dioxide + water → glucose + oxygen", ["carbon dioxide+water->glucose+oxygen"]],
      ["x = y - a - b", ["x=y-a-b"], [], "Rearrange y = x + a + b for x."],
    ],
    [],
  );
});

test("a worked solution or a sentence with signs stays written", () => {
  for (const key of [
    "2x = 10, so x = 5",
    "2x = 10 → x = 5",
    "v = s / t = 20 / 4 = 5 m/s",
    "3 × 4 = 12 cm²",
    "so x = 2 + y",
    "Use F = m a to find it",
    "It is a well-known fact",
    "x = 2 and y = 3",
  ])
    for (const { draft } of readEverywhere(key))
      assert.deepEqual([draft.kind, draft.explanation], ["text", key]);
});

test("a word with a second ending counts in both forms", () => {
  expect(
    [
      ["cansado/a", ["cansado", "cansada"], ["a", "cansadoa"]],
      ["amigos/as", ["amigos", "amigas"], ["as"]],
      ["profesor(a)", ["profesor", "profesora"]],
      ["cansado, -a", ["cansado", "cansada"]],
      ["estoy cansado/a", ["estoy cansado", "estoy cansada"]],
      ["étudiant(e)", ["étudiant", "étudiante"]],
      ["ami(e)s", ["amis", "amies"]],
      ["italien (ne)", ["italien", "italienne"]],
      ["heureux/-se", ["heureux", "heureuse"]],
      ["acteur/trice", ["acteur", "actrice"], ["trice"]],
      ["Lehrer/in", ["Lehrer", "Lehrerin"], ["in"]],
      ["Lehrer:innen", ["Lehrer", "Lehrerinnen"]],
      ["Kollege/-in", ["Kollege", "Kollegin"]],
      ["log(e)", [], ["log"]],
      ["type(a)", [], ["type"]],
      ["metres/s", [], ["metres"]],
    ],
    [],
  );
  expect(
    [
      ["dobry/a", []],
      ["blanc(-he)", []],
      ["el/la amigo/a", []],
    ],
    ["twoReadings"],
  );
});

test("a list to put in order needs a key or its kind", () => {
  const [command, list] = ["1. Put the words in order:", "- the\n- cat\n- saw\n- the\n- dog"];
  assert.deepEqual(readSummaries(`${command}\n${list}`), [
    "Put the words in order: | the | cat | saw | dog !sameOptions",
  ]);
  for (const line of ["kind: ordering", "Answer:"])
    assert.deepEqual(readSummaries(`${command}\n${line}\n${list}`), [
      "ordering: Put the words in order: | the | cat | saw | the | dog",
    ]);
});

/** Returns what a key accepts, and each note as its code and values. */
function describe(key: string): unknown[] {
  const [one] = readEverywhere(key);
  return [
    one?.draft.accepted,
    ...(one?.notes ?? []).map(({ code, values }) => [code, values].flat()),
  ];
}

test("students are shown the teacher's spellings, and she is told what was split or cut", () => {
  assert.deepEqual(describe("car / auto"), [
    ["car", "auto", "~~ car / auto"],
    ["keySplit", "car / auto"],
  ]);
  assert.deepEqual(describe("Paris (since 987)"), [
    ["Paris", "~~ Paris (since 987)"],
    ["keyCut", "Paris (since 987)", "Paris"],
  ]);
  assert.deepEqual(describe("neon [1 mark]"), [["neon"], ["keyCut", "neon [1 mark]", "neon"]]);
  assert.deepEqual(describe("Paris."), [["Paris"]]);
  assert.deepEqual(readSummaries("1. Where?\nmarking: strict\nAnswer: Paris."), [
    "short: Where? | =Paris | =~~ Paris.",
  ]);
});

test("a key loses its marks and its label", () => {
  const marks = [
    "[1 mark]",
    "(2 points)",
    "(2 Punkte)",
    "(2分)",
    "（2分）",
    "(1,5 pts)",
    "[2]",
    "- 1 mark",
    "(2 балла)",
    "(درجتان)",
  ];
  const labels = ["第1空:", "第一空：", "Blank 1: ", "[Gap 1] ", "Lücke 1: ", "(1) ", "(1 mark) "];
  for (const answer of ["oxygen", "7"]) {
    const keys = [...marks.map((one) => `${answer} ${one}`), ...labels.map((one) => one + answer)];
    for (const { draft } of keys.flatMap((key) => readEverywhere(key)))
      assert.deepEqual(draft.accepted, [answer]);
  }
  assert.deepEqual(
    readSummaries(
      "1. Who?\na) Cat\nb) Dog\nAnswer: B [1 mark]\n2. Ice floats.\nAnswer: True (2 points)\n3. 一个星期有____天。\n正确答案：第1空:7\n4. Who?\nAnswer: Blank 1: A Blank 2: B",
    ).slice(0, 3),
    ["Who? | Cat | +Dog", "Ice floats. | +True | False", "number: 一个星期有___天。 | =7"],
  );
  expect([["3 points", ["3"], [], "How many points is it?"]], []);
});

test("a key that names options is flagged where there are none", () => {
  for (const key of [
    "All of these",
    "None of the above",
    "Both A and B",
    "Alle oben genannten",
    "以上都对",
    "C",
    "b) Oak",
    "A, C",
  ])
    for (const one of readEverywhere(key)) assert.ok(listFlags(one).includes("noOptions"), key);
  expect(
    [
      ["below zero", []],
      ["E. coli", []],
      ["none", []],
    ],
    [],
  );
});

test("a formula is answered as a keyboard allows", () => {
  expect(
    [
      ["$H_2O$", ["H2O", "H₂O", "H_2O", "$H_2O$"]],
      ["$x^2$", ["x^2", "x²"], ["x2"]],
      ["$\\mathrm{SO}_{4}^{2-}$", ["SO₄²⁻"]],
      ["$\\frac{1}{2}$", ["1/2"]],
      ["$\\frac{x+1}{2}$", ["(x+1)/2"], ["x+1/2"]],
      ["$e^{2x}$", ["e^(2x)"]],
      ["$2\\pi r$", ["2πr"]],
      ["$\\sqrt{2}$", ["√2", "sqrt(2)"]],
      ["$6.02 \\times 10^{23}$", ["6.02e23"]],
      ["$90^\\circ$", ["90", "90°"]],
    ],
    [],
    false,
  );
  assert.deepEqual(readSummaries("1. What?\nAnswer: $\\int_0^1 f$"), ["What? | ($\\int_0^1 f$)"]);
  assert.deepEqual(readSummaries("## What?\nAnswer: `a or b`\n## And?\nAnswer: `<p>`"), [
    "short: What? | =a or b",
    "short: And? | =<p>",
  ]);
});

test("a quantity becomes a number question, and a term, a time or a span does not", () => {
  const numbers = {
    "6.02x10²³": "6.02e23",
    "6,02 · 10^23 mol⁻¹": "6.02e23 mol⁻¹",
    "1.6×10⁻¹⁹ C": "1.6e-19 C",
    "12 cm²": "12 cm²",
    "50km/h": "50 km/h",
    "5 metres": "5 metres",
    "−40 °C": "-40 °C",
    "25%": "25 %",
    "1 000 000": "1000000",
  };
  for (const [key, wanted] of Object.entries(numbers))
    for (const one of readEverywhere(key)) {
      const { accepted, unit } = one.draft;
      assert.equal([accepted, unit, ...listFlags(one)].filter(Boolean).join(" "), wanted);
      assert.ok(counts(one.draft, key), key);
    }
  const terms = [
    "3 x 4",
    "3x4",
    "2x + 1",
    "2.5x",
    "-2y",
    "2ab",
    "2πr",
    "1914–1918",
    "1/3",
    "10:30",
    "10h30",
    "1990s",
    "2³",
  ];
  for (const key of terms) {
    for (const { draft } of readEverywhere(key))
      assert.ok(draft.kind === "short" && counts(draft, key), key);
    if (!/^(1\/3|2ab|1990s)$/.test(key))
      assert.deepEqual(readSummaries(`1. What?\nkind: number\nAnswer: ${key}`), [
        "number: What? !badKey",
      ]);
  }
  expect(
    [
      ["44 BC", ["44"]],
      ["4 July", ["4"]],
    ],
    ["guessedKind"],
  );
  assert.deepEqual(readSummaries("1. What?\nAnswer: [1, 2]"), [
    "number: What? | =1.5±0.5 !twoReadings",
  ]);
});
