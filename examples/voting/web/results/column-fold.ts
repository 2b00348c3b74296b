// Folds the sittings of a column into one run, for tables and exports. That run is never saved.
//
// 1. Of a student's answers to a question, that of the earliest sitting stands.
// 2. An answer is marked as it was asked. Where a sitting had other options or another key, its
//    answers are a further round of the question, a *variant*.
// 3. "Absent" and "excused" speak of one sitting. They give way if she answered in another.
// 4. Marks by hand replace those of the whole column.

import { getBallot, listMarkedRounds, listRounds } from "/lib/marks.js";
import { same } from "/lib/polls.js";
import { eraseBallots } from "../classes/erase-ballots";
import { filterEntries } from "../classes/erase-traces";
import { readAmendments } from "../model/amendments";
import type { AppliedAmendments } from "../model/amendments";
import { attendees, createIdFinder } from "../rules/roll";
import type { StudentList } from "../rules/roll";
import { numberQuestions } from "../model/rounds";
import { canShareBallots } from "../classes/column-sharing";
import { hasAnswered } from "./catch-up-marks";
import { toColumnKey } from "../classes/column-keys";
import { canBeMarkedByHand, isArranged, MARKING_SETTINGS } from "../rules/generated";
import { readSettings } from "../rules/settings";

declare global {
  interface Run {
    /** The runs that were folded into this one, if there are several. */
    sittings?: ArchivedRun[];
  }

  interface ArchivedRun {
    /** The students who answered a question again in a later sitting. */
    repeaters?: string[];
    /** Those who answered a question whose right answer an earlier sitting of theirs had shown. */
    forewarned?: string[];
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
  /** By question, the students whose answer stands. */
  answered: Map<string, Set<string>>;
  /** By question, the students who were there when its right answer was shown. */
  told: Map<string, Set<string>>;
  repeaters: Set<string>;
  forewarned: Set<string>;
}

const BY_DEVICE = ["_of", "_left", "_upvoted", "caughtUp"] as const;

const mapKeys = <Value>(
  record: Record<string, Value> | undefined,
  toKey: (key: string) => string,
): Record<string, Value> =>
  Object.fromEntries(Object.entries(record ?? {}).map(([key, value]) => [toKey(key), value]));

const listVoters = (poll: Poll): string[] => Object.keys({ ...poll._of, ...poll.caughtUp });

function dropBallots(poll: Poll, devices: Set<string>): Poll {
  if (!poll.named || !listVoters(poll).some((one) => devices.has(one))) return poll;
  const rest = eraseBallots(poll, devices);
  return {
    ...rest,
    caughtUp: filterEntries(rest.caughtUp ?? {}, (device) => !devices.has(device)),
  };
}

/** Marks outweigh an excuse, and that an absence. */
const rankMark = (mark: unknown): number =>
  typeof mark === "number" ? 2 : Number(mark === "excused");

/** Returns the marks by hand that hold for the column. */
function combineHandMarks(runs: ArchivedRun[], list: StudentList): AppliedAmendments["marks"] {
  const found: AppliedAmendments["marks"] = {};
  const present = new Set<string>();
  for (const run of runs) {
    const { marks } = readAmendments(run, list);
    for (const one of attendees(run.names, list))
      if (!(one.id in marks) && hasAnswered(run, one)) present.add(one.id);
    for (const [id, mark] of Object.entries(marks))
      if (rankMark(mark) >= rankMark(found[id])) found[id] = mark;
  }
  return filterEntries(found, (id, mark) => typeof mark === "number" || !present.has(id));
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
  const isVoid = (id: string): boolean =>
    typeof marks[id] === "string" && typeof columnMarks[id] !== "string";
  const gone = new Set(came.flatMap(({ id, devices }) => (isVoid(id) ? devices : [])));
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

function readMarking(poll: Poll): unknown {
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

/** Whether the class has seen a question's right answer. */
export const wasRevealed = (polls: Run["polls"], first: string): boolean =>
  listRounds(polls, first).some((id) => polls[id]?.right && !polls[id].unrevealed);

function addQuestion(folding: Folding, first: string, { run, students }: Sitting): void {
  const { polls, answered, told, repeaters, forewarned } = folding;
  const chosen = run.names._amendments?.rounds ?? {};
  const marked = listMarkedRounds(run.polls, first, chosen).flatMap((id) => run.polls[id] ?? []);
  const earlier = answered.get(first);
  const settled = new Set(earlier);
  marked.reverse(); // within a sitting, the last answer counts
  for (const poll of marked) {
    const voters = poll.named ? listVoters(poll) : [];
    const late = voters.filter((device) => settled.has(students.get(device) ?? ""));
    for (const id of voters.flatMap((device) => students.get(device) ?? [])) {
      if (earlier?.has(id)) repeaters.add(id);
      else if (told.get(first)?.has(id)) forewarned.add(id);
      settled.add(id);
    }
    const rest = dropBallots(poll, new Set(late));
    if (earlier && listVoters(rest).length > 0) addRound(folding, first, rest, run);
  }
  if (marked.some(({ voters }) => voters)) answered.set(first, settled);
  if (wasRevealed(run.polls, first))
    told.set(first, new Set([...(told.get(first) ?? []), ...students.values()]));
  if (earlier) return;
  // Nobody has answered it so far, so it stands as this sitting has it, with all its rounds.
  for (const id of listRounds(polls, first)) delete polls[id];
  for (const id of listRounds(run.polls, first)) if (run.polls[id]) polls[id] = run.polls[id];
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
  const marks = combineHandMarks(runs, list);
  const sittings = runs.map((run) => prepareSitting(run, list, marks));
  const folding: Folding = {
    polls: {},
    rounds: {},
    numbers: {},
    answered: new Map(),
    told: new Map(),
    repeaters: new Set(),
    forewarned: new Set(),
  };
  const { polls, rounds, numbers, repeaters, forewarned } = folding;
  for (const sitting of sittings) {
    const { order, polls: asked } = sitting.run;
    const own = sitting.run.numbers ?? numberQuestions(order, asked);
    for (const id of order.filter((one) => asked[one] && !asked[one].first && one in own)) {
      numbers[id] ??= own[id] ?? 0;
      addQuestion(folding, id, sitting);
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
    forewarned: [...forewarned],
  };
}

/** Whether a student's answer to a question stands in a run, by the id of its first round. */
export const hasAnswer = ({ polls, names }: Run, first: string, devices: string[]): boolean =>
  listMarkedRounds(polls, first, names._amendments?.rounds ?? {}).some((id) => {
    const poll = polls[id];
    return !!poll?.named && devices.some((device) => getBallot(poll, device) !== undefined);
  });
