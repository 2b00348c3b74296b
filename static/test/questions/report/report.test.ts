/** Each line's fate, and the flags on the result. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { createQuestion } from "../../../src/questions/model";
import { buildReport } from "../../../src/questions/report/assemble";
import { listFlags } from "../summaries";
import { codes, read } from "../support";

declare const FTWEB_ROOT: string;

const expect = (text: string, ...flags: string[]): void =>
  assert.deepEqual(
    read(text).questions.map((one) => listFlags(one).join()),
    flags,
    text,
  );

test("each line has a fate, and what is left out has its true count", () => {
  const report = read(
    "# Pets\n\n1. Who?\ntime: 20\na) Cat\nb) Dog\nAnswer: b\n\nSee me\nlater\n\n2. And?\na) Cow",
  );
  assert.equal(
    report.source.map(({ fate, owner = "" }) => `${fate}${owner}`).join(" "),
    "frame question3 question3 question3 question3 key3 unused unused skipped12 skipped12",
  );
  assert.deepEqual(
    report.notes.map(({ code, line, lines = 1 }) => `${line} ${code} ${lines}`),
    ["12 fewOptions 2", "9 ignored 1", "10 ignored 1"],
  );
});

test("a reader's claim to a line is tested", () => {
  const source = ["Why is the sky", "blue?", "Name the largest ocean."].map((text, at) => ({
    line: at + 1,
    text,
  }));
  const claim = createQuestion(1, { question: "Why is the sky blue?", used: [1, 2, 3] });
  const report = buildReport(
    { format: "text", title: "", found: [claim], notes: [], source, frame: [] },
    "file",
    () => undefined,
  );
  assert.deepEqual(
    report.source.map(({ fate }) => fate),
    ["question", "question", "unused"],
  );
});

test("what gives the answer away is flagged in a language that no reader knows", () => {
  expect("1. Kuka?\n✓ Kissa\n✓ Koira", "allRight");
  for (const text of [
    "Jää kelluu. (Tosi)",
    "Kuka? Koira",
    "Kuka? Se on koira.",
    "Kuka?\nVastaus: koira",
    "Kuka? (Koira)\na) Kissa\n*b) Koira",
  ])
    expect(`1. ${text}`, "telling");
  for (const option of ["Koira ★★", "[x] Koira 🎯", "~Koira", "[x] Iso **koira**"])
    expect(`1. Kuka?\na) Kissa\nb) ${option}`, "oddOption");
  expect(
    "## Kuka?\n- Kissa\n- Koira (oikein)\n## Ja?\n- Lehmä (oikein)\n- Kana",
    "oddOption,noKey",
    "oddOption,noKey",
  );
});

const quiz = (numbers: number[], mark: string): string =>
  numbers.map((number) => `${number}. Which?\na) ${number}0\n${mark}b) x\nc) y\nd) z\n`).join("\n");

test("what is wrong with a whole quiz flags its questions", () => {
  expect(quiz([1, 2, 4, 1], "*"), "", "", "gap", "");
  expect(quiz([1, 2, 2, 4], "*"), "", "", "", "");
  expect("1. Which?\na) x\n*c) y\nd) z", "letterGap");
  expect(quiz([1, 2], ""), "noKey", "noKey");
  expect(quiz([1, 2, 3, 4, 5], "*"), ...Array.from({ length: 5 }, () => "samePlace"));
});

test("clean lessons and polls have no flags", () => {
  assert.deepEqual(codes(read(readFileSync(join(FTWEB_ROOT, "examples", "solar-system.md")))), []);
  expect("Where to?\n- Zoo\n- Lake\n\nWhen?\n- May\n- June", "", "");
  expect(
    "1. The pace?\na) Good\nb) Fair\nc) Poor\n2. The room?\na) Good\nb) Fair\nc) Poor\n3. Why? (2 lines)",
    "",
    "",
    "",
  );
  expect("1. Is f(a) a cat or a dog? (Choose one)\n*a) cat\nb) dog", "");
});
