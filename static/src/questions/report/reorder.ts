/** Reorders options whose order in the file would give the answer away. */

import { refersToOptions } from "../../answers/options";
import { createNote, type Draft, type Note, type Option } from "../model";

/** Whether an option that refers to others names some of them: "Both A and B", "The first two above". */
const namesOptions = (text: string): boolean =>
  /(?:^|[\s(,&+和و])(?:[B-Fb-d1-5]|I{2,3})(?:$|[\s).,&+和])|\b(?:first|second|last|below|(?:option|answer|choice) a)\b/.test(
    text.replace(/^\p{Lu}(?=\p{Ll})/u, (first) => first.toLowerCase()),
  );

/** Whether an option denies the others, as "None of the above" does. It follows "All of the above". */
const isDenial = ({ text }: Option): boolean =>
  /\b(?:none|neither|kein|aucun|ning|nenhum)/i.test(text);

/** Mixes options, in the same way at each import. */
function mix(options: Option[], question: string): Option[] {
  const hash = ({ text }: Option) =>
    Array.from(text + question).reduce(
      (sum, one) => Math.imul(sum ^ (sum >>> 15) ^ one.charCodeAt(0), 16_777_619),
      1,
    );
  return options
    .map((option) => ({ option, key: hash(option) }))
    .sort((a, b) => a.key - b.key)
    .map(({ option }) => option);
}

/**
 * Reorders a question's options, and notes that. "All of the above" goes last, and "Both A and B"
 * leaves all in their places. A ranking never keeps its given order.
 */
export function reorderOptions(draft: Draft, notes: Note[], line: number): void {
  const { kind, question, options } = draft;
  const referring = kind === "ranking" ? [] : options.filter(({ text }) => refersToOptions(text));
  const naming = referring.find(({ text }) => namesOptions(text));
  if (naming) {
    // It cannot stand before those that it names, so the file does not have the order of the letters.
    if (options.indexOf(naming) < 2) notes.push(createNote("twoReadings", line, naming.text));
    return;
  }
  const mixed = mix(
    options.filter((one) => !referring.includes(one)),
    question,
  );
  const isSame = kind === "ranking" && mixed.every((one, at) => one === options[at]);
  referring.sort((a, b) => Number(isDenial(a)) - Number(isDenial(b)));
  draft.options = isSame ? [...mixed.slice(1), ...mixed.slice(0, 1)] : [...mixed, ...referring];
  notes.push(createNote("shuffled", line));
}
