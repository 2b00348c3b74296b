// Builds a run's results as tables for spreadsheets. Columns that only some runs need come last.

import { roundToPercent } from "/lib/marks.js";
import { share } from "/lib/polls.js";
import { compareNames } from "../model/compare-names";
import { applyHandMark, describeChanges, findCellChanges, toCellValue } from "./cell-changes";
import type { CellChanges } from "./cell-changes";
import { HEADINGS } from "./headings";
import type { Headings } from "./headings";
import {
  getList,
  describeAnswer,
  listAskedQuestions,
  listPeople,
  markQuestion,
  sumPossibleMarks,
  tallyResults,
  roundToHundredths,
  sumMarks,
  describeCredit,
} from "./marks";
import type { AskedQuestion, MarkedRun, Person } from "./marks";

const hasDefaultMarking = ({ poll, round, written, counts }: AskedQuestion): boolean =>
  !round &&
  !(written && (counts || written.size)) &&
  !poll.partial &&
  (!poll.named || (poll.weight ?? 1) === 1);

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
      [row.votes, roundToPercent(share(poll, row)), poll.voters, row.right ? w.cellYes : ""],
      [row.place ?? "", poll.kind === "ranking" ? row.votes : "", row.hidden ? w.cellYes : ""],
      [poll.round ?? 1, counts ? (poll.weight ?? 1) : 0],
    ]);
  });
  return [header, ...lines.map((line) => line.flat().slice(0, header.length))];
}

/** Returns everybody who came, and among them the absent students whose marks were corrected. */
function listRows(run: MarkedRun, changes: Map<string, CellChanges>, w: Headings): Person[] {
  const [people, list] = [listPeople(run, w), getList(run)];
  const came = new Set(people.map(({ id }) => id));
  const absent = [...changes.keys()]
    .filter((id) => !came.has(id))
    .map((id) => ({ id, name: list[id]?.name ?? "", devices: [] }));
  const named = [...people.filter(({ id, removed }) => id ?? removed), ...absent];
  const nameless = people.filter(({ id, removed }) => !id && !removed);
  return [...named.sort((a, b) => compareNames(a.name, b.name)), ...nameless];
}

/**
 * Returns a table with a row for each student: the answers, the totals, then each quiz question's
 * mark.
 */
export function tabulateByStudent(run: MarkedRun, w = HEADINGS): Table {
  const named = listAskedQuestions(run).filter(({ poll }) => poll.named);
  const quiz = named.filter(({ poll, written, counts }) => poll.right ?? (counts || written?.size));
  const round = (one: AskedQuestion): string => (one.round ? ` (${w.colRound} ${one.round})` : "");
  const header = [w.colName, w.colPoints, ...named.map((one) => one.poll.question + round(one))];
  header.push(w.colRight, w.colWrong, w.colMissing);
  for (const one of quiz) {
    const number = `${one.number}${round(one)}`;
    header.push(`${w.colResult} ${number}: ${one.poll.question}`, `${w.colPoints} ${number}`);
  }
  header.push(w.colNote);
  const [changes, possible] = [findCellChanges(run, getList(run)), sumPossibleMarks(quiz)];
  const hasHandMarks = [...changes.values()].some(({ hand }) => hand !== undefined);
  if (hasHandMarks || !quiz.every(hasDefaultMarking))
    header.push(w.colPartly, w.colMarks, w.colPossible);
  const lines = listRows(run, changes, w).map(({ id = "", name, devices, removed }) => {
    const own = changes.get(id);
    const total = applyHandMark(devices.length ? sumMarks(quiz, devices) : undefined, own?.hand);
    const marks = quiz.map((question) => {
      const mark = markQuestion(question, devices);
      return { word: describeCredit(mark, w), points: mark.points, counts: mark.counts };
    });
    const count = (wanted: string): number =>
      marks.filter(({ word, counts }) => counts && word === wanted).length;
    return [
      [name, total?.points ?? 0],
      named.map(({ poll }) => describeAnswer(poll, devices, w)),
      [w.cellRight, w.cellWrong, ""].map(count),
      marks.flatMap(({ word, points, counts }) => [word, counts ? points : ""]),
      [
        removed ? w.cellRemoved : own ? describeChanges(own, w) : "",
        count(w.cellPartly),
        total ? roundToHundredths(total.marks) : toCellValue(total, possible, own, w),
        roundToHundredths(possible),
      ],
    ];
  });
  return [header, ...lines.map((line) => line.flat().slice(0, header.length))];
}
