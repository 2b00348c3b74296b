/** Decides whether a numbered line is a question, an option, or a statement within a question. */

import { looksLikeQuestion } from "../answers/keywords";
import { last } from "../model";
import {
  type Block,
  createBlock,
  findLastParagraph,
  isAnswered,
  isContent,
  isOption,
  isStemOpen,
  startBlockFromRest,
  toTextToken,
} from "./blocks";
import { parseLinks } from "./matching-and-ordering";
import type { Token } from "./tokens";

/** Returns the numbered lines that follow each other from here, counting up. */
function findNumberedRun(tokens: Token[], from: number): Token[] {
  const run = tokens.slice(from, from + 1);
  for (let at = from + 1; run.length <= 30; at++) {
    const [before, next] = [last(run), tokens[at]];
    if (!before || next?.type !== "number" || next.named || next.indent !== before.indent) break;
    if (next.apart && !before.apart && /[?؟？]/.test(next.text)) break;
    if (
      Number(next.label) !== Number(before.label) + 1 ||
      (next.apart && run.length > 1 && !before.apart)
    )
      break;
    if (/\d\W/.exec(next.raw)?.[0][1] !== /\d\W/.exec(before.raw)?.[0][1]) break;
    run.push(next);
  }
  return run;
}

/** Whether a numbered line asks, or options or an answer follow it: "2. Which barks?". */
function hasSignsOfQuestion(token: Token, next: Token | undefined): boolean {
  return (
    /^(answer|key|letter)$/.test(next?.type ?? "") ||
    next?.box !== undefined ||
    /[?؟？]|___/.test(token.text)
  );
}

/**
 * Whether a line outside a list has the next question's number: "4. Name a pet" after the third.
 */
const hasNextQuestionNumber = (head: Token, token: Token, before: Token): boolean =>
  Number(token.label) === Number(head.label) + 1 &&
  before.type !== "number" &&
  token.indent <= head.indent;

/** Whether a block has an answer, or ends with feedback: "Explanation: Dogs bark." */
const isExplained = (block: Block): boolean =>
  isAnswered(block) || last(block.rest)?.type === "feedback";

/**
 * Whether a line begins a list that an explanation introduces, or goes on with one: "1. Add the
 * tens" below "The steps are:".
 */
function isInIntroducedList(current: Block, token: Token, before: Token): boolean {
  if (token.label === "1")
    return isExplained(current) && (before.type === "feedback" || /:\**$/.test(before.raw));
  return (
    !token.apart &&
    last(current.rest)?.line === before.line &&
    Number(before.label) === Number(token.label) - 1
  );
}

/**
 * Whether a numbered line looks unlike the first line of the question above it: "1. Add the tens"
 * below "## Q3. What is 12 + 30?".
 */
const isUnlikeHead = (head: Token, token: Token, next: Token | undefined): boolean =>
  head.named === true ||
  (head.type === "heading" && (head.label !== undefined || !isOption(next))) ||
  token.indent > head.indent + 1;

/**
 * Whether a numbered line after the options or the answer explains them. It does if it looks unlike
 * the questions.
 */
function isExplanationItem(current: Block, tokens: Token[], at: number): boolean {
  const { stem, options } = current;
  const [head, token, before] = [stem[0], tokens[at], tokens[at - 1]];
  if (!head || !token || !before) return false;
  if (!isExplained(current) && (options.length === 0 || last(options)?.[0].type === "number"))
    return false;
  const next = tokens.slice(at + 1, at + 4).find((one) => !isContent(one));
  if (hasSignsOfQuestion(token, next) || hasNextQuestionNumber(head, token, before)) return false;
  return isInIntroducedList(current, token, before) || isUnlikeHead(head, token, next);
}

/** Whether a line goes on with numbered options. */
function continuesNumberedOptions({ options }: Block, token: Token): boolean {
  const previous = last(options)?.[0];
  return (
    previous?.type === "number" &&
    !token.apart &&
    !looksLikeQuestion(token.text) &&
    Number(token.label) === Number(previous.label) + 1 &&
    token.indent === previous.indent
  );
}

/** Numbered lines that count up from 1, or any other numbered line by itself. */
interface NumberedList {
  items: Token[];
  /** The next lines after it. */
  ahead: Token[];
  /** The first of those that is neither content nor a time, kind or marking. */
  following: Token | undefined;
}

/** Returns the list that begins at a numbered line, such as "1. Mercury". */
function findNumberedList(tokens: Token[], at: number): NumberedList {
  const items = tokens[at]?.label === "1" ? findNumberedRun(tokens, at) : tokens.slice(at, at + 1);
  const ahead = tokens.slice(at + items.length, at + items.length + 40);
  const following = ahead.find((one) => !isContent(one) && !/^(time|kind|marking)$/.test(one.type));
  return { items, ahead, following };
}

/** Whether a list is matched with the options above it, by a line such as "Answer: 1-B, 2-A". */
const isMatchedWithOptions = ({ items, following }: NumberedList, { options }: Block): boolean =>
  items.length > 1 &&
  options.length > 0 &&
  following?.type === "answer" &&
  parseLinks(following.text) !== undefined;

