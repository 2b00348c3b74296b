/** Reads a matching or an ordering whose items stand only in its key. */

import { createNote, type FoundQuestion } from "../model";
import { isFormula } from "./formulas";
import { MATCH, ORDER } from "./keywords";

/**
 * Splits a pair such as "Oak -> acorn". If the left side is empty, the match belongs to nothing.
 */
export function parsePair(line: string): { text: string; match: string } | undefined {
  const [text, match, more] = line.split(/(?:^|\s)(?:<?-{1,2}>|=>|=|::)\s|\s*(?:[→↔⟶]|\/\/\/)\s*/);
  return text !== undefined && match && more === undefined
    ? { text: text.trim(), match: match.trim() }
    : undefined;
}

/** Splits a list at the first of these signs that it has, and removes bullets and numbers. */
function splitItems(list: string, separators: RegExp[]): string[] {
  const text = list.trim().replace(/[.。]$/, "");
  const separator = separators.find((one) => one.test(text));
  return (separator ? text.split(separator) : [])
    .map((item) => item.trim().replace(/^(?:[-*•]|\(?(?:\d\d?|[a-h])[.)]) +/, ""))
    .map((item) => item.replace(/[,;]$/, ""))
    .filter(Boolean);
}

const LISTS = [/\n/, /[;；؛]/, / \| /, /,? (?=\d\d?[.)] )/];
const COMMAS = /, |[，、،]/;

/** Whether items only name others, which the file lacks or has elsewhere: "C", "A", "B". */
const areLabels = (items: string[]): boolean =>
  items.every((item) => /^[a-h]$/i.test(item)) ||
  items.every((item) => /^\d$/.test(item) && Number(item) <= items.length);

/** Whether a text tells students to match. "Which pair is right?" and "Who won the match?" do not. */
export const isMatchCommand = (text: string): boolean =>
  MATCH.test(text.replace(/[^.!:\n]*[?؟？]|\b(?:an?|the|one) (?:match|pair)\b/gi, ""));

