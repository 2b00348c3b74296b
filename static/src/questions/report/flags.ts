/**
 * Flags the questions that look misread, or that give their answer away. It looks only at the
 * imported questions, so it works for every format. The tests in this file use no keywords, so they
 * also work for every language.
 */

import { maskCode } from "../markup/leftovers";
import {
  type Checked,
  type Code,
  createNote,
  type Draft,
  type Fact,
  type FoundQuestion,
  last,
  type Note,
  type SourceLine,
  toLetter,
  TOLERATED,
} from "../model";
import { hasCommand, ORDER } from "../answers/keywords";
import { asFact, markFileFacts } from "./file-facts";
import { findMissingPart } from "./missing-parts";
import { findShownAnswer, findShownMarkup } from "./shown-parts";

/** A validated question, together with what its reader found. */
export type ImportedQuestion = Checked & { given: FoundQuestion };

const isChoice = ({ kind }: Draft): boolean => kind === "single" || kind === "multiple";
const hasRight = ({ options }: Draft): boolean => options.some(({ right }) => right);
const hasKey = (draft: Draft): boolean =>
  hasRight(draft) || draft.accepted !== undefined || /^(matching|ordering)$/.test(draft.kind);

export const isExported = ({ given }: ImportedQuestion): boolean =>
  given.exact === true && !given.handwritten;

function addFlag(
  { notes, line }: ImportedQuestion,
  code: Code,
  ...values: (string | number)[]
): void {
  if (!notes.some((one) => one.code === code)) notes.push(createNote(code, line, ...values));
}

/** Adds a flag that states a fact about the file, unless the question has it for its own reason. */
function addFact({ notes, line }: ImportedQuestion, code: Code, fact: Fact): void {
  if (!notes.some((one) => one.code === code)) notes.push(asFact(createNote(code, line), fact));
}

function countOccurrences<T>(items: T[]): Map<T, number> {
  const counts = new Map<T, number>();
  for (const item of items) counts.set(item, (counts.get(item) ?? 0) + 1);
  return counts;
}

/**
 * Adds flags to the questions' notes, and returns the notes on the file as a whole. `found` also
 * has the questions that were skipped.
 */
export function flagQuestions(
  results: ImportedQuestion[],
  found: FoundQuestion[],
  unused: SourceLine[],
): Note[] {
  const foreign = results.filter(({ given }) => !given.exact);
  for (const result of results.filter((one) => !isExported(one))) {
    const { given, draft, notes } = result;
    // A picture that was not found has its flag, and may hold what the question refers to.
    const lacksPicture = notes.some(({ code }) => code === "missingPicture");
    for (const [code, text] of listDoubts(draft, !given.exact && given.kind === "text"))
      if (!lacksPicture || !code.startsWith("missing")) addFlag(result, code, text);
  }
  flagRepeatedRemarks(foreign);
  flagGaps(results, found);
  const quiz = results.some(({ draft }) => hasKey(draft));
  // What is left between the questions, or is numbered or labelled below them, may be a key.
  const [start, end] = [found[0]?.line ?? 0, last(found)?.line ?? 0];
  flagMissingKeys(
    foreign,
    quiz,
    unused.some(
      ({ line, text }) =>
        line > start && !text.startsWith("#") && (line < end || /\d|[:：]/.test(text)),
    ),
  );
  flagStatements(foreign, quiz);
  flagMisreadLists(foreign);
  const same = findSamePlaceAnswers(results.filter(({ given }) => !given.shuffle));
  for (const one of same) if (!isExported(one)) addFact(one, "samePlace", "samePlace");
  markFileFacts(results);
  // A lesson that was exported can be taught again at once.
  return same.some(isExported) ? [createNote("ownSamePlace", 0)] : [];
}

/**
 * Lists the reasons to flag a question without looking at any other, each with the text at fault. In
 * an essay, which the file has declared as such, what follows the question is no answer.
 */
export function listDoubts(draft: Draft, isEssay = false): [Code, string][] {
  const markup = findShownMarkup(draft);
  const telling =
    (isEssay || markup ? undefined : findTellingLook(draft)) ?? findShownAnswer(draft);
  return [telling, findMissingPart(draft), markup].filter((one) => one !== undefined);
}

/** Finds a part of a question whose look or place gives the answer away. */
function findTellingLook(draft: Draft): [Code, string] | undefined {
  if (isChoice(draft) && draft.options.every(({ right }) => right)) return ["allRight", ""];
  const telling = findGiveaway(draft);
  if (telling) return ["telling", telling];
  const odd = isChoice(draft) && findOddOption(draft);
  return odd ? ["oddOption", odd] : undefined;
}

