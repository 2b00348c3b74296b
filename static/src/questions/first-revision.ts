/**
 * Rewrites a report for the voting app of ftweb 1.2, which asks for no revision (page.ts).
 *
 * That app asks no question about a whole file, and has no words for later codes. Its server refuses
 * equal items in an ordering, and would take "~~ " for a part of an answer.
 */

import {
  type Checked,
  type Code,
  createNote,
  LIMITS,
  type Note,
  readEntry,
  type Report,
} from "./model";

/** The nearest flag that 1.2 has words for. A remark without one is left out. */
const OLDER_CODES: Partial<Record<Code, Code | null>> = {
  signsDisagree: "twoReadings",
  missingList: "noOptions",
  missingFigure: "missingPicture",
  markupShown: "telling",
  keySplit: null,
  keyCut: null,
};

function convertQuestion({ line, draft, notes }: Checked): Checked {
  const accepted = draft.accepted?.map(readEntry);
  const key = accepted?.[0] ?? draft.options.find(({ right }) => right)?.text ?? "?";
  const older = notes.flatMap(({ code, line: at, values: given }): Note[] => {
    const values = given.map((one) => (typeof one === "string" ? readEntry(one) : one));
    const nearest = OLDER_CODES[code];
    if (nearest === undefined)
      return [{ code, line: at, values: code === "guessedMark" ? [] : values }];
    if (nearest === null || notes.some((one) => one.code === nearest)) return [];
    return [createNote(nearest, at, values[0] ?? key)];
  });
  return {
    line,
    draft: accepted ? { ...draft, accepted: [...new Set(accepted)] } : draft,
    notes: older,
  };
}

const hasEqualItems = ({ draft: { kind, options } }: Checked): boolean =>
  kind === "ordering" && new Set(options.map(({ text }) => text)).size < options.length;

export function toFirstRevision(report: Report): Report {
  const refused = new Map(report.questions.filter(hasEqualItems).map(({ line }) => [line, 0]));
  const source = report.source.map((one) => {
    const lines = refused.get(one.owner ?? -1);
    if (lines === undefined || one.fate !== "question") return one;
    refused.set(one.owner ?? -1, lines + 1);
    return { ...one, fate: "skipped" as const };
  });
  const skips = Array.from(refused, ([line, lines]) => ({
    ...createNote("badPairs", line, LIMITS.options, LIMITS.optionChars),
    lines,
  }));
  return {
    ...report,
    questions: report.questions.filter((one) => !hasEqualItems(one)).map(convertQuestion),
    notes: [...report.notes, ...skips],
    source,
  };
}
