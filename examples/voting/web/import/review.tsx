// The blocks of imported files, a page at a time: those in doubt, or all in the files' order.

import type { VNode } from "preact";
import { useRef, useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { flagOf } from "../model/flags";
import { Button } from "../ui/controls";
import { scrollUpTo } from "../ui/notice";
import { change, confirm, storedOf } from "./block-edits";
import { BlockRow } from "./block-row";
import type { Row } from "./block-row";
import { doubtOf } from "./blocks";

const PAGE = 20;

const flagged = (some: Row[]) => some.map(({ block }) => block.id ?? "").filter(flagOf);
const shuffle = ({ block }: Row) => change(block, (draft) => ({ ...draft, shuffled: true }));

export function Review({ rows }: { rows: Row[] }): VNode {
  const [{ all, page }, setView] = useState({ all: false, page: 0 });
  const element = useRef<HTMLDivElement>(null);
  const doubts = rows
    .filter(({ block }) => doubtOf(block) >= 0)
    .sort((a, b) => doubtOf(a.block) - doubtOf(b.block));
  const listed = all ? rows : doubts;
  const pages = Math.ceil(listed.length / PAGE);
  const at = Math.max(0, Math.min(page, pages - 1));
  const drawn = listed.slice(at * PAGE, (at + 1) * PAGE);
  const unmixed = drawn.filter(
    ({ block }) =>
      flagOf(block.id ?? "").includes(t("read_samePlace")) && !storedOf(block)?.shuffled,
  );
  const fated = (fate: string) => doubts.filter(({ block }) => block.fate === fate);
  const counts = Object.entries({
    readFlagged: flagged(doubts).length,
    readSkipped: fated("skipped").length,
    readUnused: fated("unused").reduce((sum, { block }) => sum + block.lines.length, 0),
  }).flatMap(([key, count]) => (count > 0 ? t(key, count) : []));

  function turn(to: number): void {
    setView({ all, page: to });
    scrollUpTo(element.current);
    element.current?.focus({ preventScroll: true });
  }

  return (
    <div class="source-review" aria-live="off" tabIndex={-1} ref={element}>
      <div class="row">
        <p class="heading" role="status" data-testid="doubts">
          {counts.join(" · ") || t("reviewDone")}
        </p>
        {rows.length > doubts.length && (
          <Button
            class="quiet"
            data-testid="all-lines"
            onPress={() => setView({ all: !all, page: 0 })}
          >
            {t(all ? "reviewDoubts" : "reviewAll")}
          </Button>
        )}
      </div>
      <ul>
        {drawn.map((row) => (
          <BlockRow key={row.block} {...row} named={rows[0]?.outcome !== rows.at(-1)?.outcome} />
        ))}
      </ul>
      <div class="row">
        {flagged(drawn).length > 1 && (
          <Button data-testid="confirm-drawn" onPress={() => confirm(flagged(drawn))}>
            {t("reviewConfirmAll", flagged(drawn).length)}
          </Button>
        )}
        {unmixed.length > 0 && (
          <Button data-testid="shuffle-drawn" onPress={() => Promise.all(unmixed.map(shuffle))}>
            {t("reviewShuffle")}
          </Button>
        )}
        {pages > 1 && (
          <select
            class="field"
            aria-label={t("reviewPage")}
            value={at}
            onChange={(event) => setView({ all, page: Number(event.currentTarget.value) })}
          >
            {Array.from({ length: pages }, (_, one) => (
              <option value={one}>
                {t(
                  "pageRange",
                  one * PAGE + 1,
                  Math.min((one + 1) * PAGE, listed.length),
                  listed.length,
                )}
              </option>
            ))}
          </select>
        )}
        {at + 1 < pages && (
          <Button data-testid="more-blocks" onPress={() => turn(at + 1)}>
            {t("pageOn")}
          </Button>
        )}
      </div>
    </div>
  );
}
