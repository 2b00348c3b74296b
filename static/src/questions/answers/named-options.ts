/**
 * Finds the options that a key names.
 *
 * A key has two readings: by text ("Dog", "Dog (B)") and by label ("B", "A and C", "B) Dog"). They
 * are tried on the whole key, and then on its beginning, which a reason may follow. If both fit and
 * differ, the file's other keys decide, or else the question is flagged. So it is if the rest of
 * the key points to another option.
 */

import { foldAnswer } from "../../answers/fold";
import { createNote, LIMITS, type Note, toLetter } from "../model";
import {
  ANSWER,
  buildVerdictPattern,
  FALSE,
  OPTION,
  readNumberWord,
  RIGHT,
  TRUE,
} from "./keywords";
import { convertToPlainKey, removeBold, removeMarksAndLabel } from "./plain-key";
import { areEqualValues } from "./typed-key";

/** An option as it stands in the file, before its marks are removed. */
export interface RawOption {
  text: string;
  label?: string | undefined;
  /** What was in the box before the text. */
  box?: string | undefined;
  /** What sets it off: a word processor's styles, or its bullet. */
  styles?: string[] | undefined;
}

/** How a key names its option: "Dog", "B", "b", "2", "AC" or "B) Dog". */
export type KeyStyle = "text" | "capital" | "small" | "number" | "joined" | "pair";

/** The styles of a file's keys. A key with two readings has none. */
export type KeyStyles = (KeyStyle | undefined)[];

/** What an answer line, an answer key or a table's cell gives as the right answer. */
export interface StatedAnswer {
  value: string;
  line: number;
  /** Whether "2" is the second option or the option that says 2, if a table's column shows that. */
  prefer?: "place" | "text" | undefined;
  /** It is called only for a key that is in doubt, since it reads all keys of the file. */
  getKeyStyles?: (() => KeyStyles) | undefined;
}

