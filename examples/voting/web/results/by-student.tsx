// Shows one run's answers and marks, with a row for each student, and lets the teacher correct them.

import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { wasGiven } from "/lib/marks.js";
import { t } from "/lib/words.js";
import { describeRun } from "../classes/runs";
import { attendees } from "../rules/roll";
import { compareNames } from "../model/compare-names";
import { showDialog } from "../ui/dialog";
import { RichText } from "../ui/text";
import { applyHandMark, describeChanges, findCellChanges, isCorrected } from "./cell-changes";
import type { CellChanges } from "./cell-changes";
import { askCellCorrection, listNamelessPhones } from "./cell-dialog";
import { translateHeadings } from "./export";
import { askWhoseAnswers, listClassmates } from "./give-dialog";
import { Loader, loadMarkedRun } from "./loading";
import {
  getList,
  listAskedQuestions,
  listPeople,
  listWaitingAnswers,
  sumPossibleMarks,
  sumMarks,
} from "./marks";
import type { MarkedRun, Person } from "./marks";
import { drawAnswer } from "./phone-answers";
import { formatNumber, TableHead, formatFraction } from "./table-parts";
import { WaitingNotice } from "./written-dialog";

/** Without `id` it is a phone that belongs to no student. */
type StudentRow = Person & { id?: string; changes?: CellChanges | undefined };

export function ResultsByStudent({ run }: { run: MarkedRun }): VNode {
  const all = listAskedQuestions(run);
  const named = all.filter(({ poll }) => poll.named);
  const [came, changes] = [attendees(run.names, run.list), findCellChanges(run, getList(run))];
  const present = new Set(came.map(({ id }) => id));
  const absent = listClassmates(run).filter(({ id }) => !present.has(id));
  const students = [...came, ...absent.filter(({ id }) => changes.has(id))]
    .map((one) => Object.assign({ devices: [], changes: changes.get(one.id) }, one))
    .sort((a, b) => compareNames(a.name, b.name));
  const owned = new Set(came.flatMap(({ devices }) => devices));
  const others = listPeople(run, translateHeadings()).filter(
    ({ devices }) => !devices.some((device) => owned.has(device)),
  );
  const rows = [...students, ...others];
  return (
    <>
      {(named.length < all.length || !rows.length) && <p class="soft">{t("anonymousLeftOut")}</p>}
      {named.some(({ counts, poll }) => counts && wasGiven(poll) && poll.unrevealed) && (
        <p class="soft">{t("unrevealedCount")}</p>
      )}
      <WaitingNotice waiting={listWaitingAnswers(run, translateHeadings())} />
      <StudentTable run={run} rows={rows} />
      {rows.length > 0 && (
        <AbsentStudents run={run} students={absent.filter(({ id }) => !changes.has(id))} />
      )}
    </>
  );
}

/** Shows the phones of a lesson that belong to no student, so that they can be given to one. */
export function showNamelessPhones(run: ArchivedRun): void {
  void showDialog(
    <div class="marking sheet">
      <h2>{describeRun(run)}</h2>
      <Loader job={() => loadMarkedRun(run.id)}>
        {(loaded) => {
          const rows = listNamelessPhones(loaded);
          if (!rows.length) return <p role="status">{t("namelessNone")}</p>;
          return (
            <div class="tables" data-testid="nameless-phones">
              <StudentTable run={loaded} rows={rows} />
            </div>
          );
        }}
      </Loader>
    </div>,
  );
}

function StudentTable({ run, rows }: { run: MarkedRun; rows: StudentRow[] }): VNode {
  const w = translateHeadings();
  const named = listAskedQuestions(run).filter(({ poll }) => poll.named);
  const most = sumPossibleMarks(named);
  const hasMarks = most > 0 || rows.some(({ changes }) => typeof changes?.hand === "number");
  const titles = named.map(({ number, poll, round }) => (
    <span class="clamped">
      {formatNumber(number)}. {round > 0 && `(${w.colRound} ${formatNumber(round)}) `}
      <RichText text={poll.question} />
    </span>
  ));
  const totals = hasMarks ? [w.colPoints, w.colMarks] : [];
  return (
    <table class="by-student" hidden={!rows.length}>
      <TableHead cells={[w.colName, t("colCorrection"), ...totals, ...titles]} />
      <tbody>
        {rows.map((row) => {
          const { id, name, devices, removed, changes } = row;
          const earned = devices.length ? sumMarks(named, devices) : undefined;
          const total = applyHandMark(earned, changes?.hand);
          return (
            <tr key={id ?? devices[0]}>
              <th scope="row">
                <bdi>{name}</bdi>
                {removed && ` (${w.cellRemoved})`}
              </th>
              <td class="amend small">
                {changes && (
                  <p>
                    {isCorrected(changes) && "✎ "}
                    {describeChanges(changes, w)}
                  </p>
                )}
                <RowButton run={run} row={row} />
              </td>
              {hasMarks && <td>{total ? formatNumber(total.points) : "–"}</td>}
              {hasMarks && <td>{total ? formatFraction(total.marks, most) : "–"}</td>}
              {named.map((question) => (
                <td class="given" {...drawAnswer(question, devices, w)} />
              ))}
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}

function RowButton({ run, row }: { run: MarkedRun; row: StudentRow }): VNode {
  const label = t(row.id ? "correctCell" : "giveTo");
  return (
    <button
      type="button"
      class="quiet"
      data-testid={row.id ? "correct-student" : "give-to"}
      aria-label={`${label}: ${row.name}`}
      onClick={() => void (row.id ? askCellCorrection(run, row.id) : askWhoseAnswers(run, row))}
    >
      {label}
    </button>
  );
}

function AbsentStudents({
  run,
  students,
}: {
  run: MarkedRun;
  students: { id: string; name: string }[];
}): VNode {
  // A lecture can have hundreds, and the table is drawn again at every vote.
  const [isOpen, setOpen] = useState(false);
  return (
    <details
      class="absent"
      data-testid="absent-students"
      hidden={!students.length}
      onToggle={(event) => setOpen(event.currentTarget.open)}
    >
      <summary>{t("absentStudents", students.length)}</summary>
      <div class="row">
        {isOpen &&
          students.map(({ id, name }) => (
            <button
              key={id}
              type="button"
              class="quiet"
              onClick={() => void askCellCorrection(run, id)}
            >
              <bdi>{name}</bdi>
            </button>
          ))}
      </div>
    </details>
  );
}
