// Joins two copies of one run, which have the same ids for their polls and, within a class, for
// their students. Their ballots are united (join-ballots.ts), and of each correction the later one
// counts. Where seats or wordings differ, those of the later copy, the *base*, hold.
//
// Which copy is the base does not depend on the laptop, so both come to the same run.

import { AMENDMENT_KINDS } from "../model/amendments";
import { copyJson } from "../model/copy";
import { untieRun } from "../rules/anonymity";
import { normalizeName } from "../rules/roll";
import { canShareBallots } from "../classes/column-sharing";
import { MARKING_SETTINGS } from "../rules/generated";
import { pickSettings } from "../rules/settings";
import { listBallotKeys, noteCorrection, readBallots } from "../rules/union";
import type { RunDocument } from "../formats/collection";
import { toCanonicalJson } from "./ids";
import { describeBallots, joinBallots } from "./join-ballots";
import { translateStudents } from "./translate-run";

/** The members of a poll that a correction can change. */
const CORRECTED = [
  "question",
  "options",
  ...MARKING_SETTINGS,
  "commitment",
  "_sealed",
  "right",
] as const;

/** Returns what orders two copies: the one that was taught later has the later seats and wording. */
function rankCopy({ polls, order, names }: ArchivedRun): (number | string)[] {
  const ballots = Object.values(polls).flatMap((poll) =>
    listBallotKeys(poll).flatMap((key) => readBallots(poll, key)),
  );
  const turns = Object.values(polls).flatMap(({ named, _at = {} }) =>
    named ? [] : Object.values(_at),
  );
  return [
    names._sitting ?? 0,
    order.length,
    ballots.reduce((last, { at }) => Math.max(last, at), 0),
    ballots.length,
    turns.reduce((all, turn) => all + turn, 0),
    Object.values(polls).filter(({ right }) => right).length,
    Number(!names._partial),
    toCanonicalJson(order.map((id) => polls[id]?._of ?? {})),
  ];
}

function isLaterCopy(one: ArchivedRun, other: ArchivedRun): boolean {
  const [mine, theirs] = [rankCopy(one), rankCopy(other)];
  const at = mine.findIndex((value, place) => value !== theirs[place]);
  return at >= 0 && (mine[at] ?? 0) > (theirs[at] ?? 0);
}

/** Whether the class under which `one` is filed counts, rather than that of `other`. */
function wasFiledLater(one: ArchivedRun, other: ArchivedRun): boolean {
  const lead = (one.names._changed?.["class"] ?? 0) - (other.names._changed?.["class"] ?? 0);
  return lead ? lead > 0 : !!one.name && !other.name;
}

/** Returns a run under the class of its other copy. Phones tell who its students are there. */
function refile(run: ArchivedRun, { name, class_id, names: there }: ArchivedRun): ArchivedRun {
  const ids = new Map<string, string>();
  const byName = Object.entries(there._students ?? {});
  for (const [id, student] of Object.entries(run.names._students ?? {})) {
    const wanted = normalizeName(student.name);
    const match = byName.find(([, one]) => normalizeName(one.name) === wanted);
    if (match) ids.set(id, match[0]);
  }
  for (const [device, { student }] of Object.entries(run.names._seats ?? {}))
    if (there._seats?.[device]) ids.set(student, there._seats[device].student);
  const { _listed, ...roll } = translateStudents(run.names, (id) => ids.get(id) ?? id);
  const seated = Object.values(roll._seats ?? {}).map(
    ({ student }) => [student, { name: roll._students?.[student]?.name ?? "" }] as const,
  );
  return { ...run, name, class_id, names: { ...roll, _students: Object.fromEntries(seated) } };
}

/** Gives `base` the amendments of `other` that are later than its own, or that it lacks. */
function addAmendments(base: Names, other: Names): void {
  const times = (base._changed ??= {});
  for (const kind of AMENDMENT_KINDS) {
    const mine: Record<string, unknown> = ((base._amendments ??= {})[kind] ??= {});
    const theirs: Record<string, unknown> = other._amendments?.[kind] ?? {};
    const undone = Object.keys(other._changed ?? {}).flatMap((key) =>
      key.startsWith(`${kind} `) ? key.slice(kind.length + 1) : [],
    );
    for (const key of new Set([...Object.keys(theirs), ...undone])) {
      const [at, value] = [other._changed?.[`${kind} ${key}`] ?? 0, theirs[key]];
      const lead = at - (times[`${kind} ${key}`] ?? 0);
      if (lead < 0 || (lead === 0 && key in mine)) continue;
      times[`${kind} ${key}`] = at;
      if (value === undefined) Reflect.deleteProperty(mine, key);
      else mine[key] = value;
    }
  }
}

