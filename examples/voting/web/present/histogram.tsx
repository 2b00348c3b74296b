// Shows the numbers that the class gave as a histogram. Each column is named by what it holds.

import type { VNode } from "preact";
import { readValue, showNumber } from "/lib/numbers.js";
import { rows } from "/lib/polls.js";
import { t } from "/lib/words.js";
import { RichText } from "../ui/text";
import { listColumns } from "./bins";
import { useHandle } from "./handles";

const listNumbers = (poll: Poll): number[] =>
  rows(poll).flatMap(({ id, votes }) => Array<number>(votes).fill(readValue(id)));

/** The histogram of one round. All `rounds` have the same columns. */
export function Histogram({ poll, rounds }: { poll: Poll; rounds: Poll[] }): VNode {
  const handle = useHandle();
  const columns = listColumns(poll, rounds);
  const tallest = Math.max(1, ...columns.map(({ votes }) => votes));
  const hasRanges = columns.some(({ to }) => to !== undefined);
  return (
    <ol
      class="histogram"
      dir="ltr"
      data-testid={handle("histogram")}
      style={{ "--lines": hasRanges ? 2 : 1 }}
    >
      {columns.map(({ from, to, isRight, votes }) => (
        <li data-votes={votes} style={{ "--all": votes / tallest }}>
          <span class="axis">
            {showNumber(from)}
            {to !== undefined && <span>…{showNumber(to)}</span>}
          </span>
          <span class="unseen">: </span>
          <b>
            {votes}
            {isRight && <small> ✓</small>}
          </b>
          <span class={poll.right && !isRight ? "column missed" : "column"} />
        </li>
      ))}
    </ol>
  );
}

export function Median({ poll }: { poll: Poll }): VNode | null {
  const all = listNumbers(poll).sort((a, b) => a - b);
  if (all.length === 0) return null;
  const median = (all[(all.length - 1) >> 1] ?? 0) / 2 + (all[all.length >> 1] ?? 0) / 2;
  return (
    <span>
      {t("median")}:{" "}
      <RichText text={`\u200E${showNumber(Number(median.toPrecision(12)))} ${poll.unit ?? ""}`} />
    </span>
  );
}
