// Folds the sittings of a column into one run, for tables and exports. That run is never saved.
//
// 1. Of a student's answers to a question, one counts (column-answers.ts). The others are left out.
// 2. An answer is marked as it was asked. Where a sitting had other options or another key, its
//    answers are a further round of the question, a *variant*.
// 3. "Absent" and "excused" speak of one sitting. They give way to an answer that counts in another.
// 4. Marks by hand replace those of the whole column.

import { listMarkedRounds, listRounds } from "/lib/marks.js";
import { same } from "/lib/polls.js";
import { eraseBallots } from "../classes/erase-ballots";
import { filterEntries } from "../classes/erase-traces";
import { readAmendments } from "../model/amendments";
import type { AppliedAmendments } from "../model/amendments";
import { attendees, createIdFinder } from "../rules/roll";
import type { Attendee, StudentList } from "../rules/roll";
import { numberQuestions } from "../model/rounds";
import { canShareBallots } from "../classes/column-sharing";
import { hasOnlyUncounted, traceAnswers } from "./column-answers";
import type { ColumnHistory, GivenAnswer } from "./column-answers";
import { toColumnKey } from "../classes/column-keys";
import { canBeMarkedByHand, isArranged, MARKING_SETTINGS } from "../rules/generated";
import { readSettings } from "../rules/settings";
import { chooseAcrossSittings } from "../rules/union";

/** An answer to a question whose right answer an earlier sitting had shown to that student. */
export type ForewarnedAnswer = GivenAnswer & { counts: boolean };

declare global {
  interface Run {
    /** The runs that were folded into this one, if there are several. */
    sittings?: ArchivedRun[];
  }

  interface ArchivedRun {
    /** The students who answered a question again in a later sitting. */
    repeaters?: string[];
    /** Such answers count by the teacher's ruling, or if they were stored without a time. */
    forewarned?: ForewarnedAnswer[];
    /** Its column has other sittings, which cannot be read now. */
    lacksSittings?: true;
  }
}

/** A run whose devices have the keys that they have in the column. */
interface Sitting {
  run: ArchivedRun;
  /** By device. */
  students: Map<string, string>;
}

/** What has been folded so far. */
interface Folding {
  polls: Record<string, Poll>;
  rounds: Record<string, string>;
  numbers: Record<string, number>;
  /** The questions that somebody has answered. */
  answered: Set<string>;
}

/** Which answers of a column count. */
export interface Column {
  history: ColumnHistory;
  marks: AppliedAmendments["marks"];
  /** By question and student. */
  counted: Map<string, Map<string, GivenAnswer>>;
  repeaters: Set<string>;
  forewarned: ForewarnedAnswer[];
}

const BY_DEVICE = ["_of", "_left", "_upvoted", "_at", "_history"] as const;

const mapKeys = <Value>(
  record: Record<string, Value> | undefined,
  toKey: (key: string) => string,
): Record<string, Value> =>
  Object.fromEntries(Object.entries(record ?? {}).map(([key, value]) => [toKey(key), value]));

const listVoters = (poll: Poll): string[] => Object.keys(poll._of ?? {});

function dropBallots(poll: Poll, devices: Set<string>): Poll {
  if (!poll.named || !listVoters(poll).some((one) => devices.has(one))) return poll;
  const rest = eraseBallots(poll, devices);
  // Without `given`, only its voters say that a question counts.
  return poll.given ? { ...rest, voters: listVoters(rest).length } : rest;
}

/** Whether a student has answered anything with her name. Asking the teacher is no answer. */
export const hasAnswered = ({ polls }: Run, { devices }: Attendee): boolean =>
  Object.values(polls).some(
    (poll) => poll.named && poll.kind !== "questions" && devices.some((one) => poll._of?.[one]),
  );

/** Marks outweigh an excuse, and that an absence. */
const rankMark = (mark: unknown): number =>
  typeof mark === "number" ? 2 : Number(mark === "excused");

/** Returns the marks by hand that hold for the column. */
function combineHandMarks(
  runs: ArchivedRun[],
  list: StudentList,
  history: ColumnHistory,
): AppliedAmendments["marks"] {
  const found: AppliedAmendments["marks"] = {};
  const present = new Set<string>();
  for (const run of runs) {
    const { marks } = readAmendments(run, list);
    for (const one of attendees(run.names, list))
      if (!(one.id in marks) && hasAnswered(run, one) && !hasOnlyUncounted(history, run.id, one.id))
        present.add(one.id);
    for (const [id, mark] of Object.entries(marks))
      if (rankMark(mark) >= rankMark(found[id])) found[id] = mark;
  }
  return filterEntries(found, (id, mark) => typeof mark === "number" || !present.has(id));
}

/** Whether a student's answers in a sitting with these marks give way to those of another. */
const isVoid = (id: string, marks: Column["marks"], columnMarks: Column["marks"]): boolean =>
  typeof marks[id] === "string" && typeof columnMarks[id] !== "string";

