/** What the readers of question files share: their result, the report's codes, and the limits. */

export const KINDS = [
  "single",
  "multiple",
  "rating",
  "ranking",
  "text",
  "cloud",
  "questions",
  "slide",
] as const;
export type Kind = (typeof KINDS)[number];

export interface Option {
  text: string;
  right: boolean;
}

/** `source` is a `data:` URL. Until the check has resolved it, it may be a file's name. */
export interface Picture {
  alt: string;
  source: string;
}

/** A question. Its texts are in the small Markdown that pages draw (inline.ts). */
export interface Draft {
  kind: Kind;
  question: string;
  options: Option[];
  seconds?: number | undefined;
  picture?: Picture | undefined;
}

/** Why a question was left out. */
export const SKIPS = [
  "otherKind",
  "noText",
  "fewOptions",
  "manyOptions",
  "tooLong",
  "pictureOptions",
  "unreadable",
  "extraCells",
  "cutOff",
] as const;
/** Why the teacher should look at a question that was imported. */
export const FLAGS = [
  "unclearMark",
  "guessedMark",
  "noAnswer",
  "noOptions",
  "sameOptions",
  "missingPicture",
  "badTime",
  "badKind",
  "quote",
] as const;
/** What else was changed, guessed or left out. */
export const REMARKS = [
  "ignored",
  "feedback",
  "answerDropped",
  "lettered",
  "shuffled",
  "unmarked",
  "partialCredit",
  "onePicture",
  "encoding",
  "column",
  "sheet",
  "fromZero",
] as const;
/** Why nothing of a file was read. */
export const REFUSALS = [
  "noQuestions",
  "noHeader",
  "otherFile",
  "saveAs",
  "onlyPictures",
  "locked",
  "damaged",
  "tooLarge",
  "unpacksTooLarge",
  "tooMany",
  "tooManyParts",
  "tooDeep",
  "tooSlow",
] as const;

export type Code = (typeof SKIPS | typeof FLAGS | typeof REMARKS | typeof REFUSALS)[number];

/** A line of the report, which the page puts into words. `line` is 0 for the file as a whole. */
export interface Note {
  code: Code;
  line: number;
  values: (string | number)[];
  /** The file within a QTI package. */
  file?: string;
}

export function note(code: Code, line: number, ...values: (string | number)[]): Note {
  return {
    code,
    line,
    values: values.map((one) => (typeof one === "string" ? excerpt(one) : one)),
  };
}

function excerpt(text: string): string {
  const letters = Array.from(
    text
      .slice(0, 400)
      .replace(/[\s\p{Cc}]+/gu, " ")
      .replace(/[\uFDD0-\uFDEF]/g, "")
      .trim(),
  );
  return letters.length > 60 ? `${letters.slice(0, 60).join("")}…` : letters.join("");
}

/** Thrown if a file cannot be read at all. */
export class Refused extends Error {
  readonly note: Note;

  constructor(code: (typeof REFUSALS)[number], ...values: (string | number)[]) {
    super(code);
    this.note = note(code, 0, ...values);
  }
}

/** A question as a reader has found it, before the check. */
export interface Found {
  line: number;
  question: string;
  options: Option[];
  pictures: Picture[];
  notes: Note[];
  kind?: Kind | undefined;
  seconds?: number | undefined;
  /** ftweb wrote it, so its text needs no second look. */
  exact?: boolean;
  /** The options' order would give the answer away. */
  shuffle?: boolean;
}

export function found(line: number, more: Partial<Found> = {}): Found {
  return { line, question: "", options: [], pictures: [], notes: [], ...more };
}

/** What a reader returns. `format` is a name that needs no translation, or "text" or "table". */
export interface Reading {
  format: string;
  title: string;
  found: Found[];
  notes: Note[];
}

/** A question that the voting app accepts. */
export interface Checked {
  line: number;
  draft: Draft;
  notes: Note[];
}

/** The result for one file. `notes` has what belongs to no imported question. */
export interface Report {
  file: string;
  format: string;
  title: string;
  questions: Checked[];
  notes: Note[];
}

export interface InputFile {
  name: string;
  bytes: Uint8Array;
}

export const MEGABYTE = 1_000_000;

/** docs/reference/questions.md states these. The first five are the voting app's. */
export const LIMITS = {
  questionChars: 2_000,
  optionChars: 300,
  options: 20,
  leastSeconds: 5,
  mostSeconds: 3_600,
  /** As many as 200 lessons hold. */
  questions: 10_000,
  /** An exported lesson with 50 photos has about 20. */
  fileMegabytes: 50,
  unpackedMegabytes: 200,
  /** QTI has a file for each question, and perhaps a picture. */
  zipEntries: 20_000,
  /** A document in a zip file in a zip file. */
  zipDepth: 3,
  xmlDepth: 200,
  /** Lines, rows or XML elements of one file. */
  parts: 1_000_000,
  readSeconds: 30,
} as const;

/** The kind of a question whose file names none. */
export function usualKind(options: Option[]): Kind {
  if (options.length === 0) return "text";
  return options.filter(({ right }) => right).length > 1 ? "multiple" : "single";
}

export function last<T>(items: readonly T[]): T | undefined {
  return items[items.length - 1];
}

export const letterOf = (index: number): string => String.fromCharCode(65 + index);
