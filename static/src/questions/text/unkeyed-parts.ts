/** Tells the parts of a task from options where no single key does so (lettered-parts.ts). */

import { hasCommand } from "../answers/keywords";
import { createNote, type FoundQuestion } from "../model";
import { type Block, toTextToken } from "./blocks";
import type { Token } from "./tokens";

/** Whether a line without any mark sets a task of its own: "b) Why?", "b) 5 + 6", "b) Name one." */
const isTask = ({ text, styles }: Token): boolean =>
  styles.length === 0 &&
  !/\*\*|[✓✔✅]/u.test(text) &&
  (/[?؟？=]$|___|^\d+ ?[+×÷·−] ?\d+$|^\d+ [-*/:x] \d+$/.test(text) || hasCommand(text));

/**
 * Makes a block a written question, with its parts in its text, if each letter has an answer line of
 * its own. Without any answer, that is a guess if each letter sets a task, and the stem asks nothing.
 */
export function takeUnkeyedParts(block: Block, question: FoundQuestion): void {
  const { stem, options, settings, rest, key } = block;
  if (question.kind || key.length > 0 || options.length === 0) return;
  if (options.some(([{ type, box }]) => type !== "letter" || box !== undefined)) return;
  const answers = settings.filter(({ type }) => type === "answer");
  // The outline takes a letter below an answer line for a remark.
  const later = options.length === 1 ? rest.filter(({ label }) => label === "option") : [];
  const parts = [...options.map(([first]) => first), ...later];
  const isAnswered =
    later.length > 0 &&
    answers.length === parts.length &&
    answers.every(({ line }, at) => line < (parts[at + 1]?.line ?? Infinity));
  const areTasks =
    answers.length === 0 && parts.every(isTask) && !stem.some(({ text }) => /[?؟？]/.test(text));
  if (parts.length < 2 || !(isAnswered || areTasks)) return;
  question.kind = "text";
  if (areTasks) question.notes.push(createNote("guessedKind", question.line));
  stem.push(...[...options.splice(0).flat(), ...later].map(toTextToken));
  block.rest = rest.filter((one) => !later.includes(one));
  answers.forEach((one, at) => (one.text = `${parts[at]?.raw.split(/\s/, 1)[0]} ${one.text}`));
}
