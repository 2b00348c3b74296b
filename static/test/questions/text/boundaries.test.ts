/** Where a question and its key end, and which signs leave no doubt. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { readDoubts, readSummaries } from "../summaries";

const expect = (file: string, ...summaries: string[]): void =>
  assert.deepEqual(readSummaries(file), summaries, file);

test("a key that lists several pairs or verdicts makes a written question", () => {
  for (const key of [
    "oak - tree, rose - shrub",
    "oak – a tall tree; rose – a shrub",
    "oak - tree and rose - shrub",
    "oak—tree, rose—shrub, fern—herb",
    "True, False, True",
  ])
    expect(`1. What are they?\nAnswer: ${key}`, `What are they? | (${key})`);
});

test("each question below a heading keeps its own answer line", () => {
  for (const [one, two] of [
    ["", ""],
    ["@sa 1) ", "@fib 2) "],
    ["[SA] 1. ", "[SA] 2. "],
    ["Item 1. ", "Item 2. "],
  ]) {
    expect(
      `# Pets\n\n${one}Which barks?\n= Dog\n\n${two}Name a pet that purrs.\n= Cat`,
      "short: Which barks? | =Dog",
      "short: Name a pet that purrs. | =Cat",
    );
    expect(
      `## Water\n\n${one}Ice floats.\nAnswer: true\n\n${two}Steam rises.\nAnswer: true`,
      "Ice floats. | +True | False",
      "Steam rises. | +True | False",
    );
  }
  expect(
    "1. Which barks?\nAnswer: Dog\nWhich purrs?\nAnswer: Cat",
    "short: Which barks? | =Dog",
    "short: Which purrs? | =Cat",
  );
});

test("answer lines with text between them are flagged, and do not join", () => {
  for (const between of ["The one that purrs.", "> Which purrs?"]) {
    const [summary = ""] = readSummaries(`1. Which barks?\nAnswer: Dog\n\n${between}\nAnswer: Cat`);
    assert.match(summary, /^short: Which barks\? \| =Dog \| \([^]* !signsDisagree$/);
  }
  expect("1. Which barks?\nAnswer: Dog\nAnswer: Hound", "short: Which barks? | =Dog | =Hound");
});

test("headers are known in traditional Chinese, in the plural and without umlauts", () => {
  for (const header of [
    "題目內容,選項A,選項B,正確答案,詳解",
    "题干,选项1,选项2,正确选项,解析",
    "Frage,Antwortmoeglichkeit 1,Antwortmoeglichkeit 2,Loesung,Begruendung",
    "Perguntas,Opção 1,Opção 2,Resposta,Explicação",
  ])
    expect(`${header}\nWhich barks?,Cat,Dog,B,Woof`, "Which barks? | Cat | +Dog | (Woof)");
  expect("題目,正確答案,其他答案(|分隔)\n誰會叫？,狗,狗|犬", "short: 誰會叫？ | =狗 | =犬");
  expect("1. 冰會下沉。\n參考答案：錯誤", "冰會下沉。 | 正確 | +錯誤");
});

test("a second sign settles a doubt, and without it the flag stays", () => {
  const options = "1. Quais?\na) um\nb) dois\nc) três\nResposta:";
  for (const [file, ...flags] of [
    ["1. How much?\nAnswer: 6/8 or 3/4", ""],
    ["1. How much?\nAnswer: 50% or 0.5", ""],
    ["1. How much?\nAnswer: 6/8 or 1/4", "twoReadings"],
    ["1. Classify the number 9.\nAnswer: odd", ""],
    ["1. Bees carry … to the hive.\nAnswer: pollen", ""],
    ["1. Ice floats.\nAnswer: igaz", "guessedKind"],
    [`${options} A) um e B) dois`, ""],
    [`${options} A ou B`, "twoReadings"],
    ["1. Which is right?\na) egg → larva → moth\nb) larva → egg → moth", ""],
    ["1. What is a mammal? Give two examples.", ""],
    ["1. What does ls do? List the files.\n2. What is pwd? It is a command.", "telling", "telling"],
  ])
    assert.deepEqual(readDoubts(file ?? ""), flags, file);
});

test("a verdict behind a statement may have a reason", () => {
  expect("1. Ice sinks. → False (it floats)", "Ice sinks. | True | +False | ((it floats))");
  expect("1. Ice sinks. -> False, it floats", "Ice sinks. | True | +False | (it floats)");
  expect("1. Đá nổi. → Sai\n(Đá chìm.)", "Đá nổi. | Đúng | +Sai | ((Đá chìm.))");
});
