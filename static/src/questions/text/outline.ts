/**
 * Groups the lines of a text into questions.
 *
 * A question begins at a heading, at a number, or at a paragraph that options follow. Only what stands
 * before or between its options can reach students. What follows is an explanation, or left out.
 */

import { hasCommand, looksLikeQuestion } from "../answers/keywords";
import { isTrueOrFalse } from "../answers/without-options";
import { last } from "../model";
import { addAnswerBelow, extendNumberedAnswer } from "./answer-below";
import { AnswerKeyReader } from "./answer-key";
import {
  type Block,
  createBlock,
  findLastParagraph,
  isAnswered,
  isContent,
  isOption,
  isPlaceholder,
  isStemOpen,
  startBlockFromRest,
  toTextToken,
} from "./blocks";
import { addNumberedLine } from "./numbered-lines";
import { addOption } from "./option-lines";
import type { Token } from "./tokens";

export interface Outline {
  /** The first is what precedes all questions. */
  blocks: Block[];
  /** The titles of answer keys. */
  frame: Token[];
}

/**
 * Moves a line such as "Type: MR" below the number of its question. Respondus's format has it
 * above.
 */
function moveTypeLinesDown(given: Token[]): Token[] {
  const tokens = [...given];
  given.forEach((token, at) => {
    if (token.type !== "kind" || !token.apart || !/^type/i.test(token.raw)) return;
    const distance =
      given.slice(at + 1, at + 4).findIndex(({ type }) => type !== "title" && type !== "other") + 1;
    const next = given[at + distance];
    if (next?.type === "number" && !next.apart) [tokens[at], tokens[at + distance]] = [next, token];
  });
  return tokens;
}

export function buildOutline(given: Token[]): Outline {
  const tokens = moveTypeLinesDown(given);
  const blocks = [createBlock([], true)];
  const keys = new AnswerKeyReader(tokens, blocks);
  const text2qti = tokens.some(isSignOfText2qti);
  for (let at = 0; at < tokens.length; at++) {
    const [token, current] = [tokens[at], last(blocks)];
    if (!token || !current) break;
    const keyEnd = keys.read(at);
    if (keyEnd > at) {
      blocks.push(createBlock([], true));
      at = keyEnd - 1;
    } else if (beginsSection(current, token, tokens.slice(at + 1, at + 6)))
      blocks.push({ ...createBlock([], true), rest: [{ ...token, type: "other" }] });
    else if (continuesHeading(current, token)) current.stem.push(token);
    else if (token.type === "heading" || token.named) blocks.push(createBlock([token]));
    else if (isBulletedQuestion(current, token, tokens[at + 1]))
      blocks.push(createBlock([{ ...token, type: "text", label: undefined }]));
    else if (isPartOfOption(current, token)) last(current.options)?.push(toTextToken(token));
    else if (token.type === "number" && token.box === undefined)
      at = addNumberedLine(tokens, at, blocks);
    else if (token.type === "key") at = addAnswerBelow(tokens, at, current);
    else if (/^(answer|time|kind|marking|title)$/.test(token.type)) {
      at = extendNumberedAnswer(tokens, at);
      addSetting(token, blocks);
    } else if (text2qti && hasText2qtiBullet(current, token, tokens[at + 1]))
      addText2qtiLine(token, tokens[at + 1], current, blocks);
    else if (isOption(token)) addOption(token, tokens[at + 1], blocks);
    else addToStemOrRest(token, current);
  }
  return { blocks, frame: keys.frame };
}

/**
 * Whether a line is a section's title: "Part B", or in any language a line by itself between a
 * whole question and the next number.
 */
function beginsSection(current: Block, token: Token, ahead: Token[]): boolean {
  if (token.type !== "text" || token.named || isOption(ahead[0])) return false;
  if (token.section) return last(current.stem)?.text !== "";
  return (
    token.apart &&
    ahead.find(({ type, apart, text }) => type !== "text" || !apart || looksLikeQuestion(text))
      ?.type === "number" &&
    isStemOpen(current) &&
    current.stem[0]?.type === "number" &&
    /[.?!؟？。]\**$/.test(current.stem[0].text) &&
    /^\**\p{L}[^.?!؟？。_=]{0,60}[\p{L}\p{N})]\**$/u.test(token.text)
  );
}

/**
 * Whether a heading goes on with the numbered question in the heading above, which has the same
 * level.
 */
function continuesHeading(current: Block, token: Token): boolean {
  const [head] = current.stem;
  return (
    token.type === "heading" &&
    !token.label &&
    isStemOpen(current) &&
    head?.named === true &&
    head.level === token.level
  );
}

