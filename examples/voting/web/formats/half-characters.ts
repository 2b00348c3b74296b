// Finds and mends texts that were cut inside a character. No such text can be sent.

export const HALF_CHARACTER = /\p{Cs}/u;

/** Replaces each half character of a text. It is a replacer or reviver for JSON. */
export const mendText = (_: string, value: unknown): unknown =>
  typeof value === "string" ? value.replace(/\p{Cs}/gu, "\ufffd") : value;
