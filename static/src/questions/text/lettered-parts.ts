/**
 * Tells the lettered parts of a task from options. They are parts if the key has an answer for each
 * letter: "a) 7 b) 11" for "a) 3 + 4" and "b) 5 + 6".
 */

import { matchByText, type RawOption } from "../answers/named-options";
import { createNote, type FoundQuestion, last, LIMITS } from "../model";
import { type Block, toTextToken } from "./blocks";
import { stripEmphasis } from "./key-lines";
import type { Token } from "./tokens";

const LABEL = /(?:^|[\s,;|]\d{0,3})[(（]?(\p{L})(?:[)）．、]|[.:](?=\s)|\s[-–—=](?=\s))/gu;

/** Returns what a key says behind each of these labels, if it begins with the first and has all. */
function splitAtLabels(key: string, labels: string[]): string[] | undefined {
  const found: RegExpExecArray[] = [];
  for (const one of key.matchAll(LABEL))
    if (one[1]?.toLowerCase() === labels[found.length]) found.push(one);
  if (found.length < labels.length || found[0]?.index !== 0) return undefined;
  return found.map((one, at) =>
    key.slice(one.index + one[0].length, found[at + 1]?.index).replace(/^\s+|[\s,;]+$/g, ""),
  );
}

/** Whether a key has an answer of its own for each option. "a) Cat, b) Dog" only repeats them. */
function hasAnswerForEach(key: string, options: RawOption[]): boolean {
  const labels = options.map(({ label }) => label?.toLowerCase() ?? "");
  const answers = splitAtLabels(stripEmphasis(key).replace(/^[-*•] /gm, ""), labels);
  const repeats = (answer: string, at: number) =>
    [answer, answer.replace(/\s\S+$/, "")].some(
      (text) => matchByText(text, options.slice(at, at + 1)) !== undefined,
    );
  return answers !== undefined && !answers.every(repeats) && answers.every(Boolean);
}

/** Returns the lettered lines right below an answer line, which go on with it: "b) 11". */
function listLinesBelow({ rest }: Block, answer: Token): Token[] {
  const below = rest.filter(({ line }) => line >= answer.line);
  const end = below.findIndex(({ label }) => label !== "option");
  return end < 0 ? below : below.slice(0, end);
}

/** Makes a block a written question, with its parts in its text, if its letters are such. */
export function takeLetteredParts(
  block: Block,
  question: FoundQuestion,
  listOptions: (block: Block) => RawOption[],
): void {
  const answer = block.settings.find(({ type }) => type === "answer");
  const [first, ...more] = answer ? [answer, ...listLinesBelow(block, answer)] : block.key;
  const count = block.options.length;
  if (!first || question.kind || count < 2 || count > LIMITS.options) return;
  const key = [first.text, ...more.map(({ raw }) => raw)].join("\n").trim();
  if (key.length < count * 4) return;
  const options = listOptions(block);
  if (options.some(({ box }) => box !== undefined) || !hasAnswerForEach(key, options)) return;
  question.kind = "text";
  // Capitals are mostly options, of which a key may explain each.
  if (options[0]?.label === "A") question.notes.push(createNote("guessedKind", question.line));
  block.stem.push(...block.options.splice(0).flat().map(toTextToken));
  if (!answer) return;
  Object.assign(answer, { text: key, end: last(more)?.line ?? answer.end });
  block.rest = block.rest.filter((one) => !more.includes(one));
}
