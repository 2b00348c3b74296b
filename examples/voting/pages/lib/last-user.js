// Remembers which student had this device last. A class's list knows only its own students, so
// it cannot tell that a school's tablet has been in another class since.

const STORED = "voting-last-user";

/** @typedef {{id: string, name: string}} Card */

/**
 * Returns two numbers that stand for a student, so that her name does not stay on the tablet. Her
 * id outlasts a new spelling, and her name is the same in her other classes.
 * @param {Card} card
 */
const hashStudent = ({ id, name }) =>
  [id, name.toLowerCase()].map((text) =>
    Array.from(text).reduce((sum, one) => (sum * 31 + (one.codePointAt(0) ?? 0)) % 1_000_003, 0),
  );

/** @param {Card} card */
export function rememberUser(card) {
  try {
    localStorage.setItem(STORED, hashStudent(card).join(" "));
  } catch {
    // Storage is blocked, so the device is not recognised next time either.
  }
}

/** Whether somebody else has had this device after this student. @param {Card} card */
export function hasChangedHands(card) {
  try {
    const last = localStorage.getItem(STORED)?.split(" ");
    return !!last && hashStudent(card).every((hash, at) => String(hash) !== last[at]);
  } catch {
    return false;
  }
}
