// Shows one run's results, by question and by student.

import type { VNode } from "preact";
import { useContext, useState } from "preact/hooks";
import { findRow, listRounds, rightAnswer, roundToPercent } from "/lib/marks.js";
import { showRange } from "/lib/numbers.js";
import { byVotes, share } from "/lib/polls.js";
import { t } from "/lib/words.js";
import { describeRun, formatDate } from "../classes/runs";
import { canBeMarkedByHand, isTyped } from "../rules/generated";
import { Button } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { RichText } from "../ui/text";
import { AcceptButton, forgetAccepted } from "./accept-answer";
import { previewUndo, undoCorrection } from "./apply-correction";
import { ResultsByStudent } from "./by-student";
import { ColumnNotes } from "./column-notes";
import { askCorrection } from "./correction-dialog";
import { isSameTask, listCountedRounds, listOfferedAnswers } from "./counted-answers";
import type { OfferedAnswer } from "./counted-answers";
import { translateHeadings } from "./export";
import { Loader, loadMarkedRun } from "./loading";
import { MarkChanges } from "./mark-changes";
import { listAskedQuestions, listWaitingAnswers, tallyResults } from "./marks";
import type { AskedQuestion, MarkedRun } from "./marks";
import { NearMissList } from "./near-miss-list";
import { RoundChoice } from "./round-choice";
import { RunSlot } from "./run-slot";
import { formatNumber, TableHead } from "./table-parts";
import { VerdictLine } from "./verdict";
import { MarkButton, WaitingNotice } from "./written-dialog";

export function showRun(run: Pick<ArchivedRun, "id" | "title" | "name" | "date">): void {
  void showDialog(
    <div class="marking sheet">
      <h2>{describeRun(run)}</h2>
      <RunResults id={run.id} />
    </div>,
  );
}

export function RunResults({ id }: { id: string }): VNode {
  const [view, setView] = useState("perQuestion");
  const Further = useContext(RunSlot);
  const other = view === "perQuestion" ? "perStudent" : "perQuestion";
  return (
    <>
      <div class="row views">
        <button type="button" class="plain" data-testid="other-view" onClick={() => setView(other)}>
          {t(other)}
        </button>
        <VerdictLine id={id} />
      </div>
      <Loader key={id} job={() => loadMarkedRun(id)}>
        {(run) => (
          <div
            key={view}
            class="tables"
            tabIndex={0}
            role="region"
            aria-label={t(view)}
            data-testid="results"
          >
            <ColumnNotes run={run} />
            <Further run={run} />
            {view === "perQuestion" ? (
              <ResultsByQuestion run={run} />
            ) : (
              <ResultsByStudent run={run} />
            )}
          </div>
        )}
      </Loader>
    </>
  );
}

function ResultsByQuestion({ run }: { run: MarkedRun }): VNode {
  const all = listAskedQuestions(run);
  if (all.length === 0) return <p class="soft">{t("nothingAsked")}</p>;
  return (
    <>
      <WaitingNotice waiting={listWaitingAnswers(run, translateHeadings())} />
      {all
        .filter(({ poll }) => !poll.first)
        .map((first) => (
          <QuestionResults
            key={first.id}
            run={run}
            first={first}
            rounds={all.filter((one) => (one.poll.first ?? one.id) === first.id)}
          />
        ))}
    </>
  );
}

interface QuestionProps {
  run: MarkedRun;
  first: AskedQuestion;
  rounds: AskedQuestion[];
}

