// Shows a class's table for the term, and the plot of its hardest questions.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { formatDate } from "../classes/runs";
import { tab } from "../model/results-tab";
import { loadWithVerdicts } from "../model/verdicts";
import { Button } from "../ui/controls";
import { useSearch } from "../ui/search";
import { RichText } from "../ui/text";
import { showNamelessPhones } from "./by-student";
import { describeChanges, isCorrected } from "./cell-changes";
import type { CellChanges } from "./cell-changes";
import { askCellCorrection } from "./cell-dialog";
import { useCellGrid } from "./cell-grid";
import { translateHeadings, saveCsv, saveXlsx } from "./export";
import { sanitizeFileName } from "./file-names";
import { GradebookButtons, TermWaiting } from "./gradebook";
import type { Headings } from "./headings";
import { Loader, loadTerm } from "./loading";
import { showRun } from "./run-results";
import { formatNumber, TableHead, formatFraction, useShowMore } from "./table-parts";
import { rankByDifficulty, readTermCell, toPercent, tabulateHardest, tabulateTerm } from "./term";
import type { Term } from "./term";
import { buildVerdictSheet, TermVerdicts, VerdictSign } from "./verdict";

const PLOTTED = 5;
const DAY = { day: "numeric", month: "short" } as const;

interface TermProps {
  term: Term;
  name: string;
}

export function TermView({ name }: { name: string }): VNode {
  return (
    <Loader key={name} job={(onProgress) => loadTerm(name, onProgress)}>
      {({ term }) => (
        <>
          {term.columns.length ? (
            <TermTable term={term} name={name} />
          ) : (
            <>
              <UnlistedNotice term={term} />
              <p class="soft">{t("termEmpty")}</p>
            </>
          )}
          <HardestQuestions term={term} />
        </>
      )}
    </Loader>
  );
}

function NamelessNotice({ term }: { term: Term }): VNode | null {
  if (!term.withNameless.length) return null;
  const count = term.withNameless.reduce((all, { nameless }) => all + nameless, 0);
  return (
    <div class="row small to-mend" data-testid="term-nameless">
      {t("termNameless", count)}
      {term.withNameless.map(({ run, nameless }) => (
        <button key={run.id} type="button" class="quiet" onClick={() => showNamelessPhones(run)}>
          {formatDate(run.date, DAY)} <bdi>{run.title}</bdi> ({formatNumber(nameless)})
        </button>
      ))}
    </div>
  );
}

function UnlistedNotice({ term: { lines, list } }: { term: Term }): VNode | null {
  const count = lines.filter(({ id }) => list[id]?.unlisted).length;
  if (!count) return null;
  return (
    <div class="row small to-mend" data-testid="term-unlisted">
      {t("termUnlisted", count)}
      <button type="button" class="quiet" onClick={() => (tab.value = "students")}>
        {t("termCheckUnlisted")}
      </button>
    </div>
  );
}

function TermButtons({ term, name }: TermProps): VNode {
  const w = translateHeadings();
  const file = [sanitizeFileName(name), t("term"), new Date().toLocaleDateString("sv")]
    .filter(Boolean)
    .join(", ");
  async function toExcel(): Promise<void> {
    // The table on the screen may be from before the laptop came back.
    const [{ term: now }, verdicts] = await loadWithVerdicts(() => loadTerm(name, () => {}));
    const runs = now.columns.map(({ run }) => run);
    const sheets = [
      { name: t("term"), rows: tabulateTerm(now, w) },
      { name: t("hardest"), rows: tabulateHardest(now, w) },
      buildVerdictSheet(runs, verdicts, w),
    ];
    await saveXlsx(sheets, file);
  }
  return (
    <>
      <Button class="primary" data-testid="term-xlsx" onPress={toExcel}>
        {t("saveTermXlsx")}
      </Button>
      <Button
        class="quiet"
        data-testid="term-csv"
        onPress={() => saveCsv(tabulateTerm(term), file)}
      >
        CSV
      </Button>
      <GradebookButtons term={term} name={name} />
    </>
  );
}

