/**
 * Finds the instruction above a group of questions, and begins each question that needs it with it.
 * The class sees one question at a time, so "47" must say "Round to the nearest ten." itself.
 * Nothing shows where an instruction ends, so the teacher confirms each question that gets one.
 */

import { hasCommand, looksLikeQuestion } from "../answers/keywords";
import { isTrueOrFalse } from "../answers/without-options";
import { createNote, type FoundQuestion, last } from "../model";
import type { Block } from "./blocks";
import { isFormLine } from "./joined-lines";
import { listLineNumbers, type Token } from "./tokens";

/** Each question of a group looks at the lines above it, so their number is bounded. */
const MOST_LINES = 20;
/** A text of this length above questions may be one to read. */
const PASSAGE_CHARS = 150;

/** The lines between a group of questions and the question or heading before it. */
export interface Introduction {
  lines: Token[];
  /** The places of the group's questions among all. */
  places: number[];
}

/** A term or a number with room for its answer: "go → ___", "47 ≈ ?". */
const TERM_AND_ROOM = /^[\p{Ll}\d][\p{L}\d.,]*(?::|\s*(?:[-–—→=≈:]|->)\s*(?:_{3,}|\?))$/u;

/** Whether a text says what is asked: it has a question, a command, an introduction or a blank. */
function canStandAlone(text: string): boolean {
  if (TERM_AND_ROOM.test(text)) return false;
  if (/[?؟？\n]|\p{L}(?: ?: |：)/u.test(text) || hasCommand(text)) return true;
  // "She ___ (go) home." does not say which form is wanted.
  return text.includes("___") ? !/\(\p{L}[\p{L} ]{0,20}\)/u.test(text) : looksLikeQuestion(text);
}

/** Whether a text is no sentence, but a number, a formula or a term: "47", "the dog". */
const isFragment = (text: string): boolean =>
  TERM_AND_ROOM.test(text) ||
  !/\p{L}{3}/u.test(text.replace(/\$[^$]*\$/g, "")) ||
  /^(?!\p{sc=Han}{5}|.*[.!。]$)\S{1,20}(?: \S{1,20})?$/u.test(text);

/** Whether a line is a sentence or a command, and so no mere title. */
const isSentence = ({ text }: Token): boolean =>
  /\p{L}.*[.!:?。：؟？][*_\uFDD0\uFDD1]*$/u.test(text) || hasCommand(text);

function mayNeedInstruction({ stem: [head], options, settings }: Block): boolean {
  if (!head?.text || canStandAlone(head.text)) return false;
  if (settings.some(({ type, text }) => type === "kind" || isTrueOrFalse(text))) return false;
  return options.length === 0 || isFragment(head.text);
}

/** Finds the unlabelled paragraph with which a question ends, or its last line if none is apart. */
function findLastLines({ stem, options, settings, rest }: Block): Token[] {
  const own = rest.length + options.length + settings.length > 0 ? rest : stem.slice(1);
  const end = Math.max(last(options)?.[0].line ?? 0, last(settings)?.line ?? 0);
  const plain = ({ type, line, indent }: Token) =>
    type === "text" && line > end && indent <= (stem[0]?.indent ?? 0);
  let from = own.length;
  while (from > 0 && own[from]?.apart !== true && own.slice(from - 1, from).every(plain)) from--;
  if (own[from]?.apart) return own.length - from > MOST_LINES ? [] : own.slice(from);
  return from === 0 ? own.slice(-1) : [];
}

/** Finds several paragraphs below a question's options that no label makes its explanation. */
function findPassage({ options, rest }: Block): Introduction | undefined {
  if (options.length === 0 || rest.some(({ type }) => type === "feedback")) return undefined;
  const lines = rest.filter(({ type }) => type === "text").slice(-MOST_LINES);
  const isLong = lines.reduce((sum, { text }) => sum + text.length, 0) >= PASSAGE_CHARS;
  return isLong ? { lines, places: [] } : undefined;
}

/** Takes the lines with which a block ends, if they rather introduce the next question. */
function takeLastLines(block: Block, next: Block, isHabit: boolean): Introduction | undefined {
  const lines = findLastLines(block);
  const [first, head] = [lines[0], next.stem[0]];
  if (!first || !head || (!first.apart && head.apart)) return undefined;
  const isHeading = first.apart && (!head.apart || first.styles.length > 0 || head.label === "1");
  const { stem, rest, settings } = block;
  const own = rest.length > 0 ? rest : stem;
  const isNeeded = mayNeedInstruction(next);
  // Below a short answer, a paragraph by itself has no sign of an explanation.
  const isLoose =
    first.apart && first === rest[0] && settings.every(({ text }) => text.length < 40);
  const isTitle =
    first.apart && isFragment(stem[0]?.text ?? "") && /^[*\uFDD0]*\p{Lu}/u.test(first.text);
  const belongsBelow =
    own === stem
      ? isNeeded && !isHabit && mayNeedInstruction(block) && (isTitle || lines.some(isSentence))
      : isHeading || (!isHabit && (isNeeded || isLoose));
  if (!belongsBelow) return isHabit || isNeeded ? undefined : findPassage(block);
  if (own[own.length - lines.length - 1]?.text === "") return undefined;
  own.length -= lines.length;
  return { lines, places: [] };
}

/** Takes the sentence that touches a first fragment without a number: "Round these." above "47". */
function takeFirstLine({ stem }: Block, next: Block | undefined): Introduction | undefined {
  const [first, own, more] = stem;
  if (first?.type !== "text" || !own || more || next?.stem.length !== 1) return undefined;
  if (!isSentence(first) || !isFragment(own.text) || !mayNeedInstruction(next)) return undefined;
  // What asks by itself, as "Round 82." does, needs no line of the question before.
  if (!isFragment(next.stem[0]?.text ?? "") || canStandAlone(own.text)) return undefined;
  return { lines: stem.splice(0, 1), places: [] };
}