/** A remark on an item of a key: "hen (2 legs)", "hen – 2", "1/2 = 0.5". */
const REMARK = /\s*[(（[][^()（[]*[)）\]]$|\s[-–—=≈]\s.*$/;

const toWords = (text: string): string =>
  ` ${
    text
      .toLowerCase()
      .match(/\p{sc=Han}|[\p{L}\p{M}]+|\p{N}+/gu)
      ?.join(" ") ?? text
  } `;

/**
 * Returns a key's items as the question lists them, which is without the key's remarks. Flags the
 * question if an item still says more than the question does, since it may show the solution.
 */
function removeRemarks(question: FoundQuestion, items: string[]): string[] {
  const asked = toWords(question.question);
  const isListed = (item: string) => asked.includes(toWords(item));
  const bare = items.map((item) => (isListed(item) ? item : item.replace(REMARK, "")));
  if (bare.every((item) => item && isListed(item))) return bare;
  const list = /[:：?.\n]\s*(\S[^]*)/.exec(question.question)?.[1] ?? "";
  const hasList = list.split(/[,;，、،\n|/]/).length >= Math.max(3, items.length);
  // Years or ranks may also stand before the items: "1066 Hastings".
  const areCounted = items.every((item) =>
    /^\d[\d.,]*:? \p{Lu}\p{Ll}{2}|\p{L}{3},? \d{3,4}$/u.test(item),
  );
  const odd = items.find((item) => !isListed(item) && (hasList || areCounted || REMARK.test(item)));
  if (odd) question.notes.push(createNote("oddOption", question.line, odd));
  return items;
}

/** Reads "Oak = acorn; Pine = cone". Below "Match …", a dash or a colon also joins a pair. */
function trySetListedPairs(question: FoundQuestion, answer: string): boolean {
  const said = question.kind === "matching" || isMatchCommand(question.question);
  const items = splitItems(answer, [...LISTS, COMMAS]);
  const pairs = items.flatMap(
    (item) =>
      parsePair(item) ??
      (said ? parsePair(item.replace(/ [-–—] |: |[=–—：]|-+>?/, " -> ")) : undefined) ??
      [],
  );
  const [texts, matches] = [pairs.map(({ text }) => text), pairs.map(({ match }) => match)];
  if (pairs.length < Math.max(2, items.length) || new Set(texts).size < texts.length) return false;
  if (areLabels(matches) || (areLabels(texts) && matches.every((one) => one.length < 3)))
    return false;
  // In a language that is not known, a colon announces the items. "x = 1; y = 2" is a solution.
  const announced = /[:：]$/.test(question.question) && texts.every((one) => /\p{L}{3}/u.test(one));
  if (!said && !announced) return false;
  if (!said) question.notes.push(createNote("guessedKind", question.line));
  question.kind = "matching";
  const shown = matches.some((one) => REMARK.test(one))
    ? removeRemarks(question, matches)
    : matches;
  question.options = texts.map((text, at) => ({ text, match: shown[at], right: false }));
  return true;
}

/** Whether a question tells students to order given items: "Put these stages in order." */
const isOrderCommand = (text: string): boolean =>
  /^\W*(?:order|sort|arrange|rearrange|reorder|rank|sequence|ordne|sortiere|ordonne|(?:range|classe)(?=z? [lc]es)|ordena|ordene)[nrz]?\b|^\W*(?:put|place|bringe?n?|mets|mettez|remets|remettez|pon|coloca)\b.*\b(?:order|sequence|reihenfolge|ordre|orden)\b|排序|排列|رتب|расположи/i.test(
    text,
  );

/** Whether a question may be about an order, and is no task of recall: "Which order is right?" */
const mayAskForOrder = (text: string): boolean =>
  ORDER.test(text.replace(/in order to|sort of/gi, "")) &&
  !/\b(?:next|terms)\b/i.test(text) &&
  (/\b(?:these|following)\b/i.test(text) ||
    !/^\W*(?:name|list|write|give|state|explain|describe|why|how)\b/i.test(text));

/** Reads "Seed; Shoot; Flower" or "Seed → Shoot → Flower". */
function trySetListedOrder(question: FoundQuestion, answer: string): boolean {
  const said = question.kind === "ordering" || isOrderCommand(question.question);
  const items = splitItems(answer, [...LISTS, /-*>|=>|[→⇒]/, / < /, COMMAS, / [-–—] /]).map(
    (item) => item.replace(/^(?:and )?then |^and |=$/, "").trim(),
  );
  if (items.length < (said ? 2 : 3) || areLabels(items)) return false;
  // "Rearrange for x" has a key such as "x = y - a - b".
  if (!question.kind && answer.includes(" = ") && isFormula(answer)) return false;
  if (!said && !mayAskForOrder(question.question)) return false;
  // "Sort into groups" has a key such as "Metals: iron, tin; Gases: neon".
  if (
    items.some((item) => item.includes(": ")) ||
    /^sort\b[^.:]* into (?!\w* ?order)/i.test(question.question)
  )
    return false;
  if (!said || items.length < 3) question.notes.push(createNote("guessedKind", question.line));
  question.kind = "ordering";
  const shown = removeRemarks(question, items);
  question.options = shown.map((text) => ({ text, right: false }));
  if (String(shown) !== String(items)) question.explanation = answer;
  return true;
}

/** Makes a question without options a matching or an ordering. Returns whether it did. */
export function trySetListedItems(question: FoundQuestion, answer: string): boolean {
  const { kind } = question;
  if (answer.length > 5_000) return false;
  return (
    ((kind ?? "matching") === "matching" && trySetListedPairs(question, answer)) ||
    ((kind ?? "ordering") === "ordering" && trySetListedOrder(question, answer))
  );
}

/** Whether a question wants items matched or ordered, so that it cannot do without them. */
export const needsItems = ({ question }: FoundQuestion): boolean =>
  isOrderCommand(question) || /^\W*match\b/i.test(question);