/** Finds the answers that count in a column's runs, the earliest first. */
export function judgeColumn(runs: ArchivedRun[], list: StudentList): Column {
  const history = traceAnswers(runs, list);
  const marks = combineHandMarks(runs, list, history);
  const own = new Map(runs.map((run) => [run.id, readAmendments(run, list).marks]));
  const column: Column = {
    history,
    marks,
    counted: new Map(),
    repeaters: new Set(),
    forewarned: [],
  };
  for (const [first, { answers }] of history) {
    const counted = new Map<string, GivenAnswer>();
    column.counted.set(first, counted);
    for (const [student, all] of answers) {
      const valid = all.filter(({ run }) => !isVoid(student, own.get(run) ?? {}, marks));
      const chosen = chooseAcrossSittings(valid);
      if (chosen) counted.set(student, chosen);
      // No ruling could make an answer count that follows a finished one.
      const open = chosen && !chosen.ballot.unfinished ? valid.indexOf(chosen) + 1 : valid.length;
      if (open < valid.length) column.repeaters.add(student);
      for (const answer of valid.slice(0, open))
        if (answer.isTold) column.forewarned.push({ ...answer, counts: answer === chosen });
    }
  }
  return column;
}

/** Gives a run the column's keys and ids, and takes out who does not count in this sitting. */
function prepareSitting(
  run: ArchivedRun,
  list: StudentList,
  columnMarks: AppliedAmendments["marks"],
): Sitting {
  const [toKey, find] = [toColumnKey.bind(null, run.id), createIdFinder(run.names, list)];
  const { marks, owners, rounds } = readAmendments(run, list);
  const came = attendees(run.names, list);
  const gone = new Set(
    came.flatMap(({ id, devices }) => (isVoid(id, marks, columnMarks) ? devices : [])),
  );
  const keep = <Value>(record: Record<string, Value> = {}): Record<string, Value> =>
    mapKeys(
      filterEntries(record, (device) => !gone.has(device)),
      toKey,
    );
  const _seats = keep(run.names._seats);
  for (const [key, seat] of Object.entries(_seats))
    _seats[key] = { ...seat, student: find(seat.student) };
  const names = {
    _students: mapKeys(run.names._students, find),
    _seats,
    _of: keep(run.names._of),
    _former: keep(run.names._former),
    _shut_out: keep(run.names._shut_out),
    _amendments: { ...run.names._amendments, owners: keep(owners), rounds },
  };
  const polls = Object.entries(run.polls).map(([id, asked]) => {
    const poll = dropBallots(asked, gone);
    const moved = BY_DEVICE.map((member) => [member, mapKeys<unknown>(poll[member], toKey)]);
    return [id, { ...poll, ...Object.fromEntries(moved) } as Poll] as const;
  });
  const students = came.flatMap(({ id, devices }) =>
    devices.map((device) => [toKey(device), id] as const),
  );
  return { run: { ...run, names, polls: Object.fromEntries(polls) }, students: new Map(students) };
}

/** Returns what decides a ballot's credit in a poll that has its right answer. */
export function readMarking(poll: Poll): unknown {
  const { named, right = [], rules } = poll;
  return [
    !!named,
    isArranged(poll) ? right : [...right].sort(),
    readSettings(poll, MARKING_SETTINGS),
    rules,
  ];
}

/** Whether two polls' ballots can be counted and marked together. */
const isSameQuestion = (one: Poll, other: Poll): boolean =>
  canShareBallots(one, other) && same(readMarking(one), readMarking(other));

function addBallots(poll: Poll, more: Poll): Poll {
  const counts = { ...(poll._counts ?? poll._all ?? poll.counts) };
  for (const [name, votes] of Object.entries(more._counts ?? more._all ?? more.counts))
    counts[name] = (counts[name] ?? 0) + votes;
  const joined = BY_DEVICE.map((member) => [member, { ...poll[member], ...more[member] }]);
  const { unrevealed, ...rest } = poll;
  return {
    ...rest,
    ...(Object.fromEntries(joined) as Partial<Poll>),
    ...(more.given && { given: true }),
    ...(unrevealed && more.unrevealed && { unrevealed }),
    ...(more._voted_after_reveal && { _voted_after_reveal: true }),
    _counts: counts,
    voters: poll.voters + Object.keys(more._of ?? {}).length,
  };
}

/** Adds a later sitting's round to the round that counts, or else to a variant. */
function addRound({ polls, rounds }: Folding, first: string, poll: Poll, run: Run): void {
  const marked = listMarkedRounds(polls, first, rounds).filter((id) => polls[id]?.voters);
  const own = marked.findLast((id) => polls[id]?.variant === undefined) ?? first;
  const fitting = [own, ...marked.filter((id) => polls[id]?.variant !== undefined)].find((id) =>
    isSameQuestion(polls[id] ?? poll, poll),
  );
  if (fitting) {
    polls[fitting] = addBallots(polls[fitting] ?? poll, poll);
    return;
  }
  const round = listRounds(polls, first).length + 1;
  const voters = Object.keys(poll._of ?? {}).length;
  polls[`${first}@${round}`] = {
    ...poll,
    first,
    round,
    voters,
    practice: false,
    variant: run.date,
  };
}

