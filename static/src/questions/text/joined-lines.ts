/** Decides on lines that touch an option or a question, and may or may not be a part of it. */

import { looksLikeQuestion } from "../answers/keywords";
import { createNote, type FoundQuestion, last } from "../model";
import { type Block, createBlock, isPlaceholder } from "./blocks";
import { ONLY_MARKS } from "./gaps";
import { continuesOption } from "./option-lines";
import type { Token } from "./tokens";

/** A line is wrapped only if it is full, and no page is narrower than this. */
const FULL_LINE_CHARS = 40;
/** "Rpta= 8" in any language, at the start of a line or behind a wide gap. */
const LABELLED = /^\p{L}[\p{L}\p{M}.' ]{1,24}[:：=]\s*\S/u;
const LABELLED_BEHIND = /\S(?:\t| {2})\s*(\p{L}[\p{L}\p{M}.' ]{1,24}[:：=]\s*\S.*)/u;

const hasFurtherText = (option: Token[]): boolean =>
  option.some(({ type }, at) => at > 0 && type === "text");

/**
 * Gives the last option the code or the line below it, if the others have such lines too, if its own
 * line is full, or if it has no text of its own.
 */
export function finishLastOption({ options, rest }: Block): void {
  const option = last(options);
  if (!option) return;
  const from = rest.findIndex(({ line }) => line > option[0].line);
  const others = options.slice(0, -1);
  const coded = others.flat().some(({ type }) => type === "code" || type === "picture");
  const wrapped = others.some(hasFurtherText);
  for (let next = rest[from]; next && continuesOption(next, option); next = rest[from]) {
    const placeholder =
      option.length === 1 &&
      isPlaceholder(option[0].text) &&
      (coded || !/^\w/.test(option[0].text));
    const { raw } = last(option) ?? option[0];
    const isFull =
      raw.length >= FULL_LINE_CHARS && !/[.!?。]$/.test(raw) && !LABELLED.test(next.text);
    const goesOn = /^\p{Ll}/u.test(next.text) ? wrapped || isFull : wrapped && isFull;
    const fits =
      next.type === "text"
        ? next.indent > option[0].indent || goesOn
        : coded && option.length === 1;
    if (!placeholder && !fits) break;
    option.push(next);
    rest.splice(from, 1);
  }
}

/** Whether a line reads as the rest of the sentence above it, in the option that `head` begins. */
function isWrapped({ text, indent }: Token, above: Token, head: Token): boolean {
  if (isPlaceholder(above.text)) return true;
  const isFull = above.raw.length >= FULL_LINE_CHARS;
  if (!/^\p{Ll}/u.test(text)) return isFull && !/[.!?。]$/.test(above.text) && !LABELLED.test(text);
  return isFull || (indent > head.indent + 1 && !LABELLED.test(text));
}

/**
 * Finds a text that only one option has behind or below it, and that does not go on with its
 * sentence. It may be an answer, an explanation, a heading or a page's footer.
 */
export function findLineInOption({ options }: Block): string | undefined {
  const behind = options.map(([{ text }]) => LABELLED_BEHIND.exec(text)?.[1]);
  if (behind.filter(Boolean).length === 1) return behind.find(Boolean);
  const longest = Math.max(0, ...options.slice(0, 30).map(({ length }) => length));
  const [option, another] = options.filter((one) => one.length === longest && hasFurtherText(one));
  if (!option || another) return undefined;
  // Where the others have several lines too, as code has, only a label sets a line apart.
  const isUsual = options.filter(hasFurtherText).length > 1;
  return option.find(
    (one, at) =>
      at > 0 &&
      one.type === "text" &&
      (!isUsual || (at === longest - 1 && LABELLED.test(one.text))) &&
      !isWrapped(one, option[at - 1] ?? one, option[0]),
  )?.text;
}

/** Whether a line is laid out as on a form: "Name: ______", or two things with tabs between them. */
export const isFormLine = ({ text }: Token): boolean =>
  /^[^:：\n]{1,25}[:：][*\s\uFDD0]*[_.…]{4}|\S\t+\S/.test(text) && !/[?؟？]/.test(text);

const isAsking = (one: Token): boolean => !isFormLine(one) && looksLikeQuestion(one.text);

/**
 * Moves the sheet's heading out of a first question that has no number, if the others have fewer
 * lines. The heading ends with a line of a form, or with one in another style. Returns a first line
 * that has neither sign, but is no sentence either.
 */
export function splitOffHeading(blocks: Block[], [first, ...others]: Block[]): Token | undefined {
  const stem = first?.stem ?? [];
  const asking = last(stem);
  if (!first || !asking || stem.some(({ type, label }) => type !== "text" || label !== undefined))
    return undefined;
  if (others.filter((one) => one.stem.length >= stem.length).length * 2 > others.length)
    return undefined;
  const isApart = (one: Token) =>
    isFormLine(one) || (one.styles.length > 0 && asking.styles.length === 0);
  const end = stem.slice(0, -1).map(isApart).lastIndexOf(true) + 1;
  if (end > 0 && !stem.slice(0, end).some(isAsking))
    blocks.splice(blocks.indexOf(first), 0, {
      ...createBlock([], true),
      rest: stem.splice(0, end),
    });
  const [top, second] = stem;
  if (!top || !second || others.length === 0 || /^\p{Ll}/u.test(second.text)) return undefined;
  const isTitle = !/[.!,;。]\W*$/.test(top.text) && !isAsking(top);
  return isTitle && top.raw.length < FULL_LINE_CHARS * 2 ? top : undefined;
}

/**
 * Finds the line with which a numbered question ends, if it may rather head the next: a paragraph that
 * asks nothing, or a few words that are no sentence.
 */
function findLineBeforeNext({ stem, options, settings, rest }: Block): Token | undefined {
  const [above, line] = stem.slice(-2);
  if (stem[0]?.type !== "number" || options.length + settings.length + rest.length > 0)
    return undefined;
  if (!above || line?.type !== "text" || line.label || line.indent > stem[0].indent)
    return undefined;
  if (/^$|[:：]\W*$/.test(above.text) || /[?؟？]|___/.test(line.text)) return undefined;
  const isTitle = /^[\p{Lu}\p{Lo}][^.!。=]{0,40}$/u.test(line.text);
  return line.apart || (isTitle && !isWrapped(line, above, stem[0])) ? line : undefined;
}

/** Flags the questions that may have taken the next one's heading, unless most end in such a line. */
export function flagJoinedHeadings(asked: Block[], found: FoundQuestion[]): void {
  const lines = asked.map(findLineBeforeNext);
  if (lines.filter(Boolean).length * 2 > asked.length) return;
  for (const [at, line] of lines.slice(0, -1).entries())
    if (line) found[at]?.notes.push(createNote("joinedLine", line.line, line.text));
}

/** Flags a typed key that may go on in the next line, which has a few words and is no sentence. */
export function flagWrappedKey(
  { rest, key }: Block,
  given: Token[],
  question: FoundQuestion,
): void {
  const [answer = key[0]] = given;
  if (!answer || !question.accepted || !question.explanation) return;
  const below = [...rest, ...key].find(({ line }) => line === (answer.end ?? answer.line) + 1);
  if (below?.type !== "text" || below.apart || below.styles.length > answer.styles.length) return;
  if (
    /^\p{L}[^\s:：=]*(?: [^\s:：=]+){0,3}$/u.test(below.raw) &&
    !/^\P{Ll}.* .*[.!]$|。$/u.test(below.raw)
  )
    question.notes.push(createNote("twoReadings", answer.line, `${answer.text} ${below.raw}`));
}

/** Whether a line is a hint that may hold what the question needs: "Hint: use 3 for pi." */
const isHint = ({ label, raw }: Token, above: Token | undefined): boolean =>
  label === "hint" && above?.type !== "feedback" && /^\W*hint/i.test(raw);

/** Flags each question that has an unused line right below one of its own, but for a title or marks. */
export function flagLeftLines(tokens: Token[], found: FoundQuestion[], frame: number[]): void {
  const owners = new Map<number, FoundQuestion>();
  for (const one of found) for (const line of one.used) owners.set(line, one);
  const known = new Set([...frame, ...found.flatMap(({ keyLines = [] }) => keyLines)]);
  const hints = new Set(tokens.filter((one, at) => isHint(one, tokens[at - 1])));
  // Hints on most questions are an aid that the file's author gives, and no part of the task.
  if (hints.size > Math.max(2, found.length / 2)) hints.clear();
  tokens.forEach((token, at) => {
    const { type, line, text, apart, section, styles } = token;
    const above = tokens[at - 1];
    if (type !== "text" && !hints.has(token)) return;
    if (!above || apart || owners.has(line) || known.has(line)) return;
    if (
      type === "text" &&
      (section || ONLY_MARKS.test(text) || styles.length > above.styles.length)
    )
      return;
    owners.get(above.line)?.notes.push(createNote("leftLine", line, text));
  });
}