/** Whether lines are a section's title and instructions, with questions below them: "Part B". */
const isSectionIntroduction = (lines: Token[]): boolean =>
  lines[0]?.section === true && !/[?؟？]/.test(last(lines)?.text ?? "");

/** Whether a stem begins with a number: "3. Which barks?". */
const isNumbered = ([head]: Token[]): boolean =>
  head?.type === "number" || head?.label !== undefined;

/** Whether one of some lines asks something: "Which barks?". */
const hasQuestionLine = (lines: Token[]): boolean =>
  lines.some(({ text }) => looksLikeQuestion(text));

/** Whether an item is marked as right, or an answer line follows the list: "2. Dog ✓". */
const hasMarkOrAnswer = ({ items, following }: NumberedList): boolean =>
  items.some(
    ({ box, text }) =>
      box !== undefined || (/^\*|\*$|[✓✔✅]|\(correct\)/u.test(text) && !looksLikeQuestion(text)),
  ) || following?.type === "answer";

/**
 * Whether a list can be part of one question, because at most half of its items ask, or because
 * its stem is a numbered question: "3. Which would you ask first?".
 */
function canBeInQuestion(list: NumberedList, stem: Token[]): boolean {
  const { items, following } = list;
  if (items.length < 2) return false;
  // Below a numbered title, lines that ask are questions.
  const owned =
    isNumbered(stem) && (hasMarkOrAnswer(list) || isOption(following) || hasQuestionLine(stem));
  return owned || items.filter(({ text }) => looksLikeQuestion(text)).length <= items.length / 2;
}

/** Whether options with letters or bullets follow a list: "a) Only 1 and 2". */
const hasOptionsBelow = ({ ahead, following }: NumberedList, current: Block): boolean =>
  isOption(following) &&
  following?.type !== "number" &&
  (ahead[0] === following || isStemOpen(current));

/**
 * Whether a list with options below it holds a question's statements: "1. Ice floats." below "Which
 * are true?". Unless that question has a number, a list whose count goes on later holds questions.
 */
function isListOfStatements({ items, ahead }: NumberedList, stem: Token[]): boolean {
  const next = ahead.find(({ type, box }) => type === "number" && box === undefined);
  return isNumbered(stem) || (hasQuestionLine(stem) && next?.label !== String(items.length + 1));
}

/**
 * Whether a list's items are the options of the stem above it: "1. Cat" below "Which barks?". Below
 * a subheading they are if none is a sentence, and the questions before have no numbered lines.
 */
function isListOfOptions(list: NumberedList, stem: Token[], blocks: Block[]): boolean {
  const [head] = stem;
  if (!head) return false;
  if (isNumbered(stem) || hasQuestionLine(stem) || hasMarkOrAnswer(list)) return true;
  return (
    (head.level ?? 0) > 1 &&
    !blocks.slice(-4).some((one) => one.stem[0]?.type === "number") &&
    !list.items.some(({ text }) => /[.?؟？。]\W*$/.test(text))
  );
}

/**
 * Adds a list such as "1. Cat", "2. Dog" to the question above it, as its statements or its
 * options. Returns whether it did.
 */
function tryAddListToQuestion(list: NumberedList, current: Block, blocks: Block[]): boolean {
  const open = isStemOpen(current);
  const above = open ? current.stem : findLastParagraph(current.rest);
  const stem = isSectionIntroduction(above) ? [] : above;
  if (!canBeInQuestion(list, stem)) return false;
  if (hasOptionsBelow(list, current)) {
    if (!isListOfStatements(list, stem)) return false;
    (open ? current.stem : current.rest).push(...list.items.map(toTextToken));
    return true;
  }
  if (!isListOfOptions(list, stem, blocks)) return false;
  if (!open) startBlockFromRest(blocks, above);
  last(blocks)?.options.push(...list.items.map((one): [Token] => [one]));
  return true;
}

/**
 * Adds a numbered line, or the list that it begins, to the blocks. Returns the index of the last
 * token that it used.
 */
export function addNumberedLine(tokens: Token[], at: number, blocks: Block[]): number {
  const [token, current] = [tokens[at], last(blocks)];
  if (!token || !current) return at;
  const list = findNumberedList(tokens, at);
  const lastItem = at + list.items.length - 1;
  if (isMatchedWithOptions(list, current)) {
    current.stem.push(...list.items.map(toTextToken));
    return lastItem;
  }
  if (isExplanationItem(current, tokens, at)) {
    current.rest.push(toTextToken(token));
    return at;
  }
  if (tryAddListToQuestion(list, current, blocks)) return lastItem;
  const next = tokens[at + 1];
  const hasOwnOptions = isOption(next) && Number(next?.label) !== Number(token.label) + 1;
  if (continuesNumberedOptions(current, token) && !hasOwnOptions) current.options.push([token]);
  else blocks.push(createBlock([token]));
  return at;
}
