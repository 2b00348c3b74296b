/**
 * Finds the spellings in a key that students type, such as "car / automobile" or "Paris (the capital
 * since 987)".
 *
 * The key as written always counts. A part of it counts too if the key is clearly a list of
 * alternatives, or an answer with a remark. Where only one sign says so, the key is `doubtful`.
 */

import { listEndingForms, mayHaveEnding } from "./endings";
import { isFormula, listClosedForms } from "./formulas";
import { readNumberWord } from "./keywords";
import { parseNumberAnswer } from "./numbers";
import { writeAsDecimals } from "./plain-entries";
import { convertToPlainKey, removeMarksAndLabel } from "./plain-key";

export interface TypedKey {
  /** The whole key, as a student would type it. */
  written: string;
  /** The answers that it gives. */
  spellings: string[];
  /** What else counts, but is not shown to students. */
  variants: string[];
  /** It goes on with a reason, which is worth showing after the reveal. */
  explained?: boolean;
  doubtful?: boolean;
}

/** No key that students type is as long, even with its reason. */
const KEY_CHARS = 1_000;

const OR = "or|oder|bzw\\.|ou|o|или|أو|veya|atau|hoặc|lub";
const BAR = / \| (?![^()]*\))/;
const SLASH = /(?: \/ |／)(?![^()]*\))/;
const OR_WORD = new RegExp(`(?:,? (?:${OR}) |或者?)(?![^()（）]*[)）])`, "i");
const ALSO = new RegExp(
  `^(?:(?:also |auch )?(?:accept(?:ed|able)?|allow)|also|auch|aussi|también|${OR}|a\\.?k\\.?a\\.?):? (.+)|^(?:或者?|也可)(.+)|^(.+) (?:is )?(?:also )?(?:accepted|acceptable)$`,
  "i",
);
const QUOTED =
  /^(?:["“„«「] ?([^"“”„«»「」]+?) ?["”“»」]|['‘]([^'‘’]{2,})['’]|\[(\p{L}{3}[\p{L} ]*)\])[.。]?$/u;

const listWords = (text: string): string[] => text.toLowerCase().match(/[\p{L}\p{M}\d]+/gu) ?? [];

/** Whether words are written as a sentence is, and not as a name or a term: "It melts". */
const isSentence = (text: string): boolean =>
  /^\p{Lu}[\p{Ll}'’]*(?: [\p{Ll}'’]+)+$|^(?:It|They|He|She|We|Because) /u.test(text);

/**
 * Removes quotes, and the full stop behind a name, a term or a quantity: "“Hamlet”", "New York.",
 * "5 kg.". That of a sentence or an abbreviation stays: "It melts.", "D.C.".
 */
function removePunctuation(text: string): string {
  const bare = text.replace(/[.。]$/, "");
  return (
    QUOTED.exec(text)?.slice(1).find(Boolean) ??
    (isSentence(bare) || /\D\.|\.\D|\.$/.test(bare) ? text : bare)
  );
}

/** Whether two words differ only as spellings do: "colour", "color". */
function areSpellings(one: string, other: string): boolean {
  const [a, b] = [one.toLowerCase(), other.toLowerCase()];
  let [start, end] = [0, 0];
  while (start < a.length && a[start] === b[start]) start++;
  while (start + end < a.length && a[a.length - 1 - end] === b[b.length - 1 - end]) end++;
  return /^\p{L}{8,}$/u.test(a + b) && start > 1 && start + end >= Math.max(a.length, b.length) - 2;
}

/** Whether capitals abbreviate a longer name: "DNA" for "deoxyribonucleic acid". */
function isAbbreviation(short: string, name: string): boolean {
  if (!/^(?:\p{Lu}[.\p{N}]?){2,6}$/u.test(short) || /^[IVX]+$/.test(short)) return false;
  const [letters, long] = [short.toLowerCase().match(/\p{L}/gu) ?? [], name.toLowerCase()];
  let at = -1;
  return (
    long.length > short.length * 2 &&
    long.startsWith(letters[0] ?? "") &&
    letters.every((letter) => (at = long.indexOf(letter, at + 1)) >= 0)
  );
}

/** Whether a name ends another one: "Everest", "Mount Everest". "Not to be" is the opposite. */
const isShortName = (short: string, name: string): boolean =>
  name.toLowerCase().endsWith(` ${short.toLowerCase()}`) &&
  !/^(?:not?|non|nicht|kein\w*|ne|pas|не) /i.test(name);

/** Whether two texts are visibly names for one thing: "7" and "seven". */
const areSynonyms = (one: string, other: string): boolean =>
  [
    [one, other],
    [other, one],
  ].some(
    ([a = "", b = ""]) =>
      String(readNumberWord(a)) === b ||
      areSpellings(a, b) ||
      isAbbreviation(a, b) ||
      isShortName(a, b),
  );

/** Whether two texts are one value in two forms: "6/8" and "3/4", or "50%" and "0.5". */
export function areEqualValues(one: string, other: string): boolean {
  const [a, b] = [one, other].map((text) => {
    const { key, unit } = parseNumberAnswer(text) ?? {};
    const value = Number(key && writeAsDecimals(key)) / (unit === "%" ? 100 : 1);
    return Number.isNaN(value) ? undefined : value.toPrecision(12) + (unit === "%" ? "" : unit);
  });
  return a !== undefined && a === b;
}

