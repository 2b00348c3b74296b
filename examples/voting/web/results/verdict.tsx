// Says whether the laptop has checked a lesson's results, on the page and in Excel files.

import type { VNode } from "preact";
import { useEffect } from "preact/hooks";
import type { Verdicts } from "/ftweb/verdicts.js";
import type { Sheet } from "/ftweb/xlsx.js";
import { t } from "/lib/words.js";
import { listSittingIds } from "../classes/column-links";
import { formatDate } from "../classes/runs";
import { findVerdict, pickWorst } from "../model/verdict-codes";
import type { RunVerdict } from "../model/verdict-codes";
import { followVerdicts, latestAnswer } from "../model/verdicts";
import type { Headings } from "./headings";
import { formatLessonLabel } from "./term";

/** The term names this many lessons for each verdict. Their columns are marked anyway. */
const MOST_NAMED = 4;

/** Returns the worst verdict of the runs whose answers are among a column's results. */
const judgeLesson = (id: string, find: (id: string) => RunVerdict): RunVerdict =>
  pickWorst(listSittingIds(id).map(find));

const describeVerdict = (verdict: RunVerdict): string => t(`check_${verdict}`);

const SIGNS: Partial<Record<RunVerdict, string>> = { checked: "✓", mended: "!", differing: "!" };
const getSign = (verdict: RunVerdict): string => SIGNS[verdict] ?? "?";

/** Returns a function that gives a lesson's verdict, and draws again when the laptop has answered. */
function useVerdicts(): (id: string) => RunVerdict {
  useEffect(followVerdicts, []);
  const answer = latestAnswer.value;
  function find(id: string): RunVerdict {
    if (!answer || (answer.verdicts && !answer.runIds.has(id))) return "pending";
    return findVerdict(answer.verdicts, id);
  }
  return (id) => judgeLesson(id, find);
}

const Sign = ({ verdict }: { verdict: RunVerdict }): VNode => (
  <b class="check-sign" aria-hidden="true" data-sign={getSign(verdict)} />
);

export function VerdictLine({ id }: { id: string }): VNode {
  const verdict = useVerdicts()(id);
  return (
    <p class="check small" data-testid="check" data-verdict={verdict}>
      <Sign verdict={verdict} />
      {describeVerdict(verdict)}
    </p>
  );
}

/** Marks a lesson's column in the term, if the laptop has said that it is not checked. */
export function VerdictSign({ id }: { id: string }): VNode | null {
  const verdict = useVerdicts()(id);
  if (["checked", "pending", "away", "off"].includes(verdict)) return null;
  const text = describeVerdict(verdict);
  return (
    <span class="check" role="img" aria-label={text} title={text} data-verdict={verdict}>
      <Sign verdict={verdict} />
    </span>
  );
}

interface TermProps {
  runs: ArchivedRun[];
  onShow: (run: ArchivedRun) => void;
}

/** Draws a line for each verdict that a term has, the worst first, and names the exceptions. */
export function TermVerdicts({ runs, onShow }: TermProps): VNode {
  const judge = useVerdicts();
  const groups = new Map<RunVerdict, ArchivedRun[]>();
  for (const run of runs) {
    const verdict = judge(run.id);
    groups.set(verdict, [...(groups.get(verdict) ?? []), run]);
  }
  const sorted = [...groups].sort(([a], [b]) => (pickWorst([a, b]) === a ? -1 : 1));
  return (
    <div class="term-checks small">
      {sorted.map(([verdict, own]) => (
        <div key={verdict} class="row to-mend" data-testid="term-check" data-verdict={verdict}>
          <p class="check" data-verdict={verdict}>
            <Sign verdict={verdict} />
            {describeVerdict(verdict)} · {t("checkCount", own.length, runs.length)}
          </p>
          {verdict !== "checked" &&
            own.length < runs.length &&
            own.length <= MOST_NAMED &&
            own.map((run) => (
              <button key={run.id} type="button" class="quiet" onClick={() => onShow(run)}>
                {formatDate(run.date, { day: "numeric", month: "short" })} <bdi>{run.title}</bdi>
              </button>
            ))}
        </div>
      ))}
    </div>
  );
}

/** Returns the sheet with each lesson's verdict. It comes last, so that no other sheet moves. */
export function buildVerdictSheet(
  runs: ArchivedRun[],
  verdicts: Verdicts | null,
  w: Headings,
): Sheet {
  const rows = runs.map((run) => [
    formatLessonLabel(run),
    describeVerdict(judgeLesson(run.id, (id) => findVerdict(verdicts, id))),
  ]);
  return { name: t("checkSheet"), rows: [[w.colLesson, t("checkSheet")], ...rows] };
}
