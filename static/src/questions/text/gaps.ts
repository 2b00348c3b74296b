/** Reads sentences whose answer stands in the place of their blank: "Bees carry [pollen]." */

import { foldAnswer } from "../../answers/fold";
import { hasCommand } from "../answers/keywords";
import { removeMarksAndLabel } from "../answers/plain-key";
import { setAnswer } from "../answers/without-options";
import { GAPS, readCloze } from "../banks/cloze";
import { createNote, type FoundQuestion } from "../model";
import type { Line, Token } from "./tokens";

const BLANK = "___";

/** Blanks out code and formulas, whose brackets and stars are their own. The length stays. */
const maskCode = (text: string): string =>
  text.replace(/```[^]*?```|`[^`\n]+`|\$[^$\n]+\$/g, (code) => "`".repeat(code.length));

const isNumbered = ({ text }: Line): boolean => /^\d+[.)] /.test(text);

/** Writes "[*]" as a blank if it stands within numbered sentences, where it cannot be a tick. */
export function convertStarredBlanks(lines: Line[]): Line[] {
  const within = lines.filter((one) => isNumbered(one) && /\p{L} \[\*\] \p{L}/u.test(one.text));
  if (within.length < 2) return lines;
  return lines.map((one) =>
    isNumbered(one) ? { ...one, text: one.text.replaceAll("[*]", BLANK) } : one,
  );
}

/** What a question is worth: "(2 marks)", "[1]". */
const MARKS = "[([]\\d[^()[\\]\\n]{0,12}[)\\]]";
export const ONLY_MARKS = new RegExp(`^ *${MARKS} *(?:\\n|$)`);
const LINE_BEHIND = new RegExp(
  `([.?!؟？！。]["”»)*]{0,3}(?: ${MARKS})?)\\s*___[_\\s]*?(?=(?: ?${MARKS})?$(?!\\s*_[_ ]*$))`,
  "gm",
);

/**
 * Removes a line to write on from behind a whole sentence, where it is no blank: "Why? ______". Options
 * may be the next sentence, so above them it stays unless it follows a question mark.
 */
export function removeWritingLines(text: string, hasOptions: boolean): string {
  if (!text.includes("___")) return text;
  return text.replace(LINE_BEHIND, (whole, end: string, at: number) => {
    // A label, an abbreviation or dots end no sentence: "b.", "Mr.", "2, 4, ...".
    const isOpen = /(?:(?:^|\n)\w*|\s\p{Lu}\p{Ll}{0,2}|\.)$/u.test(text.slice(0, at).slice(-40));
    return (hasOptions ? /^[?؟？]/.test(end) : !end.startsWith(".") || !isOpen) ? end : whole;
  });
}

/** Writes GIFT's gap "{=water =H2O}" as that of a cloze question. */
const convertGiftGaps = (text: string): string =>
  text.replace(
    /\{ ?([=~][^{}]+)\}/g,
    (_, inside: string) =>
      `{1:${inside.includes("~") ? "MC" : "SA"}:${inside.trim().replace(/ +=/g, "~=").replace(/ +~/g, "~")}}`,
  );

/**
 * Gives a question the answers in a gap of Moodle's, "{1:SHORTANSWER:=water}". Returns its text with
 * a blank instead.
 */
export function takeMoodleGap(question: FoundQuestion, text: string): string {
  if (convertGiftGaps(maskCode(text)).search(GAPS) < 0) return text;
  const cloze = convertGiftGaps(text);
  readCloze(question, cloze);
  return cloze.replace(GAPS, BLANK);
}

/** A way to set the answer off in a sentence. */
interface GapStyle {
  /** Its first group is the answer. */
  pattern: RegExp;
  /** Whether it is a format's sign, or mostly a gap, or also used for stress, or for any remark. */
  use: "sign" | "gap" | "stress" | "remark";
}

