// The list under Results in which the teacher counts an answer that does not count by itself.

import type { VNode } from "preact";
import { letter } from "/lib/polls.js";
import { t } from "/lib/words.js";
import { abbreviateQuestion } from "../model/lessons";
import type { MarkedRun } from "../results/marks";
import { isWritten } from "../rules/generated";
import { Button, Problems } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { RichText } from "../ui/text";
import {
  countAnswer,
  describeBallot,
  listUncountedAnswers,
  suggestChoice,
  uncountAnswer,
} from "./uncounted-answers";
import type { Reason, UncountedAnswer } from "./uncounted-answers";

function describeReason(reason: Reason): string {
  if (reason === "afterReveal") return t("lateAfterReveal");
  if (reason === "told") return t("uncountedTold");
  return reason === "version" ? t("uncountedVersion") : t("uncountedRival");
}

const needsPick = ({ poll, reasons }: UncountedAnswer): boolean =>
  reasons.includes("version") && (poll.kind === "single" || poll.kind === "multiple");

function askToPick(answer: UncountedAnswer): Promise<boolean> {
  const { poll, ballot } = answer;
  const [suggested, isSingle] = [[suggestChoice(answer)].flat(), poll.kind === "single"];
  const fields = (
    <fieldset class="uncounted-pick">
      <legend>
        <RichText text={t("uncountedPick", describeBallot(poll, ballot))} />
      </legend>
      <p class="soft small">
        <RichText text={poll.question} />
      </p>
      {poll.options.map((text, at) => (
        <label key={at}>
          <input
            type={isSingle ? "radio" : "checkbox"}
            name="option"
            value={at}
            defaultChecked={suggested.includes(`${at}`)}
          />
          <RichText text={`${letter(at)} · ${text}`} />
        </label>
      ))}
    </fieldset>
  );
  return showDialog(fields, t("uncountedCount"), (form) => {
    const picked = form.getAll("option") as string[];
    return countAnswer(answer, isSingle ? (picked[0] ?? "") : picked);
  });
}

function Answer({ poll, ballot }: { poll: Poll; ballot: Ballot }): VNode {
  const text = describeBallot(poll, ballot);
  return isWritten({ kind: ballot.version?.kind ?? poll.kind }) ? (
    <bdi>{text}</bdi>
  ) : (
    <RichText text={text} />
  );
}

function Line({ answer }: { answer: UncountedAnswer }): VNode {
  const { poll, name, ballot, reasons, counted, instead } = answer;
  const who = name || (poll.named ? t("lateNameless") : t("gridAnonymous"));
  const question = abbreviateQuestion(ballot.version?.question ?? poll.question);
  const [row, now] = [`${who}, ${question}`, counted ?? instead];
  const canCount = !ballot.version || needsPick(answer) || suggestChoice(answer) !== undefined;
  return (
    <li data-testid="uncounted-answer">
      <span>
        <b>
          <bdi>{who}</bdi>
        </b>{" "}
        · <bdi>{question}</bdi> · <Answer poll={poll} ballot={ballot} />{" "}
        <small class="soft">
          {[
            ...reasons.map(describeReason),
            ...(now ? [t("uncountedNow", describeBallot(poll, now))] : []),
          ].join(" · ")}
        </small>
      </span>
      {counted && (
        <Button data-testid="uncount-answer" row={row} onPress={() => uncountAnswer(answer)}>
          {t("undoCorrection")}
        </Button>
      )}
      {!counted && canCount && (
        <Button
          data-testid="count-answer"
          row={row}
          onPress={() => (needsPick(answer) ? askToPick(answer) : countAnswer(answer))}
        >
          {t("uncountedCount")}
        </Button>
      )}
    </li>
  );
}

export function UncountedList({ run }: { run: MarkedRun }): VNode | null {
  const answers = listUncountedAnswers(run);
  if (answers.length === 0) return null;
  return (
    <details class="fold uncounted" data-testid="uncounted" open>
      <summary>{t("uncounted")}</summary>
      <Problems>
        <ul>
          {answers.map((answer) => {
            const { runId, pollId, key, ballot } = answer;
            return <Line key={[runId, pollId, key, !ballot.version].join(" ")} answer={answer} />;
          })}
        </ul>
      </Problems>
    </details>
  );
}
