/** Defines the lines of a text, and the tokens that tokenize.ts makes of them. */

import type { Picture } from "../model";

export interface Line {
  number: number;
  text: string;
  /** The styles that a word processor has given the line, such as bold type or a colour. */
  styles?: string[] | undefined;
  pictures?: Picture[] | undefined;
}

export type TokenType =
  | "heading"
  | "number"
  | "letter"
  | "bullet"
  | "text"
  | "code"
  | "quote"
  | "picture"
  | "answer"
  | "key"
  | "feedback"
  | "time"
  | "kind"
  | "marking"
  | "title"
  | "other"
  | "markup"
  | "rule";

/** A classified line, a part of a line that has several options, or a block of code. */
export interface Token {
  type: TokenType;
  line: number;
  /** Its last line, if it has several. */
  end?: number | undefined;
  /** Without its label and box. */
  text: string;
  /** The whole line, without pictures. */
  raw: string;
  indent: number;
  /** A blank line is before it. */
  apart: boolean;
  pictures: Picture[];
  styles: string[];
  /** A heading's depth. */
  level?: number;
  /** The number, letter or bullet. */
  label?: string | undefined;
  /** It says that it is a question, as "Q1." does. */
  named?: boolean;
  /** It is a title such as "Part B". */
  section?: boolean;
  /** Only the layout says what it is. */
  guessed?: boolean;
  /** What stands in its checkbox: "x" for `[x]`, and "" for `[ ]`. */
  box?: string | undefined;
}

export const listLineNumbers = ({ line, end = line }: Token): number[] =>
  end === line ? [line] : Array.from({ length: end - line + 1 }, (_, at) => line + at);

/** No question is nearly as long. A longer line is cut here, and its question is too long all the same. */
export const LINE_CHARS = 5_000;

export const measureIndent = (text: string): number =>
  (/^[ \t\u00A0]*/.exec(text)?.[0] ?? "").replaceAll("\t", "    ").length;
