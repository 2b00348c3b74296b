/** Options that the import reorders keep their meaning, and an ordering may have equal items. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { WRITERS } from "../../../src/questions/export/writers";
import type { Draft } from "../../../src/questions/model";
import { assertFirstQuestion } from "../assertions";
import { codes, read } from "../support";

const HEADER = "Question,Correct answer,Incorrect 1,Incorrect 2,Incorrect 3";

test("an option about all the others goes last", () => {
  for (const other of ["All of the above", "None of these", "Todas las anteriores", "以上都对"])
    for (const row of [`${other},Oak,Elm,Ash`, `Oak,${other},Elm,Ash`]) {
      const rows = Array.from({ length: 12 }, (_, at) => `Tree ${at}?,${row}`);
      const orders = read([HEADER, ...rows].join("\n")).questions.map(({ draft }) =>
        draft.options.map(({ text }) => text),
      );
      assert.deepEqual(new Set(orders.map((texts) => texts[3])), new Set([other]));
      assert.equal(new Set(orders.map(([first]) => first)).size, 3);
    }
  assertFirstQuestion(
    `${HEADER}\nWhich?,None of the above,All of the above,Oak,`,
    { options: "Oak | All of the above | +None of the above" },
    "shuffled",
  );
});

test("an option that only sounds so is mixed like any other", () => {
  const rows = Array.from({ length: 12 }, (_, at) => `Ice ${at}?,Below 0,Above 5,Warm,Hot`);
  const { questions } = read([HEADER, ...rows].join("\n"));
  const places = questions.map(({ draft }) => draft.options.findIndex(({ right }) => right));
  assert.ok(new Set(places).size > 2);
});

test("an option that names others keeps all in their places", () => {
  for (const other of ["Both A and B", "A und C", "Options 1 and 2", "a and b"])
    assertFirstQuestion(`${HEADER}\nWhich?,Oak,Elm,Ash,${other}`, {
      options: `+Oak | Elm | Ash | ${other}`,
    });
  assertFirstQuestion(
    `${HEADER}\nWhich?,Both A and B,Oak,Elm,Ash`,
    { options: "+Both A and B | Oak | Elm | Ash" },
    "twoReadings",
  );
});

test("an ordering may have equal items", () => {
  const words = ["the", "cat", "saw", "the", "dog"];
  const wanted = { kind: "ordering", options: words.join(" | ") } as const;
  const table = "Question,Type,A,B,C,D,E,Answer\nSort.,Ordering,";
  for (const content of [
    `${table}${words.join()},`,
    `${table}dog,the,the,saw,cat,${words.join(";")}`,
    `${table}dog,the,the,saw,cat,2;5;4;3;1`,
    `Sort. {>5 ALL\n${words.join("\n")}\n}`,
    `## Sort.\nkind: ordering\n- ${words.join("\n- ")}`,
  ])
    assertFirstQuestion(content, wanted);
  const options = words.map((text) => ({ text, right: false }));
  const draft: Draft = { kind: "ordering", question: "Sort.", options };
  for (const write of Object.values(WRITERS)) assertFirstQuestion(write("Words", [draft]), wanted);
  assert.deepEqual(codes(read(`${table}the,the,,,,`)), ["badPairs"]);
});
