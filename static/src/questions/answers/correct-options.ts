/**
 * Finds out which options are right, and removes the marks that say so from their text.
 *
 * A tick or an answer line is certain. Bold type or a star is a guess, which counts only if there
 * is nothing certain. What contradicts itself or is unknown makes no option right. Guesses and
 * doubts are flagged.
 */

import { createNote, type FoundQuestion } from "../model";
import { compareEmphasis, type MarkUse, takeEmphasis } from "./emphasis";
import { ANSWER, buildVerdictPattern, OPTION, RIGHT, WRONG } from "./keywords";
import { type RawOption, resolveAnswer, type StatedAnswer } from "./named-options";
import { removeBold } from "./plain-key";

const TICKS = "✓✔✅☑☒🗸🗹√\uF0FC\uF0FE";
const TICKED = new RegExp(`^(?:[xхχ×✕✗✘ｘ*+•●${TICKS}]+|${RIGHT})$`, "iu");
const BOX = new RegExp(
  `^\\\\?[[［【]\\s*\\\\?([^\\s\\]\\\\]{0,2}|${RIGHT})\\s*\\\\?[\\]］】](?!\\()\\s*`,
  "iu",
);
const SIGN = new RegExp(`^(?:([${TICKS}●◉])|[☐□○◯⬜❌✗✘]|\\(\\s*\\))\\uFE0F?\\s*`, "u");

/** Splits a box such as `[x]`, `( )` or ☑ from the start of a text. */
export function takeBox(text: string, round: boolean): { box?: string; text: string } {
  const square = BOX.exec(text);
  const rest = text.slice(square?.[0].length);
  const inside = square?.[1]?.replace("\uFE0F", "") ?? "";
  // "[1]" and "[a] or [b]" are text, and so is "[]" alone.
  const known = inside === "" || TICKED.test(inside) || /^([ov]|ok|[^\p{L}\p{N}]+)$/iu.test(inside);
  if (square && known && (rest !== "" || /^\[[ xX]\]/.test(text)))
    return { box: inside, text: rest };
  const sign = SIGN.exec(text);
  if (sign && sign[0] !== text && !text.startsWith("√"))
    return { box: sign[1] ? "x" : "", text: text.slice(sign[0].length) };
  const ring = round ? /^\(\s*[xX*•]\s*\)\s+/.exec(text) : null;
  return ring ? { box: "x", text: text.slice(ring[0].length) } : { text };
}

/**
 * Builds a pattern for "(correct)", "<- right" or "// correct: because …". After a dash, "right"
 * may be a direction.
 */
const buildCommentPattern = (words: string) =>
  `[*_]{0,2}[([]\\s*(?:${buildVerdictPattern(words)})(?:[!.]?|[:,!] [^)\\]]*)\\s*[)\\]][*_]{0,2}|(?:<[-=–—]+|[←⬅👈]\\uFE0F?|\\s//|\\s#|\\s[-–—=]+>?(?! ?right$))\\s*[*_]{0,2}(?:${buildVerdictPattern(words)})(?:[:!.].*|[*_]{0,2})`;
const ENDS_RIGHT = new RegExp(
  `(?:(?:\\s\\\\?\\[\\s*[xх*${TICKS}]\\s*\\\\?\\]|[([]?[✓✔✅☑☒🗸🗹\uF0FC]\\uFE0F?[)\\]]?|:(?:white_check_mark|heavy_check_mark|ballot_box_with_check):)(?:\\s*\\(?${buildVerdictPattern(RIGHT)}\\)?)?|${buildCommentPattern(RIGHT)}|\\s<[-=]+|\\s[←⬅👈]\\uFE0F?)\\.?$`,
  "iu",
);
const ENDS_WRONG = new RegExp(
  `(?:\\s\\[\\s+\\]|[❌✗✘]\\uFE0F?|\\s:x:|\\s❌\\s.*|${buildCommentPattern(WRONG)})$`,
  "iu",
);
const STARTS_RIGHT = new RegExp(
  `^(?:\\(${buildVerdictPattern(RIGHT)}\\)|(?:correct|richtig):)\\s+`,
  "iu",
);

