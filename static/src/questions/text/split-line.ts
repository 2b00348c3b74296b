/** Splits a line that holds several things, such as a question, its options and its answer. */

import { parseAnswerLine } from "../answers/correct-options";
import { QUESTION } from "../answers/keywords";
import { EXPLAINS } from "./classify-line";

/** Text from a PDF may have the next question's name behind the last option. */
const NAMED_BEHIND = new RegExp(
  `^(\\W{0,2}[b-h][.)] .*\\S)\\s(\uFDD0?(?:${QUESTION}) \\d+:\uFDD0?)$`,
  "iu",
);

/** "Which barks? (Answer: B)", or an answer behind the last option. */
export const ANSWER_BEHIND =
  /\s(?:[([]\s*)?(?:\*\*|\uFDD0)?(?:(?:correct|right) )?(?:answer|ans|antwort|l(?:ö|oe)sung|réponse|respuesta)\s?:(?:\*\*|\uFDD0)?\s*[\p{L}\p{N}][^`?]*$/iu;

/** Splits a line that also holds options, an answer, or the start of the next question. */
export function splitLine(text: string, next: string): string[] {
  const joined = NAMED_BEHIND.exec(text);
  if (joined) return joined.slice(1);
  const behind =
    parseAnswerLine(text) === undefined && !EXPLAINS.test(text) && !text.startsWith("<")
      ? ANSWER_BEHIND.exec(text)
      : null;
  const own = text.slice(0, behind?.index).trimEnd();
  // In "Choose the right answer: Paris is …" the question goes on.
  const ends = /[?.!_)؟？]\W*$/.test(own) || /^\s*[([]|:\W*\w\W*$/.test(behind?.[0] ?? "");
  if (!behind || !ends || own.length < 5 || /\b(the|your|best|one|an)$/i.test(own))
    return splitOptions(text, next);
  return [...splitOptions(own, next), behind[0].trim()];
}

/** Splits "A) Cat  B) Dog" on one line, perhaps behind the question. */
function splitOptions(text: string, next: string): string[] {
  const labels = [
    ...text.matchAll(/(?:\*{1,2})?\(?([a-hA-H])([.)](?=(?:\*\*)?[\s\p{Lo}])|[、．])/gu),
  ].filter(({ index }) => /[\s\p{Lo}]/u.test(text[index - 1] ?? " "));
  const first = labels[0];
  if (!first || labels.length < 2 || text.includes("`")) return [text];
  const code = (at: number) => labels[at]?.[1]?.charCodeAt(0) ?? 0;
  const ordered = labels.every((label, at) => code(at) === code(0) + at && label[2] === first[2]);
  const wide = labels.slice(1).every(({ index }) => /(\t|\s\s)$/.test(text.slice(0, index)));
  const continued = new RegExp(`^\\W*[a${String.fromCharCode(code(1))}][.)]`, "i").test(
    next.trim(),
  );
  const begins =
    first.index === 0 ||
    (/a/i.test(first[1] ?? "") && !/^\s*[-*+]\s/.test(text) && !/^\s*[-*+]\s/.test(next));
  // Two options on a line have two more above or below them.
  const paired = /[ce]/i.test(first[1] ?? "") || /^[cC][.] .* [dD][.] /.test(next.trim());
  // In "C. D. Hume", the second letter is an initial.
  const isBare = labels.some(
    (one, at) =>
      at > 0 &&
      text
        .slice(labels[at - 1]?.index, one.index)
        .replace(/\[.\]/, "")
        .trim() === labels[at - 1]?.[0],
  );
  // In the key "oak (A), elm (B) and fir (C)", each label stands behind its text.
  const closing = / \((\w)\)\W{0,3}$/.exec(text)?.[1]?.charCodeAt(0);
  const isKey = first.index > 0 && !wide && closing === code(labels.length - 1) + 1;
  if (
    isBare ||
    isKey ||
    !ordered ||
    !begins ||
    (!wide && (continued || (labels.length < 3 && first[2] === "." && !paired)))
  )
    return [text];
  return [0, ...labels.map(({ index }) => index)]
    .map((from, at) => text.slice(from, labels[at]?.index).trim())
    .filter(Boolean);
}
