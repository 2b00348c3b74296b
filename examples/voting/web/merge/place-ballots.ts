// Puts ballots from elsewhere, late votes or those of another copy, into a run.
//
// 1. All of a student's ballots in a poll are united under one key (rules/union.ts).
// 2. That is the key of the phone whose ballot stands, so no phone is shown another's answer.
// 3. A seat that the run has stays. A further phone of hers, or one that is another student's, gets
//    a parked key (people/seats.py).
// 4. The ballots of a key that the teacher has given to somebody stay under that key.

import { same } from "/lib/polls.js";
import { putBallots } from "../rules/casting";
import { PARKED, resolveMergedId } from "../rules/roll";
import { findDecisive, findStanding, readBallots, uniteBallots } from "../rules/union";

/** Begins the key of ballots from elsewhere that cannot stand under their device's. */
export const PARKED_LATE = `${PARKED}late~`;

/** Where ballots come from. Without a `seat`, they go by their device. */
export interface BallotOrigin {
  device: string;
  seat?: Seat | undefined;
}

/** What has become of some ballots. */
export interface Placement {
  key: string;
  /** The other keys whose ballots have moved to `key`. */
  moved: string[];
  /** The student's union, without and with them. */
  before: Ballot[];
  after: Ballot[];
}

/** Returns the device that a key, parked or not, was made from. */
export const getDevice = (key: string): string => key.slice(key.lastIndexOf(PARKED) + 1);

/** Whether two ballots are copies of one press. */
export const isSamePress = (one: Ballot, other: Ballot): boolean =>
  one.at === other.at && !one.version === !other.version;

/** Returns the keys that are a student's by their seats, unless the teacher has given them away. */
export function listStudentKeys({ _seats = {}, _amendments }: Names, student: string): string[] {
  const isHers = (key: string): boolean =>
    _seats[key]?.student === student && (_amendments?.owners?.[key] ?? student) === student;
  return Object.keys(_seats).filter(isHers);
}

/** Returns the key that an origin has in a roll, or would get. */
export function findKey(names: Names, { device, seat }: BallotOrigin): string {
  const { _seats = {}, _amendments, _former } = names;
  const there = _seats[device];
  if (!seat || (there ? there.student === seat.student : _amendments?.owners?.[device]))
    return device;
  let parked = PARKED_LATE + getDevice(device);
  while ((_seats[parked] ?? seat).student !== seat.student) parked = PARKED_LATE + parked;
  if (there || _seats[parked]) return parked;
  if (device.startsWith(PARKED)) return device;
  const isElsewhere = listStudentKeys(names, seat.student).some((key) => !_seats[key]?.left);
  return seat.left || isElsewhere || _former?.[device] ? parked : device;
}

/** Gives an origin its seat, unless its key has one or an owner. Returns the key. */
export function takeSeat(names: Names, origin: BallotOrigin): string {
  const [key, { seat }] = [findKey(names, origin), origin];
  if (!seat || names._seats?.[key] || names._amendments?.owners?.[key]) return key;
  const isParked = key.startsWith(PARKED);
  const isDoubted = isParked && !seat.left && seat.by !== "code" && seat.by !== "new";
  (names._seats ??= {})[key] = {
    ...seat,
    ...(isParked && { left: seat.left ?? 1 }),
    ...(isDoubted && { doubted: true }),
  };
  const list = names._students ?? {};
  if (!isParked) names._of[key] = list[resolveMergedId(list, seat.student)]?.name ?? "";
  return key;
}

/** Returns the keys under which a poll has ballots of an origin's student. */
export function listHeldKeys(names: Names, poll: Poll, origin: BallotOrigin): string[] {
  const own = findKey(names, origin);
  const isGiven =
    (names._amendments?.owners?.[own] ?? origin.seat?.student) !== origin.seat?.student;
  const hers = origin.seat && !isGiven ? listStudentKeys(names, origin.seat.student) : [];
  return [...new Set([own, ...hers])].filter((key) => readBallots(poll, key).length > 0);
}

/**
 * Unites ballots with those that a poll has of their student, and with those of the `nameless` key
 * that has turned out to be hers. Returns undefined if nothing changes, or there is no room.
 * `recount` must follow.
 */
export function placeBallots(
  names: Names,
  poll: Poll,
  origin: BallotOrigin,
  ballots: Ballot[],
  nameless?: string,
): Placement | undefined {
  const held = listHeldKeys(names, poll, origin).filter((key) => key !== nameless);
  const known = held.flatMap((key) => readBallots(poll, key));
  const added = [...ballots, ...(nameless ? readBallots(poll, nameless) : [])];
  const [before, after] = [uniteBallots(known, poll), uniteBallots([...known, ...added], poll)];
  if (!nameless && same(before, after)) return undefined;
  const last = findDecisive(after, poll._revealed_at);
  const hasLast = (key: string): boolean =>
    !last || readBallots(poll, key).some((one) => isSamePress(one, last));
  const key = held.find(hasLast) ?? findKey(names, origin);
  const moved = [...held, ...(nameless ? [nameless] : [])].filter((one) => one !== key);
  if (!putBallots(poll, key, after, moved)) return undefined;
  if (!held.includes(key) || key === findKey(names, origin)) takeSeat(names, origin);
  const seat = names._seats?.[key];
  if (seat) {
    seat.answered = true;
    delete seat.late;
  }
  return { key, moved, before, after };
}

/** Returns what a union counts as, to tell whether that has changed. */
export function describeStanding(poll: Poll, united: Ballot[]): unknown {
  const standing = findStanding(united, poll._revealed_at);
  return standing && [standing.choice, !!standing.unfinished];
}
