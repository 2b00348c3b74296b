/** The files in tests/vectors/misleading-questions.json, each of which invites one misreading. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

import { foldAnswer } from "../../src/answers/fold";
import { type Checked, type Draft, FLAGS, readEntry } from "../../src/questions/model";
import { readFiles } from "../../src/questions/read";
import { bytesOf } from "./support";

declare const FTWEB_ROOT: string;

/** Only the members that are given are compared. `accepts` has answers that must be right. */
interface Expected {
  text?: string;
  options?: string[];
  right?: string[];
  accepts?: string[];
  flagged?: true;
}

const PATH = join(FTWEB_ROOT, "tests", "vectors", "misleading-questions.json");
const CASES = JSON.parse(readFileSync(PATH, "utf8")) as Record<
  string,
  { content: string; questions: Expected[] }
>;

function listRight({ kind, options, accepted }: Draft): string[] {
  if (kind === "matching") return options.map(({ text, match }) => `${text} -> ${match}`);
  return (
    accepted ?? options.flatMap(({ text, right }) => (right || kind === "ordering" ? text : []))
  );
}

function describe({ draft, notes }: Checked, expected: Expected = {}): object {
  const folds = new Set(draft.accepted?.map((one) => foldAnswer(readEntry(one))));
  const found = {
    text: draft.question.split("\n")[0],
    options: draft.options.map(({ text }) => text),
    right: listRight(draft),
    accepts: expected.accepts?.filter((one) => folds.has(foldAnswer(one))),
    flagged: notes.some(({ code }) => (FLAGS as readonly string[]).includes(code)),
  };
  return Object.fromEntries(Object.entries(found).filter(([name]) => name in expected));
}

for (const [name, { content, questions }] of Object.entries(CASES)) {
  test(`${name} is read as its author meant it`, () => {
    const [report] = readFiles([{ name, bytes: bytesOf(content) }]);
    assert.deepEqual(
      report?.questions.map((one, at) => describe(one, questions[at])),
      questions,
    );
  });
}
