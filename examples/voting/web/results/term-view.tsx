// The table for the term, and the plot of its hardest questions.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { loadClass } from "../classes/class-store";
import { inWords, marked } from "../classes/runs";
import { Button } from "../ui/controls";
import { useSearch } from "../ui/search";
import { Rich } from "../ui/text";
import { headings, saveCsv, saveXlsx } from "./export";
import { tame } from "./file-names";
import { Loaded } from "./loading";
import type { Progress } from "./loading";
import { showRun } from "./run-results";
import { figure, Head, outOf, useFirst } from "./table-parts";
import { columnOf, hardest, percent, questionTable, termOf, termTable } from "./term";
import type { Term } from "./term";

const PLOTTED = 5;
const DAY = { day: "numeric", month: "short" } as const;

export async function loadTerm(
  name: string,
  onProgress: Progress,
): Promise<{ term: Term; problems: string[] }> {
  const { runs, list, problems } = await loadClass(name, onProgress);
  const columns = [];
  for (const run of runs) {
    // oxlint-disable-next-line no-await-in-loop -- the page reacts between two lessons
    const [ready] = await Promise.all([marked(run), new Promise((resolve) => setTimeout(resolve))]);
    columns.push(columnOf(ready, list));
  }
  return { term: termOf(columns, list), problems };
}

export function TermView({ name }: { name: string }): VNode {
  return (
    <Loaded key={name} job={(onProgress) => loadTerm(name, onProgress)}>
      {({ term, problems }) => (
        <>
          {problems.map((problem) => (
            <p class="problem">{t("termLacks", problem)}</p>
          ))}
          {term.nameless > 0 && <p class="soft small">{t("termNameless", term.nameless)}</p>}
          {term.columns.length ? (
            <Table term={term} name={name} whole={!problems.length} />
          ) : (
            <p class="soft">{t("termEmpty")}</p>
          )}
          <Hardest term={term} />
        </>
      )}
    </Loaded>
  );
}

function Table({ term, name, whole }: { term: Term; name: string; whole: boolean }): VNode {
  const w = headings();
  const [search, found] = useSearch(t("findName"), term.lines, (line) => line.name);
  const [lines, more] = useFirst(found);
  const file = [
    tame(name),
    t("term"),
    new Date().toLocaleDateString("sv"),
    !whole && t("termIncomplete"),
  ]
    .filter(Boolean)
    .join(", ");
  const toExcel = (): Promise<void> =>
    saveXlsx(
      [
        { name: t("term"), rows: termTable(term, w) },
        { name: t("hardest"), rows: questionTable(term, w) },
      ],
      file,
    );
  const lessons = term.columns.map(({ run }) => (
    <button type="button" class="quiet" onClick={() => showRun(run)}>
      {inWords(run.date, DAY)} <bdi class="clamped">{run.title}</bdi>
    </button>
  ));
  return (
    <>
      <div class="row">
        <Button class="primary" data-testid="term-xlsx" onPress={toExcel}>
          {t("saveXlsx")}
        </Button>
        <Button class="quiet" data-testid="term-csv" onPress={() => saveCsv(termTable(term), file)}>
          CSV
        </Button>
        {search}
      </div>
      <div class="tables" tabIndex={0} role="region" aria-label={t("term")}>
        <table class="by-student term" data-testid="term-table">
          <Head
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
                <td>{outOf(line.attended, term.columns.length)}</td>
                <td>{outOf(line.marks, term.possible)}</td>
                <td>
                  <b>{line.possible ? `${percent(line.marks, line.possible)}%` : "–"}</b>
                </td>
                <td>{figure(line.points)}</td>
                {term.columns.map(({ possible }, at) => {
                  const cell = line.cells[at];
                  if (!cell || !possible)
                    return <td class="soft small">{cell ? w.cellPresent : w.cellAbsent}</td>;
                  return (
                    <td class="heat" style={{ "--share": cell.marks / possible }}>
                      {outOf(cell.marks, possible)}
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

function Hardest({ term }: { term: Term }): VNode {
  const questions = hardest(term).slice(0, PLOTTED);
  return (
    <div class="hardest" data-testid="hardest" hidden={!questions.length}>
      <h3>{t("hardest")}</h3>
      <ol>
        {questions.map(({ run, text, share }) => (
          <li>
            <span class="clamped">
              <Rich text={text} /> <span class="soft small">{inWords(run.date, DAY)}</span>
            </span>
            <span class="gauge" style={{ "--share": share }} />
            <span>{t("percentRight", Math.round(100 * share))}</span>
          </li>
        ))}
      </ol>
    </div>
  );
}