/** Takes out of a sitting's marked rounds the answers of the students whose other answer counts. */
function dropOutweighed(first: string, { run, students }: Sitting, column: Column): Run["polls"] {
  const counted = column.counted.get(first);
  const isOutweighed = (student: string): boolean => counted?.get(student)?.run !== run.id;
  const devices = new Set([...students].flatMap(([key, id]) => (isOutweighed(id) ? key : [])));
  const polls = { ...run.polls };
  for (const id of listMarkedRounds(polls, first, run.names._amendments?.rounds ?? {}))
    if (polls[id]) polls[id] = dropBallots(polls[id], devices);
  return polls;
}

/** Adds a later sitting's marked rounds, the latest first. A student's last answer counts. */
function addRounds(folding: Folding, first: string, marked: Poll[], sitting: Sitting): void {
  const settled = new Set<string | undefined>();
  for (const poll of marked) {
    const voters = listVoters(poll).filter((key) => sitting.students.has(key));
    const replaced = voters.filter((key) => settled.has(sitting.students.get(key)));
    if (poll.named) for (const key of voters) settled.add(sitting.students.get(key));
    const rest = dropBallots(poll, new Set(replaced));
    if (listVoters(rest).length > 0) addRound(folding, first, rest, sitting.run);
  }
}

function addQuestion(folding: Folding, first: string, sitting: Sitting, column: Column): void {
  const [{ polls, answered }, { run }] = [folding, sitting];
  const chosen = run.names._amendments?.rounds ?? {};
  const ids = listMarkedRounds(run.polls, first, chosen);
  const asked = dropOutweighed(first, sitting, column);
  if (answered.has(first)) {
    const marked = ids.flatMap((id) => asked[id] ?? []);
    marked.reverse();
    addRounds(folding, first, marked, sitting);
    return;
  }
  if (ids.some((id) => run.polls[id]?.voters)) answered.add(first);
  // Nobody has answered it so far, so it stands as this sitting has it, with all its rounds.
  for (const id of listRounds(polls, first)) delete polls[id];
  for (const id of listRounds(run.polls, first)) if (asked[id]) polls[id] = asked[id];
  delete folding.rounds[first];
  if (chosen[first]) folding.rounds[first] = chosen[first];
}

function combineRolls(sittings: Sitting[]): Required<Pick<Names, "_amendments">> & Names {
  const join = <Value>(read: (names: Names) => Record<string, Value> | undefined) =>
    Object.fromEntries(sittings.flatMap(({ run }) => Object.entries(read(run.names) ?? {})));
  return {
    _students: join((names) => names._students),
    _seats: join((names) => names._seats),
    _of: join((names) => names._of),
    _former: join((names) => names._former),
    _shut_out: join((names) => names._shut_out),
    _amendments: {
      owners: join((names) => names._amendments?.owners),
      answers: join((names) => names._amendments?.answers),
    },
  };
}

/** Folds a column's runs, the earliest first. They must have their right answers. */
export function foldSittings(
  runs: [ArchivedRun, ...ArchivedRun[]],
  list: StudentList,
): ArchivedRun {
  if (runs.length === 1) return runs[0];
  const column = judgeColumn(runs, list);
  const { marks, repeaters, forewarned } = column;
  const sittings = runs.map((run) => prepareSitting(run, list, marks));
  const folding: Folding = { polls: {}, rounds: {}, numbers: {}, answered: new Set() };
  const { polls, rounds, numbers } = folding;
  for (const sitting of sittings) {
    const { order, polls: asked } = sitting.run;
    const own = sitting.run.numbers ?? numberQuestions(order, asked);
    for (const id of order.filter((one) => asked[one] && !asked[one].first && one in own)) {
      numbers[id] ??= own[id] ?? 0;
      addQuestion(folding, id, sitting, column);
    }
  }
  const firsts = Object.keys(numbers).sort((a, b) => (numbers[a] ?? 0) - (numbers[b] ?? 0));
  for (const poll of Object.values(polls)) {
    // A question has one weight, or the students could not all earn the same.
    const asked = poll.variant === undefined ? undefined : polls[poll.first ?? ""];
    if (asked && (asked.right ?? (canBeMarkedByHand(asked) && asked.named)))
      poll.weight = asked.weight ?? 1;
  }
  const roll = combineRolls(sittings);
  return {
    ...runs[0],
    polls,
    order: firsts.flatMap((id) => listRounds(polls, id)),
    numbers,
    names: { ...roll, _amendments: { ...roll._amendments, marks, rounds } },
    corrected: runs.flatMap(({ corrected = [] }) => corrected),
    sittings: runs,
    repeaters: [...repeaters],
    forewarned,
  };
}
