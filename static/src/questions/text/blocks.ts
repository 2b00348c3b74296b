/**
 * Defines a block, which holds the lines of one question while outline.ts collects them. Its stem
 * is the question's own text, without options and answer.
 */

import { looksLikeQuestion } from "../answers/keywords";
import { last } from "../model";
import type { Token } from "./tokens";

export interface Block {
  /** Its first token is the heading or numbered line, if there is one. */
  stem: Token[];
  /** Each option's line, and what continues it. */
  options: [Token, ...Token[]][];
  /** Answer lines, times and kinds. */
  settings: Token[];
  /** All other lines, such as an explanation. */
  rest: Token[];
  /** Its entry in an answer key, and what continues that. */
  key: Token[];
  /** The entry may be another question's. */
  unsureKey?: boolean;
  /** Something has ended the stem, such as an answer line. */
  closed: boolean;
}

export const createBlock = (stem: Token[], closed = false): Block => ({
  stem,
  options: [],
  settings: [],
  rest: [],
  key: [],
  closed,
});

export const isOption = (token: Token | undefined): boolean =>
  token?.type === "letter" ||
  token?.type === "bullet" ||
  (token?.type === "number" && token.box !== undefined);

export const isContent = ({ type }: Token): boolean => /^(text|code|picture|quote)$/.test(type);

/** Whether a block of code is empty, and so only room for the answer. */
export const isAnswerBox = ({ type, text }: Token): boolean =>
  type === "code" && /^`+\w*\s*`+$/.test(text);

/** Whether further lines can still join a block's stem. */
export const isStemOpen = (one: Block): boolean =>
  !one.closed && one.options.length === 0 && one.stem.length > 0;

export const hasOptions = ({ options }: Block): boolean => options.length > 0;

export const isAnswered = ({ settings }: Block): boolean =>
  settings.some(({ type }) => type === "answer");

/** Whether a token's label is the first letter of the Latin, Cyrillic or Arabic alphabet. */
export const hasFirstLetter = ({ label }: Token): boolean => /^[aаأ]$/i.test(label ?? "");

export const toTextToken = (token: Token): Token => ({ ...token, type: "text", text: token.raw });

/** Whether a text, such as "A" or ":", only holds the place of what stands below it. */
export const isPlaceholder = (text: string): boolean =>
  /^(?:[A-Za-z][.:)]?|[:.\u00AD\u200B-\u200F]*|&shy;|&nbsp;)$/.test(text);

/**
 * Finds the end of some left-over lines that may be the next question: a paragraph, and what it
 * introduces.
 */
export function findLastParagraph(rest: Token[]): Token[] {
  let from = rest.length;
  let worded = false;
  for (
    let token = rest[from - 1];
    token && isContent(token) && token.type !== "quote";
    token = rest[from - 1]
  ) {
    // Text belongs to it if it touches it, or if code, a picture or a list stands between.
    const next = rest[from];
    const separate =
      next?.apart === true &&
      next.type === "text" &&
      token.type === "text" &&
      next.label === undefined &&
      token.label === undefined;
    if (
      worded &&
      (separate ||
        (token.type !== "text" &&
          next?.apart &&
          looksLikeQuestion(next.text) &&
          rest[from - 2]?.type !== "text"))
    )
      break;
    worded ||= token.type === "text" && token.label === undefined;
    from--;
    if (rest.length - from > 100) break;
  }
  const paragraph = rest.slice(from);
  // The lines that touch an explanation may be more of it.
  const explained = rest[from - 1]?.type === "feedback" && paragraph[0]?.apart === false;
  const own = paragraph.findIndex(({ apart }) => apart);
  return !worded ? [] : explained ? paragraph.slice(own > 0 ? own : -1) : paragraph;
}

/** Makes the end of the current block's rest the stem of a new one. */
export function startBlockFromRest(blocks: Block[], stem: Token[]): void {
  const before = last(blocks);
  if (!before) return;
  const next = createBlock(stem);
  before.rest.length -= stem.length;
  const own = ({ line }: Token) => line >= (stem[0]?.line ?? Infinity);
  next.settings = before.settings.filter(own);
  before.settings = before.settings.filter((one) => !own(one));
  // A heading above several questions is not part of the first.
  const [head, second] = before.stem;
  if (
    head?.type === "heading" &&
    head.label === undefined &&
    second &&
    !looksLikeQuestion(head.text)
  ) {
    blocks.splice(-1, 0, createBlock(before.stem.splice(0, 1)));
  }
  blocks.push(next);
}
