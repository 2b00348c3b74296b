// Works out who of a class's list has not come, and whose phone or name is still in doubt.

import { isUntied } from "../rules/anonymity";
import { attendees, isOwned } from "../rules/roll";
import { foldName } from "../rules/matching";
import { compareNames } from "../model/compare-names";
import type { StudentList } from "../rules/roll";

export interface NamedStudent {
  id: string;
  name: string;
}

export interface NamelessPhone {
  device: string;
  /** How many questions it has answered, without the anonymous ones. */
  answers: number;
}

/** The least likeness of two names that makes one a guess for the other. */
const LEAST_LIKENESS = 0.4;

export const sortByName = <One extends NamedStudent>(students: One[]): One[] =>
  [...students].sort((a, b) => compareNames(a.name, b.name));

/** Returns the listed students who took no part in a run or its earlier sittings, if approved. */
export function listAbsentStudents(
  names: Names,
  list: StudentList = names._students ?? {},
): NamedStudent[] {
  const present = new Set(attendees(names, list).map(({ id }) => id));
  for (const id of Object.keys(names.earlier?._work ?? {})) present.add(id);
  return sortByName(
    Object.entries(list).flatMap(([id, { name, into, deleted, unapproved }]) =>
      !name || into || deleted || unapproved || present.has(id) ? [] : [{ id, name }],
    ),
  );
}

/** Returns how many questions each device has answered, without the anonymous ones. */
function countAnswers(polls: Record<string, Poll>): Map<string, number> {
  const answers = new Map<string, number>();
  for (const { named, _of = {} } of Object.values(polls)) {
    for (const device of named ? Object.keys(_of) : [])
      answers.set(device, (answers.get(device) ?? 0) + 1);
  }
  return answers;
}

/** Returns the phones whose answers count for nobody, but for those that were shut out. */
export const listNamelessPhones = (names: Names, polls: Record<string, Poll>): NamelessPhone[] =>
  [...countAnswers(polls)].flatMap(([device, answers]) =>
    isOwned(names, device) || names._shut_out?.[device] ? [] : [{ device, answers }],
  );

/** Answers that count for a student who has gone on with another phone. They may not be hers. */
export type DoubtedPhone = NamelessPhone & { student: NamedStudent };

/** Returns the doubted answers that the teacher has not decided about. */
export function listDoubtedPhones(names: Names, polls: Record<string, Poll>): DoubtedPhone[] {
  const { _seats = {}, _amendments } = names;
  if (!Object.values(_seats).some(({ doubted }) => doubted)) return [];
  const counts = countAnswers(polls);
  return attendees(names).flatMap(({ id, name, devices, approved }) =>
    devices.flatMap((device) => {
      const answers = counts.get(device) ?? 0;
      const isOpen = approved && _seats[device]?.doubted && !_amendments?.owners?.[device];
      return isOpen && answers ? [{ device, answers, student: { id, name } }] : [];
    }),
  );
}

/**
 * Returns those who count as present only because a device was recognised, and answered nothing
 * though others did. It may be a tablet that lay open.
 */
export function listSilentStudents(names: Names, polls: Record<string, Poll>): NamedStudent[] {
  const { _seats = {}, _amendments, earlier } = names;
  if (!Object.values(polls).some(({ voters }) => voters)) return [];
  // After a pause, nobody knows who has answered an anonymous poll.
  if (Object.values(polls).some(({ _of = {} }) => Object.keys(_of).some(isUntied))) return [];
  const isSilent = (device: string): boolean =>
    _seats[device]?.by === "device" && !_seats[device].answered && !_seats[device].left;
  return sortByName(
    attendees(names).filter(
      ({ id, devices, approved }) =>
        approved &&
        devices.every(isSilent) &&
        !earlier?._work?.[id] &&
        _amendments?.marks?.[id] === undefined,
    ),
  );
}

/** Returns the pairs of neighbouring letters in each word of a name, without accents. */
function listLetterPairs(name: string): Set<string> {
  return new Set(
    foldName(name)
      .split(" ")
      .flatMap((word) => {
        const letters = Array.from(word);
        return letters.map((letter, at) => (letters[at - 1] ?? " ") + letter);
      }),
  );
}

/**
 * Returns the students whom a typed name may mean, the likeliest first. Likeness is the share of the
 * shorter name that the longer one has too, so that a nickname finds the full name.
 */
export function guessStudents(typed: string, students: NamedStudent[]): NamedStudent[] {
  const wanted = listLetterPairs(typed);
  return students
    .map((student) => {
      const pairs = listLetterPairs(student.name);
      const shared = [...wanted].filter((pair) => pairs.has(pair)).length;
      return { student, likeness: shared / Math.min(wanted.size, pairs.size) };
    })
    .filter(({ likeness }) => likeness >= LEAST_LIKENESS)
    .sort((a, b) => b.likeness - a.likeness)
    .map(({ student }) => student);
}
