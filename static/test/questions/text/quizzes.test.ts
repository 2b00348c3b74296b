/** Seeded: each question of a random quiz, in mixed styles, comes out right or flagged. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { type Draft, toLetter } from "../../../src/questions/model";
import { listFlags, summarizeDraft } from "../summaries";
import { docx, paragraph, read, seeded } from "../support";

const ROUNDS = Number(process.env["FTWEB_INPUTS"] ?? 200);
const FIRST = Number(process.env["FTWEB_FIRST_SEED"] ?? 1);

/** The readers know no Finnish. */
const LANGUAGES = [
  ["Question", "Part", "Answer", "Answer key (for teachers)", "correct", "True", "False"],
  ["Q", "Section", "Correct answer", "Answers", "correct", "True", "False"],
  ["Frage", "Teil", "Lösung", "Lösungen", "richtig", "Wahr", "Falsch"],
  ["Pregunta", "Parte", "Respuesta", "Clave de respuestas", "correcta", "Verdadero", "Falso"],
  ["السؤال", "الجزء", "الإجابة", "الإجابات", "صحيح", "صح", "خطأ"],
  ["", "Osa", "Vastaus", "Vastaukset", "oikein", "Tosi", "Epätosi"],
];
const WORDS = ["oak", "Red pine", "moss", "Fern", "sea grass", "Ivy", "Ährengras", "نخلة"];

type Random = ReturnType<typeof seeded>;
const pick = (random: Random, ...texts: string[]): string => texts[random(texts.length)] ?? "";

const options = (texts: string[], ...rights: number[]) =>
  texts.map((text, at) => ({ text, right: rights.includes(at) }));

/** What should be read, the items to list, and the answer if those do not show it. */
function questionOf(random: Random, name: string, truths: string[]): [Draft, string[], string] {
  const start = random(4);
  const words = WORDS.slice(start, start + 3 + random(2));
  const [place, word = ""] = [random(words.length), words[0]];
  const question = pick(random, `What grows in ${name}?`, `In ${name} we find ___.`);
  switch (random(10)) {
    case 0:
      return [
        { kind: "single", question: `It rains in ${name}.`, options: options(truths, place % 2) },
        [],
        truths[place % 2] ?? "",
      ];
    case 1:
      return [{ kind: "short", question, options: [], accepted: [word] }, [], word];
    case 2:
      return [
        { kind: "number", question, options: [], accepted: [`${place}.5±1`], unit: "kg" },
        [],
        `${place}${pick(random, ".", ",")}5 ± 1 kg`,
      ];
    case 3: {
      const explanation = "Little, since the soil is dry and poor.";
      return [{ kind: "text", question, options: [], explanation }, [], explanation];
    }
    case 4: {
      const pairs = words.map((text) => ({ text, right: false, match: `${text} seed` }));
      const sign = pick(random, "=", "->", "→");
      return [
        { kind: "matching", question: `Match those of ${name}:`, options: pairs },
        pairs.map(({ text, match }) => `${text} ${sign} ${match}`),
        "",
      ];
    }
    case 5:
      return [
        {
          kind: "ordering",
          question: `Put ${name} in order:`,
          options: options([...words.slice(1), word]),
        },
        words,
        words.map((_, at) => toLetter((at + 1) % words.length)).join(", "),
      ];
    case 6: {
      const rights = words.length > 3 ? [0, 2, 3] : [0, 2];
      const style = pick(random, "%", "%", "(%)", "%) @");
      const names = rights.map((at) =>
        style.replace("%", toLetter(at)).replace("@", words[at] ?? ""),
      );
      const and = pick(random, ", ", ", and ", " and ", " & ", " und ", " y ", " ja ", " و", "和");
      const list = `${names.slice(0, -1).join(", ")}${and}${names.pop()}`;
      const end = pick(random, "", "", ".", " are correct.", " sind richtig", " ovat oikein");
      return [
        { kind: "multiple", question, options: options(words, ...rights) },
        words,
        (random(4) ? list : list.toLowerCase()) + end,
      ];
    }
    default:
      return [
        { kind: "single", question, options: options(words, place) },
        words,
        toLetter(place) + pick(random, "", `) ${words[place]}`),
      ];
  }
}

