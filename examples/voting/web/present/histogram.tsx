// Shows the numbers that the class gave as a histogram. The right ones are the solid part of each
// column.

import type { VNode } from "preact";
import { credit, listOwnAnswers } from "/lib/marks.js";
import { rangeOf, showNumber } from "/lib/numbers.js";
import { rows } from "/lib/polls.js";
import { t } from "/lib/words.js";
import { RichText } from "../ui/text";
import { chooseBins } from "./bins";
import type { Bin } from "./bins";
import { useHandle } from "./handles";

const listNumbers = (poll: Poll): number[] =>
  rows(poll).flatMap(({ id, votes }) => Array<number>(votes).fill(Number(id)));

const filterByBin = (values: number[], { from, to }: Bin): number[] =>
  values.filter((one) => one >= from && one < to);

function formatBin({ from, to }: Bin, whole: boolean): string {
  if (from === -Infinity) return `< ${showNumber(to)}`;
  if (to === Infinity) return `≥ ${showNumber(from)}`;
  if (whole && to - from === 1) return showNumber(from);
  return `${showNumber(from)}\n…\u00A0${whole ? showNumber(to - 1) : `<\u00A0${showNumber(to)}`}`;
}

/** The histogram of one round. All `rounds` have the same columns. */
export function Histogram({ poll, rounds }: { poll: Poll; rounds: Poll[] }): VNode {
  const [handle, all, own] = [
    useHandle(),
    rounds.flatMap(listNumbers),
    listNumbers(poll).sort((a, b) => a - b),
  ];
  const key = listOwnAnswers(rounds.at(-1)?.right ?? [])
    .slice(0, 1)
    .map((one) => rangeOf(one)[0]);
  const columns = chooseBins(all, key)
    .filter((bin) => Number.isFinite(bin.to - bin.from) || filterByBin(all, bin).length > 0)
    .map((bin) => ({ bin, values: filterByBin(own, bin) }));
  const tallest = Math.max(1, ...columns.map(({ values }) => values.length));
  const whole = [...all, ...key].every(Number.isSafeInteger);
  const median = (own[(own.length - 1) >> 1] ?? 0) / 2 + (own[own.length >> 1] ?? 0) / 2;
  return (
    <>
      <ol class="histogram" dir="ltr" data-testid={handle("histogram")}>
        {columns.map(({ bin, values }) => {
          const right = values.filter((one) => !poll.right || credit(poll, String(one))).length;
          return (
            <li
              data-votes={values.length}
              style={{ "--all": values.length / tallest, "--right": right / (values.length || 1) }}
            >
              <small>{formatBin(bin, whole)}</small>
              <span />
              <b>
                {values.length || ""}
                {poll.right && right > 0 && <small> ✓{right < values.length && right}</small>}
              </b>
            </li>
          );
        })}
      </ol>
      {own.length > 0 && (
        <p class="held">
          {t("median")}:{" "}
          <RichText
            text={`\u200E${showNumber(Number(median.toPrecision(12)))} ${poll.unit ?? ""}`}
          />
        </p>
      )}
    </>
  );
}