/** Whether a question asks for any one of several answers: "Name one noble gas." */
const asksForOne = (question: string): boolean =>
  /\b(?:(?:name|give|state|list|identify|suggest) (?:one|an?|any one)|an example|one of|nennen?(?: sie)? ein\w*|(?:cite|nomme|donne)z? une?|(?:nombra|menciona|cita) una?)\b/i.test(
    question,
  );

/** Whether a question may want all parts of its key: "Name the two …", "What is the formula …". */
const mayAskForAll = (question: string): boolean =>
  /\b(?:two|three|both|zwei|drei|beiden?|deux|trois|dos|tres|formula|formel|formule|fórmula|equation|units?|einheit|ratio|calculated?|defined|forms)\b/i.test(
    question,
  );

/** Whether a slash between two terms divides them: "m / s", "3 / 4", "v = distance / time". */
const isQuotient = (parts: string[]): boolean =>
  parts.some((part) => /[=+*^²³]/.test(part)) ||
  parts.every((part) => /^\(?-?[\d.,]+\)?$/.test(part)) ||
  parts.some((part) => /(?:^|[\d ])(?:[a-zπ]|[kcm][gml]|mol|min)$/i.test(part));

/** Whether two words rhyme, as in a set phrase: "fight", "flight". */
const isRhyme = ([one = "", other = "", more]: string[]): boolean =>
  !more && /^\p{L}{8,14}$/u.test(one + other) && one.slice(-3) === other.slice(-3);

/** Whether slashes without spaces join whole words: "colour/color", but not "Lehrer/in". */
const isJoinedBySlashes = (text: string): boolean =>
  /^[\p{L}\p{M}\d ]+(?:\/[\p{L}\p{M}\d ]+)+$/u.test(text) && listEndingForms(text).length === 0;

/** Splits a key at its slashes or at "or". `key` is told of a doubt. */
function splitAlternatives(text: string, question: string, key: TypedKey): string[] {
  const slashed = text.split(SLASH);
  // The "O" of "C + O → CO" is no Spanish "or".
  const worded = isFormula(text) ? [text] : text.replace(/^either /i, "").split(OR_WORD);
  const joined = isJoinedBySlashes(text) ? text.split("/") : [];
  const parts = [slashed, worded, joined].find((some) => some.length > 1)?.map(removePunctuation);
  if (!parts) return [text];
  const [first = "", ...others] = parts;
  if (others.every((other) => areSynonyms(first, other))) return parts;
  if (worded.length > 1 && slashed.length === 1) {
    if (others.every((other) => areEqualValues(first, other))) return parts;
    const sure = asksForOne(question) || /^either /i.test(text) || /\p{Ll}.* OR /u.test(text);
    key.doubtful ||= !sure;
    return !sure && isRhyme(parts) ? [text] : parts;
  }
  const capitals = !/\p{Ll}|\p{Lo}/u.test(text);
  if (isQuotient(parts) || (capitals && slashed.length === 1)) return [text];
  // Without spaces, a slash also joins the halves of one term: "input/output".
  key.doubtful ||=
    !asksForOne(question) && (slashed.length === 1 || capitals || mayAskForAll(question));
  return parts;
}

/** Whether brackets hold a part of a name or a term: "iron (II)", "NaCl (aq)", "2 (x + 1)". */
const isPartOfTerm = (head: string, inside: string): boolean =>
  /^(?:[IVX]+|aq|\p{sc=Latin}|\d?[-+])$/u.test(inside) ||
  /[-+*/=×·^]$|(?:^|\s)(?:sin|cos|tan|log|ln)$/.test(head) ||
  (!/\p{L}{3}/u.test(head + inside) && /\p{L}/u.test(inside) && /[-+−,]/.test(inside));

/** Whether words read as a remark, and not as a name: "since 987", "it has no nucleus". */
const isRemark = (text: string): boolean =>
  listWords(text).length > 2 ||
  /\d ?[-+−×x*÷/:=] ?\d|\p{sc=Han}{7}/u.test(text) ||
  /^(?:since|because|as|not|see|in|from|it|page|p\.|approx|about|rounded|weil|da|seit|nicht|siehe|car|depuis|pas|voir|porque|desde|no)(?![\p{L}])/iu.test(
    text,
  );

/** Whether the last bracket of a key holds an ending: "italien (ne)". */
const endsWithEnding = (text: string): boolean =>
  listEndingForms(text).some((form) => !form.includes("("));

