/**
 * Decides whether an answer key begins at a line. A key is known by its title, or in any language
 * by entries that can only be answers.
 */

import { parseAnswerLine } from "../answers/correct-options";
import { isKeyTitle, looksLikeQuestion } from "../answers/keywords";
import { isTrueOrFalse } from "../answers/without-options";
import { last } from "../model";
import { type Block, hasOptions, isAnswered, isStemOpen } from "./blocks";
import {
  beginsQuestion,
  hasOptionLetter,
  type KeyEntry,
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
  const entries = beginsQuestion(tokens, at) ? [] : parseEntriesAt(tokens, at);
  const [entry] = entries;
  const [question] = entry ? findQuestions(entry.number) : [];
  if (!entry || !question) return undefined;
  const candidate = { opening, headed: at > from, at, entry, question, current };
  if (isAnswerToOneQuestion(candidate, tokens, before)) return undefined;
  if (hasKeyTitle(candidate)) return isEntryBelowTitle(candidate, tokens) ? at : undefined;
  // A whole key may stand in one answer line: "Answers: 1. B, 2. A".
  if (opening.type === "answer")
    return entries.length > 1 && !isAnswered(question) ? at : undefined;
  return isKeyByEntries(candidate, tokens, findQuestions) ? at : undefined;
}
