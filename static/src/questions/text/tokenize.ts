/**
 * Turns the lines of a quiz in Markdown or plain text into tokens. A block of code becomes one, and
 * any other line one for each of its parts. outline.ts groups the tokens into questions.
 */

import { parseAnswerLine } from "../answers/correct-options";
import { ANSWER, QUESTION } from "../answers/keywords";
import { takePictures } from "../markup/convert";
import { last } from "../model";
import { classifyLine, takeNumber } from "./classify-line";
import { readCodeBlock } from "./code-blocks";
import { splitLine } from "./split-line";
import { type Line, LINE_CHARS, measureIndent, type Token } from "./tokens";

/** A line that only lays out a web page. */
const MARKUP =
  /^(?:(?:<\/?(?:div|span|p|br|hr|center|section|ol|ul|quiz|a|blockquote)\b[^<>]*>|&nbsp;)\s*)+$|^(?:\{[:%].*\}|\{\{[<%].*\}\}|:{3,}\s*(?:\{.*\})?|\\newpage)$/i;

/** The line on which a student writes her answer: "___ 1. Ice floats." */
const LINE_BEFORE_LABEL =
  /^(?:\\?_){3,}\s*(?=(?:\*\*|\uFDD0)?\(?(?:\d{1,3}|[a-hA-H])[.)][\s*\uFDD0])/;

export function tokenize(lines: Line[], markdown: boolean): Token[] {
  const tokens: Token[] = [];
  const round = lines.some(({ text }) => /^[\s*+-]*\( ?\)\s/.test(text.slice(0, 40)));
  const fold: Fold = { hidden: false, indent: Infinity };
  let apart = true;
  for (let at = 0; at < lines.length; at++) {
    const {
      number: line,
      text: whole,
      styles = [],
      pictures: given = [],
    } = lines[at] ?? { number: 0, text: "" };
    const before = last(tokens);
    const base: Omit<Token, "type" | "text" | "raw"> = {
      line,
      indent: measureIndent(whole),
      apart,
      pictures: given,
      styles,
    };
    endFoldIfOutdented(fold, whole);
    if (markdown && MARKUP.test(whole.slice(0, LINE_CHARS).trim())) {
      tokens.push({ ...base, type: "markup", text: "", raw: whole });
      continue;
    }
    const code = readCodeBlock(lines, at, before, markdown && apart);
    const { text, pictures } = takePictures(
      whole.slice(0, LINE_CHARS).replace(/^[\s\u200B\u200E\u200F]+/, ""),
    );
    base.pictures = [...given, ...pictures];
    if (code) {
      tokens.push({
        ...base,
        type: fold.hidden ? "feedback" : "code",
        text: code[0],
        raw: code[0],
        end: lines[code[1] - 1]?.number,
      });
      at = code[1] - 1;
    } else if (text.trim() === "") {
      if (base.pictures.length > 0)
        tokens.push({ ...base, type: fold.hidden ? "feedback" : "picture", text: "", raw: "" });
    } else if (before && !apart && isUnderlinedHeading(before, text)) {
      markUnderlinedHeading(before, text, line);
    } else {
      const parts = splitLine(
        trimLine(text, markdown).replace(LINE_BEFORE_LABEL, ""),
        lines[at + 1]?.text ?? "",
      );
      for (const token of createTokens(parts, base, round)) tokens.push(applyFold(fold, token));
    }
    apart = code ? true : text.trim() === "" && base.pictures.length === 0;
  }
  return tokens;
}

/** Whether a line underlines the one before it as a heading: "=====". */
const isUnderlinedHeading = (before: Token, underline: string): boolean =>
  before.type === "text" &&
  /^(={3,}|-{3,})\s*$/.test(underline) &&
  before.apart &&
  !before.text.endsWith(".");

/** Makes a token a heading that ends at its underline: "=====" for level 1, or else level 2. */
function markUnderlinedHeading(token: Token, underline: string, end: number): void {
  const level = underline.startsWith("=") ? 1 : 2;
  Object.assign(token, { type: "heading", end, level, ...takeNumber(token.text) });
}

/** Trims a line, and in Markdown removes a break at its end: "Which barks?<br>". */
const trimLine = (text: string, markdown: boolean): string =>
  markdown ? text.trim().replace(/^(.{7,}?) ?<br ?\/?>$/i, "$1") : text.trim();

const NAMED_AGAIN = new RegExp(`^(\\*\\*|\uFDD0)?(?:${QUESTION}) ?[:：]\\s*\\1\\s*`, "iu");

/** Creates a token for each part of a line: "A) Cat", "B) Dog". The first gets its pictures. */
function createTokens(
  parts: string[],
  { line, indent, styles, apart, pictures }: Omit<Token, "type" | "text" | "raw">,
  round: boolean,
): Token[] {
  return parts.map((raw, part) => {
    const own = {
      line,
      indent,
      styles,
      text: raw,
      raw,
      apart: apart && part === 0,
      pictures: part === 0 ? pictures : [],
    };
    const token: Token = Object.assign(own, classifyLine(raw, round));
    if (/^(number|heading)$/.test(token.type)) token.text = token.text.replace(NAMED_AGAIN, "");
    return token;
  });
}

/** Says whether the lines at hand are folded away, by `<details>` or by MkDocs. */
interface Fold {
  hidden: boolean;
  /** The indentation of a line such as `??? "Answer"`, by which MkDocs folds the deeper ones away. */
  indent: number;
}

const REVEALS = new RegExp(`${ANSWER}|(?:reveal|spoiler)\\W*<`, "iu");
const FOLD = /^\?{3}\+? [^?]*$/;

/** Ends a fold of MkDocs at a line that is no deeper than its `??? "Answer"`. */
function endFoldIfOutdented(fold: Fold, text: string): void {
  if (fold.indent < Infinity && text.trim() && measureIndent(text) <= fold.indent)
    [fold.hidden, fold.indent] = [false, Infinity];
}

/**
 * Returns a token, classified anew if it is folded away. The token may itself begin or end the
 * fold: "<details>".
 */
function applyFold(fold: Fold, token: Token): Token {
  if (FOLD.test(token.raw)) [fold.hidden, fold.indent] = [true, token.indent];
  else if (/^<details/i.test(token.raw)) fold.hidden = true;
  else if (token.type === "heading" && token.label) fold.hidden = false;
  const classified = fold.hidden ? classifyHiddenLine(token) : token;
  if (/<\/details>/i.test(token.raw)) fold.hidden = false;
  return classified;
}

/** Classifies a line inside a `<details>` element, which hides the answer and its explanation. */
function classifyHiddenLine(token: Token): Token {
  const inline = /<summary>.*<\/summary>\s*(.+?)\s*(?:<\/details>)?$/i.exec(token.raw)?.[1];
  if (inline && !inline.startsWith("<"))
    return { ...token, type: "answer", text: parseAnswerLine(inline) ?? inline };
  if (/^(<\/?\w+[^<>]*>\s*)+$/.test(token.raw))
    return { ...token, type: token.raw.includes("</details") ? "rule" : "markup" };
  if (/<summary/i.test(token.raw) || FOLD.test(token.raw))
    return {
      ...token,
      type: REVEALS.test(token.raw) ? "key" : "feedback",
      text: "",
    };
  return /^(answer|key|other)$/.test(token.type)
    ? token
    : {
        ...token,
        type: "feedback",
        label: "hidden",
        text: token.type === "feedback" ? token.text : token.raw,
      };
}
