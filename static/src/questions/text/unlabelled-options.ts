/** Finds options that lack a bullet or a proper letter, by their layout. */

import { looksLikeQuestion } from "../answers/keywords";
import { isOption } from "./blocks";
import type { Token } from "./tokens";

const GUESSED_OPTION = { type: "bullet", label: "", guessed: true } as const;
const BOLD = /\*\*|\uFDD0/g;

const isQuestionLine = ({ text }: Token): boolean =>
  /[?؟？]|___/.test(text) || (text.length > 30 && looksLikeQuestion(text));
const canBeQuestion = ({ type }: Token): boolean => /^(text|number|heading)$/.test(type);
const getLetterCode = (token: Token | undefined): number =>
  /^([a-h])[.)\s]\s*[^\s=]/i.exec(token?.raw ?? "")?.[1]?.charCodeAt(0) ?? NaN;

/** Marks a line such as "b true" as an option, among lines whose letters count up from a. */
export function markUnpunctuatedLetters(tokens: Token[]): void {
  tokens.forEach((first, from) => {
    if (!/^a/i.test(first.raw)) return;
    let end = from + 1;
    while (getLetterCode(tokens[end]) === getLetterCode(first) + end - from) end++;
    const run = tokens.slice(from, end);
    const guessed = !run.some(isOption);
    const next = tokens[end];
    if (
      run.length < (guessed ? 3 : 2) ||
      (next?.type === "letter" && getLetterCode(next) < getLetterCode(first) + run.length)
    )
      return;
    for (const one of run)
      if (one.type === "text" && !isQuestionLine(one))
        Object.assign(one, {
          type: "letter",
          label: one.raw[0],
          text: one.raw.slice(2).trim(),
          guessed,
        });
  });
}

/** Splits "Cat | Dog | Cow", or "Cat, **Dog**, Cow". */
function parseInlineOptions({ type, text }: Token): Pick<Token, "text" | "styles">[] {
  if (type !== "text" || /^\||[`$={}?\uFDD2\uFDD3]/.test(text)) return [];
  const bold = new Set(
    text
      .split(BOLD)
      .filter((_, at) => at % 2)
      .map((one) => one.replace(/^\s*,|,\s?$/g, "").trim()),
  );
  const barred = /\s\|+\s/.test(text);
  const parts = text
    .replace(BOLD, "")
    .split(barred ? /\s\|+\s/ : /[,;](?:\s|$)/)
    .map((one) => one.trim())
    .filter(Boolean);
  return barred || parts.filter((one) => bold.has(one)).length === 1
    ? parts.map((one) => ({ text: one, styles: bold.has(one) ? ["bold"] : [] }))
    : [];
}

/** Splits a line that has all the options of the question above it. */
export function splitInlineOptions(tokens: Token[]): Token[] {
  let usual = false;
  return tokens.flatMap((token, at) => {
    const [head, next, parts] = [tokens[at - 1], tokens[at + 1], parseInlineOptions(token)];
    if (parts.length < 2 || !head || !canBeQuestion(head) || !(usual || isQuestionLine(head)))
      return token;
    if (isOption(next) || [head, next].some((one) => one?.raw.includes("|"))) return token;
    usual = true;
    return Array.from(parts, (part) => ({ ...token, ...GUESSED_OPTION, ...part, apart: false }));
  });
}

/**
 * Marks the plain lines below questions as options, if most questions have equally many. A line
 * that repeats one of them is the answer.
 */
export function markPlainLinesAsOptions(tokens: Token[]): void {
  const blocks = tokens.flatMap((head, at) => {
    if (!canBeQuestion(head) || !isQuestionLine(head)) return [];
    const lines: Token[] = [];
    for (const token of tokens.slice(at + 1, at + 10)) {
      if (isOption(token) || /^(answer|key)$/.test(token.type) || /[,{]$/.test(token.raw))
        return { head, lines: [] };
      // An option may be a sign such as "#".
      if (
        (token.type !== "text" && token.raw.length > 1) ||
        token.raw === "" ||
        isQuestionLine(token)
      )
        break;
      if (token.apart && lines.length > 0) break;
      if (lines.length > 1 && lines.some(({ raw }) => raw === token.raw))
        return { head, lines, answer: token };
      lines.push(token);
    }
    return { head, lines };
  });
  const sized = (size: number) => blocks.filter(({ lines }) => lines.length === size).length;
  const usual = [3, 4, 5, 6].find((size) => sized(size) > Math.max(1, blocks.length / 2));
  if (!usual) return;
  for (const { head, lines, answer } of blocks) {
    if (lines.length < 2) continue;
    // A question without a question mark has followed.
    const joined = lines.length > usual + 2;
    if (joined) lines.splice(usual, 1);
    for (const one of lines)
      Object.assign(one, GUESSED_OPTION, { text: one.raw, indent: head.indent });
    if (answer && !joined) Object.assign(answer, { type: "answer", text: answer.raw });
    // A title above it is no part of it.
    if (answer && head.type === "text") head.apart = true;
  }
}