const canIntroduce = (token: Token): boolean =>
  (/^(text|heading|letter|quote)$/.test(token.type) ||
    (token.type === "other" && (token.section ?? !token.raw.includes(":")))) &&
  /\p{L}/u.test(token.text) &&
  !isFormLine(token);

/**
 * Lists the introductions. Each holds until the next one, but not for a question that names its kind.
 * Lines that the outline has left with the question before are taken from it.
 */
export function takeIntroductions(blocks: Block[], asked: Block[]): Introduction[] {
  // What follows most questions is their own.
  const isHabit = asked.filter((one) => findLastLines(one).length > 0).length * 2 > asked.length;
  const found: Introduction[] = [];
  let place = 0;
  blocks.forEach((block, at) => {
    if (block !== asked[place]) {
      const lines = [...block.stem, ...block.options.flat(), ...block.rest].filter(canIntroduce);
      found.push({ lines: lines.slice(-MOST_LINES), places: [] });
      return;
    }
    const before = asked[place - 1];
    const taken =
      takeFirstLine(block, asked[place + 1]) ??
      (before && before === blocks[at - 1] && takeLastLines(before, block, isHabit));
    if (taken) found.push(taken);
    if (!block.settings.some(({ type }) => type === "kind")) last(found)?.places.push(place);
    place++;
  });
  return found;
}

/** Whether lines name a question: "Questions 4 to 6 are about this text." */
function isNamedBy({ number = 0 }: FoundQuestion, text: string): boolean {
  const [, from, to] =
    /\p{L} ?(\d+)(?: ?[-–—~] ?| \p{L}{1,7} )(\d+)\b/u.exec(text.slice(0, 200)) ?? [];
  return Number(from) > 1 && Number(from) <= number && number <= Number(to);
}

/** Whether a text is one to read for a group of questions: it has the answers to a third of them. */
function isPassage(text: string, group: FoundQuestion[]): boolean {
  const isProse = text.length >= PASSAGE_CHARS || /[.!:。]\s*\p{L}[^]*[.!。]/u.test(text);
  if (!isProse || group.length < 2) return false;
  const words = text.toLowerCase();
  const answered = group.filter(({ options, accepted }) => {
    const key = accepted?.[0] ?? options.find(({ right }) => right)?.text ?? "";
    const own = key.toLowerCase().match(/\p{L}{4,}|\p{Lo}{2}/gu) ?? [];
    return (
      !isTrueOrFalse(key) && own.filter((word) => words.includes(word)).length * 2 > own.length
    );
  });
  return answered.length * 3 >= group.length;
}

function needsInstruction({ question, options, kind = "text", pictures }: FoundQuestion): boolean {
  if (!/^(text|short|number)$/.test(kind) || pictures.length > 0 || canStandAlone(question))
    return false;
  return options.length === 0 || (isFragment(question) && !isTrueOrFalse(options[0]?.text ?? ""));
}

/** Whether a fragment asks for its own result: "3 + 4". */
const isSum = (text: string): boolean =>
  /\d ?[-+×÷*·−] ?\d|\d [:/x] \d|=/.test(text) && !TERM_AND_ROOM.test(text);

const isBareSum = ({ question }: FoundQuestion): boolean =>
  /^[^\p{L}=]*$/u.test(question) && isSum(question);

/** Whether a line that is no sentence may say what is asked: "Capitals" above "Peru". */
const mayDependOn = ({ question, keyLines }: FoundQuestion, line: Token, isTitle: boolean) =>
  Boolean(keyLines?.length) &&
  !isSum(question) &&
  (isFragment(question) || (!isTitle && /(?:\p{L}+ ){2}\p{L}/u.test(line.text)));

/**
 * Flags each question of a group that may depend on the lines above it. If they are short, they begin
 * those that cannot stand alone. Returns the lines that it used.
 */
export function addInstruction(
  group: FoundQuestion[],
  { lines }: Introduction,
  title: Token | undefined,
  convert: (text: string) => string,
): Token[] {
  const from = lines.findIndex(isSentence);
  const own = lines.slice(from);
  const [first] = own;
  if (!first) return [];
  const prose = own.flatMap(({ type, text }) => (type === "heading" ? [] : text)).join("\n");
  const isShared = isPassage(prose, group);
  const isTitle = from < 0 && first === title;
  const isAdded = !isTitle && own.length <= 3 && prose.length <= 300;
  const needs = group.map(needsInstruction);
  // Above questions that mostly stand alone, the lines are the rules of the test.
  const isNeeded = needs[0] === true || needs.filter(Boolean).length * 2 >= group.length;
  const areSums = group.slice(0, 1).every(isBareSum);
  // Between two that need it, "How are you?" may be one to translate too.
  const lastInNeed = isNeeded && from >= 0 ? needs.lastIndexOf(true) : -1;
  for (const [at, question] of group.entries()) {
    const isBetween = at < lastInNeed && question.options.length === 0;
    const depends = isNeeded && needs[at] && (from >= 0 || mayDependOn(question, first, isTitle));
    if (!depends && !isBetween && !isShared && !(from >= 0 && isNamedBy(question, prose))) continue;
    const note = createNote("instruction", question.line, first.text);
    question.notes.push({ ...note, fact: "instructions" });
    // A sum among questions of another sort may have lost its own heading.
    if (!depends || !isAdded || (!areSums && isBareSum(question))) continue;
    question.question = [...own.map(({ text }) => convert(text)), question.question].join("\n");
    question.instructed = true;
    question.used.push(...own.flatMap(listLineNumbers));
  }
  return group.some(({ instructed }) => instructed) ? own : [];
}