/** Takes over the corrections that reopening has put into the other copy's polls, if they are later. */
function addFinalKeys(base: ArchivedRun, other: ArchivedRun): void {
  const before = { ...base.names._changed };
  for (const [id, poll] of Object.entries(base.polls)) {
    const [key, theirs] = [`key ${poll.first ?? id}`, other.polls[id]];
    const at = other.names._changed?.[key] ?? 0;
    if (!theirs || at <= (before[key] ?? 0) || !canShareBallots(poll, theirs)) continue;
    base.names._changed = { ...base.names._changed, [key]: at };
    noteCorrection(poll, theirs);
    for (const member of CORRECTED) {
      if (theirs[member] === undefined) Reflect.deleteProperty(poll, member);
      else Object.assign(poll, { [member]: theirs[member] });
    }
  }
}

/** Returns the latest correction of each question, unless a later one is in the run's poll. */
function joinCorrections(roll: Names, ...copies: RunDocument[]): RunDocument["corrections"] {
  const joined: RunDocument["corrections"] = {};
  for (const [id, correction] of copies.flatMap(({ corrections }) => Object.entries(corrections)))
    if (correction.at > (joined[id]?.at ?? roll._changed?.[`key ${id}`] ?? -1))
      joined[id] = correction;
  return joined;
}

const pickLaterLink = (own?: ColumnLink, theirs?: ColumnLink): ColumnLink | undefined =>
  theirs && theirs.at > (own?.at ?? -1) ? theirs : own;

/** Returns this laptop's copy of a run with all that the other copy adds. */
export function joinRuns(own: RunDocument, theirs: RunDocument): RunDocument {
  const filing = wasFiledLater(theirs.run, own.run) ? theirs.run : own.run;
  const [mine, other] = [own, theirs].map(({ run, corrections }) => ({
    run: run.class_id === filing.class_id ? run : refile(run, filing),
    corrections,
  })) as [RunDocument, RunDocument];
  // Somebody was deleted for good here. A later student may have her name, and so her id.
  const erasedAt = mine.run.names._changed?.["erased"];
  const isTheirs = theirs.isRewritten || (!erasedAt && isLaterCopy(other.run, mine.run));
  const [base, rest] = isTheirs ? [other, mine] : [mine, other];
  const run = copyJson(base.run);
  const { _listed, _students = {} } = mine.run.names;
  if (erasedAt && !theirs.isRewritten) {
    const { _students: listed = {}, _changed = {} } = other.run.names;
    // A student who enrolled after this lesson is in neither roll, and may have got a mark since.
    const isKept = (id: string): boolean =>
      id in _students || (!(id in listed) && (_changed[`marks ${id}`] ?? 0) > erasedAt);
    const names = translateStudents(other.run.names, (id) => (isKept(id) ? id : undefined));
    other.run = { ...other.run, names };
  }
  // This laptop's entries may be the class's list (list.ts).
  run.names._students = { ...other.run.names._students, ..._students };
  if (_listed) run.names._listed = _listed;
  if (!erasedAt) Reflect.deleteProperty(run.names._changed ?? {}, "erased");
  addFinalKeys(run, rest.run);
  addAmendments(run.names, rest.run.names);
  if (!theirs.isRewritten) joinBallots(run, rest.run, !!erasedAt);
  const column = pickLaterLink(mine.run.names._column, other.run.names._column);
  if (column) run.names._column = column;
  if (other.run.names._own_devices ?? mine.run.names._own_devices) run.names._own_devices = true;
  const filedAt = filing.names._changed?.["class"];
  if (filedAt) run.names._changed = { ...run.names._changed, class: filedAt };
  const { id, lesson_id, title } = own.run;
  return {
    run: untieRun({ ...run, id, lesson_id, title }),
    corrections: joinCorrections(run.names, mine, other),
  };
}

/** Returns all of a run that its results depend on, as text. */
export function describeResults({ run, corrections }: RunDocument): string {
  const polls = Object.entries(run.polls).map(([id, poll]) => {
    const { question, options, commitment, _hidden } = poll;
    const [settings, ballots] = [
      pickSettings(poll, MARKING_SETTINGS),
      describeBallots(run.names, poll),
    ];
    return [id, { ballots, question, options, commitment, ...settings, _hidden }] as const;
  });
  const seats = Object.values(run.names._seats ?? {}).flatMap(({ student, late }) =>
    late ? [] : [[student, true] as const],
  );
  const times = Object.entries(corrections).map(([id, { at }]) => [id, at] as const);
  const amendments = AMENDMENT_KINDS.map((kind) => run.names._amendments?.[kind] ?? {});
  const parts = [polls, seats, times].map((entries) => Object.fromEntries<unknown>(entries));
  return toCanonicalJson([run.class_id, run.names._column, parts, amendments]);
}