function TermTable({ term, name }: TermProps): VNode {
  const w = translateHeadings();
  const [search, found] = useSearch(t("findName"), term.lines, (line) => line.name);
  const [lines, more] = useShowMore(found);
  const totals = [w.colName, w.colAttended, w.colMarks, w.colPercentPresent, w.colPoints];
  const grid = useCellGrid(totals.length, (row, at) => {
    const [line, column] = [lines[row], term.columns[at]];
    if (line && column) void askCellCorrection({ ...column.run, list: term.list }, line.id);
  });
  const lessons = term.columns.map(({ run }) => (
    <button type="button" class="quiet" title={run.title} onClick={() => showRun(run)}>
      {formatDate(run.date, DAY)} <VerdictSign id={run.id} /> <bdi class="clamped">{run.title}</bdi>
    </button>
  ));
  return (
    <>
      <div class="row toolbar">
        <TermButtons term={term} name={name} />
        {search}
      </div>
      <NamelessNotice term={term} />
      <TermWaiting term={term} />
      <UnlistedNotice term={term} />
      <div class="tables term-scroller" tabIndex={0} role="region" aria-label={t("term")}>
        <table
          class="by-student term"
          role="grid"
          aria-describedby="term-hint"
          data-testid="term-table"
        >
          <TableHead cells={[...totals, ...lessons]} />
          <tbody {...grid}>
            {lines.map((line) => (
              <tr key={line.id}>
                <th scope="row">
                  <bdi>{line.name}</bdi>
                  {term.list[line.id]?.unlisted && (
                    <span class="cell-note">{t("termNotListed")}</span>
                  )}
                </th>
                <td>{formatFraction(line.attended, line.lessons)}</td>
                <td>{formatFraction(line.marks, line.possibleInTerm)}</td>
                <td>
                  <b>{line.possible ? `${toPercent(line.marks, line.possible)}%` : "–"}</b>
                </td>
                <td>{formatNumber(line.points)}</td>
                {term.columns.map((column, at) =>
                  drawCell(
                    readTermCell(line, column, at, w),
                    column.possible,
                    column.changes.get(line.id),
                    w,
                  ),
                )}
              </tr>
            ))}
          </tbody>
        </table>
        {more}
      </div>
      <TermVerdicts runs={term.columns.map(({ run }) => run)} onShow={showRun} />
      <p id="term-hint" class="soft small">
        {t("termHint")}
      </p>
    </>
  );
}

/** Draws a student's result in a lesson. It is no component, since a term has thousands. */
function drawCell(
  value: number | string,
  possible: number,
  changes: CellChanges | undefined,
  w: Headings,
): VNode {
  const signs = changes && <ChangeSigns changes={changes} w={w} />;
  if (typeof value === "string")
    return (
      <td class="soft small">
        {value}
        {signs}
      </td>
    );
  return (
    <td class="heat" style={{ "--share": Math.min(1, value / possible) }}>
      {formatFraction(value, possible)}
      {signs}
    </td>
  );
}

function ChangeSigns({ changes, w }: { changes: CellChanges; w: Headings }): VNode {
  const text = describeChanges(changes, w);
  return (
    <>
      {isCorrected(changes) && (
        <b role="img" aria-label={text} title={text} data-testid="corrected">
          {"\u00a0✎"}
        </b>
      )}
      {changes.waits && <span class="cell-note">{w.cellWaiting}</span>}
    </>
  );
}

function HardestQuestions({ term }: { term: Term }): VNode {
  const questions = rankByDifficulty(term).slice(0, PLOTTED);
  return (
    <div class="hardest" data-testid="hardest" hidden={!questions.length}>
      <h3>{t("hardest")}</h3>
      <ol>
        {questions.map(({ run, text, share }) => (
          <li>
            <span class="clamped">
              <RichText text={text} /> <span class="soft small">{formatDate(run.date, DAY)}</span>
            </span>
            <span class="gauge" style={{ "--share": share }} />
            <span>{t("percentRight", toPercent(share, 1))}</span>
          </li>
        ))}
      </ol>
    </div>
  );
}
