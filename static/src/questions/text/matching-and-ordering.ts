/** Recognises matching and ordering questions in a text, as people type them. */

import { MATCH, ORDER } from "../answers/keywords";
import { isMatchCommand } from "../answers/listed-items";
import { matchByLabel, matchByText, type RawOption } from "../answers/named-options";
import { parsePair } from "../answers/without-options";
import { createNote, type FoundQuestion } from "../model";

/** Returns the pairs of labels in an answer such as "1-B, 2-A". */
export function parseLinks(answer: string): [string, string][] | undefined {
  const link = /\b(\d\d?)[\s).:=>→–-]*([a-z])\b|\b([a-z])[\s).:=>→–-]*(\d\d?)\b/g;
  const text = answer.toLowerCase();
  const links = [...text.matchAll(link)].map((one): [string, string] => [
    one[1] ?? one[3] ?? "",
    one[2] ?? one[4] ?? "",
  ]);
  return links.length > 1 && !/[\p{L}\p{N}]/u.test(text.replace(link, "")) ? links : undefined;
}

/**
 * Makes a question a matching if it has two lists, one below the other or side by side, and an
 * answer that joins their labels. Returns whether it did.
 */
export function trySetLinkedLists(
  question: FoundQuestion,
  typed: RawOption[],
  answer: string,
): boolean {
  const links = parseLinks(answer);
  if (!links) return false;
  const items = new Map<string, string>();
  const lines = [
    ...question.question.split("\n"),
    ...typed.map(({ label = "", text }) => `${label && `${label}. `}${text}`),
  ];
  const stem = lines.filter((line) => {
    const cells = line
      .split(/\||\t| {2,}(?=\(?\w[.)])/)
      .map((cell) => /^\(?(\d\d?|[a-z])[.)]\s+(.+)$/is.exec(cell.trim()));
    for (const cell of cells) if (cell?.[1] && cell[2]) items.set(cell[1].toLowerCase(), cell[2]);
    return !cells.some(Boolean) && !line.startsWith("|");
  });
  const linked = new Set(links.flat());
  if ([...linked].some((label) => !items.has(label))) return false;
  const spare = [...items].filter(([label]) => !linked.has(label));
  if (spare.some(([label]) => /\d/.test(label) === /\d/.test(links[0]?.[0] ?? ""))) return false;
  question.kind = "matching";
  question.question = stem.join("\n");
  question.options = links.map(([from, to]) => ({
    text: items.get(from) ?? "",
    right: false,
    match: items.get(to),
  }));
  question.distractors = spare.map(([, text]) => text);
  return true;
}

/** Makes a question a matching if each option is a pair. Returns whether it did. */
export function trySetPairs(question: FoundQuestion): boolean {
  const { kind, options } = question;
  const said = kind === "matching" || MATCH.test(question.question);
  const pairs = options.flatMap(
    ({ text }) =>
      parsePair(text) ?? (said ? parsePair(text.replace(/ [-–—] |: /, " -> ")) : undefined) ?? [],
  );
  const texts = pairs.map(({ text }) => text).filter(Boolean);
  if (
    (kind ?? "matching") !== "matching" ||
    pairs.length < options.length ||
    new Set(texts).size < Math.max(2, texts.length)
  )
    return false;
  // A dash, or a label behind the sign, may only part two columns that are yet to be matched.
  const joined =
    options.every(({ text }) => parsePair(text)) &&
    !pairs.some(({ match }) => /^\(?\w[.)] /.test(match));
  if (!kind && !(joined && isMatchCommand(question.question)))
    question.notes.push(createNote("guessedKind", question.line));
  question.kind = "matching";
  question.options = pairs.map(({ text, match }) => ({ text, match, right: false }));
  return true;
}

const NUMBER_THEM = /^\W*(?:number|nummerier|numérote|numer[ae])/i;

/** Makes a question an ordering if its answer names every option once. Returns whether it did. */
export function trySetOrder(question: FoundQuestion, typed: RawOption[], answer: string): boolean {
  const list = answer
    .replace(/^\d+[.)] /gm, "")
    .replace(/\b(\w)[-–](?=\w\b)/g, "$1; ")
    .replace(/\s*(?:-?>|[→<\n]|\s[-–]\s)\s*/g, "; ");
  const taken = new Set<number>();
  // Of equal items, as in "the; cat; saw; the; dog", each mention takes the next.
  const named = matchByText(list, typed)?.map((place) => {
    const free = typed.findIndex(({ text }, at) => text === typed[place]?.text && !taken.has(at));
    taken.add(free);
    return free < 0 ? place : free;
  });
  const order = named ?? matchByLabel(list, typed) ?? [];
  if (order.length < 2 || order.length !== typed.length || new Set(order).size < order.length)
    return false;
  const said = question.kind === "ordering" || ORDER.test(question.question);
  const unmoved = order.every((place, at) => place === at);
  if ((question.kind ?? "ordering") !== "ordering" || (unmoved && !said)) return false;
  if (!question.kind && (unmoved || !said))
    question.notes.push(createNote("guessedKind", question.line));
  // "3, 1, 2" may name the items in their order, or give each its place.
  const mayBePlaces =
    !named &&
    /\d/.test(list) &&
    (NUMBER_THEM.test(question.question) || !/\d/.test(typed[0]?.label ?? ""));
  if (mayBePlaces && order.some((place, at) => order[place] !== at))
    question.notes.push(createNote("twoReadings", question.line, answer));
  question.kind = "ordering";
  question.options = order.map((at) => ({ text: typed[at]?.text ?? "", right: false }));
  return true;
}