/** Returns the spellings in "Paris (since 987)" or "car (or automobile)". */
function readBrackets(text: string, key: TypedKey): string[] {
  const [, head = "", round, wide] =
    /^(.*?\S)(?: [([]([^()[\]]+)[)\]]| ?（([^（）]+)）)[.。]?$/.exec(text) ?? [];
  const inside = (round ?? wide)?.trim();
  if (!inside || isPartOfTerm(head, inside) || endsWithEnding(text)) return [text];
  const [, ...named] = ALSO.exec(inside) ?? [];
  const other = named.find(Boolean) ?? (areSynonyms(head, inside) ? inside : "");
  const others = other.split(OR_WORD).flatMap((one) => one.split(/, | \/ /));
  key.variants.push(text);
  if (other && !others.some(isRemark)) return [head, ...others];
  if (isRemark(inside)) key.explained = true;
  else key.doubtful = true;
  return [head];
}

/** Lists the two readings of a part that may be left out: "(the) Sun", "electron(s)". */
function listOptionalForms(text: string): string[] {
  const optional =
    /(^| )\((?!aq\))(\p{Ll}{2}[\p{Ll} ]*|an?|\p{Lu}\p{Ll}{2,})\)(?= \p{L})|(\p{Ll}{4})\((e?s|en?)\)$/u;
  return optional.test(text)
    ? [text.replace(optional, "$3").trim(), text.replace(optional, "$1$2$3$4")]
    : [];
}

/** Whether a key has a dash for each of several items: "oak - tree, rose - shrub". */
const isListOfPairs = (text: string): boolean =>
  text.replace(/\([^()]*\)/g, "").split(/ [-–—] |—/).length > 2;

/** Removes the reason behind a dash: "Paris – it is the seat of the government". */
function removeReason(text: string, key: TypedKey): string {
  const [, head = "", rest = ""] = /^(.*?\S)(?: [-–—] |—)(?![^()]*\))(\p{L}.*)$/u.exec(text) ?? [];
  if (!/\p{L}{3}/u.test(rest)) return text;
  // "Austria – Hungary" is one name, and "income – cost of sales" a difference.
  if (!isRemark(rest) || isListOfPairs(text) || head.includes("=")) {
    key.doubtful ||= !head.includes("=");
    return text;
  }
  key.explained = true;
  return removeMarksAndLabel(head);
}

/** Lists what else a student may type for "x = 5", "$5" or "√2", if the question leaves it open. */
function listBareForms(text: string, question: string): string[] {
  const [, name, value] =
    /^(?:(\p{L})\s?=|[\p{Sc}≈~]|[Aa]bout|[Aa]pprox\.?|[Aa]pproximately|ca\.|etwa|environ)\s?(-?\d[\d.,/]*)$/u.exec(
      text,
    ) ?? [];
  if (value && (!name || new RegExp(`(?:^|\\P{L})${name}(?!\\p{L})`, "u").test(question)))
    return [value];
  return /[√π]/.test(text)
    ? [text.replace(/√(?:\(([^()]*)\)|(\w+))/g, "sqrt($1$2)").replaceAll("π", "pi")]
    : [];
}

/** Lets both forms of "cansado/a" count. An unknown ending or a further slash is a doubt. */
function addEndingForms(text: string, key: TypedKey): void {
  const forms = listEndingForms(text);
  key.variants.push(...forms);
  if (forms[0]?.includes("/") || mayHaveEnding(forms[0] ?? text)) key.doubtful = true;
}

const restoreSpaces = (text: string): string => text.replaceAll("\u00A0", " ");

/** Whether a key is one answer, with at most quotes or a full stop: "5 kg." */
export const isWhole = ({ written, spellings }: TypedKey): boolean =>
  spellings.length === 1 && removePunctuation(written) === spellings[0];

/** Reads a key. Returns undefined if it has several lines, or a formula that nobody can type. */
export function parseTypedKey(given: string, question: string): TypedKey | undefined {
  if (given.length > KEY_CHARS || given.trim().includes("\n")) return undefined;
  const source = removeMarksAndLabel(given);
  const text = convertToPlainKey(source);
  if (text === undefined) return undefined;
  const key: TypedKey = { written: restoreSpaces(text), spellings: [], variants: [] };
  const isVerbatim =
    /^(?:`[^`]+`|\$[^$]+\$)$/.test(source) ||
    QUOTED.test(text) ||
    parseNumberAnswer(text)?.key.includes("±");
  const parts = isVerbatim
    ? [text]
    : text
        .split(BAR)
        .flatMap((part) => splitAlternatives(removeReason(part, key), question, key))
        .flatMap((part) => readBrackets(part, key));
  key.spellings = parts.map((part) =>
    restoreSpaces(source.startsWith("`") && isVerbatim ? part : removePunctuation(part)),
  );
  // What fills a blank is no sentence, whatever follows it.
  if (question.includes("___") && !isVerbatim)
    key.spellings = key.spellings.map((one) => one.replace(/^([^.]+)\.$/, "$1"));
  if (!isVerbatim) {
    key.variants.push(...parts.flatMap(listOptionalForms));
    for (const one of key.spellings) addEndingForms(one, key);
  }
  key.variants.push(...key.spellings.flatMap(listClosedForms));
  key.variants.push(...key.spellings.flatMap((one) => listBareForms(one, question)));
  if (/^\$[^$]+\$$/.test(source)) key.variants.push(source.slice(1, -1), source);
  key.variants = key.variants.map(restoreSpaces);
  return key;
}
