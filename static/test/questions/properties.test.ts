/** Seeded: an export is read back unchanged, and damaged files give a report. */

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { unzipSync } from "fflate";
import Papa from "papaparse";

import { WRITERS } from "../../src/questions/export/writers";
import { type Draft, KINDS, LIMITS, TOLERATED } from "../../src/questions/model";
import { readFiles } from "../../src/questions/read";
import { bytesOf, codes, read, seeded, zip } from "./support";

declare const FTWEB_ROOT: string;

const ROUNDS = Number(process.env["FTWEB_INPUTS"] ?? 300);

/** What some format or reader gives a meaning. */
const PIECES = [
  ..."\n \n \t  #*-+=~{}:\\|,;\"'`$%_<>[]()@&/".split(""),
  "Dog",
  "é",
  "كلب",
  "犬",
  "🐕",
  "[x] ",
  "[ ] ",
  "- ",
  "## ",
  "1. ",
  "a) ",
  "**",
  "```",
  "\\n",
  "::",
  "//",
  "->",
  "%50%",
  "Answer: B",
  "Answer key",
  "time: 20",
  "kind: cloud",
  "marking: weight=2",
  " (correct)",
  " ✓",
  "<!-- as typed -->",
  "<!--",
  "![a](b.png)",
  "[picture 1]: data:x",
  "[html]",
  "&lt;",
  "=1+1",
  "1/2",
  "007",
  "TRUE",
  "$x^2$",
  "// ftweb: ",
  "$CATEGORY: ",
  "Question,Answer",
  "> ",
];

const NUMBERS = ["-3", "6e23", "9.81±0.05", "0", "1.234"];

function lessonOf(seed: number): { title: string; drafts: Draft[] } {
  const random = seeded(seed * 7_919);
  /** A text as the server stores it. */
  function text(lines = true): string {
    const typed = Array.from({ length: 1 + random(6) }, () => PIECES[random(PIECES.length)]).join(
      "",
    );
    const kept = typed
      .split("\n")
      .map((line) => line.trimEnd())
      .join(lines ? "\n" : " ")
      .replace(/^\n+/, "")
      .trimEnd();
    return (kept.includes("\n") ? kept : kept.replace(/\s+/g, " ").trim()) || text(lines);
  }
  function distinct(count: number, lines = true): string[] {
    const texts = new Set<string>();
    while (texts.size < count) texts.add(text(lines));
    return [...texts];
  }
  const hideSome = (answers: string[]): string[] =>
    answers.map((one) => (random(3) === 0 ? TOLERATED + one : one));
  function drawTypedKey(kind: Draft["kind"]): Partial<Draft> {
    return {
      ...(kind === "short" && { accepted: hideSome(distinct(1 + random(3), false)) }),
      ...(kind === "short" && random(2) === 0 && { strict: true }),
      ...(kind === "number" &&
        random(4) > 0 && { accepted: hideSome(NUMBERS.slice(random(NUMBERS.length))) }),
      ...(kind === "number" &&
        random(2) === 0 && { unit: ["m/s²", "%", "° C", "€", "10³ t"][random(5)] }),
    };
  }
  const drafts = Array.from({ length: 1 + random(6) }, (): Draft => {
    const kind = KINDS[random(2) ? random(2) : random(KINDS.length)] ?? "text";
    const choice = kind === "single" || kind === "multiple";
    const count =
      kind === "rating"
        ? ([0, 2, 5][random(3)] ?? 0)
        : choice || /^(ranking|matching|ordering)$/.test(kind)
          ? 2 + random(random(9) ? 3 : 19)
          : 0;
    const texts = distinct(count);
    if (kind === "ordering" && count > 2 && seed % 2) texts[count - 1] = texts[0] ?? "";
    const matches = distinct(kind === "matching" ? Math.min(20, count + random(3)) : 0);
    return {
      kind,
      question: text(),
      options: Array.from(texts, (one, at) => ({
        text: one,
        right: choice && random(3) === 0,
        ...(kind === "matching" && { match: matches[at > 1 && random(4) === 0 ? 0 : at] }),
      })),
      ...(matches.length > count && { distractors: matches.slice(count) }),
      ...drawTypedKey(kind),
      ...(kind !== "slide" && random(3) === 0 && { explanation: text() }),
      ...((choice || kind === "ranking") && random(4) === 0 && { shuffled: true }),
      ...(kind !== "slide" && random(3) === 0 && { seconds: 5 + random(3_596) }),
      ...(choice && random(3) === 0 && { weight: [0, 0.5, 2, 10][random(4)] }),
      ...(/^(multiple|matching|ordering)$/.test(kind) && random(2) === 0 && { partial: true }),
      ...(random(4) === 0 && {
        picture: {
          alt: text(false),
          source: `data:image/jpeg;base64,${"+/Ab".repeat(random(20) ? 1 : 20_000)}`,
        },
      }),
    };
  });
  return { title: text(false), drafts };
}

