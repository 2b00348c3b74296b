/**
 * Cleans the questions of every format and applies the limits, so that the voting app refuses none
 * of them.
 */

import { parseAnswerLine } from "../answers/correct-options";
import { isNumberKey } from "../answers/numbers";
import { KINDS_BY_SWITCH, readMarking } from "../answers/scoring";
import type { FindPicture } from "../files/pictures";
import {
  type Checked,
  createNote,
  type Draft,
  type FoundQuestion,
  inferKind,
  LIMITS,
  type Note,
  type Option,
  type Picture,
  readEntry,
  SKIPS,
  toLetter,
} from "../model";
import { reorderOptions } from "./reorder";

const isSkipReason = ({ code }: Note): boolean => (SKIPS as readonly string[]).includes(code);
const countCharacters = (text: string): number =>
  text.length > 10_000 ? text.length : Array.from(text).length;
const hasVisibleText = (text: string): boolean =>
  /[^\p{C}\p{M}\p{Z}\u115F\u1160\u2800\u3164\uFFA0]/u.test(text);

/**
 * Cleans a text as the server does (`clean_lines` in questions.py), so that both count the same
 * length.
 */
function cleanText(given: string): string {
  const lines = given.normalize("NFC").split(/[\n\v\f\u0085\u2028\u2029]/);
  const text = lines
    .map((line) => line.replace(/(?!\t)[\p{Cc}\p{Cs}\u202A-\u202E\u2066-\u2069]/gu, "").trimEnd())
    .join("\n")
    .replace(/^\n+/, "")
    .trimEnd();
  if (text.includes("\n")) return text;
  return text.includes("`") ? text.trim() : collapseWhitespace(text);
}

/** Returns the question as the voting app accepts it, or a note that says why it is left out. */
export function validateQuestion(given: FoundQuestion, findPicture: FindPicture): Checked | Note {
  const { line } = given;
  const notes = [...given.notes];
  const skip = notes.find(isSkipReason);
  if (skip) return skip;
  const draft: Draft = {
    kind: "text",
    question: cleanText(given.question),
    options: given.options.map(({ text, right, match }) => ({
      text: cleanText(text),
      right,
      ...(given.kind === "matching" && { match: cleanText(match ?? "") }),
    })),
  };
  if (!given.exact) removeAnswerLines(draft, notes, line);
  if (draft.options.some(({ text, right }) => right && !hasVisibleText(text)))
    notes.push(createNote("unclearMark", line));
  draft.options = draft.options.filter(({ text }) => hasVisibleText(text));
  if (!hasVisibleText(draft.question) && given.pictures.length > 0)
    draft.question = given.pictures[0]?.alt || "?";
  if (!hasVisibleText(draft.question)) return createNote("noText", line);
  if (draft.options.length > LIMITS.options) return createNote("manyOptions", line, LIMITS.options);
  draft.kind = chooseKind(given, draft, notes);
  if (draft.kind === "short" || draft.kind === "number") addAccepted(given, draft, notes);
  if (draft.kind === "matching" || draft.kind === "ordering") {
    if (draft.kind === "matching") addDistractors(given, draft);
    if (!canMatchOrOrder(draft))
      return createNote("badPairs", line, LIMITS.options, LIMITS.optionChars);
  } else if (draft.kind !== "rating") mergeRepeatedOptions(draft, notes, line);
  if (given.shuffle && KINDS_BY_SWITCH.shuffled.includes(draft.kind))
    reorderOptions(draft, notes, line);
  if (["single", "multiple", "ranking"].includes(draft.kind) && draft.options.length < 2)
    return createNote("fewOptions", line);
  if (moveLongOptions(draft)) notes.push(createNote("lettered", line));
  if (countCharacters(draft.question) > LIMITS.questionChars)
    return createNote("tooLong", line, LIMITS.questionChars);
  addSettings(given, draft, notes);
  addExplanation(given, draft, notes);
  const picture = resolvePicture(given, findPicture, notes);
  return { line, draft: picture ? { ...draft, picture } : draft, notes };
}

function addSettings(given: FoundQuestion, draft: Draft, notes: Note[]): void {
  const { seconds, line } = given;
  if (seconds !== undefined) {
    const fits =
      seconds >= LIMITS.leastSeconds && seconds <= LIMITS.mostSeconds && draft.kind !== "slide";
    if (fits) draft.seconds = seconds;
    else notes.push(createNote("badTime", line, String(seconds)));
  }
  if (given.marking) {
    const marking = readMarking(given.marking, draft);
    if (marking) Object.assign(draft, marking);
    else notes.push(createNote("badMarking", line, given.marking));
  }
  // A table's column "Case sensitive" says nothing about the form of a number.
  if (given.strict && draft.kind === "short") draft.strict = true;
  if (given.shuffled && KINDS_BY_SWITCH.shuffled.includes(draft.kind)) draft.shuffled = true;
}

function addExplanation(
  { explanation = "", line }: FoundQuestion,
  draft: Draft,
  notes: Note[],
): void {
  const [text, most] = [cleanText(explanation), LIMITS.explanationChars];
  if (!hasVisibleText(text)) return;
  if (draft.kind === "slide") notes.push(createNote("feedback", line));
  else if (countCharacters(text) <= most) draft.explanation = text;
  else {
    draft.explanation = `${Array.from(text)
      .slice(0, most - 1)
      .join("")}…`;
    notes.push(createNote("longExplanation", line, most));
  }
}

