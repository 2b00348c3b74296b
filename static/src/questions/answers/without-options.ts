/**
 * Reads the answer to a question that has no options. The answer decides the kind: true or false, a
 * number, a short answer, a matching, an ordering or a written one.
 */

import { foldAnswer } from "../../answers/fold";
import { refersToOptions } from "../../answers/options";
import { createNote, type FoundQuestion, LIMITS, TOLERATED } from "../model";
import { listEndingForms } from "./endings";
import { isFormula } from "./formulas";
import { createTrueFalseOptions, FALSE, hasCommand, looksLikeQuestion, TRUE } from "./keywords";
import { needsItems, trySetListedItems } from "./listed-items";
import { isKnownUnit, parseNumberAnswer, trySetNumbers } from "./numbers";
import { hasBlankLabel, removeMarksAndLabel } from "./plain-key";
import { isWhole, parseTypedKey, type TypedKey } from "./typed-key";

export { parsePair } from "./listed-items";

const BLANK = /_{3,}/g;

export const isTrueOrFalse = (text: string): boolean => TRUE.test(text) || FALSE.test(text);

export function addExplanation(question: FoundQuestion, text: string): void {
  if (text.trim()) question.explanation = [question.explanation, text].filter(Boolean).join("\n");
}

const countBlanks = ({ question }: FoundQuestion): number => question.match(BLANK)?.length ?? 0;

