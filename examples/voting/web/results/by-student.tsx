// Shows one run's answers and marks, with a row for each student.

import type { VNode } from "preact";
import { mark } from "/lib/marks.js";
import { isWritten } from "/lib/polls.js";
import { t } from "/lib/words.js";
import { RichText } from "../ui/text";
import { translateHeadings } from "./export";
import {
  describeAnswer,
  listAskedQuestions,
  listPeople,
  sumPossibleMarks,
  sumMarks,
  describeCredit,
} from "./marks";
import type { MarkedRun } from "./marks";
import { formatNumber, TableHead, formatFraction } from "./table-parts";

export function ResultsByStudent({ run }: { run: MarkedRun }): VNode {
  const [w, all] = [translateHeadings(), listAskedQuestions(run)];
  const [named, everybody] = [all.filter(({ poll }) => poll.named), listPeople(run, w)];
  const most = sumPossibleMarks(named);
  const titles = named.map(({ number, poll, round }) => (
    <span class="clamped">
      {formatNumber(number)}. {round > 0 && `(${w.colRound} ${formatNumber(round)}) `}
      <RichText text={poll.question} />
    </span>
  ));
  return (
    <>
      {(named.length < all.length || !everybody.length) && (
        <p class="soft">{t("anonymousLeftOut")}</p>
      )}
      {named.some(({ counts, poll }) => counts && poll.voters && poll.unrevealed) && (
        <p class="soft">{t("unrevealedCount")}</p>
      )}
      <table class="by-student" hidden={!everybody.length}>
        <TableHead cells={[w.colName, ...(most ? [w.colPoints, w.colMarks] : []), ...titles]} />
        <tbody>
          {everybody.map(({ name, devices, removed }) => {
            const { points, marks } = sumMarks(named, devices);
            return (
              <tr key={devices[0]}>
                <th scope="row">
                  <bdi>{name}</bdi>
                  {removed && ` (${w.cellRemoved})`}
                </th>
                {most > 0 &&
                  [formatNumber(points), formatFraction(marks, most)].map((cell) => (
                    <td>{cell}</td>
                  ))}
                {named.map(({ poll }) => {
                  const { credit } = mark(poll, devices);
                  const text = describeAnswer(poll, devices, w) || "–";
                  return (
                    <td
                      class="given"
                      data-right={credit === 1 || undefined}
                      data-wrong={credit === 0 || undefined}
                    >
                      {credit !== undefined && (
                        <b role="img" aria-label={describeCredit(credit, w)}>
                          {credit === 1 ? "✓ " : credit ? "◐ " : "✗ "}
                        </b>
                      )}
                      {isWritten(poll) ? <bdi>{text}</bdi> : <RichText text={text} />}
                    </td>
                  );
                })}
              </tr>
            );
          })}
        </tbody>
      </table>
    </>
  );
}
