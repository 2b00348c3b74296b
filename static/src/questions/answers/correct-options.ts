/**
 * Finds out which options are right, and removes the marks that say so from their text.
 *
 * A tick or an answer line is certain. Bold type or a star is a guess, which counts only if there
 * is nothing certain. What contradicts itself or is unknown makes no option right. Guesses and
 * doubts are flagged.
 */

import { foldAnswer } from "../../answers/fold";
import { createNote, type FoundQuestion, LIMITS, type Note, toLetter } from "../model";
import { compareEmphasis, type MarkUse, takeEmphasis } from "./emphasis";
import { ANSWER, FALSE, OPTION, RIGHT, TRUE, WRONG } from "./keywords";
import { removeBold } from "./plain-key";

/** An option as it stands in the file, before its marks are removed. */
export interface RawOption {
  text: string;
  label?: string | undefined;
  /** What was in the box before the text. */
  box?: string | undefined;
  /** What sets it off: a word processor's styles, or its bullet. */
  styles?: string[] | undefined;
}

/** What an answer line, an answer key or a table's cell gives as the right answer. */
export interface StatedAnswer {
  value: string;
  line: number;
  /** Whether "2" is the second option or the option that says 2, where both exist. */
  prefer?: "place" | "text" | undefined;
}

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

/** Builds a pattern for phrases around some words, such as "the correct answer". */
const buildVerdictPattern = (words: string) =>
  `(?:the )?(?:(?:${ANSWER}) )?(?:${words})(?: (?:${ANSWER}|${OPTION}|one))?`;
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

/** Whether an option says that it is wrong: "Cat (incorrect)". An empty box says nothing. */
const isMarkedWrong = (option: RawOption | undefined): boolean =>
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
    const named = resolveAnswer(answer, unmarked, notes);
    const ticked = options.some(({ right }) => right);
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

