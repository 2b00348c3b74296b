/** Compares a question's right answer with what the file says about it elsewhere. */

import { foldAnswer } from "../../answers/fold";
import { isNameOfOption, parseAnswerLine } from "../answers/correct-options";
import {
  type RawOption,
  resolveAnswer,
  type StatedAnswer,
  trimKey,
} from "../answers/named-options";
import { setAnswer } from "../answers/without-options";
import { createNote, createQuestion, type FoundQuestion, last, TOLERATED } from "../model";
import type { Block } from "./blocks";
import type { Token } from "./tokens";

/**
 * Counts the answer lines that stand together, and so make one key. One behind further text may be
 * that of a question which was not recognised, and is flagged if that text asks something.
 */
export function countJoinedAnswers(
  { rest }: Block,
  given: Token[],
  question: FoundQuestion,
): number {
  const [first, final] = [given[0], last(given)];
  if (!first || !final) return 0;
  const between = rest.filter(
    ({ line, text, label }) => line > first.line && line < final.line && text && label !== "hint",
  );
  const end = between[0]?.line ?? Infinity;
  if (between.some(({ type, text }) => type !== "feedback" && /[?؟？]\W*$|___/.test(text)))
    question.notes.push(createNote("signsDisagree", final.line, first.text, final.text));
  return given.filter(({ line }) => line < end).length;
}

/** Lists what is right in a question, as a teacher would name it. */
const listRightAnswers = ({ options, accepted = [] }: FoundQuestion): string[] => [
  ...options.flatMap(({ text, right }) => (right ? [text] : [])),
  ...accepted,
];

/** Whether an answer names other options than the right ones: "C" after "Answer: B". */
function namesOtherOptions(
  { options }: FoundQuestion,
  typed: RawOption[],
  { value, line }: StatedAnswer,
): boolean {
  const rights = options.flatMap(({ right }, at) => (right ? [at] : []));
  const named = resolveAnswer({ value: trimKey(value, typed), line }, typed, [], rights);
  if (!named) return isNameOfOption(value);
  return options.some(({ right }, at) => right !== named.includes(at));
}

/** Whether an answer to a question without options shares no spelling with its key: "Lyon". */
function isOtherAnswer(question: FoundQuestion, { value }: StatedAnswer): boolean {
  const probe = createQuestion(0, { question: question.question });
  setAnswer(probe, [value]);
  const [own, others] = [question, probe].map((one) =>
    listRightAnswers(one).map((text) => foldAnswer(text.replace(TOLERATED, ""))),
  );
  return others?.length !== 0 && !others?.some((text) => own?.includes(text));
}

/** Finds the letter with which an explanation begins: "The correct answer is C, since …". */
function findAnswerInExplanation(explanation: string, line: number): StatedAnswer[] {
  const stated = parseAnswerLine(explanation.slice(0, 100)) ?? "";
  const value = /^\(?([A-H])(?:[.):]|$|, (?!and\b|[A-H]\b)| because)/.exec(stated)?.[1];
  return value ? [{ value, line }] : [];
}

/** Flags a question if a second answer, such as its entry in the key, differs from its first. */
export function noteDisagreements(
  question: FoundQuestion,
  typed: RawOption[],
  seconds: StatedAnswer[],
  explanation: string,
): void {
  const rights = listRightAnswers(question).filter((text) => !text.startsWith(TOLERATED));
  if (rights.length === 0) return;
  const explained = rights.length === 1 ? findAnswerInExplanation(explanation, question.line) : [];
  const other =
    typed.length > 0
      ? [...seconds, ...explained].find((one) => namesOtherOptions(question, typed, one))
      : seconds.find((one) => isOtherAnswer(question, one));
  if (other && !question.notes.some(({ code }) => code === "signsDisagree"))
    question.notes.push(createNote("signsDisagree", other.line, rights.join(", "), other.value));
}
