// Picks the questions that stand for all others of an import.

import type { Accounted, Report } from "/ftweb/questions.js";
import type { ImportOutcome } from "./add-lessons";
import { getStoredQuestion } from "./block-edits";
import type { ReviewRow } from "./block-row";
import { rankDoubt } from "./blocks";
import { groupByShape, rankSamples } from "./shapes";
import type { ShapedDraft } from "./shapes";

export interface Sample {
  key: string;
  row: ReviewRow;
  /** All rows of its shape. */
  rows: ReviewRow[];
  /** The lines of no question that touch its own, even headings. Its question may have lost them. */
  unused: Accounted[];
}

/** How many unused lines in a row are shown with a sample. */
const MOST_UNUSED = 3;

/** By the line of each question, the shape that it was read with and its place among that. */
type Ranks = Map<number, { key: string; place: number }>;
const ranksByReport = new WeakMap<Report, Ranks>();

function rankQuestions(report: Report): Ranks {
  const ranks =
    ranksByReport.get(report) ??
    new Map(
      groupByShape(report.questions).flatMap(({ key, items }) =>
        rankSamples(items).map(({ line }, place) => [line, { key, place }] as const),
      ),
    );
  ranksByReport.set(report, ranks);
  return ranks;
}

/**
 * Chooses the sample of the rows that have the shape `key` now. It goes by how they were read, so
 * that no correction makes another question the sample, unless the sample leaves its shape. A sample
 * is not in doubt if that can be helped: those questions are shown anyway.
 */
function chooseSample(report: Report, key: string, rows: ReviewRow[]): ReviewRow {
  const ranks = rankQuestions(report);
  const ranked = rows.map((row) => {
    const read = row.block.original ?? row.block;
    const { key: readKey, place = report.questions.length } = ranks.get(read.line) ?? {};
    return { row, place, drawback: 2 * Number(readKey !== key) + Number(rankDoubt(read) >= 0) };
  });
  return ranked.reduce((a, b) => ((b.drawback - a.drawback || b.place - a.place) < 0 ? b : a)).row;
}

function listTouchingLines({ block }: ReviewRow, unused: Map<number, Accounted>): Accounted[] {
  const { lines, shared = [] } = block.original ?? block;
  const found = new Set<Accounted>();
  for (const { line } of [...lines, ...shared]) {
    for (const step of [-1, 1]) {
      for (let far = 1; far <= MOST_UNUSED; far++) {
        const next = unused.get(line + far * step);
        if (!next) break;
        found.add(next);
      }
    }
  }
  return [...found];
}

function mapUnusedLines({ blocks }: ImportOutcome): Map<number, Accounted> {
  // Lines that were edited have new numbers.
  const unused = blocks.value.filter(
    ({ fate, original }) => (fate === "unused" || fate === "frame") && !original,
  );
  return new Map(unused.flatMap(({ lines }) => lines.map((one) => [one.line, one] as const)));
}

/** Tells a stored question's shape without opening its key, which would take long for 500. */
function outlineQuestion(stored: Question): ShapedDraft {
  const { kind, question, options, targets, commitment, strict } = stored;
  const match = targets?.find((one) => one.includes("\n"));
  return {
    kind,
    question,
    options: options.map((text) => ({ text, right: false, match })),
    accepted: commitment ? [commitment] : [],
    strict,
  };
}

/**
 * Returns a sample of each shape that the questions have now, the rarest first. Each file has its
 * own, since one that was read rightly says nothing of another.
 */
export function listSamples(all: ReviewRow[]): Sample[] {
  const files = new Map<ImportOutcome, { row: ReviewRow; draft: ShapedDraft }[]>();
  for (const row of all) {
    const stored = getStoredQuestion(row.block);
    if (!row.outcome || !stored) continue;
    const item = { row, draft: outlineQuestion(stored) };
    if (!files.get(row.outcome)?.push(item)) files.set(row.outcome, [item]);
  }
  return [...files]
    .flatMap(([outcome, questions], file) => {
      const unused = mapUnusedLines(outcome);
      return groupByShape(questions).map(({ key, items }) => {
        const rows = items.map((one) => one.row);
        const row = chooseSample(outcome.report, key, rows);
        return { key: `${file} ${key}`, row, rows, unused: listTouchingLines(row, unused) };
      });
    })
    .sort((a, b) => a.rows.length - b.rows.length);
}
