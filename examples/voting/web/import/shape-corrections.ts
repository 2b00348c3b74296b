// The corrections that the teacher can make to all questions of a shape. Each takes a draft and the
// source lines of its question, and says which text it has taken out of the class's sight.

import type { Accounted } from "/ftweb/questions.js";
import { storeSettings } from "../rules/settings";

export type Correction = "written" | "options" | "first" | "last";

/** The lines of a question, and those that it shares with others. */
export interface QuestionSource {
  lines: Accounted[];
  shared?: Accounted[];
  /** The question as it was read from them. */
  draft?: Draft;
}

export interface Corrected {
  draft: Draft;
  /** What is left of each text that it has changed. */
  left: string[];
  /** The texts that are now in the explanation, and those that are nowhere. */
  moved: string[];
  dropped: string[];
  /** How the question may now give its key away: by the order of its parts, or in a blank's place. */
  leak?: "order" | "blank" | undefined;
}

/** Cutting would break a block of code or a displayed formula, whose lines are meant. */
export const canCutLines = (text = ""): boolean =>
  text.trim().includes("\n") && !/```|\$\$/.test(text);

function splitLines(text: string): string[] {
  if (!canCutLines(text)) return [text];
  return text.split("\n").flatMap((line) => line.trim() || []);
}

function moveToExplanation(draft: Draft, moved: string[], left = [draft.question]): Corrected {
  const explanation = [...moved, draft.explanation ?? ""].join("\n").trim() || undefined;
  return { draft: { ...draft, explanation }, left, moved, dropped: [] };
}

/** For an option that has swallowed the line below it: "ten\nRpta= eight". */
function cutOptions(draft: Draft): Corrected {
  const [left, moved]: [string[], string[]] = [[], []];
  function cut(text: string): string {
    const [first = "", ...rest] = splitLines(text);
    if (rest.length > 0) left.push(first);
    moved.push(...rest);
    return first;
  }
  const options = draft.options.map(({ text, right, match }) => ({
    text: cut(text),
    right,
    match: match && cut(match),
  }));
  const distractors = draft.distractors?.map(cut);
  return moveToExplanation({ ...draft, options, distractors }, moved, left);
}

/** For an answer or a remark that has stayed in its question. */
function cutToFirstLine(draft: Draft): Corrected {
  const [question = "", ...rest] = splitLines(draft.question);
  return moveToExplanation({ ...draft, question }, rest);
}

/** For a heading that has joined its question. It explains nothing, so it is dropped. */
function cutToLastLine(draft: Draft): Corrected {
  const dropped = splitLines(draft.question);
  const question = dropped.pop() ?? "";
  return { draft: { ...draft, question }, left: [question], moved: [], dropped };
}

/** Leaves what a text in the pages' markup and its source have in common. */
export const stripMarkup = (text: string): string => text.replace(/[\s*_`$\\\uFDD0-\uFDEF]/g, "");

const SET_OFF = /\[\[.+?\]\]|\{\{.+?\}\}|[[【].+?[\]】]|\{.+?\}|[(（].+?[)）]|(\*+|_+)[^*_]+\1/g;
const BLANK = /_{3,}/g;
/** How many characters on each side of a blank tell its place in the source. */
const CONTEXT = 8;

/**
 * Puts back what the reader has made blanks of: "The line ___ is long" was "The line [UV] is long".
 * A blank that the file has itself stays.
 */
function restoreBlanks(question: string, source: string): string {
  const parts = [...source.matchAll(SET_OFF)];
  return question.replace(BLANK, (blank, at: number) => {
    const before = stripMarkup(question.slice(0, at).split(BLANK).at(-1) ?? "");
    const after = stripMarkup(question.slice(at + blank.length).split(BLANK)[0] ?? "");
    const found = parts.findIndex(
      ({ 0: whole, index }) =>
        stripMarkup(whole) !== "" &&
        stripMarkup(source.slice(0, index)).endsWith(before.slice(-CONTEXT)) &&
        stripMarkup(source.slice(index + whole.length)).startsWith(after.slice(0, CONTEXT)),
    );
    // In "___ (to go)" the file has the blank, and the brackets stand beside it.
    const part = parts[found];
    if (!part || /_{3}\s*$/.test(source.slice(0, part.index))) return blank;
    if (/^\s*_{3}/.test(source.slice(part.index + part[0].length))) return blank;
    parts.splice(0, found + 1);
    return part[0];
  });
}

/** A bullet is not captured, since one that differs from the others may be a mark. */
const LABEL = /^\s*(?:(\(?(?:\p{L}|\d{1,2}|[ivx]{2,4})[.)）])|[-•])\s*/u;