/** Whether a class can be expected to type just this. A sentence or a list has many forms. */
const isShort = (text: string, words: number): boolean =>
  text.replace(/ \([^()]*\)/, "").split(/\s+/).length <= words &&
  text.length <= words * (/[\p{sc=Han}\p{sc=Hiragana}]/u.test(text) ? 3 : 13) &&
  !/[,;] |[，；、]|[^.]{2}[.。:]$|^$|\b(?:vary|varies)\b|^(?:e\.g\.|z\. ?B\.|\(?[Ss]ee )/.test(
    text,
  ) &&
  !hasBlankLabel(text);

/**
 * Whether an answer is a number, perhaps with a unit. "007", "3D", "2nd" and "2ab" are words. So is
 * "3/4", which may be a date or have to be in lowest terms.
 */
function isNumber(text: string): boolean {
  const unit = parseNumberAnswer(text)?.unit;
  if (unit === undefined || /^0\d|^\d+\. |^\d+(\.\d+){3}|\d ?\/ ?\d|[¼-¾⅐-⅞]/.test(text))
    return false;
  const isAttached = /^[a-z\p{sc=Greek}]/iu.test(unit) && !text.includes(` ${unit}`);
  if (isAttached) return isKnownUnit(unit) && !/^[^gml]$/i.test(unit);
  return !unit.includes(" ") || isKnownUnit(unit);
}

/** Whether a key names options, which its question lacks: "B", "A, C" or "All of these". */
const namesOptions = (text: string): boolean =>
  /^\(?[a-h](?:\)|\.? ?$|\. (?!\p{Ll}))|^[a-h](, ?[a-h])+$/iu.test(text) ||
  /^(?:all|none|both|neither)(?: of)?(?: the)? (?:these|those|them|options|answers|choices|are correct)\b/i.test(
    text,
  ) ||
  (text.length < 50 &&
    refersToOptions(text) &&
    /^(?:all|none|both|neither|kein|beide|tou[st]|aucun|tod[ao]|ningun|nenhum|tutt|все|ни|كل|جميع|لا)|以上|上述|^[A-E]\b/i.test(
      text,
    ));

/**
 * Gives a question its answer. Each of `texts` is right. A kind that the question already has is
 * kept.
 */
export function setAnswer(question: FoundQuestion, texts: string[], line = question.line): void {
  const whole = texts.join("\n");
  // Students have one field to type in, so a list for several blanks cannot be marked.
  if (question.kind === "short" && countBlanks(question) > 1 && /[,;，；]/.test(whole))
    question.kind = "text";
  const { kind, notes } = question;
  const keys = texts.flatMap((text) => parseTypedKey(text, question.question) ?? []);
  const typable = keys.length === texts.length;
  if (kind === "number") {
    if (typable && trySetNumbers(question, listSpellings(keys), line))
      noteKeys(question, keys, texts, line);
    else notes.push(createNote("badKey", line, whole));
  } else if (kind === "short") {
    if (typable) setSpellings(question, keys, texts, line);
    else {
      question.accepted = texts;
      notes.push(createNote("badKey", line, whole));
    }
  } else if (kind === "text") addExplanation(question, whole);
  else if (!trySetTrueFalse(question, whole) && !trySetListedItems(question, whole)) {
    const isTyped = typable && trySetTypedAnswer(question, keys, texts, line);
    if (!isTyped) addExplanation(question, whole);
    if (lacksOptions(question, removeMarksAndLabel(texts[0] ?? ""), isTyped))
      notes.push(createNote("noOptions", line));
  }
  if (question.accepted) question.question = question.question.replace(BLANK, "___");
}

/**
 * Whether a question seems to have lost its options or items. Its further lines may be the options
 * that a typed number names.
 */
const lacksOptions = (question: FoundQuestion, answer: string, isTyped: boolean): boolean =>
  namesOptions(answer) ||
  (needsItems(question) && /[:：]$/.test(question.question)) ||
  (isTyped && /^[^`]*\n[^`]*\n[^`?]*$/.test(question.question));

function trySetTrueFalse(question: FoundQuestion, answer: string): boolean {
  const [, word = "", reason = ""] =
    /^(\S+?)(?:\s*[.,:;!，。\n]\s*|\s+[-–—]\s+|\s*(?=[(（])|$)(.*)$/su.exec(
      removeMarksAndLabel(answer).replaceAll("**", ""),
    ) ?? [];
  // "F" is also fluorine, and Scott Fitzgerald's initial.
  const letter =
    /^[a-z]\b/i.test(word) &&
    word.length === 1 &&
    /\?\W*$|\w.*___/.test(question.question) &&
    !/true|T\/F/i.test(question.question);
  // "True, False, True" is the key to several statements.
  const isList = isTrueOrFalse(reason.split(/[,;.，；]/, 1)[0]?.trim() ?? "");
  if (!isTrueOrFalse(word) || letter || isList || /^[ft]\(/.test(answer)) return false;
  question.options = createTrueFalseOptions(word);
  addExplanation(question, reason);
  return true;
}

const listSpellings = (keys: TypedKey[]): string[] => keys.flatMap(({ spellings }) => spellings);

/** Whether a key is a range that may as well be a list or an interval: "[1, 2]". */
const mayBeList = ({ written }: TypedKey): boolean => /^\[-?\d+, ?-?\d+\]$/.test(written);

/** Whether a text neither asks, nor sets a task, nor has a blank: "Ice floats." */
const isStatement = (text: string): boolean =>
  /[.。]$/.test(text) && !looksLikeQuestion(text) && !hasCommand(text) && !text.includes("…");

/** Makes a question a number question or a short answer, if its keys are such. */
function trySetTypedAnswer(
  question: FoundQuestion,
  keys: TypedKey[],
  texts: string[],
  line: number,
): boolean {
  const { notes, question: text } = question;
  const [blanks, spellings] = [countBlanks(question), listSpellings(keys)];
  if (blanks > 1 || question.kind) return false;
  // A number question takes no words, so "5 or 6" could not be typed as it is written.
  const isNumeric =
    spellings.every(isNumber) &&
    (keys.every(isWhole) || spellings.some((one) => parseNumberAnswer(one)?.key.includes("±")));
  if (isNumeric && trySetNumbers(question, spellings, line)) {
    // Students see the unit, and "July" in "4 July" is none.
    const { unit = "" } = question;
    if (unit && !isKnownUnit(unit) && !(unit.length > 1 && text.includes(unit)))
      notes.push(createNote("guessedKind", line));
    if (keys.some(mayBeList)) notes.push(createNote("twoReadings", line, texts[0] ?? ""));
    noteKeys(question, keys, texts, line);
    return true;
  }
  // A line at the end may be room for a sentence: "Explain why: ___".
  const isRoom = text.endsWith("___") && /^\p{Lu}.*[.!]$/u.test(texts[0] ?? "");
  const words = blanks > 0 && !isRoom ? 6 : 3;
  const canBeTyped = (one: string): boolean =>
    isShort(listEndingForms(one)[0] ?? one, words) || isNumber(one) || isFormula(one);
  if (!spellings.every(canBeTyped)) return false;
  setSpellings(question, keys, texts, line);
  // The answer to a statement may be "true" in an unknown language.
  if (isStatement(text) && spellings.some((one) => !/[\d=]/.test(one)))
    notes.push(createNote("guessedKind", line));
  return true;
}

/** Returns the number in a quantity, since a number question would not ask for the unit: "5 kg". */
function listBareNumber(text: string): string[] {
  const number = isNumber(text) ? parseNumberAnswer(text) : undefined;
  return number && !number.doubtful && (!number.unit || isKnownUnit(number.unit))
    ? [number.key]
    : [];
}

/** Makes a question a short answer. Of a doubtful key, students are shown the whole. */
function setSpellings(
  question: FoundQuestion,
  keys: TypedKey[],
  texts: string[],
  line: number,
): void {
  const strict = question.strict === true || /strict/i.test(question.marking ?? "");
  const shown = keys.flatMap((key) => (key.doubtful ? [key.written] : key.spellings));
  const others = keys.flatMap((key) => [
    ...key.spellings,
    key.written,
    ...key.variants,
    ...(isWhole(key) ? [] : key.spellings.flatMap(listBareNumber)),
  ]);
  const seen = new Set(shown.map((one) => foldAnswer(one, { strict })));
  const tolerated = others.filter((one) => {
    const folded = foldAnswer(one, { strict });
    return !seen.has(folded) && seen.add(folded);
  });
  question.kind = "short";
  question.accepted = [
    ...new Set(shown),
    ...tolerated.map((one) => TOLERATED + one).filter((one) => one.length <= LIMITS.acceptedChars),
  ];
  noteKeys(question, keys, texts, line);
}

/** Tells the teacher of each key that was split or cut, and makes its reason the explanation. */
function noteKeys(question: FoundQuestion, keys: TypedKey[], texts: string[], line: number): void {
  keys.forEach(({ written, spellings, explained, doubtful }, at) => {
    const [given, [first = ""]] = [texts[at]?.trim() ?? "", spellings];
    if (spellings.length > 1) question.notes.push(createNote("keySplit", line, written));
    else if (removeMarksAndLabel(given) !== given)
      question.notes.push(createNote("keyCut", line, given, first));
    else if (written.replace(/[.。]$/, "") !== first.replace(/[.。]$/, ""))
      question.notes.push(createNote("keyCut", line, written, first));
    if (doubtful) question.notes.push(createNote("twoReadings", line, written));
    if (explained) addExplanation(question, removeMarksAndLabel(given));
  });
}
