// Writes a key in plain text. scores.py describes it.

/** A key that is a list is padded to a multiple of this, to hide how long the answer is. */
const PADDED_BYTES = 120;

/**
 * Returns the part of a key before its salt: a digit for each option, or a list. It is empty
 * without a right answer.
 */
export function formatKey(right: boolean[] | string[]): string {
  if (!right.some(Boolean)) return "";
  return typeof right[0] === "string" ? JSON.stringify(right) : right.map(Number).join("");
}

/** Returns a whole key: what `formatKey` has made, and a salt of 32 hex digits. */
export function addSalt(text: string, salt: string): string {
  const key = `${text}:${salt}`;
  if (!text.startsWith("[")) return key;
  const { length } = new TextEncoder().encode(JSON.stringify(key));
  return key + "0".repeat(PADDED_BYTES - (length % PADDED_BYTES));
}
