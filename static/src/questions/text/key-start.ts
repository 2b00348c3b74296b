/**
 * Decides whether an answer key begins at a line. A key is known by its title, or in any language
 * by entries that can only be answers.
 */

import { parseAnswerLine } from "../answers/correct-options";
import { isKeyTitle, looksLikeQuestion, readNumberWord } from "../answers/keywords";
import { isTrueOrFalse } from "../answers/without-options";
import { last } from "../model";
import { type Block, hasOptions, isAnswered, isStemOpen } from "./blocks";
import {
  beginsQuestion,
  hasOptionLetter,
  type KeyEntry,
  mayBeEntry,
  parseEntriesAt,
  skipTitles,
} from "./key-lines";
import { parseLinks } from "./matching-and-ordering";
import type { Token } from "./tokens";

/** Returns the questions that an entry with this number may belong to. */
type FindQuestions = (number: number) => Block[];

/** Lines that may be the start of an answer key. */
interface KeyCandidate {
  /** Its first line: a title, or the first entry. */
  opening: Token;
  /** Titles stand above the first entry. */
  headed: boolean;
  /** The index of the first entry's token. */
  at: number;
  entry: KeyEntry;
  /** The question that has the first entry's number. */
  question: Block;
  /** The block right above the lines. */
  current: Block;
}

/** Whether a question has a numbered list in its stem or as its options: "1. Mercury". */
const hasNumberedList = ({ stem, options }: Block): boolean =>
  [...stem.slice(1), ...(options[0] ?? [])].some(({ raw }) => /^[|\s]*1[.)]/.test(raw));

/**
 * Whether the lines only answer the question right above them, or list its options:
 * "Answer: 1-B, 2-A". `before` is the block above that question.
 */
function isAnswerToOneQuestion(
  { opening, headed, at, question, current }: KeyCandidate,
  tokens: Token[],
  before: Block,
): boolean {
  if (!/^(key|answer)$/.test(opening.type) || isAnswered(current)) return false;
  const counted = hasNumberedList(current);
  if (opening.type === "answer" && counted && parseLinks(opening.text)) return true;
  return question === current
    ? counted || (isStemOpen(current) && (!headed || tokens[at + 1]?.label === "2"))
    : !opening.raw.startsWith("#") && isAnswered(before) && isAnswered(question);
}

/** Counts the numbered lines that go 1, 2, 3 from here, and ask nothing. */
function countItems(tokens: Token[], from: number): number {
  let count = 0;
  for (const { type, label, text, indent } of tokens.slice(from, from + 200)) {
    if (type === "heading") break;
    if (type !== "number" || indent > (tokens[from]?.indent ?? 0)) continue;
    if (indent < (tokens[from]?.indent ?? 0) || Number(label) !== count + 1) break;
    if (/[?؟？]\W*$/.test(text)) break;
    count++;
  }
  return count;
}

/** Whether a question asks for so many things: "Name three parts of a flower." */
const asksForCount = ({ stem }: Block, count: number): boolean =>
  count > 1 &&
  stem.some(({ text }) =>
    text.split(/[\s*]+/).some((word) => (readNumberWord(word) ?? Number(word)) === count),
  );

/** Whether a question asks for a list: "Name the parts of a flower." */
const asksForList = ({ stem }: Block): boolean =>
  stem.some(({ text }) =>
    /\b(?:list|enumerate|steps|stages|(?:name|what are) the \w+s|zähle|schritte|énumére[zr]?|étapes|enumera|pasos)\b|列[举舉出]|[两兩三四五六][个個种種点點]|哪些/i.test(
      text,
    ),
  );

/** Whether a title names one answer: "Correct answer:". */
const isSingular = ({ raw }: Token): boolean =>
  /(?:answer|ans|solution|antwort|l(?:ö|oe)sung|réponse|respuesta|solución|resposta|risposta|ответ|إجابة|جواب|答案?)(?!\p{L})/iu.test(
    raw.slice(0, 40),
  );

/**
 * Counts the signs that a numbered list answers only the question above it, although others have its
 * numbers: "1. Petal" below "3. Name three parts of a flower." and "Correct answer:".
 */
function countSignsOfOwnAnswer(candidate: KeyCandidate, tokens: Token[]): number {
  const { opening, at, entry, question, current } = candidate;
  const [head] = current.stem;
  if (!head || !/^(key|answer)$/.test(opening.type) || entry.number !== 1) return 0;
  if (/key|sheet|schl(?:ü|ue)ssel|corrigé/i.test(opening.raw.slice(0, 30))) return 0;
  if (hasOptions(question) ? hasOptionLetter(entry.value) : isTrueOrFalse(entry.value)) return 0;
  const count = Math.max(parseEntriesAt(tokens, at).length, countItems(tokens, at));
  if (opening.type === "answer" && parseEntriesAt(tokens, at).length < 2) return 0;
  const depth = /^#*/.exec(opening.raw)?.[0].length ?? 0;
  return [
    // Among questions that touch each other, a title that stands apart is one for all.
    isSingular(opening) && (head.apart || !opening.apart),
    // The title is closer to the question than the questions are to each other.
    (head.apart && !opening.apart) || opening.indent > head.indent || depth > (head.level ?? 9),
    (tokens[at]?.indent ?? 0) > opening.indent,
    asksForCount(current, count) || asksForList(current),
    count > 0 && count !== Number(head.label ?? count),
  ].filter(Boolean).length;
}