const normalizeText = (text: string): string =>
  text
    .normalize("NFKC")
    .replace(/[*`"“”„«»\uFDD0-\uFDEF]/g, "")
    .replace(/\s+/g, " ")
    .trim()
    .replace(/(.)\.$/, "$1");

const AND = "and|und|sowie|et|y|и|và|dan|oraz|as well as";
const LIST = new RegExp(`\\s*(?:[,;|&/+،、，]|\\s(?:${AND})\\s)\\s*(?:(?:${AND})\\s)?`, "i");
/** What stands around the letters in "Both A and C are correct". */
const AROUND = new RegExp(
  `^(?:(?:both|only|${OPTION}) )+| (?:(?:is|are|ist|sind|est|sont|es|son|both|all) )*(?:${buildVerdictPattern(RIGHT)}|only)$`,
  "giu",
);
const NAMED = new RegExp(
  `^(?:${OPTION}|${ANSWER}|la |letra )[\\s_]*(?=\\S{1,2}$|\\p{L}[.):])`,
  "iu",
);

/**
 * Finds the one option for which a student could have typed an answer: "Sao Paulo". Numbers are left
 * out, since "2, 3" names two options and not "2.3".
 */
function findByTyping(answer: string, options: RawOption[]): number | undefined {
  if (answer.length < 3 || answer.length > LIMITS.optionChars || /^[\d\s.,]+$/.test(answer))
    return undefined;
  const folded = foldAnswer(answer);
  const same = options.flatMap(({ text }, at) =>
    text.length < answer.length * 2 && foldAnswer(text) === folded ? [at] : [],
  );
  return same.length === 1 ? same[0] : undefined;
}

/** Returns the indexes of the options whose text an answer repeats. */
export function matchByText(value: string, options: RawOption[]): number[] | undefined {
  const place = (wanted: string): number => {
    const same = (fold: (text: string) => string) =>
      options.flatMap(({ text }, at) => (fold(text) === fold(wanted) ? [at] : []));
    const loose = same((text) => normalizeText(text).toLowerCase());
    const truth = [TRUE, FALSE].find((one) => one.test(wanted));
    const agreeing =
      truth && options.length === 2
        ? options.findIndex(({ text }) => truth.test(normalizeText(text)))
        : -1;
    return (
      same((text) => text.trim())[0] ??
      same(normalizeText)[0] ??
      (loose.length === 1 ? loose[0] : findByTyping(wanted, options)) ??
      agreeing
    );
  };
  return [[value], value.split(/\s*[;|\n]\s*/), value.split(LIST)]
    .map((parts) => parts.map(place))
    .find((some) => !some.includes(-1));
}

/**
 * Returns the indexes of the options that an answer names by letter or number, as in "B" or "1, 3".
 */
export function matchByLabel(value: string, options: RawOption[]): number[] | undefined {
  const text = normalizeText(value)
    .replace(NAMED, "")
    .replace(/\.0+$|。$/, "")
    .replace(/^\[([^[]*)\]$/, "$1");
  const parts = /^[A-H]{2,6}$/.test(text)
    ? Array.from(text)
    : text.split(LIST).flatMap((part) => part.split(/[\s.]+/));
  const labels = options.map(({ label }) => label?.toUpperCase());
  const some = parts
    .map((part) => part.replace(/^\(|[):]$/g, "").toUpperCase())
    .filter(Boolean)
    .map((name) => {
      if (labels.includes(name)) return labels.indexOf(name);
      return options.findIndex(
        (_, at) =>
          name === String(at + 1) || (name === toLetter(at) && !/\p{L}/u.test(labels[at] ?? "")),
      );
    });
  return some.length > 0 && !some.includes(-1) ? some : undefined;
}

/**
 * Returns the indexes of the options that an answer names, in whatever way. A doubt goes to
 * `notes`.
 */
export function resolveAnswer(
  { value, prefer, line }: StatedAnswer,
  options: RawOption[],
  notes: Note[] = [],
): number[] | undefined {
  // The usual case, quickly.
  const own = /^[a-h]$/i.test(value)
    ? options.findIndex(({ label }) => label?.toUpperCase() === value.toUpperCase())
    : -1;
  if (own >= 0) return [own];
  const [text, place] = [matchByText(value, options), matchByLabel(value, options)];
  if (text && place && String(text) !== String(place)) {
    const labelled = options.some(
      ({ label }) => label?.toUpperCase() === normalizeText(value).toUpperCase(),
    );
    if (prefer === "place" || (labelled && /\p{L}/u.test(value))) return place;
    const lettered = options.every(({ label }) => /\p{L}/u.test(label ?? ""));
    return prefer === "text" || lettered || /\p{L}\p{L}/u.test(value) ? text : undefined;
  }
  if (text ?? place) return text ?? place;
  const short = removeOptionTexts(value, options);
  const whole = matchByList(value, options);
  if (whole) return whole;
  // An unknown word between letters may also mean "or", "to" or "not".
  const list = LETTERS.exec(short)?.[0];
  const some = list ? findMentionedOptions(list, options) : matchByStart(value, options);
  if (!some?.length) return undefined;
  if (list || findMentionedOptions(short, options).some((at) => !some.includes(at)))
    notes.push(createNote("twoReadings", line, value));
  return some;
}

/** Returns the indexes of the options that an answer lists, if it says nothing else. */
export function matchByList(value: string, options: RawOption[]): number[] | undefined {
  const short = removeOptionTexts(value, options)
    .replace(AROUND, "")
    // Between capitals, "e" is the "and" of Portuguese and Italian, and no option's letter.
    .replace(/\b([A-H]\)?) e (?=\(?[A-H]\b)/g, "$1, ");
  return matchByLabel(short, options) ?? matchByText(short, options);
}

/** Shortens "A) Cat and C) Dog" to "A and C". */
function removeOptionTexts(value: string, options: RawOption[]): string {
  return options.slice(0, LIMITS.options).reduce((rest, { text, label }, at) => {
    if (text.length > 1_000 || !rest.toLowerCase().includes(normalizeText(text).toLowerCase()))
      return rest;
    const own = normalizeText(text).replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
    const repeated = `(^|[ ,;])\\(?(${label ?? toLetter(at)})[-–—.): ]+(?:${own}|\\(${own}\\))(?=$|[.,;]? |[,;])`;
    return rest.replace(new RegExp(repeated, "i"), "$1$2");
  }, normalizeText(value));
}

/** In a longer sentence, these letters are words. */
const ARTICLES =
  /(?:(?:[-–—.:)] |\()A|[^,] [aeав]) (?!(?:is|and|too|also)\b)(?=\p{L}{2})|\p{L}['’]\p{L}|\b(?:e\.g|i\.e)\./gu;
const LETTERS = /^[A-H](?:(?:, ?[A-H])+,?)?(?: ?[\p{Ll}\p{Lo}]{1,6} ?|, ?)[A-H]\b/u;

/**
 * Finds the options that a sentence seems to name: by letter or number, or by their text within a
 * list.
 */
function findMentionedOptions(sentence: string, options: RawOption[]): number[] {
  const long = sentence.split(" ").length > 7;
  const words: string[] =
    (long ? sentence.replace(ARTICLES, " ~") : sentence).match(
      /[\p{Lu}\p{Ll}\p{M}\d]+|(?!و)\p{sc=Arabic}+/gu,
    ) ?? [];
  const names = words.filter((word) =>
    (/^\(?\d/.test(sentence) ? /^\d\d?$/ : /^(\p{L}|[A-H]+)$/u).test(word),
  );
  const items = sentence
    .toLowerCase()
    .split(long ? LIST : /[,;()]|\s(?=\S+\)$)/)
    .slice(1);
  return [...new Set(names)]
    .flatMap((name) => matchByLabel(name, options) ?? [])
    .concat(
      options.flatMap(({ text }, at) =>
        items.some((item) => `${item.trim()} `.startsWith(`${normalizeText(text).toLowerCase()} `))
          ? [at]
          : [],
      ),
    );
}

/** Returns the indexes of the options that the beginning of an answer names. */
function matchByStart(value: string, options: RawOption[]): number[] | undefined {
  // "B) Dog", or "B. Dogs bark because …", unless the text is that of another option.
  const [, label = "", rest = ""] =
    /^\(?(\p{L}|\d\d?)(?:[.):,]\s|\)|\s[-–—(])\s*(.+?)\)?$/su.exec(
      normalizeText(value).replace(NAMED, ""),
    ) ?? [];
  const [head = ""] = rest.split(/\s(?:[-–—(]|because |since |weil |parce |porque )|\. /);
  const first = matchByLabel(label, options);
  const second = matchByText(rest, options) ?? matchByText(head, options);
  if (first) return second && String(second) !== String(first) ? undefined : first;
  return matchByText(value.split(/\s[-–—(]|[.,] /)[0] ?? "", options);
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
