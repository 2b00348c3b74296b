// Reads the files of earlier releases, which may have cut a flag or an explanation inside a
// character. Today's are mended when they are written.

import { mendText } from "./half-characters";

/** In JSON that is valid Unicode, only such an escape can stand for half a character. */
const SURROGATE_ESCAPE = /\\ud[89a-f]/i;
const NOTE = /^_?(flag|explanation)$/;

/** Parses a file's document, and mends its flags and explanations. */
export function parseAndUpgradeNotes(json: string): unknown {
  // With a reviver, parsing takes many times as long.
  if (!SURROGATE_ESCAPE.test(json)) return JSON.parse(json);
  return JSON.parse(json, (key, value: unknown) => (NOTE.test(key) ? mendText(key, value) : value));
}
