// Shows the questions about whole files, a sample of each shape, and the files' blocks, a page at a
// time: those in doubt, those of one such question or shape, or all in the files' order.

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
import { listSamples } from "./samples";
import type { Sample } from "./samples";
import { ShapeActions, ShapeEditNote } from "./shape-actions";

const PAGE = 20;
/** So many blocks in doubt stand above the samples. More would bury them. */
const FEW_DOUBTS = 4;

interface View {
  all?: boolean;
  /** It keeps its rows, so that none moves when another is confirmed. */
  opened?: FileQuestion | undefined;
  /** The rows that had a shape when the teacher asked for all of it. */
  shape?: ReviewRow[];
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

/** Returns the rows that were `chosen` earlier, as they are now. */
function listChosen(rows: ReviewRow[], chosen: ReviewRow[]): ReviewRow[] {
  const blocks = new Set(chosen.map(({ block }) => block.original ?? block));
  return rows.filter(({ block }) => blocks.has(block.original ?? block));
}

interface ReviewProps {
  rows: ReviewRow[];
  /** The teacher has come for the flagged questions. */
  isCheck?: boolean;
}

export function Review({ rows, isCheck = false }: ReviewProps): VNode {
  const [view, setView] = useState<View>({ page: 0 });
  const element = useRef<HTMLDivElement>(null);
  const fileQuestions = listFileQuestions(rows);
  const opened = fileQuestions.find(({ key }) => key === view.opened?.key) && view.opened;
  const [chosen, facts] = [opened?.rows ?? view.shape, opened ? [opened.fact] : []];
  const doubts = rows
    .filter(({ block }) => rankDoubt(block) >= 0)
    .sort((a, b) => rankDoubt(a.block) - rankDoubt(b.block));
  const listed = chosen ? listChosen(rows, chosen) : view.all ? rows : doubts;
  const samples = chosen || view.all ? [] : listSamples(rows);
  const hasLeft = view.all || view.shape;

  function returnToTop(): void {
    scrollUpTo(element.current);
    element.current?.focus({ preventScroll: true });
  }

  function turnTo(next: View): void {
    setView(next);
    returnToTop();
  }

  return (
    <div class="source-review" aria-live="off" tabIndex={-1} ref={element}>
      <div class="row">
        <p class="heading" role="status" data-testid="doubts">
          {summarizeDoubts(doubts, fileQuestions.length)}
        </p>
        {rows[0]?.outcome && (hasLeft || rows.length > doubts.length) && (
          <Button
            class="quiet"
            data-testid="all-lines"
            onPress={() => setView({ all: !hasLeft, page: 0 })}
          >
            {t(hasLeft ? "shapeBack" : "reviewAll")}
          </Button>
        )}
      </div>
      <ShapeEditNote rows={rows} onDone={returnToTop} />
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
      </ul>
      <BlocksAndSamples
        {...{ listed, samples, facts, view, setView, turnTo, returnToTop }}
        named={rows[0]?.outcome !== rows.at(-1)?.outcome}
        hasSamplesFirst={!isCheck && listed.length > FEW_DOUBTS}
      />
    </div>
  );
}

interface BlocksAndSamplesProps {
  listed: ReviewRow[];
  samples: Sample[];
  facts: string[];
  named: boolean;
  hasSamplesFirst: boolean;
  view: View;
  setView: (view: View) => void;
  /** Sets the view, and moves the focus to its top. */
  turnTo: (view: View) => void;
  returnToTop: () => void;
}

/** Draws a page of blocks, and the samples. A block above them serves as its shape's sample. */
function BlocksAndSamples(props: BlocksAndSamplesProps): VNode {
  const { listed, samples, facts, named, hasSamplesFirst, view, turnTo, returnToTop } = props;
  const at = Math.max(0, Math.min(view.page, Math.ceil(listed.length / PAGE) - 1));
  const drawn = listed.slice(at * PAGE, (at + 1) * PAGE);
  const apart = samples.filter(({ row }) => hasSamplesFirst || !drawn.includes(row));
  const drawActions = (sample: Sample | undefined) =>
    sample && (
      <ShapeActions
        rows={sample.rows}
        hasOwnButtons={!apart.includes(sample)}
        onShow={() => turnTo({ shape: sample.rows, page: 0 })}
        onDone={returnToTop}
      />
    );
  const blocks = (
    <div key="blocks">
      {hasSamplesFirst && apart.length > 0 && <p class="heading">{summarizeDoubts(listed, 0)}</p>}
      <ul>
        {drawn.map((row) => {
          const sample = samples.find((one) => one.row === row && !apart.includes(one));
          return (
            <BlockRow key={row.block} {...row} facts={facts} named={named} unused={sample?.unused}>
              {drawActions(sample)}
            </BlockRow>
          );
        })}
      </ul>
      <PageButtons {...props} drawn={drawn} at={at} />
    </div>
  );
  // Later pages of blocks begin at the top.
  const shown = hasSamplesFirst && at > 0 ? [] : apart;
  const sampled = (
    <div key="samples">
      {(shown.length > 0 || apart.length < samples.length) && (
        <p class="samples-why">{t("samplesWhy")}</p>
      )}
      <ul>
        {shown.map((one) => (
          <BlockRow
            key={one.key}
            {...one.row}
            facts={[]}
            named={named}
            unused={one.unused}
            isSample
          >
            {drawActions(one)}
          </BlockRow>
        ))}
      </ul>
    </div>
  );
  return <>{hasSamplesFirst ? [sampled, blocks] : [blocks, sampled]}</>;
}

function PageButtons(props: BlocksAndSamplesProps & { drawn: ReviewRow[]; at: number }): VNode {
  const { listed, drawn, facts, at, view, setView, turnTo } = props;
  const pages = Math.ceil(listed.length / PAGE);
  const flagged = listIds(drawn).filter(
    (id) => getOwnFlag(id) || getFlagParts(id).facts.some((fact) => facts.includes(fact)),
  );
  return (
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
        <Button data-testid="more-blocks" onPress={() => turnTo({ ...view, page: at + 1 })}>
          {t("pageOn")}
        </Button>
      )}
    </div>
  );
}
