// The dialog that marks a question's open answers one after the other, with a key for each.

import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { explain, t } from "/lib/words.js";
import { showDialog } from "../ui/dialog";
import { showNotice } from "../ui/notice";
import { RichText } from "../ui/text";
import { translateHeadings } from "./export";
import type { AskedQuestion, MarkedRun, WaitingAnswers } from "./marks";
import { formatFraction, formatNumber } from "./table-parts";
import { listMarkSteps, listWrittenAnswers, readMarkKey, saveWrittenMark } from "./written-queue";
import type { WrittenAnswer } from "./written-queue";

/** Says how many answers wait to be marked, and what that means. `incomplete` is a word's key. */
export function WaitingNotice({
  waiting,
  incomplete = "writtenIncomplete",
}: {
  waiting: WaitingAnswers[];
  incomplete?: string;
}): VNode | null {
  const count = waiting.reduce((all, { answers }) => all + answers, 0);
  if (!count) return null;
  const sentences = [
    t("writtenWaiting", count),
    waiting.some(({ counts }) => counts) && t(incomplete),
    waiting.some(({ counts }) => !counts) && t("writtenUncounted"),
  ];
  return (
    <p class="problem" data-testid="written-waiting">
      {sentences.filter(Boolean).join(" ")}
    </p>
  );
}

/** Draws the button that opens the dialog, if a question has answers to mark. */
export function MarkButton({ run, rounds }: Question): VNode | null {
  const asked = rounds.findLast(({ written }) => written);
  const answers = asked ? listWrittenAnswers(run, rounds, translateHeadings()) : [];
  if (!asked || answers.length === 0) return null;
  return (
    <button
      type="button"
      class="plain"
      data-testid="mark-written"
      aria-label={`${t("writtenMark")} ${asked.number}`}
      onClick={() => void showDialog(<Marker runId={run.id} poll={asked.poll} given={answers} />)}
    >
      {t("writtenMark")}
    </button>
  );
}

interface Question {
  run: MarkedRun;
  rounds: AskedQuestion[];
}

const isWaiting = ({ share }: WrittenAnswer): boolean => share === undefined;

interface Marking {
  answers: WrittenAnswer[];
  at: number;
  problem: string;
  move: (step: number) => void;
  give: (share: number | undefined) => void;
}

/** Holds the marks as the teacher sees them. She does not wait for one to be saved. */
function useMarking(runId: string, given: WrittenAnswer[]): Marking {
  const answers = useSignal(given);
  const at = useSignal(Math.max(0, given.findIndex(isWaiting)));
  const problem = useSignal("");
  const saved = useRef(given.map(({ share }) => share));
  const show = (place: number, share: number | undefined): void => {
    const answer = answers.value[place];
    if (answer)
      answers.value = answers.value.map((one) => (one === answer ? { ...answer, share } : one));
  };
  function move(step: number): void {
    at.value = Math.max(0, Math.min(given.length - 1, at.value + step));
  }
  function give(share: number | undefined): void {
    const place = at.value;
    problem.value = "";
    show(place, share);
    saveWrittenMark(runId, given[place]?.key ?? "", share ?? null).then(
      () => show(place, (saved.current[place] = share)),
      (error: unknown) => {
        show(place, saved.current[place]);
        problem.value = explain(error);
        // The dialog may have been closed.
        showNotice(problem.value);
      },
    );
    if (share === undefined) return;
    const later = answers.value.findIndex((one, other) => other > place && isWaiting(one));
    const next = later < 0 ? answers.value.findIndex(isWaiting) : later;
    if (next >= 0) at.value = next;
  }
  return { answers: answers.value, at: at.value, problem: problem.value, move, give };
}

function handleKey(event: KeyboardEvent, { move, give }: Marking, weight: number): void {
  if (event.altKey || event.ctrlKey || event.metaKey) return;
  // The same keys step through the lesson.
  event.stopPropagation();
  const forward = document.dir === "rtl" ? -1 : 1;
  const step = { ArrowLeft: -forward, ArrowRight: forward }[event.key];
  const marks = readMarkKey(event, weight);
  if (step) move(step);
  // A key that is held down must not mark the whole class.
  else if (marks !== undefined && !event.repeat) give(marks / weight);
}

interface MarkerProps {
  runId: string;
  poll: Poll;
  given: WrittenAnswer[];
}

function Marker({ runId, poll: { question, weight = 1 }, given }: MarkerProps): VNode {
  const marking = useMarking(runId, given);
  const { answers, at, problem, give } = marking;
  const { names = [], text, share } = answers[at] ?? {};
  const waiting = answers.filter(isWaiting).flatMap((one) => one.names).length;
  const root = useRef<HTMLDivElement>(null);
  // The keys must work at once, and Enter must not give the first button's mark.
  useLayoutEffect(() => root.current?.setAttribute("autofocus", ""), []);
  return (
    <div
      class="marking amending hand-marking"
      data-testid="written-dialog"
      tabIndex={-1}
      ref={root}
      onKeyDown={(event) => handleKey(event, marking, weight)}
    >
      <h2>
        <RichText text={question} />
      </h2>
      <div class="written-answer" aria-live="polite">
        <p class="soft small">
          {formatFraction(at + 1, answers.length)} ·{" "}
          <bdi data-testid="written-name">{names.join(", ")}</bdi>
        </p>
        <p dir="auto" data-testid="written-text">
          {text}
        </p>
      </div>
      <div class="row" role="group" aria-label={t("chooseMarks")}>
        {listMarkSteps(weight).map((marks) => (
          <button
            type="button"
            class="plain"
            data-testid="written-mark"
            aria-pressed={share === marks / weight}
            onClick={() => give(marks / weight)}
          >
            {formatNumber(marks)}
          </button>
        ))}
      </div>
      <MarkerSteps marking={marking} />
      <p class={problem && "problem"} role="status" data-testid="written-status">
        {problem || (waiting ? t("writtenWaiting", waiting) : t("writtenDone"))}
      </p>
      <p class="soft small">{t("writtenKeys")}</p>
    </div>
  );
}

/** These are never disabled, since a button that loses the focus would take the keys along. */
function MarkerSteps({ marking: { answers, at, move, give } }: { marking: Marking }): VNode {
  const steps = [
    ["previous", "written-previous", at > 0, () => move(-1)],
    ["next", "written-next", at < answers.length - 1, () => move(1)],
    ["undoCorrection", "written-undo", answers[at]?.share !== undefined, () => give(undefined)],
  ] as const;
  return (
    <div class="row">
      {steps.map(([word, handle, isPossible, press]) => (
        <button
          type="button"
          class="quiet"
          data-testid={handle}
          aria-disabled={!isPossible}
          onClick={() => isPossible && press()}
        >
          {t(word)}
        </button>
      ))}
    </div>
  );
}
