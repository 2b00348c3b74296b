/** The voting apps of 1.2 and 1.3 get reports that they can show and store. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { strFromU8, unzipSync } from "fflate";

import { WRITERS } from "../../src/questions/export/writers";
import { createNote, FLAGS, REFUSALS, REMARKS, SKIPS } from "../../src/questions/model";
import { toFirstRevision, toSecondRevision } from "../../src/questions/older-revisions";
import { listFlags } from "./summaries";
import { brief, codes, read } from "./support";

declare const FTWEB_ROOT: string;

function readWords(release: string): string {
  const path = "examples/voting/pages/words/presenter/en.js";
  const zip = readFileSync(join(FTWEB_ROOT, "tests", "versions", release, "release.zip"));
  return strFromU8(
    unzipSync(zip, { filter: ({ name }) => name === path })[path] ?? new Uint8Array(),
  );
}

for (const [release, convert] of [
  ["1.2-final", toFirstRevision],
  ["1.3", toSecondRevision],
] as const) {
  test(`${release} has words for each note, and each flag stays one`, () => {
    const words = readWords(release);
    for (const code of [...FLAGS, ...REMARKS, ...SKIPS, ...REFUSALS]) {
      const report = read("1. Which?\na) Ivy\n*b) Oak");
      report.questions[0]?.notes.push(createNote(code, 1));
      const older = convert(report);
      for (const one of codes(older)) assert.ok(words.includes(` read_${one}:`), code);
      assert.equal(
        older.questions.flatMap(listFlags).length,
        report.questions.flatMap(listFlags).length,
        code,
      );
    }
  });
}

test("1.3 is asked about a file's brackets in words that it has", () => {
  const { questions } = toSecondRevision(read("1. Bees carry [pollen].\n2. Ants lay [eggs]."));
  const facts = questions.flatMap(({ notes }) => notes.map(({ fact }) => fact));
  assert.deepEqual(facts, ["layout", "layout"]);
  assert.ok(readWords("1.3").includes(" fact_layout:"));
});

test("1.3 gets a fraction as a decimal, and no refused answer", () => {
  const text = WRITERS.md("Sums", [
    { kind: "number", question: "How much?", options: [], accepted: ["3/4"] },
    { kind: "short", question: "Which?", options: [], accepted: ["Mütter", "~~ ✗ Mutter"] },
  ]);
  const keys = toSecondRevision(read(text)).questions.map(({ draft }) => draft.accepted);
  assert.deepEqual(keys, [["0.75"], ["Mütter"]]);
});

test("a fact about the file is a flag of each question", () => {
  const { questions } = toFirstRevision(
    read("1. Which?\na) Ivy\nb) Oak *\n\n2. And?\na) Elm *\nb) Fern"),
  );
  assert.deepEqual(
    questions.map(({ notes }) => notes),
    [[createNote("guessedMark", 1)], [createNote("guessedMark", 5)]],
  );
});

test("an ordering with equal items is skipped, with its lines", () => {
  const older = toFirstRevision(read("Sort. {>3\nthe\ncat\nthe\n}\n\nWhich? {~Ivy =Oak}"));
  assert.deepEqual(brief(older), ["Which? | Ivy | +Oak"]);
  assert.deepEqual(older.notes, [{ ...createNote("badPairs", 1, 20, 300), lines: 5 }]);
  assert.equal(older.source.map(({ fate }) => fate[0]).join(""), "sssssq");
});

test("no export gives it a number with a prefix", () => {
  for (const write of Object.values(WRITERS)) {
    const text = write("Far", [
      { kind: "number", question: "How far?", options: [], accepted: ["5", "~~ 6"] },
    ]);
    assert.deepEqual(toFirstRevision(read(text)).questions[0]?.draft.accepted, ["5", "6"]);
  }
});

test("an answer that is not shown to students still counts", () => {
  const report = read(
    "# Trees\n\n## Which?\n<!-- as typed -->\nkind: short\nanswer: Oak\nanswer: ~~ Oke",
  );
  assert.deepEqual(report.questions[0]?.draft.accepted, ["Oak", "~~ Oke"]);
  assert.deepEqual(toFirstRevision(report).questions[0]?.draft.accepted, ["Oak", "Oke"]);
});