const GAP_STYLES: GapStyle[] = [
  { pattern: /\{\{c\d+::([^{}\n]+)\}\}/g, use: "sign" },
  { pattern: /\[\[([^[\]\n]+)\]\]/g, use: "gap" },
  { pattern: /\{\{([^{}\n]+)\}\}/g, use: "gap" },
  { pattern: /[[【]([^[\]【】\n]+)[\]】]/g, use: "gap" },
  { pattern: /\{([^{}\n]+)\}/g, use: "gap" },
  { pattern: /_{1,9}([^_\s](?:[^_\n]{0,60}[^_\s])?)_{1,9}/g, use: "stress" },
  { pattern: /\*\*([^*\n]+)\*\*/g, use: "stress" },
  { pattern: /\\?\*([^*\\\n]+)\\?\*/g, use: "stress" },
  { pattern: /[(（]([^()（）\n]+)[)）]/g, use: "remark" },
];

const INSTRUCTION =
  /fill (?:in|the)|blanks|\bgap.?fill|cloze|missing words?|complete the (?:sentence|text|following)|lücke|ergänze|à trous|compl[ée]te[zr]|completa|rellena|пропуск|填空|أكمل|املأ/i;

/** Whether a line says that gaps follow: "Fill in the blanks." */
const isInstruction = ({ raw }: Token): boolean => raw.length < 120 && INSTRUCTION.test(raw);

/** Whether a text is one short sentence, as one with a gap is. */
const isOneSentence = (text: string): boolean =>
  text.length < 200 && !/\n|[.!] \p{Lu}|:\/\//u.test(text) && /[.。]$/.test(text);

/** Whether a text sets a task, and so is no sentence with a gap: "Explain [briefly] why …". */
const isTask = (text: string): boolean =>
  /[?؟？]|_{3,}(?![\p{L}\p{N}_])(?:\s|\p{P}|$)/u.test(
    text.replace(/_+[^_\s][^_\n]{0,60}[^_\s]_+/g, ""),
  ) || hasCommand(text);

/** Whether bracketed words are about the question: "[2 marks]", "[Figure 1]", "[blank]", "[0, 1]". */
const isAside = (inside: string): boolean =>
  inside.length > 60 ||
  !/[\p{L}\p{N}]/u.test(inside) ||
  /^[-\d\s.]+[,;] [-\d\s.,;]+$|^(?:sic|blank ?\d*|gap ?\d*|answer|name|\w+[-+]|(?:fig(?:ure|\.)?|table|image|picture|page|p\.|see|hint|abb\.)(?: .*)?)$/iu.test(
    inside,
  ) ||
  removeMarksAndLabel(`x(${inside})`) === "x";