const normalizeText = (text: string): string => text.toLowerCase().replace(/[*\s]+|[.。]$/g, "");

/** In brackets, behind the question mark, behind a colon or an arrow, or written into a blank. */
const ASIDE =
  /(?:\B[([{]|[（【])([^()[\]{}（）【】\n]+)[)\]}）】]|(?:[?؟？:：→]|[-=]>|\s[-–—]\s)(?=([^?؟？:：\n]+)$)|__([^_\n]+)__/gm;

/** Finds a part of the question's text that seems to give the answer away. */
function findGiveaway(draft: Draft): string | undefined {
  const { kind, options, accepted = [] } = draft;
  const text = maskCode(draft.question);
  if (kind === "text") {
    // Something follows where the question has ended. Digits in brackets are mostly points.
    return (/[.!?؟？。]\**\s*([([（【]\s*[^\s\d()[\]_]{1,20}\s*[)\]）】]|(?:[-=]>|[-–—→=] ).+|\*\*[^*]+\*\*)$/.exec(
      text,
    ) ??
      /[?؟？]\**\s+((?![([*])[^\s?؟？]*[\p{L}\p{N}])$/u.exec(text) ??
      /[?؟？]\**\n[^\p{L}\p{N}?]*([\p{L}\p{N}][^?؟？]*)$/u.exec(text) ??
      /\n(.{1,25}[:：] *[^\s_?][^\n?]*)$/.exec(text) ??
      /([✓✔✅].*|\[\[.+\]\]|\{.+\}|__[^_\n]{1,30}[^_\s]__|\n.*\s(?:[-=]>|→)\s.*)/u.exec(text))?.[1];
  }
  if (!isChoice(draft) && accepted.length === 0) return undefined;
  const asides = [...text.matchAll(ASIDE)].map((one) => (one[1] ?? one[2] ?? one[3] ?? "").trim());
  const among = (name: string) => asides.find((one) => normalizeText(one) === normalizeText(name));
  const named = options.flatMap(({ text: own, right }, at) => {
    const aside = among(own) ?? among(toLetter(at)) ?? among(`${toLetter(at)})${own}`);
    return aside ? [{ aside, right }] : [];
  });
  // A question that names several options compares them.
  if (named.length === 1 && (named[0]?.right || !hasRight(draft))) return named[0]?.aside;
  return accepted.map((key) => among(key.replace(TOLERATED, ""))).find(Boolean);
}

const REMARK = /\S\s*([([（【][^()[\]（【]+[)\]）】]|\s[-–—] [^-–—]+)$/;

/** What may set an option off: a sign at either end, a picture sign, or bold type. */
const ODDITIES = [
  /^(?:[=+~!>^#]+|\\?\*) ?\p{L}[\p{L} ]+$/u,
  /\s(?:[=+~!<^#]+|\\?\*|\([^\p{L}\p{N}`]\))$|!!$/u,
  /^(?![°©®™])\p{So}\W*[\p{L}\p{N}]|[\p{L}\p{N}]\W{0,4}(?![°©®™℃])[\p{So}√]\uFE0F?$/u,
  /\*\*\S.*\*\*|^\*\*\p{Lu}|\p{L}\*\*$/u,
];

/** Whether options may be those of a matching: "Oak → acorn". "Egg → larva → moth" is a chain. */
function mayBePairs(texts: string[]): boolean {
  const lengths = new Set(texts.map((text) => text.split(/ (?:[-=]>|[=→↔]) /).length));
  return lengths.has(2) && !lengths.has(1);
}

/** Whether each option has its place beside it: "Bake (3)". A survey's codes count up or down. */
function hasPlaces(texts: string[], question: string): boolean {
  const places = texts.map((text) =>
    /^[([_]+ ?(\d\d?) ?[)\]_]|[([_] ?(\d\d?) ?[)\]_]+$/.exec(text),
  );
  const numbers = places.map((one) => Number(one?.[1] ?? one?.[2]));
  if (!numbers.every((_, at) => numbers.includes(at + 1))) return false;
  return (
    ORDER.test(question) || numbers.some((one, at) => Math.abs(one - (numbers[at - 1] ?? one)) > 1)
  );
}

/** Finds an option whose look sets it apart, as a mark that was not recognised would. */
function findOddOption(draft: Draft): string | undefined {
  const { options } = draft;
  const keyed = hasRight(draft);
  const texts = options.map(({ text }) => maskCode(text));
  if (!keyed && (mayBePairs(texts) || hasPlaces(texts, draft.question))) return options[0]?.text;
  for (const pattern of ODDITIES) {
    const odd = options.filter((_, at) => pattern.test(texts[at] ?? ""));
    const tells = keyed
      ? options.every((one) => one.right === odd.includes(one))
      : odd.length === 1;
    if (tells) return odd[0]?.text;
  }
  return undefined;
}

/**
 * Flags a remark that stands on one option of several questions. It is probably a mark, in whatever
 * language.
 */
function flagRepeatedRemarks(results: ImportedQuestion[]): void {
  const remarks = results.map(({ draft }) => {
    const [one, other] = isChoice(draft)
      ? draft.options.filter(({ text }) => REMARK.test(text))
      : [];
    return one && !other && (one.right || !hasRight(draft)) ? one.text : undefined;
  });
  const ends = remarks.map((text) => REMARK.exec(text ?? "")?.[1]);
  const counts = countOccurrences(
    [...new Set(remarks)].map((text) => REMARK.exec(text ?? "")?.[1]),
  );
  const keyed = results.filter(({ draft }) => hasRight(draft)).length;
  results.forEach((result, at) => {
    // In a long quiz with a key, a few right options share "(Mac)" by chance.
    const [text, chance] = [remarks[at], hasRight(result.draft) ? Math.max(1, keyed / 10) : 1];
    if (text && (counts.get(ends[at]) ?? 0) > chance) addFlag(result, "oddOption", text);
  });
}

/**
 * Flags gaps in the questions' numbers. A section may count from 1 again, and in Markdown every
 * number may be 1. Two choices with one number, as in 7, 7, 9, leave no gap.
 */
function flagGaps(results: ImportedQuestion[], found: FoundQuestion[]): void {
  const resultOf = new Map(results.map((one) => [one.given, one]));
  let [before, repeats] = [0, 0];
  for (const given of found) {
    const [{ number }, result] = [given, resultOf.get(given)];
    if (number === undefined) continue;
    const isRepeat = number === before && given.options.length > 0;
    const follows = number > before && number <= before + 1 + repeats + (given.struckAbove ?? 0);
    if (result && number > 1 && !isRepeat && !follows) addFlag(result, "gap", number, before + 1);
    [before, repeats] = [number, isRepeat && number > 1 ? repeats + 1 : 0];
  }
}

/** Finds the words behind the last question mark: "Which barks? The dog". */
const findTextBehindQuestion = ({ draft }: ImportedQuestion): string | undefined =>
  /[?؟？][*\s]*(?!\(\d[^()]*\)$)([([]?[\p{L}\p{N}][^?؟？]*)$/u.exec(maskCode(draft.question))?.[1];

/** No question is worth more marks than this, unless it is an essay. */
const MOST_MARKS = 20;

/**
 * Flags a number behind a written question that may be its answer: "What is 7 x 8? (56)". Where most
 * questions have one, it is their marks, unless it is too large for a sum's.
 */
function flagNumbersBehind(written: ImportedQuestion[], results: ImportedQuestion[]): void {
  const countMarked = (some: ImportedQuestion[]) =>
    some.filter(({ draft }) => /[([]\d[^()[\]]*[)\]]$/.test(draft.question.slice(-20))).length;
  const marked = countMarked(written);
  if (marked === 0) return;
  const areMarks =
    marked > Math.max(1, written.length / 2) || countMarked(results) * 2 > results.length;
  for (const result of written) {
    const { question } = result.draft;
    const [, number] = /[\s?؟？][([](\d[\d.,/]*)[)\]]$/.exec(question.slice(-20)) ?? [];
    if (!number) continue;
    const isSum = /\d ?[-+×÷*·−:/x] ?\d/.test(question);
    if (areMarks ? isSum && parseFloat(number) > MOST_MARKS : isSum || /[?؟？]/.test(question))
      addFlag(result, "telling", number);
  }
}

/** Whether a text is one sentence that sets a task: "Give an example." */
const isFurtherTask = (text: string): boolean =>
  /^[^.:\n]+\.$/.test(text) && hasCommand(text.replaceAll(",", ""));

/**
 * Flags written questions that ask nothing. Each may be a title or an entry of an answer key, or
 * have lost its answer.
 */
function flagStatements(results: ImportedQuestion[], quiz: boolean): void {
  const written = results.filter(
    ({ draft, given }) => draft.kind === "text" && !given.kind && !draft.explanation,
  );
  flagNumbersBehind(written, results);
  const numbers = countOccurrences(results.map(({ given }) => given.number));
  const statements = new Set(written.filter(({ draft }) => !/[?؟？]/.test(draft.question)));
  const repeated = new Set(
    [...statements]
      .map(({ given }) => given.number)
      .filter((number) => number && numbers.get(number) !== 1),
  );
  // In a file that has answers behind its questions, "List the files." may be one too.
  const areTasks = written
    .map(findTextBehindQuestion)
    .every((text) => !text || isFurtherTask(text));
  for (const result of written) {
    const { draft, given, notes } = result;
    const lines = maskCode(draft.question).split("\n").length;
    const scrap = draft.question.length < (given.number ? 25 : 12);
    const behind = findTextBehindQuestion(result);
    if (behind && !areTasks) addFlag(result, "telling", behind);
    if (notes.some(({ code }) => code === "telling" || code === "missingList")) continue;
    const isStatement = statements.has(result);
    const isOdd = !given.instructed && (lines > 2 || (isStatement && (scrap || lines > 1)));
    if (isOdd || repeated.has(given.number)) addFlag(result, "noOptions");
    else if (isStatement && quiz) addFact(result, "noOptions", "written");
  }
}

/** Lettered options, or the strings of a program. */
const UNREAD_OPTIONS = /(?:^|[\s"'(])a[.):] [^]*?[\s"'(]b[.):] |["'\]],$|[:=] ?\[\s*["']/im;

/**
 * Flags options that stayed in the question's text, and lists that are not this question's options.
 */
function flagMisreadLists(results: ImportedQuestion[]): void {
  results.forEach((result, at) => {
    const { draft, given } = result;
    if (given.kind === "text") return;
    if (draft.options.length === 0 && UNREAD_OPTIONS.test(maskCode(draft.question))) {
      result.notes = result.notes.filter(({ fact }) => fact !== "written");
      addFlag(result, "noOptions");
    }
    if (!isChoice(draft)) return;
    const questions =
      !hasRight(draft) && draft.options.every(({ text }) => /^\d+[.)] |[?؟？]$/.test(text));
    // If each item of a matching has a number, the last gets the list that they share.
    const before = results[at - 1];
    const shared =
      given.number &&
      before?.given.number === given.number - 1 &&
      before.notes.some(({ code }) => code === "noOptions") &&
      !/[?؟？]/.test(draft.question);
    if (questions || shared) addFlag(result, "guessedKind");
  });
}

const joinOptionTexts = ({ draft }: ImportedQuestion): string =>
  draft.options.map(({ text }) => text).join("\n");

/**
 * Flags choices without a right answer, unless the file looks like a survey. They may have a mark
 * that was not recognised.
 */
function flagMissingKeys(results: ImportedQuestion[], quiz: boolean, leftOver: boolean): void {
  const open = results.filter(
    ({ draft, notes }) =>
      isChoice(draft) &&
      !hasRight(draft) &&
      !notes.some(({ code }) => /^(noAnswer|unclearMark|twoReadings)$/.test(code)),
  );
  // A survey asks many questions with one scale. Two options may be true and false.
  const different = new Map(open.map((one) => [one.draft.question, one]));
  const scales = countOccurrences(
    [...different.values()]
      .filter(
        ({ draft }) =>
          draft.options.length > 2 && draft.options.every(({ text }) => /\p{L}{2}/u.test(text)),
      )
      .map(joinOptionTexts),
  );
  const scaled = open.filter(
    (one) => (scales.get(joinOptionTexts(one)) ?? 0) > (open.length > 2 ? 2 : 1),
  );
  const survey = scaled.length * 2 > open.length;
  const poll = results.length < 2 || open.every(({ given }) => given.informal);
  const remarked =
    !survey &&
    open.some(({ draft }) => draft.options.some(({ text }) => /\s\(\p{L}{3,}\)$/u.test(text)));
  if (quiz || leftOver || remarked || !(survey || poll))
    for (const one of open)
      if (quiz) addFlag(one, "noAnswer");
      else addFact(one, "noKey", "noKey");
}

/**
 * Returns the questions whose right option is in the same place. That counts if it holds for nine
 * of ten questions, and chance would do it in fewer than one of a hundred quizzes.
 */
export function findSamePlaceAnswers<T extends { draft: Draft }>(results: T[]): T[] {
  const fixed = results.filter(
    ({ draft }) => !draft.shuffled && draft.options.filter(({ right }) => right).length === 1,
  );
  const first = ({ draft }: T) => draft.options.findIndex(({ right }) => right);
  const fromEnd = (one: T) => one.draft.options.length - first(one);
  // True-or-false questions among them must not hide it.
  for (const some of [fixed, fixed.filter(({ draft }) => draft.options.length > 2)])
    for (const placeOf of [first, fromEnd]) {
      const [place] =
        [...countOccurrences(some.map(placeOf))].find(([, count]) => count >= some.length * 0.9) ??
        [];
      const same = some.filter((one) => placeOf(one) === place);
      const odds = same.slice(1).reduce((all, { draft }) => all * draft.options.length, 1);
      if (same.length > 3 && odds > 100) return same;
    }
  return [];
}
