/**
 * The types and constants that all readers and writers of question files share.
 *
 * A reader turns a file into a `ReaderResult`, which holds a `FoundQuestion` for each question.
 * report/ validates each into a `Draft`, and gives the page a `Report`. Whatever was guessed,
 * changed or left out on the way is recorded in a `Note`. A question's "key" is its right answer.
 */

export const KINDS = [
  "single",
  "multiple",
  "rating",
  "ranking",
  "text",
  "cloud",
  "questions",
  "slide",
  "short",
  "number",
  "matching",
  "ordering",
] as const;
export type Kind = (typeof KINDS)[number];

export interface Option {
  text: string;
  right: boolean;
  /** In a matching question, what belongs to it. */
  match?: string | undefined;
}

/** Begins an accepted answer that counts, but that students are not shown. */
export const TOLERATED = "~~ ";

/** Returns the answer in an entry of `accepted`, whether or not students are shown it. */
export const readEntry = (entry: string): string =>
  entry.startsWith(TOLERATED) ? entry.slice(TOLERATED.length) : entry;

/** The fields that only some questions have. An ordering's options are in the right order. */
export interface Extras {
  /** The right spellings of a short answer, or the right numbers, as `-3`, `6e23` or `9.81±0.05`. */
  accepted?: string[] | undefined;
  /** Capitals and accents count in a short answer, and the form in a number. */
  strict?: boolean | undefined;
  unit?: string | undefined;
  /** In a matching question, the answers that belong to nothing. */
  distractors?: string[] | undefined;
  /** It is shown after the reveal. */
  explanation?: string | undefined;
  /** Each phone shows the options in an order of its own. */
  shuffled?: boolean | undefined;
}

/**
 * A question's picture. `source` is a `data:` URL, but may be a file's name until
 * report/validate.ts has resolved it.
 */
export interface Picture {
  alt: string;
  source: string;
}

/**
 * A question as the voting app takes it. Its texts are in the markup that pages draw, a small
 * subset of Markdown (static/src/text/markup.ts).
 */
export interface Draft extends Extras {
  kind: Kind;
  question: string;
  options: Option[];
  seconds?: number | undefined;
  weight?: number | undefined;
  partial?: boolean | undefined;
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
  "badPairs",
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
  "badMarking",
  "quote",
  "allRight",
  "telling",
  "oddOption",
  "twoReadings",
  "gap",
  "letterGap",
  "noKey",
  "samePlace",
  "badKey",
  "unsureKey",
  "guessedKind",
  "wildcard",
  "signsDisagree",
  "missingList",
  "missingFigure",
  "markupShown",
  "unsureFormat",
  "guessedBlank",
  "instruction",
  "joinedLine",
  "leftLine",
  "unsureList",
] as const;
/** What a flag may say about the whole file. The page asks about each once. */
export type Fact =
  | "marks"
  | "noKey"
  | "samePlace"
  | "layout"
  | "written"
  | "answerColumn"
  | "fromZero"
  | "fromOne"
  | "quotes"
  | "numbers"
  | "times"
  | "blanks"
  | "instructions"
  | "kinds";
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
  "longExplanation",
  "ownSamePlace",
  "unit",
  "bank",
  "part",
  "moodleGrade",
  "moodleDiffers",
  "giftLoses",
  "keySplit",
  "keyCut",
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
  /** How many lines were skipped with its question. */
  lines?: number;
  /** It is a flag that other questions of the file have for the same reason. */
  fact?: Fact;
}

/** Creates a note. Texts among its values are shortened to one line. */
export function createNote(code: Code, line: number, ...values: (string | number)[]): Note {
  return {
    code,
    line,
    values: values.map((one) => (typeof one === "string" ? shortenText(one) : one)),
  };
}