function QuestionResults({ run, first: { id, number, poll }, rounds }: QuestionProps): VNode {
  const askUndo = (): Promise<boolean> =>
    showDialog(
      [<p>{t("correctionUndoWhy")}</p>, <MarkChanges job={() => previewUndo(run.id, id)} />],
      t("correctionUndo"),
      async () => {
        await undoCorrection(run, id);
        forgetAccepted();
      },
    );
  const counted = rounds.some(({ counts }) => counts) ? listCountedRounds(run, id) : [];
  const offered = listOfferedAnswers(counted, tallyResults);
  return (
    <article class="asked">
      <div class="row">
        <h3>
          {formatNumber(number)}. <RichText text={poll.question} />
        </h3>
        {listRemarks(poll).map((remark) => (
          <span class="remark">{remark}</span>
        ))}
        {rounds.some((one) => one.counts && one.poll.given && !one.poll.voters) && (
          <span class="remark" data-testid="left-blank">
            {t("remarkBlank")}
          </span>
        )}
        <MarkButton run={run} rounds={rounds} />
        {run.corrected?.includes(id) && (
          <span class="corrected">
            <span class="remark">{t("remarkCorrected")}</span>
            <Button
              class="quiet"
              data-testid="undo-correction"
              aria-label={`${t("correctionUndo")} ${number}`}
              onPress={askUndo}
            >
              {t("correctionUndo")}
            </Button>
          </span>
        )}
        <Button
          class="quiet"
          data-testid="correct"
          aria-label={`${t("correctIt")} ${number}`}
          onPress={() => askCorrection(run, id, poll)}
        >
          {t("correctIt")}
        </Button>
      </div>
      <RoundChoice run={run} all={rounds} />
      {rounds.some((one) => one.poll._voted_after_reveal) && (
        <p class="problem" data-testid="votes-after-reveal">
          {t("votesAfterReveal")}
        </p>
      )}
      <NearMissList {...offered} run={run} />
      <div class="side-by-side">
        {rounds.map((one) => (
          <AnswerTable key={one.id} run={run} question={one} near={offered.near} />
        ))}
      </div>
    </article>
  );
}

function listRemarks({ kind, named, right, weight = 1, partial }: Poll): string[] {
  if (!right && !(canBeMarkedByHand({ kind }) && named)) return [];
  if (weight === 0) return [t("remarkLeftOut")];
  return [weight === 1 ? [] : t("remarkWeight", weight), partial ? t("remarkPartial") : []].flat();
}

function describeRound({ poll, counts, marked, written }: AskedQuestion): string {
  if (poll.variant !== undefined) return t("remarkVariant", formatDate(poll.variant));
  if (written?.size === 0) return "";
  if (poll === marked.findLast((one) => one.variant === undefined && one.voters) || counts)
    return t("remarkMarked");
  if (marked.includes(poll)) return poll.voters ? t("remarkFallback") : "";
  return poll.practice ? t("remarkPractice") : "";
}

interface TableProps {
  run: MarkedRun;
  question: AskedQuestion;
  /** These have their button above the table. */
  near: OfferedAnswer[];
}

function AnswerTable({ run, question, near }: TableProps): VNode {
  const { id, poll, round, counts } = question;
  const isUnrevealed = listRounds(run.polls, id).every((one) => run.polls[one]?.unrevealed);
  const w = translateHeadings();
  const ranking = poll.kind === "ranking";
  const rows = ranking ? tallyResults(poll).sort(byVotes) : tallyResults(poll);
  const offered = new Set(
    near.flatMap((one) => (isSameTask(one.round.poll, poll) ? findRow(poll, one.id) : [])),
  );
  const facts = [
    round && `${w.colRound} ${formatNumber(round)}`,
    t("votes", poll.voters),
    isTyped(poll) && poll.right && `${t("rightAnswer")}: ${rightAnswer(poll)}`,
    round && describeRound(question),
    counts && isUnrevealed && t("remarkUnrevealed"),
  ];
  return (
    <table class="by-question">
      <TableHead
        cells={[
          facts.filter(Boolean).join(" · "),
          ...(ranking ? [w.colPlace, w.colRankPoints] : [w.colVotes, w.colPercent]),
        ]}
      />
      <tbody>
        {rows.map((row) => (
          <tr data-right={row.right || undefined} style={{ "--share": share(poll, row) }}>
            <th scope="row">
              {row.mark ? (
                <RichText text={[row.mark, row.label].filter(Boolean).join(" · ")} />
              ) : (
                <bdi>{poll.kind === "number" ? showRange(row.label) : row.label}</bdi>
              )}
              {row.right && <b> ✓ {w.cellRight}</b>}
              {row.hidden && <span class="soft"> ({w.colHidden})</span>}
              {isTyped(poll) && !offered.has(findRow(poll, row.id)) && (
                <AcceptButton
                  run={run}
                  id={id}
                  poll={poll}
                  answer={row.id}
                  handle="accept-result"
                />
              )}
            </th>
            <td>{ranking ? row.place : row.votes}</td>
            <td>{ranking ? row.votes : `${roundToPercent(share(poll, row))}%`}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