/**
 * Adds the accepted answers. Without any, a short answer becomes a written one, and a number an
 * estimate.
 */
function addAccepted(given: FoundQuestion, draft: Draft, notes: Note[]): void {
  const numeric = draft.kind === "number";
  const all = [
    ...new Set(given.accepted?.map((text) => collapseWhitespace(cleanText(text)))),
  ].filter(hasVisibleText);
  const kept = all
    .filter(
      (text) =>
        countCharacters(text) <= LIMITS.acceptedChars && (!numeric || isNumberKey(readEntry(text))),
    )
    .slice(0, LIMITS.accepted);
  const unit = numeric ? collapseWhitespace(cleanText(given.unit ?? "")) : "";
  const lost =
    countCharacters(unit) > LIMITS.unitChars ? unit : all.find((text) => !kept.includes(text));
  if (lost) notes.push(createNote("badKey", given.line, lost));
  if (hasVisibleText(unit) && lost !== unit) draft.unit = unit;
  if (kept.length > 0) draft.accepted = kept;
  else if (!numeric) {
    draft.kind = "text";
    if (!lost) notes.push(createNote("noAnswer", given.line));
  }
}

/** Adds the matches that belong to no option, including those whose option has no text. */
function addDistractors({ options, distractors = [] }: FoundQuestion, draft: Draft): void {
  const all = new Set([...distractors, ...options.map(({ match }) => match ?? "")].map(cleanText));
  const spare = [...all].filter(
    (text) => hasVisibleText(text) && !draft.options.some(({ match }) => match === text),
  );
  if (spare.length > 0) draft.distractors = spare;
}

/**
 * Whether the options can be matched or put in order. Merging or lettering them would spoil the key.
 * An ordering may have equal items.
 */
function canMatchOrOrder({ kind, options, distractors = [] }: Draft): boolean {
  const texts = new Set(options.map(({ text }) => text));
  const matches = new Set([...options.map(({ text, match }) => match ?? text), ...distractors]);
  return (
    texts.size >= Math.max(2, kind === "ordering" ? 0 : options.length) &&
    matches.size >= 2 &&
    matches.size <= LIMITS.options &&
    [...texts, ...matches].every(
      (text) => hasVisibleText(text) && countCharacters(text) <= LIMITS.optionChars,
    )
  );
}

/** Removes any line of the question that gives the answer, in case the reader has missed it. */
function removeAnswerLines(draft: Draft, notes: Note[], line: number): void {
  let code = false;
  const kept = draft.question.split("\n").filter((text, at) => {
    if (text.startsWith("```")) code = !code;
    return (
      code || at === 0 || !/[:：]/.test(text) || !/[\p{L}\p{N}]/u.test(parseAnswerLine(text) ?? "")
    );
  });
  if (kept.join("\n") !== draft.question) notes.push(createNote("feedback", line));
  draft.question = kept
    .join("\n")
    .replace(/^\s*\n/, "")
    .trimEnd();
}

/** Chooses the question's kind, and drops the options and marks that this kind cannot have. */
function chooseKind({ kind, line }: FoundQuestion, draft: Draft, notes: Note[]): Draft["kind"] {
  const usual = inferKind(draft.options);
  if (kind === undefined) return usual;
  if (kind === "single" || kind === "multiple") return kind;
  if (kind === "rating" && ![0, 2, 5].includes(draft.options.length)) {
    notes.push(createNote("badKind", line, kind));
    return usual;
  }
  const listed = ["rating", "ranking", "matching", "ordering"].includes(kind);
  if (draft.options.some(({ right }) => right || !listed))
    notes.push(createNote("answerDropped", line));
  draft.options = listed ? draft.options.map((one) => ({ ...one, right: false })) : [];
  return kind;
}

const collapseWhitespace = (text: string): string => text.replace(/\s+/g, " ").trim();

function mergeRepeatedOptions(draft: Draft, notes: Note[], line: number): void {
  const seen = new Map<string, Option>();
  for (const { text, right } of draft.options) {
    seen.set(text, { text, right: right || seen.get(text)?.right === true });
  }
  if (seen.size < draft.options.length) notes.push(createNote("sameOptions", line));
  draft.options = [...seen.values()];
}

/**
 * Moves all options into the question if one is too long, so that students choose a letter. Returns
 * whether it did.
 */
function moveLongOptions(draft: Draft): boolean {
  if (draft.options.every(({ text }) => countCharacters(text) <= LIMITS.optionChars)) return false;
  draft.options = draft.options.map(({ text, right }, at) => {
    draft.question += `\n**${toLetter(at)}**${text.startsWith("```") ? "\n" : " "}${text}`;
    return { text: toLetter(at), right };
  });
  return true;
}

function resolvePicture(
  { pictures, line }: FoundQuestion,
  findPicture: FindPicture,
  notes: Note[],
): Picture | undefined {
  const [first] = pictures;
  if (first === undefined) return undefined;
  if (pictures.length > 1) notes.push(createNote("onePicture", line));
  const source = findPicture(first.source);
  if (source !== undefined)
    return {
      alt: Array.from(collapseWhitespace(cleanText(first.alt)))
        .slice(0, 300)
        .join(""),
      source,
    };
  notes.push(
    createNote(
      "missingPicture",
      line,
      first.source.replace(/[?#].*/s, "").replace(/^.*[/\\]/s, ""),
    ),
  );
  return undefined;
}
