/** Decides what becomes of a Word document's struck-out lines, and flags doubts about its formatting. */

import { createNote, type FoundQuestion, last } from "../model";
import type { Line } from "./tokens";

export interface WordLine extends Line {
  /** All but its label is struck out. */
  struck?: boolean;
  /** Text whose formatting may have a meaning that is lost. */
  doubt?: string | undefined;
}

const findOptionLabel = (line: Line | undefined): string | undefined =>
  /^\s*(?:\*?\(?(\p{L})[.)）、]|[-•☐□○●▪])/u
    .exec(line?.text ?? "")
    ?.slice(1)
    .join("");

const NUMBERED = /^\s*\(?\p{L}{0,9} ?\d+[.):、]/u;
const KEY_ENTRY = /^[^\p{L}\d]*(?:\p{L}{1,9} ?\d+[.):、]|\d)/u;

const isOption = (line: Line | undefined): boolean => findOptionLabel(line) !== undefined;

/**
 * Removes the lines that are struck out, and gives a doubt to the line beside them unless they are
 * whole questions. Struck-out options stay, with a doubt: they may be the wrong ones, and the key
 * counts them.
 */
function removeStruckLines(lines: WordLine[]): WordLine[] {
  const filled = lines.filter(({ text }) => text.trim());
  const removed = new Set<WordLine>();
  for (let from = 0; from < filled.length; from++) {
    const [first, before] = [filled[from], filled[from - 1]];
    if (!first?.struck) continue;
    const own = [first];
    for (let next; (next = filled[from + 1])?.struck; from++) own.push(next);
    const [after, doubt] = [filled[from + 1], first.text];
    const label = findOptionLabel(last(own));
    const isReplaced = Boolean(label) && [before, after].map(findOptionLabel).includes(label);
    // Options end where the next question begins.
    const end = isReplaced ? 0 : own.findIndex((line) => !isOption(line));
    const gone = end < 0 ? [] : own.splice(end);
    for (const line of isReplaced ? [] : own) line.doubt = line.text;
    for (const line of gone) removed.add(line);
    if (own.length > 0) continue;
    const isQuestion = NUMBERED.test(doubt) || gone.slice(1).some(isOption);
    const beside = isOption(after) ? after : isQuestion && !isOption(first) ? undefined : before;
    if (beside) beside.doubt ??= doubt;
  }
  return lines.filter((line) => !removed.has(line));
}

/**
 * Reads a document without its struck-out lines, and flags the doubts. A struck-out question stays,
 * with a flag, if the question above would take what still stands of it, such as its answer.
 */
export function readStandingLines<Result extends { found: FoundQuestion[] }>(
  given: WordLine[],
  read: (lines: WordLine[]) => Result,
): Result {
  const copyLines = () => given.map((line) => ({ ...line }));
  const hasStruck = given.some(({ struck }) => struck);
  let lines = hasStruck ? removeStruckLines(copyLines()) : given;
  let result = read(lines);
  const crossed = hasStruck ? listCrossedLines(given, result.found) : [];
  if (crossed.length > 0) {
    const starts = new Set(read(given).found.map(({ line }) => line));
    // Of several struck-out questions in a row, the standing lines are the last one's.
    const kept = new Set(
      crossed.flatMap((run) => {
        const start = run.map(({ number }) => starts.has(number)).lastIndexOf(true);
        return start < 0 ? [] : run.slice(start).map(({ number }) => number);
      }),
    );
    const restored = copyLines();
    for (const line of restored)
      if (kept.has(line.number)) Object.assign(line, { struck: false, doubt: line.text });
    lines = removeStruckLines(restored);
    result = read(lines);
  }
  if (hasStruck) countStruckQuestions(given, result.found);
  flagFormatDoubts(result.found, lines);
  return result;
}

/** Lists each run of struck-out lines that has lines of one question on both of its sides. */
function listCrossedLines(lines: WordLine[], found: FoundQuestion[]): WordLine[][] {
  // An entry of a list of keys says by its number whose it is.
  const entries = new Set(
    lines.filter(({ text }) => KEY_ENTRY.test(text)).map((one) => one.number),
  );
  const ends = new Map(
    found.map(({ line, used, keyLines = [] }, at) => {
      const [shared = [], next = Infinity] = [found[at - 1]?.keyLines, found[at + 1]?.line];
      const own = keyLines.filter(
        (one) => one < next && !entries.has(one) && !shared.includes(one),
      );
      return [line, [...used, ...own].reduce((most, one) => Math.max(most, one), line)];
    }),
  );
  const runs: WordLine[][] = [[]];
  let end = 0;
  for (const line of lines.filter(({ text }) => text.trim())) {
    if (line.struck && line.number < end) last(runs)?.push(line);
    else if (last(runs)?.length) runs.push([]);
    end = ends.get(line.number) ?? end;
  }
  return runs.filter((run) => run.length > 0);
}

/** Tells each question how many numbers above it are struck out, since those leave no gap. */
function countStruckQuestions(lines: WordLine[], found: FoundQuestion[]): void {
  const starts = new Map(found.map((one) => [one.line, one]));
  let struckAbove = 0;
  for (const { number, text, struck } of lines) {
    const question = starts.get(number);
    if (question && struckAbove > 0) question.struckAbove = struckAbove;
    struckAbove = question ? 0 : struckAbove + Number(struck === true && NUMBERED.test(text));
  }
}

/** Flags each question that was made of a line with a doubt, or has its key from one. */
function flagFormatDoubts(found: FoundQuestion[], lines: WordLine[]): void {
  const doubts = new Map<number, string>();
  for (const { number, doubt } of lines) if (doubt) doubts.set(number, doubt);
  if (doubts.size === 0) return;
  // A line of which little is left, such as "Answer:", may be no part of the question above it.
  const owned = new Set(found.flatMap(({ used, keyLines = [] }) => [...used, ...keyLines]));
  for (const { line, used, keyLines = [], notes } of found) {
    const next = used.reduce((most, one) => Math.max(most, one), line) + 1;
    const doubt = [...used, ...keyLines, ...(owned.has(next) ? [] : [next])]
      .map((one) => doubts.get(one))
      .find(Boolean);
    if (doubt) notes.push(createNote("unsureFormat", line, doubt));
  }
}