/** Whether brackets may be mathematics: the segment "[AB]", the set "{a, b}" or "{x | x > 0}". */
const isNotation = ([whole]: RegExpExecArray): boolean =>
  /^[[{(](?:(?:[A-Z]['′’₀-₉]?){2}.$|-?\w(?: ?[,;] ?-?\w)+.$|\w ?[|:∈])/.test(whole);

/** Finds what one style sets off within a sentence, and not behind it or in a name. */
function findMarkedParts(text: string, { pattern }: GapStyle): RegExpExecArray[] {
  const masked = maskCode(text);
  return [...masked.matchAll(pattern)].filter(({ 0: whole, 1: inside = "", index }) => {
    const [before, after] = [masked.slice(0, index), masked.slice(index + whole.length)];
    const isAttached = /[\w\])\\]$/.test(before.slice(-1)) || /^[\w[(]/.test(after);
    const isOutside =
      (/[.!。:]\s*$|^$/.test(before.slice(-3)) && !/^\s*[\p{Ll}\p{Lo}]/u.test(after)) ||
      (/^\d\d?$/.test(inside) && after === "");
    return !isAttached && !isOutside && !isAside(inside);
  });
}

/** Finds the gaps of one style. One letter may be a label or a variable: "[a]". */
const findGaps = (text: string, style: GapStyle): RegExpExecArray[] =>
  findMarkedParts(text, style).filter(([, inside = ""]) => !/^\p{sc=Latin}$/u.test(inside));

/** Replaces gaps with blanks, and returns their answers. */
function blankGaps(question: FoundQuestion, gaps: RegExpExecArray[]): string[] {
  const text = question.question;
  question.question = gaps.reduceRight(
    (rest, { 0: whole, index }) => rest.slice(0, index) + BLANK + rest.slice(index + whole.length),
    text,
  );
  return gaps.map(({ 0: whole, 1: inside = "", index }) => {
    const from = index + whole.lastIndexOf(inside);
    return text.slice(from, from + inside.length).replace(/ ?\| ?/g, " | ");
  });
}

/** Blanks a gap that repeats the question's answer line: "Bees carry [pollen]." */
function blankAnsweredGap(question: FoundQuestion): void {
  const accepted = new Set(question.accepted?.map((one) => foldAnswer(one)));
  const gaps = GAP_STYLES.filter(({ use }) => use === "sign" || use === "gap")
    .flatMap((style) => findGaps(question.question, style))
    .filter(([, inside = ""]) => accepted.has(foldAnswer(inside)));
  if (gaps.length === 0) return;
  blankGaps(question, gaps.slice(0, 1));
  // With its blank, the sentence cannot be a statement that is true or false.
  question.notes = question.notes.filter(({ code }) => code !== "guessedKind");
}

/** Lists the sentences that have a style's gaps, and those with only a letter or notation: "[AB]". */
function findGapped(
  open: FoundQuestion[],
  style: GapStyle,
): Record<"sure" | "unsure", FoundQuestion[]> {
  const isWeak = style.use === "stress" || style.use === "remark";
  const marked = open.filter(
    ({ question }) =>
      (!isWeak || isOneSentence(question)) && findMarkedParts(question, style).length > 0,
  );
  const sure = new Set(
    marked.filter(({ question }) => !findGaps(question, style).every(isNotation)),
  );
  const mayBeGaps = sure.size > 0 && style.use !== "remark";
  return { sure: [...sure], unsure: mayBeGaps ? marked.filter((one) => !sure.has(one)) : [] };
}

/**
 * Turns the sentences that show their answer into questions with a blank.
 *
 * Without a format's own sign, that is a guess about the whole file. It is made for stress only if
 * most sentences have it, and for round brackets only below an instruction such as "Fill in the blanks".
 * Stress or notation that is left may show the answer, and is flagged.
 */
export function takeMarkedGaps(found: FoundQuestion[], tokens: Token[]): void {
  const sentences = found.filter(
    ({ question, options }) => options.length === 0 && question.length < 2_000 && !isTask(question),
  );
  for (const one of sentences) if (one.accepted) blankAnsweredGap(one);
  const keyless = sentences.filter(
    ({ kind = "short", accepted, keyLines = [] }) =>
      /^(short|number)$/.test(kind) && !accepted && keyLines.length === 0,
  );
  let open = keyless;
  const shown = new Map<FoundQuestion, GapStyle>();
  for (const style of GAP_STYLES) {
    const { sure, unsure } = findGapped(open, style);
    const marked = [...sure, ...unsure];
    if (style.use !== "remark") for (const one of marked) shown.set(one, shown.get(one) ?? style);
    const isWeak = style.use === "stress" || style.use === "remark";
    const gapped = sure.length > unsure.length ? marked : sure;
    if (isWeak && gapped.length <= Math.max(1, keyless.length / 2)) continue;
    if (style.use === "remark" && !tokens.some(isInstruction)) continue;
    for (const question of gapped) {
      const own = findGaps(question.question, style);
      const gaps = own.length > 0 ? own : findMarkedParts(question.question, style);
      const answer = blankGaps(question, gaps).join("; ");
      setAnswer(question, [answer]);
      // A letter from within the sentence names no option.
      if (own.length === 0)
        question.notes = question.notes.filter(({ code }) => code !== "noOptions");
      const { line, notes } = question;
      if (style.use !== "sign")
        notes.push({ ...createNote("guessedBlank", line, answer), fact: "blanks" });
      // "[is / are]" may be a choice, of which one is wrong.
      if (answer.includes(" / ")) notes.push(createNote("twoReadings", line, answer));
    }
    const taken = new Set(gapped);
    open = open.filter((one) => !taken.has(one));
  }
  for (const one of open) {
    const style = shown.get(one);
    const part = style && findMarkedParts(one.question, style)[0]?.[1];
    if (part) one.notes.push(createNote("telling", one.line, part));
  }
}
