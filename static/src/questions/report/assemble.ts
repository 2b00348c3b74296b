/**
 * Builds the report from a reader's result. It has each question validated and flagged, and records
 * the fate of each line of the file, so that the teacher sees what was not imported.
 */

import type { FindPicture } from "../files/pictures";
import {
  type Accounted,
  type Checked,
  createNote,
  FileRefusal,
  LIMITS,
  type Note,
  type ReaderResult,
  type Report,
} from "../model";
import { flagQuestions, type ImportedQuestion, isExported } from "./flags";
import { validateQuestion } from "./validate";

export function buildReport(reading: ReaderResult, file: string, findPicture: FindPicture): Report {
  const { format, title, found, table } = reading;
  if (found.length > LIMITS.questions) throw new FileRefusal("tooMany", LIMITS.questions);
  const source = reading.source.map((one): Accounted => ({ ...one, fate: "unused" }));
  const lines = new Map(source.map((one) => [one.line, one]));
  const at = (numbers: number[] = []) =>
    [...new Set(numbers)].flatMap((one) => lines.get(one) ?? []);
  const placed = (one: Note): Note => {
    const within = lines.get(one.line)?.file;
    return within ? { ...one, file: within } : one;
  };
  for (const line of at(reading.frame)) line.fate = "frame";
  const results: ImportedQuestion[] = [];
  const notes = [...reading.notes];
  for (const given of found) {
    const checked = validateQuestion(given, findPicture);
    const [used, owner] = [at(given.used), given.line];
    for (const line of at(given.keyLines)) assignLine(line, "key", owner);
    if ("code" in checked) {
      for (const line of used) Object.assign(line, { fate: "skipped", owner });
      notes.push({ ...checked, lines: used.length });
      continue;
    }
    const result = { ...checked, given };
    const holds = createLineMatcher(result);
    results.push(result);
    for (const line of used)
      if (
        line.line === owner ||
        line.fate === "frame" ||
        (line.fate === "question" && given.instructed) ||
        (line.fate === "unused" && holds(line.text))
      )
        assignLine(line, "question", owner);
  }
  const unused = source.filter(({ fate }) => fate === "unused");
  notes.push(...flagQuestions(results, found, unused));
  const others = notes.filter(
    ({ code, line }) => code !== "ignored" || lines.get(line)?.fate !== "unused",
  );
  const empty = found.length === 0;
  const refusal = table?.sure === false ? [] : [createNote("noQuestions", 0)];
  const left = empty ? refusal : unused.map(({ line, text }) => createNote("ignored", line, text));
  return {
    file,
    format: empty ? "" : format,
    title: empty ? "" : title.replace(/[\uFDD0-\uFDEF]/g, "").trim(),
    questions: results.map(toChecked),
    notes: [...others, ...left].map(placed),
    source,
    ...(table && { table }),
  };
}

function toChecked(result: ImportedQuestion): Checked {
  const { line, draft, notes } = result;
  return isExported(result) ? { line, draft, notes, exported: true } : { line, draft, notes };
}

/** Gives a line to a question. Those that had it before are recorded as its `others`. */
function assignLine(line: Accounted, fate: Accounted["fate"], owner: number): void {
  if (line.owner !== undefined && line.owner !== owner) (line.others ??= []).push(line.owner);
  line.fate = fate;
  line.owner = owner;
}

const splitWords = (text: string): string[] =>
  text
    .normalize("NFKC")
    .toLowerCase()
    .match(/\p{L}+|\p{N}+/gu) ?? [];

/** Tags, entities, pictures, the addresses of links, and GIFT's weights and escapes. */
const MARKUP =
  /<[^<>]*>|&#?\w+;|!\[[^[\]]*\](?:\[[^[\]]*\]|\([^()]*\)?)|\]\([^()]*\)|%-?[\d.]+%|\\n/g;

/**
 * Creates a test of whether a line really went into a question, as its reader claims. It did if it
 * has one of the question's texts, or if half of its words are in them.
 */
function createLineMatcher({ draft, given }: ImportedQuestion): (line: string) => boolean {
  if (given.exact) return () => true;
  const texts = [
    draft.question,
    draft.explanation,
    ...draft.options.flatMap(({ text, match }) => [text, match]),
    ...(draft.accepted ?? []),
    ...(draft.distractors ?? []),
  ].flatMap((text) => (text ? splitWords(text).join(" ") : []));
  const whole = texts.join(" ");
  return (line) => {
    const words = splitWords(line.slice(0, 5_000).replace(MARKUP, " "));
    const long = words.filter((word) => word.length > 1);
    if (long.filter((word) => whole.includes(word)).length * 2 >= long.length) return true;
    const own = ` ${words.join(" ")} `;
    return texts.some((text) => (text ? own.includes(` ${text} `) : long.length < 3));
  };
}
