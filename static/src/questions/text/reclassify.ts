/** Corrects the type that tokenize.ts has given a line, where only its neighbours tell. */

import { looksLikeQuestion, parseKind } from "../answers/keywords";
import { hasFirstLetter, isAnswerBox, isOption } from "./blocks";
import { moveLabelOutOfEmphasis } from "./classify-line";
import type { Token } from "./tokens";
import {
  markPlainLinesAsOptions,
  markUnpunctuatedLetters,
  splitInlineOptions,
} from "./unlabelled-options";

const endsWithQuestionMark = (token: Token | undefined): boolean =>
  /[?؟？][*"”\uFDD0\uFDD1]*$/.test(token?.text ?? "");

export function reclassifyTokens(given: Token[]): Token[] {
  given.forEach((token, at) => {
    // "Round 47 (to the nearest ten)" is no round of a quiz, since it has an answer.
    const below = given[at + 1];
    if (token.section && below?.type === "answer" && below.text && !below.apart)
      delete token.section;
  });
  markUnpunctuatedLetters(given);
  markPrefixedQuestions(given);
  const tokens = splitInlineOptions(given);
  markUnpunctuatedNumbers(tokens);
  tokens.forEach((token, at) => {
    // In "3. ( ) barks", with options below it, the brackets are a blank.
    if (token.type === "number" && token.box === "" && hasFirstLetter(tokens[at + 1] ?? token))
      Object.assign(token, { box: undefined, text: `( ) ${token.text}` });
    if (token.type === "text") markAnswerBelowOptions(tokens, at, token);
    if (token.type === "number" || (!isOption(token) && endsWithQuestionMark(token)))
      markOptionsAroundSign(tokens, at + 1);
  });
  markPlainLinesAsOptions(tokens);
  markListedQuestions(tokens);
  return tokens;
}

/** A word or a tag, a number, and the question. */
const PREFIXED = /^([^\s\d]{1,16}) ?(\d{1,4})(?:[.)]|\s?:) +(\S.*)$/s;

/** Whether a prefix is a tag, and no word of the question: "@sata", "[MC]". */
const isTag = (prefix: string): boolean =>
  /^@\p{L}+$/u.test(prefix) || (/^[[({]\w{2,}[\])}]$/.test(prefix) && !!parseKind(prefix));

/**
 * Marks lines such as "@mc 3) Which …" as numbered questions, and removes the prefix. One that is no
 * tag, as in "Item 3. Which …", needs a neighbour in the count, and options or an answer below both.
 */
