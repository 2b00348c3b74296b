/** What the answer to a question without options makes of it: true or false, a number, a short or a written answer. */

import { type Found, note } from "../model";
import { asks, FALSE, TRUE, truthOptions } from "./keywords";
import { readNumber, setNumbers } from "./numbers";

const BLANK = /_{3,}/g;
export const isTruth = (text: string): boolean => TRUE.test(text) || FALSE.test(text);

export function explain(question: Found, text: string): void {
  if (text.trim()) question.explanation = [question.explanation, text].filter(Boolean).join("\n");
}

/** As a student would type it. */
const bare = (text: string): string =>
  text
    .replace(/\*\*|`|\\(?=[$*])/g, "")
    .trim()
    .replace(/^([^\s.]+|[\d.]+)[.。]$/, "$1")
    .replace(/^["“„«*](.+)["”“»*]$/, "$1")
    .trim();

/** Whether a class can be expected to type just this. A sentence, a list or a formula has many forms. */
const isShort = (text: string, words: number): boolean =>
  text.split(/\s+/).length <= words &&
  text.length <= words * (/[\p{sc=Han}\p{sc=Hiragana}]/u.test(text) ? 3 : 13) &&
  !/[,;] |[，；、\n]|\$.*\$|[^.]{2}[.。:]$|^$|\b(?:vary|varies)\b/.test(text);

/** "007", "3D" and "2nd" are words. */
const isNumber = (text: string): boolean =>
  /^\S*$/.test(readNumber(text)?.unit ?? " ") &&
  !/^0\d|^\d+(?![kcm]?[gml]\b|e-?\d)[a-z]|^\d+(\.\d+){3}/i.test(text);

/** Several `texts` are each right. A kind that the question already has is kept. */
export function setAnswer(question: Found, texts: string[], line = question.line): void {
  const { kind, notes } = question;
  const whole = texts.join("\n");
  if (kind === "number") {
    if (!setNumbers(question, texts.map(bare), line)) notes.push(note("badKey", line, whole));
  } else if (kind === "short")
    question.accepted = texts.flatMap((text) => text.split(" | ")).map(bare);
  else if (kind === "text" || !(setTruth(question, whole) || setShort(question, texts, line)))
    explain(question, whole);
  if (question.accepted) question.question = question.question.replace(BLANK, "___");
}

function setTruth(question: Found, answer: string): boolean {
  const [, word = "", reason = ""] =
    /^(\S+?)(?:\s*[.,:;!，。\n]\s*|\s+[-–—]\s+|\s*(?=[(（])|$)(.*)$/su.exec(
      answer.replaceAll("**", ""),
    ) ?? [];
  // "F" is also fluorine, and Scott Fitzgerald's initial.
  const letter =
    /^[a-z]\b/i.test(word) &&
    word.length === 1 &&
    /\?\W*$|\w.*___/.test(question.question) &&
    !/true|T\/F/i.test(question.question);
  if (!isTruth(word) || letter) return false;
  question.options = truthOptions(word);
  explain(question, reason);
  return true;
}

function setShort(question: Found, texts: string[], line: number): boolean {
  const blanks = question.question.match(BLANK)?.length ?? 0;
  const heads = texts.map((text) =>
    readNumber(text)?.key.includes("±")
      ? text
      : text.replace(/ \([^()]*\)\.?$| [-–—] \p{L}\S* \S+ .*$/u, ""),
  );
  const spellings = heads
    .flatMap((text) => bare(text).split(/ (?:\||\/(?! \d)|or|oder|ou|أو) /))
    .map(bare);
  if (blanks > 1 || question.kind) return false;
  if (spellings.every(isNumber) && setNumbers(question, spellings, line)) {
    // Students see the unit, and "July" in "4 July" is none.
    const { unit = "" } = question;
    if (/^\p{L}{4}|^\p{Lu}\p{Ll}{2}/u.test(unit) && !question.question.includes(unit))
      question.notes.push(note("guessedKind", line));
  } else if (spellings.every((text) => isShort(text, blanks > 0 ? 6 : 3))) {
    Object.assign(question, { kind: "short", accepted: spellings });
    // The answer to a statement may be "true" in an unknown language.
    if (/[.。]$/.test(question.question) && !asks(question.question))
      question.notes.push(note("guessedKind", line));
  } else {
    if (/^\(?[a-h][.)] |^[a-h](, ?[a-h])+$/i.test(texts[0] ?? ""))
      question.notes.push(note("noOptions", line));
    return false;
  }
  // A letter names an option, and further lines may be the options that a number names.
  if (
    /^\(?(?:[a-h]|[a-h][.)].*)$/i.test(spellings[0] ?? "") ||
    /^[^`]*\n[^`]*\n[^`?]*$/.test(question.question)
  )
    question.notes.push(note("noOptions", line));
  if (String(heads) !== String(texts)) explain(question, texts.join("\n"));
  return true;
}

/** "Oak -> acorn". Without a text, the match belongs to nothing. */
export function pairOf(line: string): { text: string; match: string } | undefined {
  const [text, match, more] = line.split(/(?:^|\s)(?:<?-{1,2}>|=>|=|::)\s|\s*(?:[→↔⟶]|\/\/\/)\s*/);
  return text !== undefined && match && more === undefined
    ? { text: text.trim(), match: match.trim() }
    : undefined;
}