/** Whether the lines begin with a title that names a key: "Answer key". */
const hasKeyTitle = ({ opening, headed }: KeyCandidate): boolean =>
  opening.type === "key" || (headed && isKeyTitle(opening.raw));

/** Whether a line below a key's title is an entry, "3. B", and not just a number: "3.14". */
function isEntryBelowTitle({ at, entry }: KeyCandidate, tokens: Token[]): boolean {
  const decimal = /^\d/.test(entry.value) && /\d[.,]\d/.test(tokens[at]?.raw.slice(0, 4) ?? "");
  return !decimal && Boolean(entry.value || tokens[at]?.label);
}

/** Whether the lines go on with the question above them, as its list: "1. True". */
const isListInQuestion = ({ opening, headed, question, current }: KeyCandidate): boolean =>
  isStemOpen(current)
    ? !headed || (opening.type === "text" && !opening.apart) || question === current
    : !headed && hasNumberedList(current);

/** Whether a sentence stands where a title would: "Follow these steps." */
const hasSentenceAsTitle = ({ opening, headed }: KeyCandidate): boolean =>
  opening.type === "text" && headed && opening.raw.endsWith(".");

/** Whether a list that begins with written answers goes on with an option's letter: "3. B". */
function hasLetterFurtherDown(
  tokens: Token[],
  from: number,
  findQuestions: FindQuestions,
): boolean {
  for (let at = from; at < from + 30; at++) {
    const token = tokens[at];
    if (token?.type !== "number" || looksLikeQuestion(token.text)) break;
    const [entry] = parseEntriesAt(tokens, at);
    if (
      entry &&
      hasOptionLetter(entry.value) &&
      findQuestions(entry.number).slice(0, 20).some(hasOptions)
    )
      return true;
  }
  return false;
}

/** Whether lines without a known title begin with an entry that can only be an answer: "1. B". */
function isKeyByEntries(
  candidate: KeyCandidate,
  tokens: Token[],
  findQuestions: FindQuestions,
): boolean {
  const { headed, at, entry, question } = candidate;
  const value = parseAnswerLine(entry.value) ?? entry.value;
  const answers =
    findQuestions(entry.number)
      .slice(0, 20)
      .some((one) => (hasOptions(one) ? hasOptionLetter(value) : isTrueOrFalse(value))) ||
    (headed && hasLetterFurtherDown(tokens, at, findQuestions));
  const repeats = headed && question.options.some(([one]) => one.text === value);
  return (
    (answers || repeats) &&
    !isListInQuestion(candidate) &&
    !hasSentenceAsTitle(candidate) &&
    question.options[0]?.[0].type !== "number" &&
    !looksLikeQuestion(value)
  );
}

/**
 * Whether the first of the titles is rather the end of the question that it touches: "None of these"
 * above "Answer key".
 */
function isEndOfQuestion(candidate: KeyCandidate, tokens: Token[], from: number): boolean {
  const { opening, headed, at, entry, current } = candidate;
  if (!headed || opening.type !== "text" || opening.apart || opening.section) return false;
  if (hasKeyTitle(candidate) || opening.styles.length > (tokens[from - 1]?.styles.length ?? 0))
    return false;
  const titles = tokens.slice(from + 1, at).filter(({ raw }) => !raw.startsWith("|"));
  if (titles.some(({ apart }) => apart)) return true;
  if (!hasOptions(current)) return /^\p{Ll}/u.test(opening.raw) && titles.length > 0;
  const isEntryApart = tokens[at]?.apart === true && tokens[at].type === "number";
  return (
    titles.some(({ raw }) => isKeyTitle(raw)) || (isEntryApart && hasOptionLetter(entry.value))
  );
}

/** Returns the index of the first entry, if an answer key begins at `from`. */
export function findFirstEntry(
  tokens: Token[],
  from: number,
  blocks: Block[],
  findQuestions: FindQuestions,
): number | undefined {
  const [opening, current, before] = [tokens[from], last(blocks), blocks[blocks.length - 2]];
  if (!opening || !current || !before || opening.type === "letter") return undefined;
  const at = skipTitles(tokens, from);
  // Only a key's title tells "1. a) 7 b) 11" from options whose question is a blank in a text.
  const isTitled = () =>
    opening.type === "key" || opening.type === "answer" || (at > from && isKeyTitle(opening.raw));
  const isQuestion = beginsQuestion(tokens, at) && !(isTitled() && mayBeEntry(tokens, at));
  const entries = isQuestion ? [] : parseEntriesAt(tokens, at);
  const [entry] = entries;
  const [question] = entry ? findQuestions(entry.number) : [];
  if (!entry || !question) return undefined;
  const candidate = { opening, headed: at > from, at, entry, question, current };
  if (isAnswerToOneQuestion(candidate, tokens, before)) return undefined;
  if (isEndOfQuestion(candidate, tokens, from)) return undefined;
  const signs = countSignsOfOwnAnswer(candidate, tokens);
  if (signs === 2) current.unsureKey = true;
  if (signs >= 2) return undefined;
  if (hasKeyTitle(candidate)) return isEntryBelowTitle(candidate, tokens) ? at : undefined;
  // A whole key may stand in one answer line: "Answers: 1. B, 2. A".
  if (opening.type === "answer")
    return entries.length > 1 && !isAnswered(question) ? at : undefined;
  return isKeyByEntries(candidate, tokens, findQuestions) ? at : undefined;
}