function quizOf(random: Random): { lines: string[]; drafts: Draft[] } {
  const [named, part, answer, title, right, ...truths] = LANGUAGES[random(LANGUAGES.length)] ?? [];
  const [heading, restarts, keyed] = [pick(random, "", "## "), random(3) === 0, random(2) === 0];
  const lines = [`${heading.slice(1)}Plants`, ""];
  const key: string[] = [];
  const drafts: Draft[] = [];
  const sections = 1 + random(3);
  for (let section = 0, number = 1; section < sections; section++) {
    const head = pick(random, "% @", "% @", ...(heading ? ["**% @**", "### % @"] : []));
    const count = pick(
      random,
      "%.",
      "%)",
      named ? `${named} %${pick(random, ":", "->", " /", " : -")}` : "%.",
    );
    const bullet = pick(random, "%) ", "%. ", "% ) ", "   (%) ", "- ", "● ", "- %) ");
    const mark = pick(random, "", "", "@ ✓", `@ (${right})`, "[x] @", "@ *");
    const [inKey, gap] = [keyed && random(5) > 0, random(4) > 0 ? [""] : []];
    const above = sections > 1 ? ["", `${heading}${part} ${toLetter(section)}`, ""] : [];
    lines.push(...above);
    if (inKey) key.push(...above);
    if (restarts) number = 1;
    for (let left = 1 + random(4); left > 0; left--, number++) {
      const [draft, items, value] = questionOf(random, `plot${drafts.length}x`, truths);
      const marked = !inKey && mark && items.length > 0 && draft.options.some((one) => one.right);
      drafts.push(draft);
      lines.push(
        head.replace("%", count.replace("%", String(number))).replace("@", draft.question),
      );
      items.forEach((text, at) =>
        lines.push(
          bullet.replace("%", toLetter(at)) +
            (marked && draft.options[at]?.right ? mark.replace("@", text) : text),
        ),
      );
      if (value && inKey) key.push(`${number}. ${value}`);
      else if (value && !marked) lines.push(`${answer}: ${value}`);
      lines.push(...gap);
    }
  }
  if (key.some((line) => /^\d/.test(line))) lines.push("", `${heading}${title}`, ...key);
  return { lines, drafts };
}

test("no question is wrong or missing in silence, and most are right", (context) => {
  let [all, right, calm] = [0, 0, 0];
  for (let seed = FIRST; seed < FIRST + ROUNDS; seed++) {
    const { lines, drafts } = quizOf(seeded(seed * 7_919));
    const text = lines.join("\n");
    const report = read(seed % 4 ? text : docx(lines.map((line) => paragraph(line))));
    const wanted = new Set(drafts.map(summarizeDraft));
    const message = `seed ${seed}:\n${text}`;
    assert.equal(report.source.length, lines.filter(Boolean).length, message);
    for (const question of report.questions) {
      const [same, flagged] = [
        wanted.has(summarizeDraft(question.draft)),
        listFlags(question).length > 0,
      ];
      assert.ok(same || flagged, `${summarizeDraft(question.draft)}, ${message}`);
      right += Number(same);
      calm += Number(!flagged);
    }
    for (const { question } of drafts) {
      const line = report.source.find((one) => one.text.includes(question));
      const owner = report.questions.find((one) => one.line === line?.owner);
      const told = owner
        ? owner.line === line?.line || listFlags(owner).length > 0
        : /unused|skipped/.test(line?.fate ?? "");
      assert.ok(told, `${question}, ${message}`);
    }
    all += drafts.length;
  }
  context.diagnostic(`of ${all} questions, ${right} are right and ${calm} have no flag`);
  assert.ok(right > all * 0.85 && calm > all * 0.75);
});
