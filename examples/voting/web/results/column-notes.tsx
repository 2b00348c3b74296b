// Says which sittings a lesson's results are made of, and lets the teacher join or separate them.

import type { VNode } from "preact";
import { wasGiven } from "/lib/marks.js";
import { t } from "/lib/words.js";
import { countStudents } from "../classes/head-counts";
import { formatDate } from "../classes/runs";
import type { RunSummary } from "../classes/runs";
import { attendees } from "../rules/roll";
import { MarkChangeList, MarkChanges } from "./mark-changes";
import {
  joinMarkedColumns,
  previewJoin,
  previewSeparation,
  separateMarkedSitting,
} from "./mark-previews";
import { getList, listAskedQuestions } from "./marks";
import type { MarkedRun } from "./marks";
import { Button, Radio } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { listLessonColumns, listSittings } from "../classes/column-links";

const describeDay = (date: number | null): string =>
  date === null ? t("notBegun") : formatDate(date);

const joinNames = (run: MarkedRun, ids: string[]): string =>
  ids.map((id) => `\u2068${getList(run)[id]?.name ?? ""}\u2069`).join(" · ");

/** Returns the students who took part, but in no sitting that had one of the marked questions. */
function listUnasked(run: MarkedRun): string[] {
  const marked = listAskedQuestions(run).filter(({ counts, poll }) => counts && wasGiven(poll));
  const sittings = (run.sittings ?? []).map(({ names, polls }) => ({
    polls,
    came: new Set(attendees(names, run.list).map(({ id }) => id)),
  }));
  const wasAsked = (id: string, first: string): boolean =>
    sittings.some(({ polls, came }) => came.has(id) && first in polls);
  return attendees(run.names, run.list).flatMap(({ id }) =>
    marked.every((one) => wasAsked(id, one.poll.first ?? one.id)) ? [] : id,
  );
}

/** Returns the students who answered after its key, and whose answer counts, or does not. */
const listForewarned = ({ forewarned = [] }: MarkedRun, isCounted: boolean): string[] => [
  ...new Set(forewarned.flatMap(({ student, counts }) => (counts === isCounted ? student : []))),
];

async function askToJoin(run: MarkedRun, other: RunSummary): Promise<void> {
  const { joined, changes } = await previewJoin(run.id, other.id);
  const { repeaters = [] } = joined;
  const uncounted = listForewarned(joined, false);
  const fields = (
    <>
      <h2>{t("joinTitle", formatDate(other.date))}</h2>
      <p>{t("joinHowColumns")}</p>
      {repeaters.length > 0 && <p>{t("answeredTwice", joinNames(joined, repeaters))}</p>}
      {uncounted.length > 0 && <p>{t("answeredToldUncounted", joinNames(joined, uncounted))}</p>}
      <MarkChangeList changes={changes} />
    </>
  );
  await showDialog(fields, t("joinColumns"), () => joinMarkedColumns(run.id, other.id));
}

async function askToSeparate(sittings: RunSummary[]): Promise<boolean> {
  const counts = await countStudents(sittings[0]?.name ?? "");
  const fields = (
    <>
      <fieldset class="code-choice">
        <legend>{t("separateWhich")}</legend>
        {sittings.map(({ id, date, students }, at) => (
          <Radio
            name="run"
            value={id}
            defaultChecked={at === sittings.length - 1}
            label={`${describeDay(date)} · ${t("runStudents", counts.get(id) ?? students)}`}
          />
        ))}
      </fieldset>
      <MarkChanges job={(form) => previewSeparation(form.get("run") as string)} />
    </>
  );
  return showDialog(fields, t("separate"), (form) =>
    separateMarkedSitting(form.get("run") as string),
  );
}

function SittingNotes({ run }: { run: MarkedRun }): VNode {
  const [{ repeaters = [] }, unasked] = [run, listUnasked(run)];
  const sittings = listSittings(run.id);
  const [counted = [], uncounted = []] = [true, false].map((wanted) => listForewarned(run, wanted));
  return (
    <>
      <p>
        {t("sittings", sittings.map(({ date }) => describeDay(date)).join(" · "))}{" "}
        <Button class="quiet" data-testid="separate-runs" onPress={() => askToSeparate(sittings)}>
          {t("separateAsk")}
        </Button>
      </p>
      {repeaters.length > 0 && <p>{t("answeredTwice", joinNames(run, repeaters))}</p>}
      {counted.length > 0 && <p>{t("answeredTold", joinNames(run, counted))}</p>}
      {uncounted.length > 0 && (
        <p class="problem">{t("answeredToldUncounted", joinNames(run, uncounted))}</p>
      )}
      {unasked.length > 0 && <p>{t("notAskedAll", joinNames(run, unasked))}</p>}
      {Object.values(run.polls).some(({ variant }) => variant !== undefined) && (
        <p class="problem">{t("variantsNote")}</p>
      )}
    </>
  );
}

/** Draws nothing for the usual lesson, which the class has had once. */
export function ColumnNotes({ run }: { run: MarkedRun }): VNode | null {
  const others = listLessonColumns(run.class_id, run.lesson_id).filter(
    (column) => !column.some(({ id }) => id === run.id) && column.some((one) => one.questions),
  );
  if (!run.sittings && !run.lacksSittings && others.length === 0) return null;
  return (
    <div class="column-notes small" data-testid="column-notes">
      {run.lacksSittings && <p class="problem">{t("lacksSittings")}</p>}
      {run.sittings && <SittingNotes run={run} />}
      {others.map(([other]) => (
        <p key={other.id}>
          {t("otherColumn", formatDate(other.date))}{" "}
          <Button class="quiet" data-testid="join-runs" onPress={() => askToJoin(run, other)}>
            {t("joinColumnsAsk")}
          </Button>
        </p>
      ))}
    </div>
  );
}
