/** Tables: columns that the teacher picks, each kind of question, and what becomes of each row. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { readFiles } from "../../../src/questions/read";
import { assertFirstQuestion } from "../assertions";
import { brief, bytesOf, codes, read, xlsx } from "../support";

const BARKS = { question: "Which barks?", options: "Cat | +Dog" };
const BOTH = ["Which barks? | Cat | +Dog", "Which purrs? | +Cat | Dog"];
const BODY = ["Which barks?,Cat,Dog,B", "Which purrs?,Cat,Dog,A"];

test("without a known header the teacher is asked, and the table is read as she says", () => {
  for (const header of [
    "",
    "Kysymys,Eka,Toka,Oikea",
    "Question,Eka,Toka,Answer",
    "Question,A,B,Oikea",
    "Question,Optoin A,Option B,Answer",
  ]) {
    const rows = [...(header ? [header] : []), ...BODY].map((row) => row.split(","));
    const saved = [",", ";", "\t"].map((one) => rows.map((row) => row.join(one)).join("\n"));
    const ruled = rows
      .map((row) => `| ${row.join(" | ")} |`)
      .join("\n")
      .replace("\n", "\n|-|-|-|-|\n");
    for (const content of [...saved, ruled, xlsx(rows)]) {
      const { table, questions, source, file } = read(content);
      assert.ok(
        table?.sure === false && questions.length === 0 && source.length >= rows.length,
        header,
      );
      assert.deepEqual(
        [table.header, table.roles, table.sample.map(({ cells }) => cells)],
        [header ? 1 : 0, ["question", "option", "option", "right"], rows],
      );
      const [report] = readFiles([{ name: file, bytes: bytesOf(content) }], [{ ...table, file }]);
      assert.ok(report?.table?.sure);
      assert.deepEqual([brief(report), codes(report)], [BOTH, []]);
    }
  }
});

test("her choice overrules a header", () => {
  const bytes = bytesOf("Question,Answer,A,B,C\nSum?,2,3,4,5");
  assert.deepEqual(codes(read(bytes)), ["twoReadings"]);
  const [report] = readFiles(
    [{ name: "a", bytes }],
    [{ file: "a", sheet: "", header: 1, roles: ["question", "right", "wrong", "wrong", "unused"] }],
  );
  assert.ok(report);
  assert.match(String(brief(report)), /\+2/);
  assert.deepEqual(codes(report), ["column", "shuffled"]);
});

test("a number is no place in a column whose other numbers are none", () => {
  assertFirstQuestion(
    "Question,A,B,Answer\nSum?,3,4,2\nMore?,6,7,8",
    { options: "3 | 4" },
    "unclearMark",
    "unclearMark",
  );
  assertFirstQuestion(
    "Question,A,B,Answer\nSum?,3,4,2\nMore?,6,7,7",
    { options: "3 | 4" },
    "unclearMark",
  );
});

test("options in the question's cell, in one cell, or each with its tick", () => {
  for (const list of [
    "\nA. Cat\nB. Dog",
    " (a) Cat (b) Dog",
    " A) Cat, B) Dog",
    "\n1. Cat\n2. Dog",
    "\n- Cat\n- Dog",
    "\nA、Cat\nB、Dog",
  ])
    for (const answer of ["B", "Dog"]) {
      assertFirstQuestion(`Question,Answer\n"Which barks?${list}",${answer}`, BARKS);
      assertFirstQuestion(`Question,Options,Answer\nWhich barks?,"${list}",${answer}`, BARKS);
    }
  assertFirstQuestion('Question,Answer\n"Which barks?\na) Cat\nb) Dog\nAnswer: b",', BARKS);
  assertFirstQuestion(
    "Question,Option 1,Correct 1,Option 2,Correct 2\nWhich barks?,Cat,,Dog,1",
    BARKS,
  );
  assertFirstQuestion("Question,Answer\nWhich barks?,B", {}, "noOptions");
});

test("a table that was copied from a chat", () => {
  assertFirstQuestion("```csv\nQuestion,A,B,Answer\nWhich is **not** 8?,2**3,2*3*4,B\n```", {
    question: "Which is **not** 8?",
    options: "2**3 | +2*3*4",
  });
});

test("each kind in a table", () => {
  assertFirstQuestion("Question,Answer,Explanation,Case sensitive\nWho?,Dog,It guards.,yes", {
    accepted: ["Dog"],
    explanation: "It guards.",
    strict: true,
  });
  assertFirstQuestion("Question;Answer;Tolerance;Unit\nHow far?;9,81;0,05;m", {
    accepted: ["9.81±0.05"],
    unit: "m",
  });
  const header = "Question,Type,A,B,Answer,Shuffle\nWhich?,";
  assertFirstQuestion(`${header}Fill in the blank,dog,hound`, {
    accepted: ["dog", "hound"],
    options: "",
  });
  assertFirstQuestion(`${header}Fill in the blank,Cat,Dog,B,yes`, {
    options: "Cat | +Dog",
    shuffled: true,
  });
  assertFirstQuestion(`${header}Matching,Dog -> barks,Cat -> purrs`, {
    options: "Dog > barks | Cat > purrs",
  });
  for (const row of ["Egg,Hen", 'Hen,Egg,"2, 1"', ",,Egg|Hen"])
    assertFirstQuestion(`${header}Ordering,${row}`, { kind: "ordering", options: "Egg | Hen" });
});

test("no row, cell or sheet vanishes", () => {
  const header = "Question,A,B,Answer";
  const report = read(
    `Pets\nAnd why?\n${header},\n${BODY[0]},aside\nAnswer,Question,A,B\nA,Which purrs?,Cat,Dog\nA,"Open\nB,Next?,a,b`,
  );
  assert.deepEqual([brief(report), codes(report)], [BOTH, ["column", "unreadable", "ignored"]]);
  assert.equal(report.source.map(({ fate }) => fate[0]).join(""), "fufqfqss");
  const rows = [header, ...BODY].map((row) => row.split(","));
  const reports = readFiles([{ name: "a", bytes: xlsx(rows, rows.slice(1)) }]);
  assert.deepEqual(
    reports.map(({ table }) => table?.sure),
    [true, false],
  );
});

test("Markdown may have questions both in tables and beside them", () => {
  const text =
    "| Question | A | B | Answer |\n|-|-|-|-|\n| Which [barks](a)? | Cat | Dog | B |\n\n## Which purrs?\n- [x] Cat\n- [ ] Dog";
  assert.deepEqual([brief(read(text)), codes(read(text))], [BOTH, []]);
  for (const key of ["| Question | Answer |\n|-|-|\n| 1 | B |", "Question\tAnswer\n1\tB"])
    assert.deepEqual(
      brief(read(`1. Which barks?\na) Cat\nb) Dog\n\nAnswer key\n\n${key}`)),
      BOTH.slice(0, 1),
    );
});
