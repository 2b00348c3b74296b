// Picks the questions that stand for all others of an import.

import { getStoredQuestion } from "./block-edits";
import type { ReviewRow } from "./block-row";
import { rankDoubt } from "./blocks";
import { groupByShape } from "./shapes";
import type { ShapedDraft } from "./shapes";

export interface Sample {
  key: string;
  row: ReviewRow;
  /** All rows of its shape. */
  rows: ReviewRow[];
}

/** Tells a stored question's shape without opening its key, which would take long for 500. */
function outlineQuestion(stored: Question): ShapedDraft {
  const { kind, question, options, targets, commitment } = stored;
  const match = targets?.find((one) => one.includes("\n"));
  return {
    kind,
    question,
    options: options.map((text) => ({ text, right: false, match })),
    accepted: commitment ? [commitment] : [],
  };
}

/**
 * Returns a sample of each shape that the questions have now, the rarest first. Each file has its
 * own, since one that was read rightly says nothing of another. A sample is not in doubt if that can
 * be helped: those questions are shown anyway.
 */
export function listSamples(rows: ReviewRow[]): Sample[] {
  const files = new Map<unknown, { row: ReviewRow; draft: ShapedDraft }[]>();
  for (const row of rows) {
    const stored = row.outcome && getStoredQuestion(row.block);
    if (!stored) continue;
    const item = { row, draft: outlineQuestion(stored) };
    if (!files.get(row.outcome)?.push(item)) files.set(row.outcome, [item]);
  }
  return [...files.values()]
    .flatMap((questions, file) =>
      groupByShape(questions).map(({ key, items }) => ({
        key: `${file} ${key}`,
        row: (items.find(({ row }) => rankDoubt(row.block) < 0) ?? items[0]).row,
        rows: items.map(({ row }) => row),
      })),
    )
    .sort((a, b) => a.rows.length - b.rows.length);
}
