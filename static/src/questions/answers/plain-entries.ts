/** Simplifies a key for programs that know neither refused answers nor fractions, such as Moodle. */

import { readNumber } from "../../answers/numbers";
import { type Draft, TOLERATED } from "../model";

/** Whether an entry of `accepted` is an answer that the teacher has refused. */
const isRefusal = (entry: string): boolean => entry.startsWith(`${TOLERATED}✗ `);

/** Returns `0.75±0.1` for `3/4±0.1`. */
export const writeAsDecimals = (entry: string): string =>
  entry.replace(/-?(\d+ )?\d+\/\d+/, (fraction) => String(readNumber(fraction)[0]));

const hasStrictFraction = ({ kind, strict, accepted = [] }: Draft): boolean =>
  kind === "number" && !!strict && accepted.some((one) => !isRefusal(one) && one.includes("/"));

/** Whether `toPlainKey` changes which answers count. */
export const losesRules = (draft: Draft): boolean =>
  hasStrictFraction(draft) || !!draft.accepted?.some(isRefusal);

/** Returns a question without refused answers, and with decimals in place of fractions. */
export function toPlainKey(draft: Draft): Draft {
  const kept = draft.accepted?.filter((one) => !isRefusal(one));
  if (!kept) return draft;
  const plain = { ...draft, accepted: draft.kind === "number" ? kept.map(writeAsDecimals) : kept };
  // It would otherwise take only decimals.
  if (hasStrictFraction(draft)) delete plain.strict;
  return plain;
}
