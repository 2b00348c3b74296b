// Shows a class's table for the term, and the plot of its hardest questions.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { formatDate } from "../classes/runs";
import { Button } from "../ui/controls";
import { useSearch } from "../ui/search";
import { RichText } from "../ui/text";
import { translateHeadings, saveCsv, saveXlsx } from "./export";
import { sanitizeFileName } from "./file-names";
import { Loader, loadTerm } from "./loading";
import { showRun } from "./run-results";
import { formatNumber, TableHead, formatFraction, useShowMore } from "./table-parts";
import { rankByDifficulty, toPercent, tabulateHardest, tabulateTerm } from "./term";
import type { Term } from "./term";

const PLOTTED = 5;
const DAY = { day: "numeric", month: "short" } as const;

export function TermView({ name }: { name: string }): VNode {
  return (
    <Loader key={name} job={(onProgress) => loadTerm(name, onProgress)}>
      {({ term, problems }) => (
        <>
          {problems.map((problem) => (
            <p class="problem">{t("termLacks", problem)}</p>
          ))}
          {term.nameless > 0 && <p class="soft small">{t("termNameless", term.nameless)}</p>}
          {term.columns.length ? (
            <TermTable term={term} name={name} whole={!problems.length} />
          ) : (
            <p class="soft">{t("termEmpty")}</p>
          )}
          <HardestQuestions term={term} />
        </>
      )}
    </Loader>
  );
}

function TermTable({ term, name, whole }: { term: Term; name: string; whole: boolean }): VNode {
  const w = translateHeadings();
  const [search, found] = useSearch(t("findName"), term.lines, (line) => line.name);
  const [lines, more] = useShowMore(found);
  const file = [
    sanitizeFileName(name),
    t("term"),
    new Date().toLocaleDateString("sv"),
    !whole && t("termIncomplete"),
  ]
    .filter(Boolean)
    .join(", ");
  const toExcel = (): Promise<void> =>
    saveXlsx(
      [
        { name: t("term"), rows: tabulateTerm(term, w) },
        { name: t("hardest"), rows: tabulateHardest(term, w) },
      ],
      file,
    );
  const lessons = term.columns.map(({ run }) => (
    <button type="button" class="quiet" onClick={() => showRun(run)}>
      {formatDate(run.date, DAY)} <bdi class="clamped">{run.title}</bdi>
    </button>
  ));
  return (
    <>
      <div class="row">
        <Button class="primary" data-testid="term-xlsx" onPress={toExcel}>
          {t("saveXlsx")}
        </Button>
        <Button
          class="quiet"
          data-testid="term-csv"
          onPress={() => saveCsv(tabulateTerm(term), file)}
        >
          CSV
        </Button>
        {search}
      </div>
      <div class="tables" tabIndex={0} role="region" aria-label={t("term")}>
        <table class="by-student term" data-testid="term-table">
          <TableHead
            cells={[
              w.colName,
              w.colAttended,
              w.colMarks,
              w.colPercentPresent,
              w.colPoints,
              ...lessons,
            ]}
          />
          <tbody>
            {lines.map((line) => (
              <tr key={line.id}>
                <th scope="row">
                  <bdi>{line.name}</bdi>
                </th>
                <td>{formatFraction(line.attended, term.columns.length)}</td>
                <td>{formatFraction(line.marks, term.possible)}</td>
                <td>
                  <b>{line.possible ? `${toPercent(line.marks, line.possible)}%` : "–"}</b>
                </td>
                <td>{formatNumber(line.points)}</td>
                {term.columns.map(({ possible }, at) => {
                  const cell = line.cells[at];
                  if (!cell || !possible)
                    return <td class="soft small">{cell ? w.cellPresent : w.cellAbsent}</td>;
                  return (
                    <td class="heat" style={{ "--share": cell.marks / possible }}>
                      {formatFraction(cell.marks, possible)}
                    </td>
                  );
                })}
              </tr>
            ))}
          </tbody>
        </table>
        {more}
      </div>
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
            <span>{t("percentRight", Math.round(100 * share))}</span>
          </li>
        ))}
      </ol>
    </div>
  );
}