/** Whether an item of a list is itself a question, with its options indented below it. */
function isBulletedQuestion(
  { options, stem }: Block,
  token: Token,
  next: Token | undefined,
): boolean {
  const [first] = options[0] ?? [];
  const outer = first
    ? token.indent < first.indent
    : stem.length === 0 || !stem.some(({ text }) => looksLikeQuestion(text));
  return (
    token.type === "bullet" &&
    token.box === undefined &&
    outer &&
    isOption(next) &&
    (next?.indent ?? 0) > token.indent + 1 &&
    (first !== undefined || looksLikeQuestion(token.text))
  );
}

/** Whether a list's item is part of the option above it. */
function isPartOfOption({ options, rest }: Block, token: Token): boolean {
  const [first] = last(options) ?? [];
  if (first?.box === undefined || token.box !== undefined || (last(rest)?.line ?? 0) > first.line)
    return false;
  const deeper = token.indent > first.indent;
  if (token.type === "bullet") return deeper && isPlaceholder(first.text);
  return (
    token.type === "number" &&
    (deeper ||
      (isPlaceholder(first.text) &&
        !looksLikeQuestion(token.text) &&
        Number(token.label) === last(options)?.length))
  );
}

/** Whether a line shows that its file has text2qti's format: "*b) Dog". */
const isSignOfText2qti = ({ type, raw }: Token): boolean =>
  (type === "letter" && /^\*[^*]/.test(raw)) || /^(= +[-\d[]|Quiz title:)/.test(raw);

/**
 * Whether a line below a numbered question has a bullet that text2qti defines: "+ Well done". It has
 * only one "-" for a question, so several are a list.
 */
const hasText2qtiBullet = ({ stem, options }: Block, token: Token, next?: Token): boolean =>
  ![next, last(options)?.[0]].some((one) => one?.label === "-" && token.label === "-") &&
  token.type === "bullet" &&
  /^[-+*]$/.test(token.label ?? "") &&
  token.box === undefined &&
  token.indent === 0 &&
  stem[0]?.type === "number";

/**
 * Adds a line by text2qti's rules. "* Dog" is an answer, or the right option if there are options.
 * A line that begins with + or - is feedback.
 */
function addText2qtiLine(
  token: Token,
  next: Token | undefined,
  current: Block,
  blocks: Block[],
): void {
  if (token.label !== "*") current.rest.push({ ...token, type: "feedback", label: "hint" });
  else if (current.options.length === 0) current.settings.push({ ...token, type: "answer" });
  else addOption({ ...token, styles: ["star"] }, next, blocks);
}

/**
 * Adds a line such as "Look at the map." to the stem while that is open, and else to the rest. The
 * line "Options:" is dropped.
 */
function addToStemOrRest(token: Token, current: Block): void {
  if (isContent(token) && isStemOpen(current) && !closeStemIfAnswered(current, token))
    current.stem.push(token);
  else if (token.label !== "options") current.rest.push(token);
}

/**
 * Whether a paragraph above an answer line is a question of its own: "Which purrs?" between
 * "Answer: Dog" and "Answer: Cat". Below a number or a heading, it may also explain the first answer.
 */
function isFurtherQuestion({ stem, settings }: Block, paragraph: Token[], answer: Token): boolean {
  const [head] = stem;
  const before = last(settings.filter(({ type }) => type === "answer"));
  if (!head || !before) return !head;
  if (head.type === "text") return true;
  if ((paragraph[0]?.line ?? 0) < before.line) return false;
  const asks = paragraph.some(({ type, text }) => type === "text" && /[?؟？]\W*$|___/.test(text));
  if (asks || (isTrueOrFalse(before.text) && isTrueOrFalse(answer.text))) return true;
  const isBelowTitle = head.type === "heading" && !head.label && stem.length > 1;
  const isLabelledAlike = answer.raw.slice(0, 2) === before.raw.slice(0, 2);
  return (
    isLabelledAlike &&
    answer.text !== before.text &&
    ((isBelowTitle && !looksLikeQuestion(head.text)) || hasCommand(paragraph[0]?.text ?? ""))
  );
}

/**
 * Adds an answer, time, kind, marking or title to the current block. A second answer belongs to the
 * paragraph before it, which is a question without options.
 */
function addSetting(token: Token, blocks: Block[]): void {
  const current = last(blocks);
  if (current && token.type === "answer" && !isStemOpen(current)) {
    const paragraph = findLastParagraph(current.rest);
    if (paragraph.length > 0 && isFurtherQuestion(current, paragraph, token))
      startBlockFromRest(blocks, paragraph);
  }
  last(blocks)?.settings.push(token);
}

/**
 * Closes the stem once an answer, an explanation or a rule has come, since what follows is not the
 * question any more. Returns whether it is closed.
 */
function closeStemIfAnswered(current: Block, token: Token): boolean {
  const explained = current.rest.some(({ type }) => type === "feedback" || type === "rule");
  current.closed = token.type !== "picture" && (explained || isAnswered(current));
  return current.closed;
}
