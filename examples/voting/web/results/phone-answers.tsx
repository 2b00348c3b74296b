// Shows what a phone answered, so that the teacher can tell whose it was.

import type { VNode } from "preact";
import { mark } from "/lib/marks.js";
import { t } from "/lib/words.js";
import { isWritten } from "../rules/generated";
import { attendees } from "../rules/roll";
import { RichText } from "../ui/text";
import { describeHandMark, findCellChanges } from "./cell-changes";
import { translateHeadings } from "./export";
import type { Headings } from "./headings";
import {
  getList,
  describeAnswer,
  describeCredit,
  listAskedQuestions,
  markQuestion,
  sumMarks,
  sumPossibleMarks,
} from "./marks";
import type { AskedQuestion, MarkedRun } from "./marks";
import { formatFraction, formatNumber } from "./table-parts";

/** Returns the attributes and the content of an element that shows one answer, with its mark. */
export function drawAnswer(
  question: AskedQuestion,
  devices: string[],
  w: Headings,
): { "data-right": true | undefined; "data-wrong": true | undefined; children: VNode } {
  const { poll, round } = question;
  const result = markQuestion(question, devices);
  const { credit, counts, waits } = result;
  const text = describeAnswer(poll, devices, w) || "–";
  return {
    "data-right": credit === 1 || undefined,
    "data-wrong": credit === 0 || undefined,
    children: (
      <>
        {credit !== undefined && (
          <b role="img" aria-label={describeCredit(result, w)}>
            {credit === 1 ? "✓ " : credit ? "◐ " : "✗ "}
          </b>
        )}
        {isWritten(poll) ? <bdi>{text}</bdi> : <RichText text={text} />}
        {waits && counts && <span class="soft small"> ({w.cellWaiting})</span>}
        {round > 0 && credit !== undefined && !counts && (
          <span class="soft small"> ({t("answerNotCounted")})</span>
        )}
      </>
    ),
  };
}

/** Returns the marks that the devices earned together, or "present" if there were none to earn. */
export function describeEarned(run: MarkedRun, devices: string[]): string {
  const all = listAskedQuestions(run);
  const possible = sumPossibleMarks(all);
  if (!possible) return translateHeadings().cellPresent;
  return formatFraction(sumMarks(all, devices).marks, possible);
}

export function PhoneAnswers({ run, devices }: { run: MarkedRun; devices: string[] }): VNode {
  const w = translateHeadings();
  const answered = listAskedQuestions(run).filter(
    ({ poll }) => poll.named && mark(poll, devices).device,
  );
  return (
    <span class="phone-answers small">
      {answered.map((question) => (
        <span key={question.id} title={question.poll.question}>
          <span class="soft">{formatNumber(question.number)}.</span>{" "}
          <span {...drawAnswer(question, devices, w)} />
        </span>
      ))}
    </span>
  );
}

/** Warns of what a student has already, before she is given the answers of `devices`. */
export function GivingWarnings({
  run,
  id,
  devices,
}: {
  run: MarkedRun;
  id: string;
  devices: string[];
}): VNode {
  const [list, { names }] = [getList(run), run];
  const findDevices = (roll: Names): string[] =>
    attendees(roll, list).find((one) => one.id === id)?.devices ?? [];
  const own = findDevices(names);
  const hasAnswers = Object.values(run.polls).some((poll) => poll.named && mark(poll, own).device);
  const owners = {
    ...names._amendments?.owners,
    ...Object.fromEntries(devices.map((device) => [device, id])),
  };
  const together = findDevices({ ...names, _amendments: { ...names._amendments, owners } });
  const [name, hand] = [list[id]?.name ?? "", findCellChanges(run, list).get(id)?.hand];
  return (
    <div role="status" data-testid="giving-warning">
      {hasAnswers && (
        <p class="problem">
          {t("giveHasOwn", name, describeEarned(run, own), describeEarned(run, together))}
        </p>
      )}
      {hand !== undefined && (
        <p class="problem">{t("giveReplaces", describeHandMark(hand, translateHeadings()))}</p>
      )}
    </div>
  );
}
