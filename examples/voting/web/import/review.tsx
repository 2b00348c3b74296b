// Shows the questions about whole files, and below them the files' blocks, a page at a time: those in
// doubt, those that one such question concerns, or all in the files' order.

import type { VNode } from "preact";
import { useRef, useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { getFlagParts, getOwnFlag } from "../model/flags";
import { Button } from "../ui/controls";
import { scrollUpTo } from "../ui/notice";
import { confirmFlags } from "./block-edits";
import { BlockRow } from "./block-row";
import type { ReviewRow } from "./block-row";
import { rankDoubt } from "./blocks";
import { FileQuestionRow, listFileQuestions } from "./file-questions";
import type { FileQuestion } from "./file-questions";

const PAGE = 20;

interface View {
  all?: boolean;
  /** It keeps its rows, so that none moves when another is confirmed. */
  opened?: FileQuestion | undefined;
  page: number;
}

const listIds = (some: ReviewRow[]): string[] => some.map(({ block }) => block.id ?? "");

function summarizeDoubts(doubts: ReviewRow[], fileQuestions: number): string {
  const ranked = (rank: number) => doubts.filter(({ block }) => rankDoubt(block) === rank);
  const fated = (fate: string) => doubts.filter(({ block }) => block.fate === fate);
  const counts = Object.entries({
    readFacts: fileQuestions,
    readFlagged: listIds(doubts).filter(getOwnFlag).length,
    readSkipped: fated("skipped").length,
    readUnused: fated("unused").reduce((sum, { block }) => sum + block.lines.length, 0),
    readKeyRemarks: ranked(3).length,
  }).flatMap(([key, count]) => (count > 0 ? t(key, count) : []));
  return counts.join(" · ") || t("reviewDone");
}

/** Returns the rows that a question about the file concerned when it was opened, as they are. */
function listConcerned(rows: ReviewRow[], opened: FileQuestion): ReviewRow[] {
  const blocks = new Set(opened.rows.map(({ block }) => block.original ?? block));
  return rows.filter(({ block }) => blocks.has(block.original ?? block));
}

export function Review({ rows }: { rows: ReviewRow[] }): VNode {
  const [view, setView] = useState<View>({ page: 0 });
  const element = useRef<HTMLDivElement>(null);
  const fileQuestions = listFileQuestions(rows);
  const opened = fileQuestions.some(({ key }) => key === view.opened?.key)
    ? view.opened
    : undefined;
  const [all, facts] = [view.all, opened ? [opened.fact] : []];
  const doubts = rows
    .filter(({ block }) => rankDoubt(block) >= 0)
    .sort((a, b) => rankDoubt(a.block) - rankDoubt(b.block));
  const listed = opened ? listConcerned(rows, opened) : all ? rows : doubts;
  const pages = Math.ceil(listed.length / PAGE);
  const at = Math.max(0, Math.min(view.page, pages - 1));
  const drawn = listed.slice(at * PAGE, (at + 1) * PAGE);
  const flagged = listIds(drawn).filter(
    (id) => getOwnFlag(id) || getFlagParts(id).facts.some((fact) => facts.includes(fact)),
  );

  function turn(to: number): void {
    setView({ ...view, page: to });
    scrollUpTo(element.current);
    element.current?.focus({ preventScroll: true });
  }

  return (
    <div class="source-review" aria-live="off" tabIndex={-1} ref={element}>
      <div class="row">
        <p class="heading" role="status" data-testid="doubts">
          {summarizeDoubts(doubts, fileQuestions.length)}
        </p>
        {rows[0]?.outcome && rows.length > doubts.length && (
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
        {fileQuestions.map((one) => (
          <FileQuestionRow
            key={one.key}
            question={one}
            isOpen={one.key === opened?.key}
            onToggle={() => setView({ opened: one.key === opened?.key ? undefined : one, page: 0 })}
            onLeave={() => element.current?.focus({ preventScroll: true })}
          />
        ))}
        {drawn.map((row) => (
          <BlockRow
            key={row.block}
            {...row}
            facts={facts}
            named={rows[0]?.outcome !== rows.at(-1)?.outcome}
          />
        ))}
      </ul>
      <div class="row">
        {flagged.length > 1 && (
          <Button
            data-testid="confirm-drawn"
            onPress={() => confirmFlags(flagged, { own: true, facts })}
          >
            {t("reviewConfirmAll", flagged.length)}
          </Button>
        )}
        {pages > 1 && (
          <select
            class="field"
            aria-label={t("reviewPage")}
            value={at}
            onChange={(event) => setView({ ...view, page: Number(event.currentTarget.value) })}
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
