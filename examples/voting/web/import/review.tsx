// Shows the blocks of imported files, a page at a time: those in doubt, or all in the files' order.

import type { VNode } from "preact";
import { useRef, useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { getFlag } from "../model/flags";
import { Button } from "../ui/controls";
import { scrollUpTo } from "../ui/notice";
import { changeBlock, confirmFlags, getStoredQuestion } from "./block-edits";
import { BlockRow } from "./block-row";
import type { ReviewRow } from "./block-row";
import { rankDoubt } from "./blocks";

const PAGE = 20;

const listFlaggedIds = (some: ReviewRow[]) =>
  some.map(({ block }) => block.id ?? "").filter(getFlag);
const shuffleOptions = ({ block }: ReviewRow) =>
  changeBlock(block, (draft) => ({ ...draft, shuffled: true }));

export function Review({ rows }: { rows: ReviewRow[] }): VNode {
  const [{ all, page }, setView] = useState({ all: false, page: 0 });
  const element = useRef<HTMLDivElement>(null);
  const doubts = rows
    .filter(({ block }) => rankDoubt(block) >= 0)
    .sort((a, b) => rankDoubt(a.block) - rankDoubt(b.block));
  const listed = all ? rows : doubts;
  const pages = Math.ceil(listed.length / PAGE);
  const at = Math.max(0, Math.min(page, pages - 1));
  const drawn = listed.slice(at * PAGE, (at + 1) * PAGE);
  const unmixed = drawn.filter(
    ({ block }) =>
      getFlag(block.id ?? "").includes(t("read_samePlace")) && !getStoredQuestion(block)?.shuffled,
  );
  const fated = (fate: string) => doubts.filter(({ block }) => block.fate === fate);
  const counts = Object.entries({
    readFlagged: listFlaggedIds(doubts).length,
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
        {listFlaggedIds(drawn).length > 1 && (
          <Button data-testid="confirm-drawn" onPress={() => confirmFlags(listFlaggedIds(drawn))}>
            {t("reviewConfirmAll", listFlaggedIds(drawn).length)}
          </Button>
        )}
        {unmixed.length > 0 && (
          <Button
            data-testid="shuffle-drawn"
            onPress={() => Promise.all(unmixed.map(shuffleOptions))}
          >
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