/**
 * Lists a question's options as parts of its text, with the file's labels and order if each has its
 * line. A mark of the right one is not copied, nor are items that only the key has.
 */
function listParts({ kind, question, options }: Draft, lines: string[]): Map<object, string> {
  const parts = new Map<object, string>();
  for (const line of lines) {
    const [start = "", label = "-"] = LABEL.exec(line) ?? [];
    const rest = stripMarkup(line.slice(start.length));
    const option = options.find((one) => !parts.has(one) && stripMarkup(one.text) === rest);
    if (option) parts.set(option, `${label} ${option.text}`);
  }
  if (parts.size === options.length) return parts;
  if (kind !== "ordering")
    return new Map(options.map((one, at) => [one, `${String.fromCharCode(97 + at)}) ${one.text}`]));
  // The draft's order is the solution.
  const [source, asked] = [stripMarkup(lines.join("")), stripMarkup(question)];
  const findPlace = ({ text }: { text: string }) => source.indexOf(stripMarkup(text));
  const lost = options.filter(
    (one) => findPlace(one) >= 0 && !asked.includes(stripMarkup(one.text)),
  );
  return new Map(
    lost.sort((a, b) => findPlace(a) - findPlace(b)).map((one) => [one, `- ${one.text}`]),
  );
}

/** Returns the key as the draft has it. */
function describeKey(draft: Draft, parts: Map<object, string>): string[] {
  const { kind, options, accepted = [], unit = "" } = draft;
  if (kind === "ordering") return [options.map(({ text }) => text).join(" → ")];
  if (accepted.length > 0) return [`${accepted.join(" | ").replaceAll("~~ ", "")} ${unit}`.trim()];
  return options.flatMap((one) => (one.right ? (parts.get(one) ?? one.text) : []));
}

/** Whether the parts stand in the order of the solution, or in one that the class was not to see. */
function isOrderTelling(draft: Draft, parts: Map<object, string>): boolean {
  const { kind, question, options, shuffled } = draft;
  if (kind !== "ordering") return !!shuffled && options.some(({ right }) => right);
  const asked = stripMarkup(question).toLowerCase();
  let at = -1;
  const follows = (text: string) => (at = asked.indexOf(text.toLowerCase(), at + 1)) >= 0;
  if (options.every(({ text }) => follows(stripMarkup(text)))) return true;
  const shown = [...parts.keys()];
  const solution = options.filter((one) => parts.has(one));
  return shown.length > 1 && solution.every((one, place) => one === shown[place]);
}

const joinKey = (draft: Draft): string => describeKey(draft, new Map()).sort().join("\n");

/** Undoes a guessed blank or ordering, or options that are parts of a task. */
function askAsWritten(draft: Draft, source: QuestionSource): Corrected {
  const { lines, shared = [], draft: asRead = draft } = source;
  const own = lines.flatMap(({ fate, text }) => (fate === "key" ? [] : text));
  const keyLines = [...lines, ...shared].filter(({ fate }) => fate === "key");
  // Brackets that repeat a line of the key do hold the answer.
  const isGuess = draft.accepted && keyLines.length === 0;
  const text = isGuess ? restoreBlanks(draft.question, own.join("\n")) : draft.question;
  const parts = listParts(draft, own);
  // A line with the keys of several questions would give the others away.
  const isOwnKey = keyLines.length > 0 && keyLines.every(({ others }) => !others);
  // The file's own words say more than a key that was misread, unless the teacher has corrected it.
  const isKeyAsRead = joinKey(draft) === joinKey(asRead);
  const read = text === draft.question ? describeKey(draft, parts) : [];
  const typed = isOwnKey && isKeyAsRead ? keyLines.map((one) => one.text.trim()) : [];
  const known = stripMarkup(draft.explanation ?? "");
  const key = (typed.length > 0 ? typed : read).filter((one) => !known.includes(stripMarkup(one)));
  const { picture, explanation } = draft;
  const settings = storeSettings({ ...draft, kind: "text" });
  const question = [text, ...parts.values()].join("\n");
  const written = moveToExplanation(
    { kind: "text", question, options: [], ...settings, picture, explanation },
    key,
  );
  if (isOrderTelling(draft, parts)) return { ...written, leak: "order" };
  return { ...written, leak: text === draft.question ? undefined : "blank" };
}

export const CORRECTIONS: Record<Correction, (draft: Draft, source: QuestionSource) => Corrected> =
  { options: cutOptions, first: cutToFirstLine, last: cutToLastLine, written: askAsWritten };