/** Each of those marks has one of these signs. Most options have none, which is quicker to see. */
const MARK_SIGNS = /[-:=#/([\u2013-\uFFFF]/;

/** Whether an option says that it is wrong: "Cat (incorrect)". An empty box says nothing. */
const isMarkedWrong = (option: RawOption | undefined): boolean =>
  MARK_SIGNS.test(option?.text ?? "") &&
  /[^\s[\]]/.test(ENDS_WRONG.exec(option?.text.slice(1).slice(-200) ?? "")?.[0] ?? "");

/** Whether an answer is meant to name an option, and is no explanation: "E", "B) Wolf". */
export const isNameOfOption = (value: string): boolean =>
  value.length < 3 || /^\(?[a-h](?:\)|[.:] )/i.test(value);

/**
 * Returns the options without their marks, and says which are right. Notes go to `question`, and
 * marks that are not certain to `uses`.
 */
export function markCorrectOptions(
  question: FoundQuestion,
  typed: RawOption[],
  answer?: StatedAnswer,
  uses: MarkUse[] = [],
): FoundQuestion["options"] {
  const { line, notes } = question;
  const options = readVerdicts(typed) ?? typed.map(readExplicitMark);
  const boxed = typed.some(({ box }) => box === "");
  let unclear = typed.some(({ box }) => box && !TICKED.test(box));
  options.forEach((option, at) => {
    const odd =
      boxed && typed[at]?.box === undefined && /^[[(]\S{1,8}[\])]\s+(.+)/s.exec(option.text);
    if (odd) [option.text, unclear] = [odd[1] ?? "", true];
  });
  if (answer) {
    const unmarked = typed.map((one, at) => ({ ...one, text: options[at]?.text ?? "" }));
    const ticks = options.flatMap(({ right }, at) => (right ? [at] : []));
    const named = resolveAnswer(answer, unmarked, notes, ticks);
    const ticked = ticks.length > 0;
    // Beside ticks, "The correct answer is …" is mostly an explanation.
    if (!named && ticked)
      notes.push(
        createNote(isNameOfOption(answer.value) ? "badKey" : "feedback", answer.line, answer.value),
      );
    else if (!named || (ticked && options.some(({ right }, at) => right !== named.includes(at))))
      unclear = true;
    else if (named.some((at) => isMarkedWrong(typed[at]))) unclear = true;
    else options.forEach((option, at) => (option.right = named.includes(at)));
  }
  const styles = typed.map((one) => one.styles ?? []);
  if (options.some(({ right }) => right) && !unclear)
    uses.push(...compareEmphasis(question, options, styles));
  else {
    const guesses = takeEmphasis(question, options, styles);
    const [guess] = guesses;
    unclear ||= new Set(guesses.map(({ places }) => String(places))).size > 1;
    if (guess && !unclear) {
      options.forEach((option, at) => (option.right = guess.places.includes(at)));
      notes.push(createNote("guessedMark", line, guess.mark));
      uses.push(guess);
    }
  }
  if (unclear) notes.push(createNote("unclearMark", answer?.line ?? line));
  return options.map(({ text, right }) => ({ text, right: right && !unclear }));
}

/**
 * Reads options that each say what they are, as in "Dog (true)", or of which all the wrong ones are
 * struck out.
 */
function readVerdicts(typed: RawOption[]): FoundQuestion["options"] | undefined {
  if (typed.length < 2 || typed.some(({ box }) => box)) return undefined;
  const verdicts = typed.map(({ text }) => /^(.*\S)\s+[([](?:(true)|false)[)\]]$/is.exec(text));
  if (verdicts.every(Boolean))
    return verdicts.map((one) => ({ text: one?.[1] ?? "", right: one?.[2] !== undefined }));
  const struck = typed.map(({ text }) => /^~~(.+)~~$/s.exec(text)?.[1]);
  if (struck.filter((one) => one === undefined).length !== 1) return undefined;
  return typed.map(({ text }, at) => ({
    text: struck[at] ?? text,
    right: struck[at] === undefined,
  }));
}

/** Reads and removes a mark that leaves no doubt, such as a ticked box or "(correct)". */
function readExplicitMark({ text, box }: RawOption): FoundQuestion["options"][number] {
  const ticked = box !== undefined && TICKED.test(box);
  if (!MARK_SIGNS.test(text)) return { text: text.trim() || text, right: ticked };
  // Marks are short. Looking at the end alone keeps long options quick.
  const end = text.slice(-200);
  const [right, wrong] = [ENDS_RIGHT.exec(end), ENDS_WRONG.exec(end)];
  const own = text.slice(0, text.length - ((right ?? wrong)?.[0].length ?? 0)).trim();
  if (own === "" || /\(right\)$/i.test(text)) return { text, right: ticked };
  // The mark may have stood within bold type.
  const cut = own !== text && text.endsWith("**") && own.split("**").length === 2;
  return {
    text: own.replace(STARTS_RIGHT, "") + (cut ? "**" : ""),
    right: ticked || right !== null || STARTS_RIGHT.test(own),
  };
}

const ANSWER_LINE = new RegExp(
  `^(?:(?:the |la |die )?(?:(?:${RIGHT}|model|sample|expected|suggested) )?(?:${ANSWER})(?:\\(s\\))?(?: key| (?:${RIGHT}))?|(?:${RIGHT}) (?:${OPTION})|(?!right)(?:${RIGHT})|key|R(?=:=))(?:\\s*(?::=|: ?-(?=\\s|[A-H]\\b)|[:：=】]|[-–—]+>?\\s|→)|\\s(?:is|are|ist|est|es)\\b:?|\\.?(?:\\s|(?=[([]))(?=[([]?[A-H](?:, ?[A-H])*[)\\]]?\\.?$)|$)\\s*(.*)$`,
  "isu",
);

/**
 * Returns the answer in a line such as "**Answer:** B", or undefined for any other line. The result
 * is empty if the answer is on the next line.
 */
export function parseAnswerLine(line: string): string | undefined {
  const text = removeBold(line)
    .replace(/(`[^`]+`)|<\/?(?:b|strong|p|summary|details|em|i)>|[\uFDD0\uFDD1]|\uFE0F/g, "$1")
    .replace(/^[\s>]*([*_])(\p{L}[^*_:]*:(?![*_]).*)\1\.?$/u, "$2")
    .replace(/^[\s#>*_([【✓✔✅👉➡→]+/u, "");
  const value = ANSWER_LINE.exec(text.replace(/^([\p{L} ]+)(:?)[*_]+/u, "$1$2").trim())?.[1];
  return (/^\s*[([]/.test(line) ? value?.replace(/[)\]]$/, "") : value)?.replace(
    /\s*[✓✔✅]\uFE0F?$/u,
    "",
  );
}
