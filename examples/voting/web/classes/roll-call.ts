// Works out who of a class's list has not come, and whose phone or name is still in doubt.

import { attendees, compareNames, foldName, isOwned } from "../model/names";
import type { StudentList } from "../model/names";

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

/** Returns the listed students who did not take part in a run, without unapproved names. */
export function listAbsentStudents(
  names: Names,
  list: StudentList = names._students ?? {},
): NamedStudent[] {
  const present = new Set(attendees(names, list).map(({ id }) => id));
  return sortByName(
    Object.entries(list).flatMap(([id, { name, into, deleted, unapproved }]) =>
      !name || into || deleted || unapproved || present.has(id) ? [] : [{ id, name }],
    ),
  );
}

/** Returns the phones whose answers count for nobody. */
export function listNamelessPhones(names: Names, polls: Record<string, Poll>): NamelessPhone[] {
  const answers = new Map<string, number>();
  for (const { named, _of = {} } of Object.values(polls)) {
    for (const device of named ? Object.keys(_of) : [])
      answers.set(device, (answers.get(device) ?? 0) + 1);
  }
  return [...answers].flatMap(([device, count]) =>
    isOwned(names, device) ? [] : [{ device, answers: count }],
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
