/**
 * Rewrites a report for the voting apps that were copied from older releases (page.ts).
 *
 * They have no words for later codes and facts, and know neither fractions nor refused answers in a
 * key. That of 1.2 also asks no question about a whole file. Its server refuses equal items in an
 * ordering, and would take "~~ " for a part of an answer.
 */

import { toPlainKey } from "./answers/plain-entries";
import {
  type Checked,
  type Code,
  createNote,
  type Fact,
  LIMITS,
  type Note,
  readEntry,
  type Report,
} from "./model";

/** The nearest flag that an older app has words for. A remark without one is left out. */
type OlderCodes = Partial<Record<Code, Code | null>>;

const CODES_OF_1_3: OlderCodes = {
  unsureFormat: "markupShown",
  unsureList: "twoReadings",
  guessedBlank: "guessedKind",
  instruction: "missingList",
  joinedLine: "telling",
  leftLine: "missingList",
  giftLoses: null,
};
const CODES_OF_1_2: OlderCodes = {
  signsDisagree: "twoReadings",
  missingList: "noOptions",
  missingFigure: "missingPicture",
  markupShown: "telling",
  keySplit: null,
  keyCut: null,
};
const FACTS_OF_1_3: Partial<Record<Fact, Fact>> = { blanks: "layout", instructions: "layout" };

function convertNotes({ draft, notes }: Checked, codes: OlderCodes): Note[] {
  const key = draft.accepted?.[0] ?? draft.options.find(({ right }) => right)?.text ?? "?";
  return notes.flatMap((note): Note[] => {
    const nearest = codes[note.code];
    if (nearest === undefined) return [note];
    if (nearest === null || notes.some(({ code }) => code === nearest)) return [];
    return [{ ...note, ...createNote(nearest, note.line, note.values[0] ?? key) }];
  });
}

const convertFact = (note: Note): Note =>
  note.fact ? { ...note, fact: FACTS_OF_1_3[note.fact] ?? note.fact } : note;

const toQuestionOf13 = (question: Checked): Checked => ({
  line: question.line,
  draft: toPlainKey(question.draft),
  notes: convertNotes(question, CODES_OF_1_3).map(convertFact),
});

export const toSecondRevision = (report: Report): Report => ({
  ...report,
  questions: report.questions.map(toQuestionOf13),
});

function toQuestionOf12(question: Checked): Checked {
  const { line, draft } = question;
  const accepted = draft.accepted?.map(readEntry);
  const notes = convertNotes(question, CODES_OF_1_2).map(({ code, line: at, values }) => ({
    code,
    line: at,
    values:
      code === "guessedMark"
        ? []
        : values.map((one) => (typeof one === "string" ? readEntry(one) : one)),
  }));
  return { line, draft: accepted ? { ...draft, accepted: [...new Set(accepted)] } : draft, notes };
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
    questions: report.questions
      .filter((one) => !hasEqualItems(one))
      .map((one) => toQuestionOf12(toQuestionOf13(one))),
    notes: [...report.notes, ...skips],
    source,
  };
}