/** Most texts have nothing to normalise, and each is compared many times. */
const normalizeText = (text: string): string =>
  /[^ !#-)+-_a-~]|^ | {2}|[ .]$/.test(text)
    ? text
        .normalize("NFKC")
        .replace(/[*`"“”„«»\uFDD0-\uFDEF]/g, "")
        .replace(/\s+/g, " ")
        .trim()
        .replace(/(.)\.$/, "$1")
    : text;

const foldText = (text: string): string => normalizeText(text).toLowerCase();

const areSame = (one: number[], other: number[]): boolean =>
  one.every((at) => other.includes(at)) && other.every((at) => one.includes(at));

const AND = "and|und|sowie|et|y|и|và|dan|oraz|as well as";
const LIST = new RegExp(`\\s*(?:[,;|&/+،、，]|\\s(?:${AND})\\s)\\s*(?:(?:${AND})\\s)?`, "i");
/** What may part the texts in a key. A fraction is one number. */
const BETWEEN_TEXTS = new RegExp(`(?!\\b/\\d)${LIST.source}|\\s*\\n\\s*`, "gi");
/** What stands around the letters in "Both A and C are correct". */
const AROUND = new RegExp(
  `^(?:(?:both|only|${OPTION}) )+| (?:(?:is|are|ist|sind|est|sont|es|son|both|all) )*(?:${buildVerdictPattern(RIGHT)}|only)$`,
  "giu",
);

const NAME = `(?:(?:${OPTION}|${ANSWER}|la |letra )[\\s_]*)?`;
const LABEL = "[ivx]{2,4}|\\p{L}|\\d\\d?";
const NAMED = new RegExp(`^${NAME}(?=\\S{1,2}$|\\p{L}[.):])`, "iu");
/**
 * A label and the text behind it. The second group is a sign that only a label has behind it, and the
 * third is one that a number may have inside it.
 */
const LABEL_FIRST = new RegExp(
  `^${NAME}[([（]?(${LABEL})(?:(\\.?[)\\]）][.:]?(?:\\s[-–—:]\\s)?|[.:,]\\s|[．：]|\\s(?:[-–—:=→]|[-=]>)\\s|\\s?(?=[(（]))|\\s|([-–—.:、]))\\s*(.+)$`,
  "isu",
);
const LABEL_LAST = new RegExp(`^(.*\\S)\\s[([]${NAME}(\\p{L})\\)?[)\\]]\\.?$`, "isu");
/** What may part "A) 2, C) 4". Before a label, a space is enough. */
const BETWEEN_PAIRS = new RegExp(
  `${BETWEEN_TEXTS.source}|,? e\\s|\\s+(?=\\(?(?:${LABEL})[.)]\\s)`,
  "giu",
);

/** Returns the index of the option that has this label, or stands at this place, or else -1. */
function findByLabel(label: string, options: RawOption[]): number {
  const name = label.normalize("NFKC").toUpperCase();
  const own = options.findIndex((one) => one.label?.toUpperCase() === name);
  if (own >= 0) return own;
  return options.findIndex(
    (one, at) =>
      name === String(at + 1) || (name === toLetter(at) && !/\p{L}/u.test(one.label ?? "")),
  );
}

/**
 * Finds the one option for which a student could have typed an answer: "Sao Paulo". Numbers are left
 * out, since "2, 3" names two options and not "2.3". So is "(b)", which is a label.
 */
function findByTyping(answer: string, options: RawOption[]): number | undefined {
  if (answer.length > LIMITS.optionChars || /^[\d\s.,]+$|^\W*\w\W*$/.test(answer)) return undefined;
  let folded: string | undefined;
  const same = options.flatMap(({ text }, at) =>
    text.length < answer.length * 2 &&
    answer.length < text.length * 2 + 4 &&
    foldAnswer(text) === (folded ??= foldAnswer(answer))
      ? [at]
      : [],
  );
  return same.length === 1 && answer.length > 2 ? same[0] : undefined;
}

/** Returns the index of the option with this text, or -1. The closest spelling wins. */
function findByText(wanted: string, options: RawOption[]): number {
  const exact = options.findIndex(({ text }) => text.trim() === wanted.trim());
  if (exact >= 0) return exact;
  const [plain, texts] = [normalizeText(wanted), options.map(({ text }) => normalizeText(text))];
  if (texts.includes(plain)) return texts.indexOf(plain);
  const small = plain.toLowerCase();
  const loose = texts.flatMap((text, at) => (text.toLowerCase() === small ? [at] : []));
  const truth = options.length === 2 ? [TRUE, FALSE].find((one) => one.test(wanted)) : undefined;
  return (
    (loose.length === 1 ? loose[0] : findByTyping(wanted, options)) ??
    (truth ? texts.findIndex((text) => truth.test(text)) : -1)
  );
}

/** A key such as "C) 4" or "4 (C)": the index that its label names, and its text. */
interface Pair {
  at: number;
  label: string;
  text: string;
  /** More than a space shows that the label is one. */
  isClear: boolean;
}

const removeBrackets = (text: string): string => text.replace(/^[(（](.*)[)）]\.?$/s, "$1");

function parseLabelFirst(value: string, options: RawOption[]): Pair | undefined {
  const [, label = "", sign, inner, text = ""] = LABEL_FIRST.exec(value) ?? [];
  const at = label && !(inner && /\d/.test(label)) ? findByLabel(label, options) : -1;
  return at < 0 ? undefined : { at, label, text, isClear: sign !== undefined };
}

function parseLabelLast(value: string, options: RawOption[]): Pair | undefined {
  const [, text = "", label = ""] = (/[)\]]\.?$/.test(value) && LABEL_LAST.exec(value)) || [];
  const at = label ? findByLabel(label, options) : -1;
  return at < 0 ? undefined : { at, label, text, isClear: true };
}

/** Returns the index of a pair's option if its label and text agree, or else -1. */
function findByPair(pair: Pair | undefined, options: RawOption[]): number {
  if (!pair) return -1;
  const own = options[pair.at]?.text;
  const agrees = (text: string) => options[findByText(text, options)]?.text === own;
  return agrees(pair.text) || agrees(removeBrackets(pair.text)) ? pair.at : -1;
}

/** An item of a list may itself have so many separators: "1, 2 and 3". */
const INNER_SEPARATORS = 4;

/** Finds an option for the whole of a key, or else for each item of it. The longest item wins. */
function matchItems(
  given: string,
  between: RegExp,
  find: (item: string) => number,
): number[] | undefined {
  const whole = find(given);
  if (whole >= 0) return [whole];
  const value = given.replace(/\s{2,}/g, (gap) => (gap.includes("\n") ? "\n" : " "));
  const gaps = Array.from(value.matchAll(between), (gap) => [gap.index, gap.index + gap[0].length]);
  if (gaps.length === 0) return undefined;
  const places: number[] = [];
  for (let first = 0; first <= gaps.length;) {
    let [end, at] = [Math.min(gaps.length, first + INNER_SEPARATORS) + 1, -1];
    while (at < 0 && end > first) at = find(value.slice(gaps[first - 1]?.[1], gaps[--end]?.[0]));
    if (at < 0 || places.push(at) > LIMITS.accepted) return undefined;
    first = end + 1;
  }
  return places;
}

const removeEmphasis = (value: string): string =>
  removeBold(value)
    .replace(/[\uFDD0\uFDD1]/g, "")
    .replace(/[^\S\n]{2,}/g, " ")
    .replace(/^([*_]{1,2})(.+?)\1(?=\.?$|\s)/s, "$2")
    .trim();

/** Returns the indexes of the options whose text an answer repeats: "Dog", "Cat (A) and Dog (B)". */
export const matchByText = (value: string, options: RawOption[]): number[] | undefined =>
  matchItems(value, BETWEEN_TEXTS, (item) => {
    const at = findByText(item, options);
    return at >= 0 ? at : findByPair(parseLabelLast(removeEmphasis(item), options), options);
  });

const hasNumbers = (options: RawOption[]): boolean =>
  options.some(({ text }) => /^\W?\d/.test(text));

/** Returns the indexes of the options in a key that has only labels, all of one sort: "1, 3". */
function matchBareLabels(value: string, options: RawOption[]): number[] | undefined {
  const text = normalizeText(value)
    .replace(NAMED, "")
    .replace(/\.0+$|。$/, "")
    .replace(/^\[([^[]*)\]$/, "$1");
  // Among numbers, "1/2" and "1.5" are numbers too.
  if (/\d[./]\d/.test(text) && hasNumbers(options)) return undefined;
  const items = /^[A-H]{2,6}$/.test(text) ? Array.from(text) : text.split(LIST);
  // "A C" and "a) c)" are lists, but "A) C" and "C A and B" are a label and a text.
  const pair = items.length > 1 ? / / : /[.):] \S*[^)]$|^[^\s)]+ \(/;
  if (items.some((item) => pair.test(item))) return undefined;
  const labels = items
    .flatMap((item) => item.split(/[\s.]+/))
    .map((label) => label.replace(/^\(|[):]$/g, ""))
    .filter(Boolean);
  if (new Set(labels.map((label) => /\d/.test(label))).size !== 1) return undefined;
  const some = labels.map((label) => findByLabel(label, options));
  return some.includes(-1) ? undefined : some;
}

/**
 * Returns the indexes of the options that an answer names by letter or number: "B", "1, 3". Each may
 * have its option's text behind it: "A) 2, C) 4".
 */
export function matchByLabel(value: string, options: RawOption[]): number[] | undefined {
  const matchPairs = () =>
    matchItems(removeEmphasis(value), BETWEEN_PAIRS, (item) =>
      findByPair(parseLabelFirst(item, options), options),
    );
  // "A, B" is a list even if the first option says "B", but "A) (b)" is none.
  return /^\S+[.):] /.test(value)
    ? (matchPairs() ?? matchBareLabels(value, options))
    : (matchBareLabels(value, options) ?? matchPairs());
}

/** Removes what a key says to the marker, "B [1 mark]", unless it names an option just so. */
export function trimKey(value: string, options: RawOption[]): string {
  const trimmed = removeMarksAndLabel(value);
  return trimmed === value || readName(value, options) ? value : trimmed;
}

/** The options that a key, or its beginning, names in either way. */
interface Readings {
  /** The part of the key that names them. */
  name: string;
  text: number[] | undefined;
  label: number[] | undefined;
}

function readName(name: string, options: RawOption[]): Readings | undefined {
  const [text, label] = [matchByText(name, options), matchByLabel(name, options)];
  return (text ?? label) ? { name, text, label } : undefined;
}

/** Reads a key that names options and says nothing else. */
function readWholeKey(value: string, options: RawOption[]): Readings | undefined {
  const whole = readName(value, options);
  if (whole) return whole;
  const plain = normalizeText(value);
  const bare = plain
    .replace(AROUND, "")
    // Between capitals, "e" is the "and" of Portuguese and Italian, and no option's letter.
    .replace(/\b([A-H]\)?) e (?=\(?[A-H]\b)/g, "$1, ");
  return bare === plain ? undefined : readName(bare, options);
}

/** Returns the indexes of the options that an answer lists, if it says nothing else. */
export function matchByList(value: string, options: RawOption[]): number[] | undefined {
  const readings = readWholeKey(value, options);
  return readings?.label ?? readings?.text;
}

const REASON = /\s(?:[-–—(]|because |since |weil |parce |porque )|[.,;] /g;

/** Lists the beginnings of a text that a reason may follow, the longest first. */
const listBeginnings = (text: string): string[] =>
  Array.from(text.slice(0, LIMITS.optionChars).matchAll(REASON), ({ index }) =>
    text.slice(0, index),
  )
    .slice(0, 4)
    .sort((a, b) => b.length - a.length);

/** Finds the option whose text a longer text begins with: "Dog, since it barks". */
function findByBeginning(text: string, options: RawOption[]): [number, string] | undefined {
  for (const name of listBeginnings(text)) {
    const at = findByText(name, options);
    if (at >= 0) return [at, name];
  }
  return undefined;
}

/** Whether a text has the words of another, in their order: "Paris, France" has "Paris". */
function hasWords(text: string, part: string): boolean {
  const [all = "", some = ""] = [text, part].map(
    (one) => ` ${foldText(one).replace(/[,;:.](?= )|[()]/g, "")} `,
  );
  return all.includes(some);
}

const NUMBER = /^[-−]?\d[\d.,/]*$/;

const VERDICT = new RegExp(`^(?:is |ist |est |es )?${buildVerdictPattern(RIGHT)}!?$`, "iu");

/** Whether a text is just a number or a name, and not that of an option: "5" and "4", "Wolf" and "Dog". */
function isOtherValue(given: string, option: string): boolean {
  const [text = "", own = ""] = [given, option].map((one) => {
    const folded = foldText(convertToPlainKey(one) ?? one);
    return String(readNumberWord(folded) ?? folded);
  });
  if (NUMBER.test(text))
    return (
      /^\W?\d/.test(own) &&
      !hasWords(own.replace(/(\d)(?=[^\d.,/])/g, "$1 "), text) &&
      !areEqualValues(own, text)
    );
  if (
    !/^\p{L}{3,15}(?: \p{Lu}\p{L}{1,15})?$/u.test(given) ||
    VERDICT.test(text) ||
    /\p{Lo}/u.test(text)
  )
    return false;
  const initials = own.replace(/(\p{L})\p{L}*\P{L}*/gu, "$1");
  return !text
    .split(" ")
    .some((word) => own.includes(word.slice(0, 3)) || initials.includes(word.slice(0, 2)));
}

/**
 * Whether the text beside a label is that of another option, a part of just another one, or another
 * value than its option has. Any other text is a reason, or the option in other words.
 */
function isContradiction({ at, text: given }: Pair, options: RawOption[]): boolean {
  const [own, text] = [options[at]?.text ?? "", removeBrackets(given)];
  const named = matchByText(given, options) ?? matchByText(text, options);
  if (named) return named.some((other) => options[other]?.text !== own);
  if (hasWords(own, text) || hasWords(text, own)) return false;
  const [begun] = findByBeginning(text, options) ?? [];
  if (begun !== undefined) return options[begun]?.text !== own;
  // Brackets may also hold a remark: "B (easy)".
  return (
    options.some((other) => hasWords(other.text, text)) ||
    isOtherValue(NUMBER.test(text) ? text : given, own)
  );
}

/** The readings of a key's beginning, with what follows. `against` is a text that contradicts them. */
type Beginning = Readings & { rest: string; against?: string | undefined };

/** Reads the beginning of a key that goes on: "B. Dogs bark.", "Dog – it barks", "C) 3". */
function readBeginning(given: string, options: RawOption[]): Beginning | undefined {
  const value = removeEmphasis(given);
  const [at = -1, name = ""] = findByBeginning(value, options) ?? [];
  const text = at < 0 ? undefined : [at];
  const last = parseLabelLast(value, options);
  const pair = last && matchByText(last.text, options) ? last : parseLabelFirst(value, options);
  // "A. Lincoln, who was …" begins with an option's text, and with no label.
  if (!pair?.isClear || (text && pair !== last && name.length > pair.label.length))
    return text && { name, text, label: undefined, rest: value.slice(name.length) };
  const [own, behind] = [normalizeText(options[pair.at]?.text ?? ""), normalizeText(pair.text)];
  const isRepeated = behind.toLowerCase().startsWith(own.toLowerCase());
  return {
    name: pair.label,
    text: isRepeated || pair === last ? undefined : matchByText(pair.label, options),
    label: [pair.at],
    rest: isRepeated ? behind.slice(own.length) : value.slice(value.lastIndexOf(pair.text) - 2),
    against: isContradiction(pair, options) ? removeBrackets(pair.text) : undefined,
  };
}

/** In a longer sentence, these letters are words. */
const ARTICLES =
  /(?:(?:[-–—.:)] |\()A|[^,] [aeав]) (?!(?:is|and|too|also)\b)(?=\p{L}{2})|\p{L}['’]\p{L}|\b(?:e\.g|i\.e)\./gu;
/** Behind a capital, they are in a short one too: "B) Ivy is a vine". */
const SMALL_ARTICLES = /(.[^,]) [aeав] (?=\p{L}{3})/gu;
/** Letters with an unknown word between them, which may also mean "or", "to" or "not". */
const LETTERS = /^[A-H](?:(?:, ?[A-H])+,?)?(?: ?[\p{Ll}\p{Lo}]{1,6} ?|, ?)[A-H]\b/u;

function removeArticles(sentence: string, isLong: boolean): string {
  if (isLong) return sentence.replace(ARTICLES, " ~");
  return /^[A-H~]/.test(sentence) ? sentence.replace(SMALL_ARTICLES, "$1 ~") : sentence;
}

/**
 * Finds the options that a sentence seems to name: by letter or number, or by their text within a
 * list.
 */
function findMentionedOptions(sentence: string, options: RawOption[]): number[] {
  const long = sentence.split(" ").length > 7;
  const words: string[] =
    removeArticles(sentence, long).match(/[\p{Lu}\p{Ll}\p{M}\d]+|(?!و)\p{sc=Arabic}+/gu) ?? [];
  const names = words.filter((word) =>
    (/^\(?\d/.test(sentence) ? /^(\d\d?|[A-H])$/ : /^(\p{L}|[A-H]+)$/u).test(word),
  );
  const items = (long ? sentence : sentence.replace(/(\D)\s(?=\S+\)$)/, "$1,"))
    .toLowerCase()
    .split(long ? LIST : /[,;()]/)
    .slice(1)
    .map((item) => item.trim());
  // A reason may begin with a number that is another option: "(2 pairs)".
  const isListed = (text: string) =>
    items.some((item) => item === text || (!NUMBER.test(text) && item.startsWith(`${text} `)));
  return [...new Set(names)]
    .flatMap((name) => matchBareLabels(name, options) ?? [])
    .concat(options.flatMap(({ text }, at) => (isListed(foldText(text)) ? [at] : [])));
}

function findLabelStyle(name: string): KeyStyle {
  if (/^[A-H]{2,6}$/.test(name)) return "joined";
  const [, label = ""] = /(?:^|[^\p{L}\d])(\p{L}(?!\p{Ll})|\d)/u.exec(name) ?? [];
  return /\d/.test(label) ? "number" : /\p{Ll}/u.test(label) ? "small" : "capital";
}

/** Returns the style of a key that has just one reading. "True" fits files of any style. */
export function findKeyStyle(value: string, options: RawOption[]): KeyStyle | undefined {
  const { name, text, label } = readWholeKey(value, options) ?? readBeginning(value, options) ?? {};
  if (name === undefined || (text && label) || TRUE.test(name) || FALSE.test(name))
    return undefined;
  // Who writes "2) 7" may shorten it to either half.
  if (text) return findByPair(parseLabelLast(name, options), options) < 0 ? "text" : "pair";
  const isPair = value.length > 2 && label?.some((at) => hasWords(value, options[at]?.text ?? ""));
  return isPair ? "pair" : findLabelStyle(name);
}

/** Returns the options of the reading that fits the file, and whether that leaves no doubt. */
function chooseReading(
  { name, text, label }: Readings,
  { prefer, getKeyStyles }: StatedAnswer,
  options: RawOption[],
): [places: number[], isSure: boolean] {
  if (!label) return [text ?? [], true];
  if (text && areSame(text, label)) return [label, true];
  if (prefer) return [(prefer === "text" && text) || label, true];
  const style = findLabelStyle(name);
  const isLettered = options.every((one) => /\p{L}/u.test(one.label ?? ""));
  const isPlace = style === "number" && !options.some((one) => /\d/.test(one.label ?? ""));
  if (!text && !(isPlace && hasNumbers(options))) return [label, true];
  const styles = getKeyStyles?.() ?? [];
  const seen = new Set(styles.filter(Boolean));
  // In a file of texts or letters, "3" among numbers may be a result that no option has.
  if (!text) return [label, seen.size < 2];
  const isExactLabel = options.some((one) => one.label === normalizeText(name));
  if (seen.size === 1 && seen.has("text")) return [text, !isExactLabel];
  // Even in a file of letters, "A and B" may be the option that says so. "AB" is that option, unless
  // other keys join letters.
  if (label.length > text.length) return [text, style === "joined" && !seen.has(style)];
  if (seen.has(style) && !seen.has("text")) return [label, true];
  // Options with letters are not counted, unless all of several keys may count them.
  if (isPlace && isLettered)
    return [text, !seen.has(style) && (seen.size > 0 || styles.length < 2)];
  return [isExactLabel ? label : text, false];
}

/**
 * Returns the indexes of the options that an answer names, in whatever way. A doubt goes to
 * `notes`. Of two readings, one that agrees with the `known` right options is taken.
 */
export function resolveAnswer(
  answer: StatedAnswer,
  options: RawOption[],
  notes: Note[] = [],
  known: number[] = [],
): number[] | undefined {
  const { value, line } = answer;
  // The usual case, quickly: a letter, and no option that is one.
  const own = /^[a-h]$/i.test(value) ? findByLabel(value, options) : -1;
  if (own >= 0 && !options.some(({ text }) => /^\P{L}*\p{L}\P{L}*$/u.test(text))) return [own];
  const choose = (readings: Readings): [number[], boolean] =>
    [readings.label, readings.text].some((some) => some && areSame(some, known))
      ? [known, true]
      : chooseReading(readings, answer, options);
  const flag = (places: number[], isSure = false): number[] => {
    if (!isSure) notes.push(createNote("twoReadings", line, value));
    return places;
  };
  const whole = readWholeKey(value, options);
  if (whole) return flag(...choose(whole));
  const letters = LETTERS.exec(normalizeText(value))?.[0];
  const listed = letters ? findMentionedOptions(letters, options) : [];
  if (listed.length > 0) return flag(listed);
  const beginning = readBeginning(value, options);
  if (!beginning) return undefined;
  const { name, label, rest, against } = beginning;
  const [places, isSure] = choose(beginning);
  if (against !== undefined && label && areSame(places, label)) {
    notes.push(createNote("signsDisagree", line, options[label[0] ?? 0]?.text ?? "", against));
    return label;
  }
  // The name is left out, since "4" as a text is no mention of the fourth option.
  const start = places === beginning.text ? "~" : name;
  const mentioned = findMentionedOptions(normalizeText(start + rest), options);
  return flag(places, isSure && mentioned.every((at) => places.includes(at)));
}
