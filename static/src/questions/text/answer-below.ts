/** Decides whether the lines below "Answer:" are the answer, the options, or the next question. */

import { looksLikeQuestion } from "../answers/keywords";
import { type Block, hasOptions } from "./blocks";
import type { Token } from "./tokens";

/** Whether a line begins something of its own, and so is no answer's text: "## Geography". */
const isNewPart = ({ type, named, section }: Token): boolean =>
  /^(answer|heading|key|rule)$/.test(type) || named === true || section === true;

/** Whether the line below the "Answer:" at `at` is the first of several options: "a) Cat". */
function isFirstOfOptions(tokens: Token[], at: number, first: Token): boolean {
  // Code may stand between the options.
  const second = tokens.slice(at + 2, at + 9).find((one) => one !== first && one.type !== "code");
  return (first.box !== undefined || first.type === "letter") && second?.type === first.type;
}

const getItemType = ({ type, raw }: Token) =>
  type === "feedback" && /^([-*]|\w[.)]) /.test(raw) ? "item" : type;

/** Whether a numbered line is the item at this place of a list, and no question: "2. Venus". */
const isItemAt = (token: Token, place: number, spaced = false): boolean =>
  Number(token.label) === place && !looksLikeQuestion(token.text) && (spaced || !token.apart);

/** Collects the list that begins with a line such as "- Dog". Any other line stands alone. */
function collectItems(tokens: Token[], from: number, first: Token, { stem }: Block): Token[] {
  const [items, type] = [[first], getItemType(first)];
  if (!/^(letter|bullet|number|item)$/.test(type)) return items;
  for (let next = tokens[from + 1]; next; next = tokens[from + items.length]) {
    if (getItemType(next) !== type) break;
    // Blank lines may part the items, but then the next question's number ends them.
    const spaced = first.apart && Number(stem[0]?.label) !== items.length;
    if (next.type === "number" && !isItemAt(next, items.length + 1, spaced)) break;
    items.push(next);
  }
  return items;
}

/** Whether a list offers a choice: it has a mark, as in "- Dog ✓", or an answer line after it. */
const isListOfChoices = (items: Token[], after: Token | undefined): boolean =>
  items.some(({ box, text }) => box !== undefined || /[✓✔✅]|\(correct\)/u.test(text)) ||
  after?.type === "answer";

/**
 * Whether a line is the next question, below an "Answer:" that was left empty for the student:
 * "2. Which purrs?".
 */
const isNextQuestion = ({ options }: Block, { type, label, text }: Token): boolean =>
  type === "number"
    ? (options[0]?.[0].type !== "number" && label !== "1") || looksLikeQuestion(text)
    : /[?؟？]$/.test(text);

/**
 * Adds the answer that stands below a line "Answer:", unless that line introduces the options.
 * Returns the index of the last token that it used.
 */
export function addAnswerBelow(tokens: Token[], at: number, current: Block): number {
  const next = tokens.slice(at + 1, at + 4).find(({ type }) => type !== "other");
  if (!next || isNewPart(next)) return at;
  if (!hasOptions(current) && isFirstOfOptions(tokens, at, next)) return at;
  const from = tokens.indexOf(next, at);
  const items = collectItems(tokens, from, next, current);
  const end = from + items.length - 1;
  const bulleted = items.length > 1 && !hasOptions(current);
  if (bulleted && isListOfChoices(items, tokens[end + 1])) return at;
  if (items.length === 1 && isNextQuestion(current, next)) return at;
  const text = items
    .map((one) => (/^(bullet|quote)$/.test(one.type) && !bulleted ? one.text : one.raw))
    .join("\n");
  current.settings.push({ ...next, type: "answer", text, end: next.end ?? tokens[end]?.line });
  return end;
}

/**
 * Adds to an answer line that begins a list, "Answer: 1. Petal", the items below it. Returns the
 * index of the last token that it used.
 */
export function extendNumberedAnswer(tokens: Token[], at: number): number {
  const answer = tokens[at];
  if (answer?.type !== "answer" || !/^1[.)] /.test(answer.text)) return at;
  let end = at;
  for (let next = tokens[at + 1]; next?.type === "number"; next = tokens[++end + 1]) {
    if (!isItemAt(next, end - at + 2) || /^(letter|answer)$/.test(tokens[end + 2]?.type ?? ""))
      break;
    Object.assign(answer, { text: `${answer.text}\n${next.raw}`, end: next.line });
  }
  return end;
}