function shortenText(text: string): string {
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
export class FileRefusal extends Error {
  readonly note: Note;

  constructor(code: (typeof REFUSALS)[number], ...values: (string | number)[]) {
    super(code);
    this.note = createNote(code, 0, ...values);
  }
}

/** A question as a reader has found it, before it is validated. */
export interface FoundQuestion extends Extras {
  line: number;
  /** The lines that it was made of, and those elsewhere that gave its right answer. */
  used: number[];
  keyLines?: number[];
  question: string;
  options: Option[];
  pictures: Picture[];
  notes: Note[];
  kind?: Kind | undefined;
  seconds?: number | undefined;
  /** As answers/scoring.ts writes it. */
  marking?: string | undefined;
  /** It is in one of ftweb's own formats, so its text is taken exactly as it stands. */
  exact?: boolean;
  /** It is `exact` by its layout alone, which a person may have typed. */
  handwritten?: boolean;
  /** The number that the file gives it. */
  number?: number | undefined;
  /** How many numbered questions just above it are struck out. They leave no gap. */
  struckAbove?: number;
  /** It has no number, letters or boxes, as a test would. */
  informal?: boolean;
  /** It begins with the instruction that stands above its group. */
  instructed?: boolean;
  /** The import must reorder the options, since their order would give the answer away. */
  shuffle?: boolean;
}

export function createQuestion(line: number, more: Partial<FoundQuestion> = {}): FoundQuestion {
  return { line, used: [line], question: "", options: [], pictures: [], notes: [], ...more };
}

/** What a reader returns. `format` is a name that needs no translation, or "text" or "table". */
export interface ReaderResult {
  format: string;
  title: string;
  found: FoundQuestion[];
  notes: Note[];
  /** All that the file has, listed apart from the search for questions. */
  source: SourceLine[];
  /** The lines that were understood as a title, a table's header, a comment or the like. */
  frame: number[];
  table?: Columns & { sheet: string; sure: boolean; sample: Sheet["rows"] };
}

/** A line, paragraph, row or XML item that is not blank. Its number is unique within its reading. */
export interface SourceLine {
  line: number;
  text: string;
  /** The file within a package. */
  file?: string;
}

/**
 * A source line, and what became of it. `owner` is the `line` of its question,
 * imported or skipped.
 */
export interface Accounted extends SourceLine {
  fate: "question" | "key" | "frame" | "skipped" | "unused";
  owner?: number;
  /** The further questions that it belongs to, as a line of keys does to several. */
  others?: number[];
}

export const ROLES = [
  "unused",
  "question",
  "option",
  "options",
  "right",
  "wrong",
  "explanation",
  "time",
  "kind",
  "picture",
  "marking",
] as const;

/** What each column of a table holds. `header` is the line above the first question, or 0. */
export interface Columns {
  roles: (typeof ROLES)[number][];
  header: number;
}

/** The teacher's choice of columns for the report that has this `file` and `table.sheet`. */
export type Picked = Columns & { file: string; sheet: string };

/** A question that the voting app accepts. */
export interface Checked {
  line: number;
  draft: Draft;
  notes: Note[];
  /** ftweb itself has exported it, so it is to come back unchanged. */
  exported?: true;
}

/** The result for one file. `notes` has what belongs to no imported question. */
export interface Report {
  file: string;
  format: string;
  title: string;
  questions: Checked[];
  notes: Note[];
  source: Accounted[];
  table?: ReaderResult["table"];
}

/** A sheet of a spreadsheet: the rows that are not empty, each with its number in the file. */
export interface Sheet {
  name: string;
  /**
   * A row is `hidden` if Excel does not show it, as after filtering. `struck` has the places of the
   * cells whose whole text is struck out.
   */
  rows: { line: number; cells: string[]; hidden?: true; struck?: number[] }[];
}

/**
 * The result of `readTable`. If there is no sheet, `notes` says why. Otherwise it may name an
 * encoding that was guessed.
 */
export interface Sheets {
  sheets: Sheet[];
  notes: Note[];
}

export interface InputFile {
  name: string;
  bytes: Uint8Array;
}

/** The formats that a lesson can be exported in. */
export type Format = "md" | "gift" | "csv";

export const MEGABYTE = 1_000_000;

/** What the voting app accepts, unless it gives `readQuestions` its own limits. */
export const APP_LIMITS = {
  questionChars: 2_000,
  optionChars: 300,
  options: 20,
  leastSeconds: 5,
  mostSeconds: 3_600,
  weight: 10,
  accepted: 50,
  acceptedChars: 200,
  unitChars: 30,
  explanationChars: 2_000,
};
export type AppLimits = Partial<typeof APP_LIMITS>;

/** The limits of an import, which docs/reference/limits.md states. worker.ts puts in the app's. */
export const LIMITS = {
  ...APP_LIMITS,
  /** Those of 200 full lessons. */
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

/** Returns the kind of a question whose file names none. */
export function inferKind(options: Option[]): Kind {
  if (options.length === 0) return "text";
  return options.filter(({ right }) => right).length > 1 ? "multiple" : "single";
}

export function last<T>(items: readonly T[]): T | undefined {
  return items[items.length - 1];
}

/** Returns "A" for 0, "B" for 1, and so on. */
export const toLetter = (index: number): string => String.fromCharCode(65 + index);
