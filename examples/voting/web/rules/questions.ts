// Cleans what users type, as questions.py does.

import { RAW_CHARS } from "./generated";

/** What Python takes for a space. `\s` lacks some of these, and has U+FEFF. */
// oxlint-disable-next-line no-control-regex
const SPACE = /[\p{White_Space}\x1c-\x1f]/gu;
const UNWANTED = /[\p{Cc}\p{Cs}\u202a-\u202e\u2066-\u2069]/gu;
/** New emoji and ideographs show, although this browser may not know them. */
const VISIBLE = /[^\p{C}\p{M}\p{Z}\u115f\u1160\u2800\u3164\uffa0]|(?=\p{Cn})[\u{10000}-\u{3ffff}]/u;

const countCharacters = (text: string): number => Array.from(text).length;

/** Returns a text as one line, without control characters and direction overrides. */
export const tidyText = (text: string): string =>
  text.normalize().replace(SPACE, " ").replace(UNWANTED, "").split(" ").filter(Boolean).join(" ");

/** Returns a user's text as the server stores it, or undefined if it is blank or too long. */
export function cleanText(typed: string, longest: number): string | undefined {
  if (countCharacters(typed) > RAW_CHARS) return undefined;
  const text = tidyText(typed);
  return VISIBLE.test(text) && countCharacters(text) <= longest ? text : undefined;
}

/** Returns a name that the teacher has typed, or "" if it is blank. The form limits its length. */
export const cleanName = (typed: string): string => cleanText(typed, Infinity) ?? "";
