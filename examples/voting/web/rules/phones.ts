// Says where a name could be a theft, as people/phones.py and people/claims.py do.

import { resolveMergedId } from "./roll";

/** Whether a student's own phone is known at the run's address, and is not this device. */
export function hasOtherPhone(names: Names, student: string, device: string): boolean {
  const { _students: list = {}, _address } = names;
  const counted = resolveMergedId(list, student);
  const own = Object.entries(list).flatMap(([id, { devices = [], addresses }]) =>
    resolveMergedId(list, id) === counted
      ? devices.map((one) => ({ device: one, isHere: !!_address && addresses?.[one] === _address }))
      : [],
  );
  return own.every((one) => one.device !== device) && own.some(({ isHere }) => isHere);
}

/** Returns how many of a device's answers are to questions whose solution has been shown. */
export const countRevealedAnswers = (polls: Record<string, Poll>, device: string): number =>
  Object.values(polls).filter(
    ({ named, practice, right, explanation, _revealed_at, _of }) =>
      named && !practice && (right ?? explanation ?? _revealed_at) && _of?.[device] !== undefined,
  ).length;
