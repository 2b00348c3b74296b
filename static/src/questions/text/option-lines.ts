/** Decides whether a line with a bullet, letter or box is an option, and of which question. */

import { looksLikeQuestion } from "../answers/keywords";
import { last, LIMITS } from "../model";
import {
  type Block,
  createBlock,
  findLastParagraph,
  hasFirstLetter,
  isContent,
  isOption,
  isStemOpen,
  startBlockFromRest,
  toTextToken,
} from "./blocks";
import type { Token } from "./tokens";

/**
 * Returns a line as plain text if it only looks like an option, as "A. Lincoln was born in …" and
 * "I. …" do.
 */
function toStatement(
  token: Token,
  previous: Token | undefined,
  next: Token | undefined,
): Token | undefined {
  if (token.type !== "letter") return undefined;
  if (hasFirstLetter(token)) {
    const initial = next?.type === "letter" && hasFirstLetter(next) && (token.apart || !previous);
    return initial ? { ...toTextToken(token), label: undefined } : undefined;
  }
  const alone = next?.type !== "letter" && token.box === undefined;
  return previous?.type !== "letter" && (/^[ivx]$/i.test(token.label ?? "") || alone)
    ? toTextToken(token)
    : undefined;
}

/**
 * Adds a line such as "b) Dog" as an option of the current question or of a new one, or as a
 * statement or remark if it is no option.
 */
export function addOption(token: Token, next: Token | undefined, blocks: Block[]): void {
  const current = last(blocks);
  if (!current) return;
  const previous = last(current.options);
  const statement = toStatement(token, previous?.[0], next);
  if (statement) return void (isStemOpen(current) ? current.stem : current.rest).push(statement);
  const paragraph = findLastParagraph(current.rest);
  if (!previous) return addFirstOption(token, current, paragraph, blocks);
  const since = current.rest.slice(-200).filter(({ line }) => line > previous[0].line);
  const answered = current.settings.some(
    ({ type, line }) => type === "answer" && line > previous[0].line,
  );
  if (!answered && canStemGoOn(current, since) && areStatements(current, token))
    moveOptionsIntoStem(current, token, since);
  else if (
    canRestartOptions(current, token, next) &&
    paragraph.length > 0 &&
    paragraph.length <= since.length &&
    isNewQuestion(paragraph, current, token, next)
  ) {
    startBlockFromRest(blocks, paragraph);
    last(blocks)?.options.push([token]);
  } else if (answered || !isNextOption(current, previous[0], token, since))
    current.rest.push({
      ...token,
      type: token.box === undefined ? "feedback" : "other",
      label: "option",
    });
  else {
    current.rest.length -= since.length;
    for (const one of since) (continuesOption(one, previous) ? previous : current.rest).push(one);
    current.options.push([token]);
  }
}

/**
 * Adds a line such as "a) Cat" where the current block has no options yet. Below a closed stem, it
 * belongs to the paragraph before it, if there is one.
 */
function addFirstOption(token: Token, current: Block, paragraph: Token[], blocks: Block[]): void {
  if (!isStemOpen(current) && paragraph.length > 0) startBlockFromRest(blocks, paragraph);
  else if (current.stem.length === 0) blocks.push(createBlock([]));
  else if (current.closed && token.type === "bullet" && token.box === undefined)
    return void current.rest.push(token);
  last(blocks)?.options.push([token]);
}

/**
 * Whether the stem can take the lines since the last option, such as "Which of these hold?". If
 * there are any, the question must be named, as by "Q1.".
 */
const canStemGoOn = ({ stem }: Block, since: Token[]): boolean =>
  since.length === 0 || (stem[0]?.named === true && since.every(isContent));

/**
 * Moves the options so far and the lines since into the stem, and begins the options again with a
 * line such as "a) Only the first".
 */
function moveOptionsIntoStem(current: Block, token: Token, since: Token[]): void {
  // With the same letters twice, two questions may have run together.
  token.guessed ||= token.type === "letter" && token.label === current.options[0]?.[0].label;
  current.stem.push(
    ...current.options.flat().map(toTextToken),
    ...current.rest.splice(current.rest.length - since.length),
  );
  current.options = [[token]];
}

/**
 * Whether a line can begin another list of options: "a) Cat". A bullet can if the list before has
 * several, and one more follows.
 */
const canRestartOptions = ({ options }: Block, token: Token, next: Token | undefined): boolean =>
  token.type === "letter"
    ? hasFirstLetter(token)
    : options.length > 1 && isOption(next) && next?.type === token.type;

/**
 * Whether the paragraph between two lists is the next question: "Which purrs?". The more clearly
 * the current question is headed, the more the paragraph must look like one.
 */
function isNewQuestion(
  paragraph: Token[],
  { stem: [head] }: Block,
  token: Token,
  next: Token | undefined,
): boolean {
  if (head?.named) return paragraph.some(({ text }) => /[?؟？]\W*$/.test(text));
  const headed = head?.type === "heading" || head?.type === "number";
  const boxed = token.box !== undefined || next?.box !== undefined;
  return (
    token.type === "letter" ||
    !headed ||
    paragraph.some(({ text }) => looksLikeQuestion(text) && (boxed || /[?؟？]/.test(text))) ||
    (boxed && !next?.apart && paragraph[0]?.indent === 0)
  );
}

/**
 * Whether the options so far are really part of the question. They are if they have no marks, and a
 * list of another sort follows.
 */
function areStatements({ options }: Block, token: Token): boolean {
  const first = options[0]?.[0];
  if (options.length > LIMITS.options) return false;
  if (!first || options.some(([one]) => one.box !== undefined) || token.indent > first.indent + 1)
    return false;
  if (token.type === "letter")
    return hasFirstLetter(token) && (first.type !== "letter" || options.length > 1);
  return (
    token.box !== undefined &&
    (first.type !== token.type ||
      (token.box === "" && first.label !== token.label) ||
      (token.apart && (options.length > 1 ? !options[1]?.[0].apart : token.box === "")))
  );
}

/** Whether a line is a further option, and not a remark below one, or a list in an explanation. */
function isNextOption(
  { options }: Block,
  previous: Token,
  token: Token,
  between: Token[],
): boolean {
  if (token.box !== undefined && (previous.box !== undefined || between.length === 0)) return true;
  if (
    options.length > 2 &&
    options.every(([one]) => one.box !== undefined) &&
    !/^[[(]/.test(token.text)
  )
    return false;
  if (token.type !== previous.type)
    return token.indent <= previous.indent && between.length === 0 && !token.apart;
  if (token.type === "letter")
    return (
      !hasFirstLetter(token) &&
      (between.length === 0 || (token.label ?? "") > (previous.label ?? ""))
    );
  if (token.indent >= previous.indent + 2) return false;
  if (previous.box !== undefined && token.apart && !previous.apart) return false;
  return !between.some(
    ({ type, indent, apart }) =>
      indent <= previous.indent && (type === "rule" || (apart && /^(text|feedback)$/.test(type))),
  );
}

const VERDICT =
  /^[^\p{L}]*(?:(?:in)?correct|right|wrong|yes|no|well done|because|richtig|falsch)\b[!.,:]|^\s*(?:\/\/|#|->|→)/iu;

/** Whether a line below an option is more of it: its code, its picture, or its wrapped text. */
export function continuesOption(token: Token, option: Token[]): boolean {
  if (token.type === "code" || token.type === "picture") return true;
  const empty = option.length === 1 && /^\W*$|^&\w+;$/.test(option[0]?.text ?? "");
  return token.type === "text" && (empty || !token.apart) && !VERDICT.test(token.text);
}
