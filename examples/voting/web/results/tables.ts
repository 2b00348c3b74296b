// Builds a run's results as tables for spreadsheets. Columns that only some runs need come last.

import { mark } from "/lib/marks.js";
import { share } from "/lib/polls.js";
import { HEADINGS } from "./headings";
import {
  describeAnswer,
  listAskedQuestions,
  listPeople,
  sumPossibleMarks,
  tallyResults,
  roundToHundredths,
  sumMarks,
  describeCredit,
} from "./marks";
import type { AskedQuestion, MarkedRun } from "./marks";

const hasDefaultMarking = ({ poll, round }: AskedQuestion): boolean =>
  !round && !poll.partial && (poll.weight ?? 1) === 1;

/** Returns a table with a row for each option or written answer. */
export function tabulateByQuestion(run: ArchivedRun, w = HEADINGS): Table {
  const questions = listAskedQuestions(run);
  const header = [w.colPoll, w.colQuestion, w.colKind, w.colStatus, w.colOption, w.colAnswer];
  header.push(
    w.colVotes,
    w.colPercent,
    w.colVoters,
    w.colRight,
    w.colPlace,
    w.colRankPoints,
    w.colHidden,
  );
  if (!questions.every(hasDefaultMarking)) header.push(w.colRound, w.colWeight);
  const lines = questions.flatMap(({ number, poll, counts }) => {
    const all = tallyResults(poll);
    if (all.length === 0) all.push({ id: "", mark: "", label: "", votes: 0 });
    return all.map((row) => [
      [number, poll.question, poll.kind, poll.status, row.mark, row.label],
      [row.votes, Math.round(100 * share(poll, row)), poll.voters, row.right ? w.cellYes : ""],
      [row.place ?? "", poll.kind === "ranking" ? row.votes : "", row.hidden ? w.cellYes : ""],
      [poll.round ?? 1, counts ? (poll.weight ?? 1) : 0],
    ]);
  });
  return [header, ...lines.map((line) => line.flat().slice(0, header.length))];
}

/**
 * Returns a table with a row for each student: the answers, the totals, then each quiz question's
 * mark.
 */
export function tabulateByStudent(run: MarkedRun, w = HEADINGS): Table {
  const named = listAskedQuestions(run).filter(({ poll }) => poll.named);
  const quiz = named.filter(({ poll }) => poll.right);
  const round = (one: AskedQuestion): string => (one.round ? ` (${w.colRound} ${one.round})` : "");
  const header = [w.colName, w.colPoints, ...named.map((one) => one.poll.question + round(one))];
  header.push(w.colRight, w.colWrong, w.colMissing);
  for (const one of quiz) {
    const number = `${one.number}${round(one)}`;
    header.push(`${w.colResult} ${number}: ${one.poll.question}`, `${w.colPoints} ${number}`);
  }
  header.push(w.colNote);
  if (!quiz.every(hasDefaultMarking)) header.push(w.colPartly, w.colMarks, w.colPossible);
  const lines = listPeople(run, w).map(({ name, devices, removed }) => {
    const sum = sumMarks(quiz, devices);
    const marks = quiz.map(({ poll, counts }) => {
      const { credit, points } = mark(poll, devices);
      return { word: describeCredit(credit, w), points, counts };
    });
    const count = (wanted: string): number =>
      marks.filter(({ word, counts }) => counts && word === wanted).length;
    return [
      [name, sum.points],
      named.map(({ poll }) => describeAnswer(poll, devices, w)),
      [w.cellRight, w.cellWrong, ""].map(count),
      marks.flatMap(({ word, points, counts }) => [word, counts ? points : ""]),
      [
        removed ? w.cellRemoved : "",
        count(w.cellPartly),
        roundToHundredths(sum.marks),
        roundToHundredths(sumPossibleMarks(quiz)),
      ],
    ];
  });
  return [header, ...lines.map((line) => line.flat().slice(0, header.length))];
}
