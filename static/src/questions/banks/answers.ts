/**
 * Sets a question's answers and feedback from what question banks give. GIFT, Moodle XML and QTI
 * all have answers with weights, so their readers share this.
 */

import { readNumber } from "../../answers/numbers";
import { formatNumberKey, parseNumberAnswer } from "../answers/numbers";
import type { RichText } from "../markup/convert";
import { createNote, type FoundQuestion, last } from "../model";

export const BLANK = "_____";

export interface WeightedAnswer {
  text: string;
  weight: number;
  pictures?: RichText["pictures"];
}

/** Returns the last part of a path such as `$course$/top/Pets`, in which `//` is a slash. */
export function parseCategoryName(path: string): string {
  return (last(path.trim().match(/(?:[^/]|\/\/)+/g) ?? []) ?? "")
    .replaceAll("//", "/")
    .replace(/^(top|\$\w+\$)$/, "");
}

/** Returns the answers that earn the most, and notes if others earn partial credit. */
export function pickBestAnswers<T extends { weight: number }>(
  question: FoundQuestion,
  answers: T[],
): T[] {
  const best = answers.reduce((most, { weight }) => Math.max(most, weight), 0);
  const earning = answers.filter(({ weight }) => weight > 0);
  if (earning.some(({ weight }) => weight < best))
    question.notes.push(createNote("partialCredit", question.line));
  return earning.filter(({ weight }) => weight === best);
}

function refusePictures(question: FoundQuestion, options: Partial<RichText>[]): void {
  if (options.some(({ pictures }) => pictures?.length))
    question.notes.push(createNote("pictureOptions", question.line));
}

/**
 * Sets the options. With one answer to choose, only the best is right. With several, all that earn
 * something are.
 */
export function setChoices(
  question: FoundQuestion,
  answers: WeightedAnswer[],
  single: boolean,
): void {
  refusePictures(question, answers);
  const rights = new Set(
    single ? pickBestAnswers(question, answers) : answers.filter(({ weight }) => weight > 0),
  );
  question.options = answers.map((one) => ({ text: one.text, right: rights.has(one) }));
  if (rights.size === 0 && !question.exact)
    question.notes.push(createNote("noAnswer", question.line));
}

function shortenBlank(question: FoundQuestion): void {
  if (!question.exact) question.question = question.question.replace(/_{4,}/, "___");
}

/** Makes a question a short answer that accepts these spellings. */
export function setSpellings(question: FoundQuestion, spellings: string[], strict = false): void {
  shortenBlank(question);
  const accepted = [...new Set(spellings.map((one) => one.trim()).filter(Boolean))];
  if (accepted.length === 0) question.notes.push(createNote("noAnswer", question.line));
  else Object.assign(question, { kind: "short", accepted }, strict && { strict });
}

/**
 * Sets the spellings from Moodle's patterns, in which a star stands for any text unless it has a
 * backslash.
 */
export function setWildcardSpellings(
  question: FoundQuestion,
  answers: WeightedAnswer[],
  strict = false,
): void {
  const patterns = pickBestAnswers(question, answers).map(({ text }) => text);
  const wild = patterns.find((one) => /(^|[^\\])\*/.test(one));
  if (wild) question.notes.push(createNote("wildcard", question.line, wild));
  const spellings = patterns.map((one) =>
    one.replace(/\\\*|\*/g, (star) => (star === "*" ? " " : "*")),
  );
  setSpellings(question, spellings, strict);
}

/**
 * Parses a number that a program wrote, so a point is a decimal one. Returns NaN for "1,000", which
 * is ambiguous.
 */
export function parseNumber(text: string): number {
  const [value = NaN, other] = readNumber(text);
  return other === undefined ? value : NaN;
}

const formatFiniteKey = (value: number, tolerance: number): string | undefined =>
  Number.isFinite(value + tolerance) ? formatNumberKey(value, tolerance) : undefined;

/** Returns the key for a number and its tolerance, which may be a percentage. */
export function parseToleranceKey(value: string, tolerance = ""): string | undefined {
  const [middle, margin] = [
    parseNumber(value),
    parseNumber(tolerance.replace("%", "").trim() || "0"),
  ];
  // A fraction has no decimals to round.
  if (margin === 0 && value.includes("/") && !Number.isNaN(middle))
    return parseNumberAnswer(value)?.key;
  return formatFiniteKey(middle, tolerance.includes("%") ? (middle * margin) / 100 : margin);
}

export function parseRangeKey(from: string, to: string): string | undefined {
  const [low, high] = [parseNumber(from), parseNumber(to)];
  return formatFiniteKey((low + high) / 2, (high - low) / 2);
}

/** Makes a question a number question. A key is undefined if it could not be read. */
export function setNumberKeys(question: FoundQuestion, keys: (string | undefined)[]): void {
  shortenBlank(question);
  const accepted = [...new Set(keys.filter((one) => one !== undefined))];
  Object.assign(question, { kind: "number" }, accepted.length > 0 && { accepted });
  if (accepted.length === 0) question.notes.push(createNote("noAnswer", question.line));
  else if (keys.includes(undefined)) question.notes.push(createNote("unclearMark", question.line));
}

/** Sets number keys that are written as in Moodle: `3.14:0.01` or `1..5`. */
export function setMoodleNumbers(question: FoundQuestion, answers: WeightedAnswer[]): void {
  const keys = pickBestAnswers(question, answers).map(({ text }) => {
    const [first = "", second = "", third] = text.split(/\.\.|:/);
    if (third !== undefined) return undefined;
    return text.includes("..") ? parseRangeKey(first, second) : parseToleranceKey(first, second);
  });
  setNumberKeys(question, keys);
}

export type Pair = [Partial<RichText>, Partial<RichText>];

/**
 * Makes a question a matching. A pair without its left side is a distractor. Moodle and Canvas give
 * credit for each pair.
 */
export function setPairs(question: FoundQuestion, pairs: Pair[]): void {
  refusePictures(question, pairs.flat());
  question.kind = "matching";
  question.options = pairs.map(([{ text = "" }, { text: match }]) => ({
    text,
    right: false,
    match,
  }));
  question.marking ??= "partial";
}

export function setOrder(
  question: FoundQuestion,
  items: Partial<RichText>[],
  partial = false,
): void {
  refusePictures(question, items);
  question.kind = "ordering";
  question.options = items.map(({ text = "" }) => ({ text, right: false }));
  if (partial) question.marking ??= "partial";
}

/** Feedback on the right answer is an explanation if it says more than "Well done!". */
const PRAISE_CHARS = 30;

/**
 * Makes the general feedback, or else that on the right answer, the explanation. Notes if any
 * feedback is lost.
 */
export function setFeedback(
  question: FoundQuestion,
  general: RichText[],
  onRight: RichText[],
  others: RichText[],
): void {
  const kept = general.some(({ text }) => text)
    ? general
    : onRight.filter(({ text }) => text.length > PRAISE_CHARS);
  const texts = new Set(question.kind === "slide" ? [] : kept.flatMap(({ text }) => text || []));
  if (texts.size > 0) question.explanation = [...texts].join("\n");
  const lost = ({ text, pictures }: RichText) => pictures.length > 0 || (text && !texts.has(text));
  if ([...general, ...onRight, ...others].some(lost))
    question.notes.push(createNote("feedback", question.line));
}
