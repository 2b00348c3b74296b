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

const isOption = (line: Line | undefined): boolean => findOptionLabel(line) !== undefined;

/**
 * Removes the lines that are struck out, and gives a doubt to the line beside them unless they are
 * whole questions. Struck-out options stay, with a doubt: they may be the wrong ones, and the key
 * counts them.
 */
export function removeStruckLines(lines: WordLine[]): WordLine[] {
  if (!lines.some(({ struck }) => struck)) return lines;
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
    const isQuestion = /^\s*\(?\p{L}{0,9} ?\d+[.):、]/u.test(doubt) || gone.slice(1).some(isOption);
    const beside = isOption(after) ? after : isQuestion && !isOption(first) ? undefined : before;
    if (beside) beside.doubt ??= doubt;
  }
  return lines.filter((line) => !removed.has(line));
}

/** Flags each question that was made of a line with a doubt, or has its key from one. */
export function flagFormatDoubts(found: FoundQuestion[], lines: WordLine[]): void {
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
