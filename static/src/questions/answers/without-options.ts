/**
 * Reads the answer to a question that has no options. The answer decides the kind: true or false, a
 * number, a short answer or a written one.
 */

import { createNote, type FoundQuestion } from "../model";
import { createTrueFalseOptions, FALSE, looksLikeQuestion, TRUE } from "./keywords";
import { parseNumberAnswer, trySetNumbers } from "./numbers";

const BLANK = /_{3,}/g;
export const isTrueOrFalse = (text: string): boolean => TRUE.test(text) || FALSE.test(text);

export function addExplanation(question: FoundQuestion, text: string): void {
  if (text.trim()) question.explanation = [question.explanation, text].filter(Boolean).join("\n");
}

/** Returns an answer as a student would type it: without markup, quotes and full stop. */
const stripDecoration = (text: string): string =>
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

/** Whether an answer is a number, perhaps with a unit. "007", "3D" and "2nd" are words. So is "3/4", which may be a date or have to be in lowest terms. */
const isNumber = (text: string): boolean =>
  /^\S*$/.test(parseNumberAnswer(text)?.unit ?? " ") &&
  !/^0\d|^\d+(?![kcm]?[gml]\b|e-?\d)(?!x ?10)[a-z]|^\d+(\.\d+){3}|\d ?\/ ?\d|[¼-¾⅐-⅞]/i.test(text);

/**
 * Gives a question its answer. Each of `texts` is right. A kind that the question already has is
 * kept.
 */
export function setAnswer(question: FoundQuestion, texts: string[], line = question.line): void {
  const { kind, notes } = question;
  const whole = texts.join("\n");
  if (kind === "number") {
    if (!trySetNumbers(question, texts.map(stripDecoration), line))
      notes.push(createNote("badKey", line, whole));
  } else if (kind === "short")
    question.accepted = texts.flatMap((text) => text.split(" | ")).map(stripDecoration);
  else if (
    kind === "text" ||
    !(trySetTrueFalse(question, whole) || trySetShortAnswer(question, texts, line))
  )
    addExplanation(question, whole);
  if (question.accepted) question.question = question.question.replace(BLANK, "___");
}

function trySetTrueFalse(question: FoundQuestion, answer: string): boolean {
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
  if (!isTrueOrFalse(word) || letter) return false;
  question.options = createTrueFalseOptions(word);
  addExplanation(question, reason);
  return true;
}

function trySetShortAnswer(question: FoundQuestion, texts: string[], line: number): boolean {
  const blanks = question.question.match(BLANK)?.length ?? 0;
  const heads = texts.map((text) =>
    parseNumberAnswer(text)?.key.includes("±")
      ? text
      : text.replace(/ \([^()]*\)\.?$| [-–—] \p{L}\S* \S+ .*$/u, ""),
  );
  const spellings = heads
    .flatMap((text) => stripDecoration(text).split(/ (?:\||\/(?! \d)|or|oder|ou|أو) /))
    .map(stripDecoration);
  if (blanks > 1 || question.kind) return false;
  if (spellings.every(isNumber) && trySetNumbers(question, spellings, line)) {
    // Students see the unit, and "July" in "4 July" is none.
    const { unit = "" } = question;
    if (/^\p{L}{4}|^\p{Lu}\p{Ll}{2}/u.test(unit) && !question.question.includes(unit))
      question.notes.push(createNote("guessedKind", line));
  } else if (spellings.every((text) => isShort(text, blanks > 0 ? 6 : 3))) {
    Object.assign(question, { kind: "short", accepted: spellings });
    // The answer to a statement may be "true" in an unknown language.
    if (/[.。]$/.test(question.question) && !looksLikeQuestion(question.question))
      question.notes.push(createNote("guessedKind", line));
  } else {
    if (/^\(?[a-h][.)] |^[a-h](, ?[a-h])+$/i.test(texts[0] ?? ""))
      question.notes.push(createNote("noOptions", line));
    return false;
  }
  // A letter names an option, and further lines may be the options that a number names.
  if (
    /^\(?(?:[a-h]|[a-h][.)].*)$/i.test(spellings[0] ?? "") ||
    /^[^`]*\n[^`]*\n[^`?]*$/.test(question.question)
  )
    question.notes.push(createNote("noOptions", line));
  if (String(heads) !== String(texts)) addExplanation(question, texts.join("\n"));
  return true;
}

/**
 * Splits a pair such as "Oak -> acorn". If the left side is empty, the match belongs to nothing.
 */
export function parsePair(line: string): { text: string; match: string } | undefined {
  const [text, match, more] = line.split(/(?:^|\s)(?:<?-{1,2}>|=>|=|::)\s|\s*(?:[→↔⟶]|\/\/\/)\s*/);
  return text !== undefined && match && more === undefined
    ? { text: text.trim(), match: match.trim() }
    : undefined;
}
