// Reads the rolls in the archive files of ftweb 1.2 and earlier, which knew students by name.
// migrations/roll_upgrade.py does the same for the state.

import { hashName } from "./roll";
import type { StudentList } from "./roll";

interface SavedRoll extends Omit<Names, "cards"> {
  cards?: { _of?: Record<string, { _new?: true }> };
  _late?: Record<string, true>;
  _unapproved?: Record<string, true>;
  _converting?: true;
  shown?: unknown;
  disowned?: unknown;
}

/** Gives each named device a seat. A roll of today stays as it is. */
export function upgradeRoll(saved: Names, polls: Record<string, Poll>): Names {
  if (saved._seats && !("_converting" in saved)) return saved;
  const {
    cards,
    _late,
    _unapproved,
    shown: _,
    disowned: __,
    _converting,
    ...rest
  } = saved as SavedRoll;
  const students = { ...rest._students };
  const ids = new Map(Object.entries(students).map(([id, { name }]) => [name, id]));
  const voters = new Set(Object.values(polls).flatMap(({ _of = {} }) => Object.keys(_of)));
  const seats = { ...rest._seats };
  for (const [device, name] of Object.entries(rest._of)) {
    if (device in seats) continue;
    const [id, card] = [ids.get(name) ?? hashName(name), cards?._of?.[device]];
    seats[device] = {
      student: id,
      by: !students[id] || card?._new ? "new" : card ? "device" : "name",
      ...(voters.has(device) && { answered: true }),
      ...(_late?.[device] && { late: true }),
    };
    students[id] = {
      ...students[id],
      name: students[id]?.name || name,
      ...(_unapproved?.[device] && { unapproved: true }),
    };
  }
  // The server makes the cards again if the run is reopened.
  return {
    ...rest,
    ...(cards && { cards: { _of: {} } as object }),
    _students: students,
    _seats: seats,
  };
}

/**
 * Takes another class's list out of a roll, and leaves the names of those who came. That is for a
 * run that was filed under a class by a `rename_run` that did not say who its students are there.
 */
export function detachRoll(saved: Names): Names {
  const { _listed, cards: _, ...roll } = saved;
  const students: StudentList = {};
  const seats = Object.entries(roll._seats ?? {}).map(([device, seat]) => {
    const { name = "", unapproved } = roll._students?.[seat.student] ?? {};
    students[hashName(name)] = { name, ...(unapproved && { unapproved }) };
    return [device, { ...seat, student: hashName(name) }] as const;
  });
  return { ...roll, _students: students, _seats: Object.fromEntries(seats) };
}
