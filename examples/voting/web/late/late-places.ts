// Decides under which key a run stores the late ballots of each stay, and which seats it lacks.

import { PARKED_LATE } from "./late-seats";
import type { SeatFinder, Stay } from "./late-seats";

/** Where a stay's ballots go. */
export interface LatePlace {
  stay: Stay;
  /** The device, or a parked key if its own seat is not that student's. */
  key: string;
  /** What the roll lacks for that. */
  seat?: Seat;
  student?: Student;
}

const isHers = ({ seat: held }: Stay, seat: Seat | undefined): boolean =>
  !!seat && seat.student === held?.student && !seat.late;

const hasOtherPhone = ({ _seats = {} }: Names, stay: Stay): boolean =>
  !!stay.isOver || !!stay.isIntruder || Object.values(_seats).some((seat) => isHers(stay, seat));

function chooseKey({ names, polls }: ArchivedRun, stay: Stay, taken: Set<string>): string {
  const [{ device }, { _seats = {} }] = [stay, names];
  const isUnused = !_seats[device] && Object.values(polls).every(({ _of }) => !_of?.[device]);
  const canPark = isUnused || isHers(stay, _seats[PARKED_LATE + device]);
  // Whoever types a name on this phone next must not get her answers.
  const isParked = canPark && hasOtherPhone(names, stay) && !isHers(stay, _seats[device]);
  let key = isParked ? PARKED_LATE + device : device;
  while (taken.has(key) || (_seats[key] && !isHers(stay, _seats[key]))) key = PARKED_LATE + key;
  return key;
}

function createSeat(names: Names, stay: Stay, key: string, { student, by, answered }: Seat): Seat {
  const seat: Seat = { student, by, ...(answered && { answered }) };
  const isSecond = hasOtherPhone(names, stay);
  if (isSecond || key !== stay.device) seat.left = 1;
  else if (names._sitting) seat.sitting = names._sitting;
  if (isSecond && by !== "code" && by !== "new") seat.doubted = true;
  return seat;
}

/** Returns where the ballots of each stay go. That of a deleted student has no place. */
export function listPlaces(run: ArchivedRun, seats: SeatFinder): LatePlace[] {
  const [{ names }, taken] = [run, new Set<string>()];
  return seats.stays.flatMap((stay): LatePlace[] => {
    const { device, seat: held } = stay;
    const isGiven = !!names._amendments?.owners?.[device] && !taken.has(device);
    const key = isGiven ? device : chooseKey(run, stay, taken);
    taken.add(key);
    if (isGiven || !held) return [{ stay, key }];
    if (seats.list[held.student]?.deleted) return [];
    if (names._seats?.[key]) return [{ stay, key }];
    const student = !names._students?.[held.student] && seats.describeStudent(held.student);
    return [{ stay, key, seat: createSeat(names, stay, key, held), ...(student && { student }) }];
  });
}