function markPrefixedQuestions(tokens: Token[]): void {
  const found = tokens.flatMap((token, at) => {
    const [, prefix, label, text] =
      (token.type === "text" && PREFIXED.exec(moveLabelOutOfEmphasis(token.text))) || [];
    const next = tokens[at + 1];
    if (!prefix || token.section || /[*_`\uFDD0-\uFDEF]/.test(prefix)) return [];
    const tagged = isTag(prefix);
    const isAsked = next?.type === "answer" || (next?.type === "letter" && hasFirstLetter(next));
    // Below "Question 3:", the line is that question's text.
    const isOwned = /^(number|heading)$/.test(tokens[at - 1]?.type ?? "") && tokens[at - 1]?.label;
    return tagged || (isAsked && !isOwned) ? [{ token, label, text, tagged }] : [];
  });
  found.forEach(({ token, label, text, tagged }, at) => {
    if (tagged || [-1, 1].some((step) => Number(found[at + step]?.label) === Number(label) + step))
      Object.assign(token, { type: "number", named: true, label, text });
  });
}

/** Marks lines such as "5 Which …" as numbered. Text from a PDF often has them. */
function markUnpunctuatedNumbers(tokens: Token[]): void {
  const numbered = tokens.filter(
    ({ type, text }, at) =>
      type === "text" &&
      /^\d{1,4}\s+[\p{Lu}¿]/u.test(text) &&
      tokens.slice(at + 1, at + 4).some(hasFirstLetter),
  );
  const numbers = numbered.map(({ text }) => Number.parseInt(text, 10));
  numbered.forEach((token, at) => {
    const number = numbers[at] ?? 0;
    if (numbers[at - 1] === number - 1 || numbers[at + 1] === number + 1)
      Object.assign(token, {
        type: "number",
        label: String(number),
        text: token.text.replace(/^\d+\s+/, ""),
      });
  });
}

/**
 * Marks a letter below the options as the answer. It stands alone, or behind a word of any
 * language. Behind a word, an option's text is an answer too: "Rpta= ocho".
 */
function markAnswerBelowOptions(tokens: Token[], at: number, token: Token): void {
  const [before, next] = [tokens[at - (tokens[at - 1]?.type === "rule" ? 2 : 1)], tokens[at + 1]];
  if (!isOption(before) || before?.box !== undefined || (isOption(next) && !next?.apart)) return;
  const [, label, text = ""] =
    /^([\p{L}\p{M}.' ]{1,25}[:：=](?!>)|→|[-=]>)?\s*(.*?)\.?$/su.exec(
      token.text.replace(/[*\uFDD0\uFDD1]/g, ""),
    ) ?? [];
  const isRepeated = (one: Token) => isOption(one) && one.text.toLowerCase() === text.toLowerCase();
  if (
    /^(?:[A-H]{1,4}|[a-hA-H](?:, ?[a-hA-H])*|[a-hA-H]\).*)$/.test(text) ||
    (label && text && tokens.slice(Math.max(0, at - 6), at).some(isRepeated))
  )
    Object.assign(token, { type: "answer", text, label: "guess" });
}

const hasCorrectSign = ({ type, raw }: Token) => type === "bullet" && /^[*+✓✔✅]/u.test(raw);

/**
 * Marks lines without bullets as options if the right one has a style, or a sign that looks like a
 * bullet.
 */
function markOptionsAroundSign(tokens: Token[], from: number): void {
  const lines: Token[] = [];
  for (const token of tokens.slice(from, from + 9)) {
    if (
      (token.apart && lines.length > 0) ||
      !(token.type === "text" || hasCorrectSign(token)) ||
      looksLikeQuestion(token.text)
    )
      break;
    if (hasCorrectSign(token) || token.indent <= (lines[0] ?? token).indent) lines.push(token);
    else return;
  }
  const marked = lines.filter(
    (one) => hasCorrectSign(one) || one.styles.length > 0 || /^\*[^*]+$|[✓✔✅]$/u.test(one.raw),
  );
  const after = tokens[from + lines.length];
  if (
    marked.length === 0 ||
    marked.length * 2 > lines.length ||
    lines.length > 8 ||
    isOption(after)
  )
    return;
  if (lines.length < 3 && !lines.some(hasCorrectSign)) return;
  for (const one of lines)
    if (!hasCorrectSign(one)) Object.assign(one, { type: "bullet", label: "" });
}

/** Whether a list stands first in the file, or below a title that is no question: "## Warm-up". */
const isBelowTitle = (above: Token | undefined): boolean =>
  !above || (/^(heading|text)$/.test(above.type) && !above.label && !/[?؟？]/.test(above.text));

/**
 * Whether a list stands last in the file, or above a heading: "## Round 2". Bullets may also end at
 * a rule or a text.
 */
const isAtEndOfPart = (first: Token, below: Token | undefined): boolean =>
  !below ||
  (first.type === "text" ? below.type === "heading" : /^(heading|rule|text)$/.test(below.type));

/** Whether a line belongs to the item above it: room for its answer, "Answer: …", a deeper line. */
const isBelowItem = (token: Token, item: Token): boolean =>
  token.indent > item.indent + 1 ||
  /^(code|picture|quote|answer|key|feedback|other)$/.test(token.type);

/**
 * Collects the lines like the one at `from`, and returns them with the index after them. Items may
 * have other lines between them, and only then also below the last.
 */
function collectList(tokens: Token[], from: number, first: Token): [Token[], number] {
  const list: Token[] = [];
  let [end, at] = [from, from];
  for (let token = tokens[at]; token; token = tokens[++at]) {
    if (token.type === first.type && token.indent === first.indent) {
      list.push(token);
      end = at + 1;
    } else if (!isOption(first) || !isBelowItem(token, first)) break;
  }
  return [list, end - from > list.length ? at : end];
}

/** Whether each item of a list has room below it to write in: "______", or an empty block of code. */
const hasRoomForAnswers = (lines: Token[], items: Token[]): boolean =>
  items.length > 1 &&
  isOption(items[0]) &&
  lines.filter((one) => isAnswerBox(one) || /^_{3,}$/.test(one.raw)).length >= items.length;

/**
 * Marks lines that all ask something, below one that does not, as questions instead of its options.
 */
function markListedQuestions(tokens: Token[]): void {
  for (let from = 0, end = 0; from < tokens.length; from = end) {
    const [above, first] = [tokens[from - 1], tokens[from]];
    if (!first) break;
    const [list, after] = collectList(tokens, from, first);
    end = after;
    const roomy = hasRoomForAnswers(tokens.slice(from, end), list);
    if (first.type !== "bullet" && first.type !== "text" && !roomy) continue;
    if (!isBelowTitle(above) || !isAtEndOfPart(first, tokens[end])) continue;
    if (first.type === "text" && !above && !endsWithQuestionMark(first)) list.shift();
    if (list.some(({ box }) => box !== undefined)) continue;
    const asking = list.filter(endsWithQuestionMark).length;
    const sure =
      first.type === "text"
        ? asking === list.length && (asking > 1 || !above)
        : roomy || asking * 2 > list.length;
    const likely =
      asking > 2 && list.filter(({ text }) => looksLikeQuestion(text)).length > list.length * 0.6;
    if (sure || likely)
      for (const one of list) Object.assign(one, { named: true, label: undefined, guessed: !sure });
  }
}
