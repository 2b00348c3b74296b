// The dialog that corrects one student's result in one lesson, and undoes such corrections.

import type { ComponentChildren, VNode } from "preact";
import { useMemo, useState } from "preact/hooks";
import { showNumber } from "/lib/numbers.js";
import { t } from "/lib/words.js";
import { isInState } from "../classes/amending";
import { listSittingIds } from "../classes/column-links";
import { describeRun } from "../classes/runs";
import { attendees } from "../rules/roll";
import { Button, Problems } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { parseMark, returnAnswers, saveCell, setHandMark } from "./amend-cell";
import { describeHandMark, findCellChanges } from "./cell-changes";
import type { CellChanges } from "./cell-changes";
import { translateHeadings } from "./export";
import { askWhoseAnswers } from "./give-dialog";
import { GoOnButton } from "./go-on-button";
import {
  getList,
  listAskedQuestions,
  listNamelessDevices,
  listPeople,
  roundToHundredths,
  sumPossibleMarks,
} from "./marks";
import type { MarkedRun, Person } from "./marks";
import { describeEarned, GivingWarnings, PhoneAnswers } from "./phone-answers";
import { formatNumber, useShowMore } from "./table-parts";
import { findEnrolments } from "./term";

interface Cell {
  run: MarkedRun;
  /** The student. */
  id: string;
}

export const askCellCorrection = (run: MarkedRun, id: string): Promise<boolean> =>
  showDialog(<CellFields run={run} id={id} />, t("save"), (form) => saveCell(run, id, form));

/** Returns the rows of a lesson that belong to no student, under the names that its table has. */
export function listNamelessPhones(run: MarkedRun): Person[] {
  const nameless = new Set(listNamelessDevices(run));
  const people = listPeople(run, translateHeadings());
  return people.filter(({ devices }) => devices.some((device) => nameless.has(device)));
}

/** The dialog shows the lesson as it was when it opened, so it ends with any change. */
const closeDialog = ({ target }: Event): void => (target as Element).closest("dialog")?.close();

const isBeforeEnrolment = ({ run, id }: Cell): boolean =>
  (run.date ?? Infinity) < (findEnrolments(getList(run)).get(id) ?? 0);

function CellFields({ run, id }: Cell): VNode {
  const [list, w] = [getList(run), translateHeadings()];
  const name = list[id]?.name ?? "";
  const devices = attendees(run.names, list).find((one) => one.id === id)?.devices;
  const changes = findCellChanges(run, list).get(id);
  const missed = isBeforeEnrolment({ run, id }) ? w.cellNotEnrolled : w.cellAbsent;
  function giveAway(event: Event): void {
    closeDialog(event);
    void askWhoseAnswers(run, { id, name, devices: devices ?? [] });
  }
  return (
    <div class="marking amending" data-testid="cell-dialog">
      <div>
        <h2>
          <bdi>{name}</bdi>
        </h2>
        <p class="soft small">{describeRun(run)}</p>
      </div>
      <div class="line">
        <p data-testid="cell-computed">
          {t("cellComputed")} <b>{devices ? describeEarned(run, devices) : missed}</b>
        </p>
        {devices && (
          <button type="button" class="quiet" data-testid="give-away" onClick={giveAway}>
            {t("giveAway")}
          </button>
        )}
        {!devices && run.name && !isInState(listSittingIds(run.id).at(-1) ?? "") && (
          <Problems>
            <GoOnButton id={run.id} />
          </Problems>
        )}
      </div>
      {changes && <Corrections run={run} id={id} changes={changes} />}
      <Choices run={run} id={id} changes={changes} came={!!devices} />
    </div>
  );
}

const drawCorrection = (text: string, undo: () => Promise<void>): VNode => (
  <div class="line" data-testid="cell-correction">
    <p>✎ {text}</p>
    <Button
      class="quiet"
      data-testid="undo-correction"
      aria-label={`${t("undoCorrection")}: ${text}`}
      onPress={(event) => undo().then(() => closeDialog(event))}
    >
      {t("undoCorrection")}
    </Button>
  </div>
);

/** Lists a cell's corrections, each with the button that undoes it. */
function Corrections({ run, id, changes }: Cell & { changes: CellChanges }): VNode {
  const [w, { hand, given, taken }] = [translateHeadings(), changes];
  const drawPhone = (text: string, device: string): VNode =>
    drawCorrection(`${text} (${describeEarned(run, [device])})`, () =>
      returnAnswers(run, [device]),
    );
  const value = typeof hand === "number" ? ` (${formatNumber(hand)})` : "";
  return (
    <Problems>
      {given.map((device) => drawPhone(w.cellGiven, device))}
      {taken.map((device) => drawPhone(w.cellTaken, device))}
      {hand !== undefined &&
        drawCorrection(describeHandMark(hand, w) + value, () => setHandMark(run, id, null))}
    </Problems>
  );
}

function Choices({
  run,
  id,
  changes,
  came,
}: Cell & { changes: CellChanges | undefined; came: boolean }): VNode {
  const hand = changes?.hand;
  const possible = roundToHundredths(sumPossibleMarks(listAskedQuestions(run)));
  const [choice, setChoice] = useState(typeof hand === "string" ? hand : "marks");
  const [typed, setTyped] = useState(
    typeof hand === "number" ? showNumber(hand) : possible ? "" : "0",
  );
  const [phones, more] = useShowMore(useMemo(() => listNamelessPhones(run), [run]));
  const drawChoice = (value: string, label: ComponentChildren): VNode => (
    <label key={value} class="choice">
      <input
        type="radio"
        name="choice"
        value={value}
        data-testid={`choose-${value.split(":")[0]}`}
        checked={choice === value}
        onChange={() => setChoice(value)}
      />
      <span>{label}</span>
    </label>
  );
  function onType(text: string): void {
    setTyped(text);
    setChoice("marks");
  }
  return (
    <div class="choices" role="radiogroup" aria-label={t("correctIt")}>
      <div class="row">
        {drawChoice("marks", t("chooseMarks"))}
        <input
          class="field"
          name="marks"
          data-testid="hand-marks"
          aria-label={t("chooseMarks")}
          inputMode="decimal"
          autocomplete="off"
          autofocus
          value={typed}
          onInput={(event) => onType(event.currentTarget.value)}
        />
        {t("ofPossible", possible)}
      </div>
      {choice === "marks" && (parseMark(typed) ?? 0) > possible && (
        <label class="choice bonus">
          <input type="checkbox" name="bonus" data-testid="bonus" />
          {t("markBonus")}
        </label>
      )}
      {drawChoice("excused", t("chooseExcused"))}
      {(came || hand === "absent" || isBeforeEnrolment({ run, id })) &&
        drawChoice("absent", t(came ? "chooseAbsent" : "chooseMissed"))}
      {phones.length > 0 && <h3>{t("choosePhone")}</h3>}
      {phones.map(({ name, devices }) => (
        <div key={devices[0]}>
          {drawChoice(
            `phone:${devices[0]}`,
            <>
              <bdi>{name}</bdi> <b>{describeEarned(run, devices)}</b>
              <PhoneAnswers run={run} devices={devices} />
            </>,
          )}
          {choice === `phone:${devices[0]}` && (
            <GivingWarnings run={run} id={id} devices={devices} />
          )}
        </div>
      ))}
      {more}
    </div>
  );
}