for (const [format, write] of Object.entries(WRITERS)) {
  test(`an export as ${format} is read back unchanged`, () => {
    for (let seed = 1; seed <= ROUNDS; seed++) {
      const lesson = lessonOf(seed);
      const text = write(lesson.title, lesson.drafts);
      const report = read(seed % 2 ? text : text.replace(/\r?\n/g, "\r\n"));
      const message = `seed ${seed}:\n${text.slice(0, 1_000)}`;
      assert.deepEqual(
        { title: report.title, drafts: report.questions.map(({ draft }) => draft) },
        lesson,
        message,
      );
      assert.deepEqual(codes(report), [], message);
    }
  });
}

test("in GIFT, an answer that students are not shown is fully right, and has no prefix", () => {
  const text = WRITERS.gift("Keys", [
    { kind: "short", question: "Which?", options: [], accepted: ["Oak", "~~ Oke"] },
    { kind: "number", question: "How far?", options: [], accepted: ["5", "~~ 6±0.5"] },
  ]);
  assert.deepEqual(text.match(/\t.*/g), ["\t=Oak", "\t=%100%Oke", "\t=5", "\t=%100%6:0.5"]);
  assert.deepEqual(
    read(text.replace(/^\/\/.*/gm, "")).questions.map(({ draft }) => draft.accepted),
    [
      ["Oak", "Oke"],
      ["5", "6±0.5"],
    ],
  );
});

test("no cell of our CSV is a formula, a date or too long for a spreadsheet", () => {
  for (let seed = 1; seed <= ROUNDS; seed++) {
    const { title, drafts } = lessonOf(seed);
    for (const cell of Papa.parse<string[]>(WRITERS.csv(title, drafts), {
      delimiter: ",",
    }).data.flat()) {
      assert.ok(cell.length < 32_767 && !/^\s*[-=+@]|^(1\/2|007|TRUE)$/.test(cell), cell);
    }
  }
});

function damage(bytes: Uint8Array, random: (below: number) => number): Uint8Array {
  const [from, length] = [random(bytes.length + 1), random(20)];
  const inserted = [
    new Uint8Array(),
    Uint8Array.from({ length }, () => random(256)),
    bytesOf((PIECES[random(PIECES.length)] ?? "").repeat(random(9) ? 1 : 3_000)),
    bytes.subarray(random(bytes.length)),
  ][random(4)];
  return Buffer.concat([
    bytes.subarray(0, from),
    inserted ?? bytes,
    bytes.subarray(random(8) ? from + random(2) * length : bytes.length),
  ]);
}

test("a damaged file gives a report, with questions that the app accepts", () => {
  const folder = join(FTWEB_ROOT, "tests", "vectors", "lessons");
  const { title, drafts } = lessonOf(3);
  const formats = readdirSync(folder).map((name) => readFileSync(join(folder, name)));
  const samples = [
    ...formats,
    ...Object.values(WRITERS).map((write) => bytesOf(write(title, drafts))),
  ];
  for (let seed = 1; seed <= ROUNDS * 5; seed++) {
    const random = seeded(seed * 7_919);
    let bytes: Uint8Array = samples[seed % samples.length] ?? new Uint8Array();
    const packed = bytes[0] === 0x50 && bytes[1] === 0x4b;
    if (packed && random(2))
      bytes = zip(
        Object.fromEntries(
          Object.entries(unzipSync(bytes)).map(([name, part]) => [
            name,
            random(3) ? part : damage(part, random),
          ]),
        ),
      );
    else for (let times = 1 + random(3); times > 0; times--) bytes = damage(bytes, random);
    const reports = readFiles([{ name: "file", bytes }]);
    assert.ok(reports.length > 0, `seed ${seed}`);
    for (const report of reports) {
      assert.ok(report.questions.length + report.notes.length > 0, `seed ${seed}`);
      // "damaged" also stands for an error that a reader did not expect.
      assert.ok(packed || !codes(report).includes("damaged"), `seed ${seed}: damaged`);
      for (const { draft } of report.questions) {
        const texts = draft.options.map(({ text }) => text);
        assert.ok(
          draft.question.trim() && Array.from(draft.question).length <= LIMITS.questionChars,
          `seed ${seed}`,
        );
        assert.ok(
          texts.every((text) => text.trim() && Array.from(text).length <= LIMITS.optionChars),
          `seed ${seed}`,
        );
        assert.ok(
          !/^(single|multiple|ranking)$/.test(draft.kind) ||
            new Set(texts).size >= Math.max(2, texts.length),
          `seed ${seed}`,
        );
      }
    }
  }
});
