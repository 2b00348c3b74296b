/** Turns a block of lines into a question, and records which lines it has used. */

import { markCorrectOptions, parseAnswerLine, takeBox } from "../answers/correct-options";
import type { MarkUse } from "../answers/emphasis";
import { looksLikeQuestion, ORDER, parseKind, setTime } from "../answers/keywords";
import { trySetListedItems } from "../answers/listed-items";
import {
  type KeyStyles,
  matchByList,
  matchByText,
  type RawOption,
  resolveAnswer,
  type StatedAnswer,
  trimKey,
} from "../answers/named-options";
import { addExplanation, isTrueOrFalse, parsePair, setAnswer } from "../answers/without-options";
import { createNote, createQuestion, type FoundQuestion, last, toLetter } from "../model";
import { type Block, isAnswerBox, isPlaceholder } from "./blocks";
import { takeLetter } from "./classify-line";
import { removeWritingLines, takeMoodleGap } from "./gaps";
import { findLineInOption, finishLastOption, flagWrappedKey } from "./joined-lines";
import { takeLetteredParts } from "./lettered-parts";
import { trySetLinkedLists, trySetOrder, trySetPairs } from "./matching-and-ordering";
import { countJoinedAnswers, noteDisagreements } from "./second-answers";
import { listLineNumbers, type Token } from "./tokens";
import { takeUnkeyedParts } from "./unkeyed-parts";

/** What holds for all questions of a file. */
export interface TextStyle {
  /** Turns the file's text into the pages' markup. */
  convert: (text: string) => string;
  /** Some options have empty boxes, so a list without any is something else. */
  boxes: boolean;
  /** Collects the marks that are not certain, which are weighed when all questions are read. */
  uses: MarkUse[];
  /** Lists how the file's keys name their options, for a key that has two readings. */
  getKeyStyles: () => KeyStyles;
}

/** Reads a block as a question, and adds the tokens that it uses to `taken`. */
export function readBlock(block: Block, style: TextStyle, taken: Set<Token>): FoundQuestion {
  const [head] = block.stem;
  const line = (head ?? block.options[0]?.[0])?.line ?? 0;
  const question = createQuestion(line, { number: Number(head?.label) || undefined });
  const settings = readSettings(block, question);
  takeLetteredParts(block, question, listRawOptions);
  takeUnkeyedParts(block, question);
  const given = takeAnswerLines(block, question);
  const keyed = readKeyEntry(block, question);
  const inline = given.map(({ text, line: at }) => ({ value: text, line: at }));
  const later = inline.splice(countJoinedAnswers(block, given, question));
  const answers = [...inline, ...keyed.answers];
  takeVerdictWithReason(block, answers);
  const guess = given.some(({ label }) => label === "guess") ? "…: B" : undefined;
  const filled = takeFilledInAnswer(block, answers);
  finishLastOption(block);
  removeLinesBehindOptions(block);
  const joined = findLineInOption(block);
  if (joined) question.notes.push(createNote("joinedLine", line, joined));
  takeOptionsFromStem(block, answers[0]);
  const stem = removeHints(block.stem, question);
  const options = block.options.flat();
  const asked = joinLines(stem.filter((one) => !isAnswerBox(one))).replace(
    /^\*\*([^*]+)\*\*$/,
    "$1",
  );
  const gapped = options.length > 0 ? asked : takeMoodleGap(question, asked);
  question.question = removeWritingLines(convertText(gapped, style), options.length > 0);
  question.pictures = stem.flatMap(({ pictures }) => pictures);
  if (options.some(({ pictures }) => pictures.length > 0))
    question.notes.push(createNote("pictureOptions", line));
  // Several lines may each name one of the right answers.
  if (options.length > 0 && inline.length > 1 && inline.every(({ value }) => value.length < 3))
    answers.splice(0, inline.length, { value: inline.map(({ value }) => value).join(","), line });
  const reasons = collectExplanation(block);
  const explanation = convertText(
    [...reasons.values(), ...keyed.reasons].filter(Boolean).join("\n"),
    style,
  );
  if (!trySetItemsInLines(block, question, answers, explanation, style)) {
    // Without options, each answer line is one more spelling, and the key only repeats them.
    const own = options.length === 0 && inline.length > 0 ? inline : answers;
    readAnswers(block, question, own, style);
    addExplanation(question, explanation);
    flagWrappedKey(block, given, question);
    for (const { value } of options.length > 0 ? [] : later)
      addExplanation(question, convertText(value, style));
    const seconds = answers
      .slice(options.length > 0 ? 1 : own.length)
      .concat(later, filled.other ?? []);
    noteDisagreements(question, listRawOptions(block), seconds, explanation);
  }
  noteGuessedMark(question, guess ?? filled.mark, style);
  if ([...stem, ...options].some(({ guessed }) => guessed))
    question.notes.push(createNote("guessedKind", line));
  const stray = block.rest.find(({ label, box }) => label === "option" && box !== undefined);
  if (stray) question.notes.push(createNote("unclearMark", stray.line));
  if (stray) for (const option of question.options) option.right = false;
  const used = [...stem, ...options, ...settings, ...reasons.keys()];
  question.used = used.flatMap(listLineNumbers);
  question.keyLines = [...given, ...block.key].flatMap(listLineNumbers);
  question.informal =
    !question.number &&
    options.every(
      ({ type, box, text }) =>
        type === "bullet" && box === undefined && text.length < 60 && !takeLetter(text),
    );
  for (const token of used) taken.add(token);
  return question;
}

/** Removes the lines for a tick, if each option ends with one: "a) Rome ___". */
function removeLinesBehindOptions({ options }: Block): void {
  if (options.every(([{ text }]) => /^[^_]*[^_\s]\s*_{3,}$/.test(text)))
    for (const [one] of options) one.text = one.text.slice(0, one.text.indexOf("_")).trimEnd();
}

/** Flags an answer that only its place has shown to be one, such as a letter below the options. */
function noteGuessedMark(
  question: FoundQuestion,
  mark: string | undefined,
  style: TextStyle,
): void {
  if (!mark) return;
  question.notes.unshift(createNote("guessedMark", question.line, mark));
  const places = question.options.flatMap(({ right }, at) => (right ? [at] : []));
  style.uses.push({ question, mark, places });
}

/**
 * Reads pairs or an order that go on in the lines below the answer: "Oak = acorn", "Pine = cone".
 * Returns whether it did.
 */
function trySetItemsInLines(
  { options }: Block,
  question: FoundQuestion,
  [answer]: StatedAnswer[],
  below: string,
  style: TextStyle,
): boolean {
  if (options.length > 0 || !answer || !below || /[,;，；\n]/.test(answer.value)) return false;
  return (
    !/[.!。]$/m.test(below) &&
    trySetListedItems(question, `${convertText(answer.value, style)}\n${below}`)
  );
}

function readSettings({ settings }: Block, question: FoundQuestion): Token[] {
  const own = settings.filter(({ type }) => type !== "answer" && type !== "title");
  for (const { type, text, line } of own) {
    const kind = type === "kind" ? parseKind(text) : "usual";
    if (type === "time") setTime(question, text, line);
    else if (type === "marking") question.marking = text;
    else if (kind === undefined) question.notes.push(createNote("badKind", line, text));
    else if (kind !== "usual") question.kind = kind;
  }
  return own;
}

function takeAnswerLines({ stem, options, settings }: Block, question: FoundQuestion): Token[] {
  const given = settings.filter(({ type }) => type === "answer");
  const [only] = options.length === 1 ? (options[0] ?? []) : [];
  const typed = question.kind === "short" || question.kind === "number";
  // On a flash card, "A:" is the answer. text2qti puts a star before it.
  if (
    typed ||
    (only && given.length === 0 && (/^(\**A:|\* )/.test(only.raw) || isTrueOrFalse(only.text)))
  )
    given.push(...options.splice(0).map(([one]) => one));
  const arrow = /^(?:[→⇒➡👉]\uFE0F?|[-=]+>|[AR]\d* ?[:/]+)\s*(?=\S)/u;
  const from = stem.findIndex(
    ({ text }, at) => at > 0 && arrow.test(text) && !text.includes("___"),
  );
  if (from > 0 && options.length + given.length === 0) {
    const lines = stem.splice(from);
    const text = joinLines(lines).replace(arrow, "");
    if (lines[0]) given.push({ ...lines[0], text, end: last(lines.flatMap(listLineNumbers)) });
  }
  return given;
}

const stripToLetters = (text: string): string => text.replace(/[^\p{L}\p{N}]/gu, "").toLowerCase();

/**
 * Reads a question's entry in the answer key. The entry may repeat the question, and go on with a
 * reason.
 */
function readKeyEntry(
  { key, stem, unsureKey }: Block,
  question: FoundQuestion,
): { answers: StatedAnswer[]; reasons: string[] } {
  const [entry, ...more] = key;
  if (unsureKey) question.notes.push(createNote("unsureKey", question.line));
  if (!entry) return { answers: [], reasons: [] };
  const asked = stripToLetters(joinLines(stem));
  const lines = [
    ...entry.text.split("\n"),
    ...more.map(({ type, text, raw }) => (/^(feedback|key|quote)$/.test(type) ? text : raw)),
  ].filter((text) => text !== "" && stripToLetters(text) !== asked);
  const [own] = lines.splice(
    Math.max(
      0,
      lines.findIndex((text) => parseAnswerLine(text)),
    ),
    1,
  );
  if (own === undefined) return { answers: [], reasons: [] };

  const value = /^[-*•] /.test(own)
    ? [own, ...lines.splice(0)].join("\n")
    : parseAnswerLine(own) || own;
  return { answers: [{ value, line: entry.line }], reasons: lines };
}

/** Sets a question's options and what is right, from its marks and lines such as "Answer: B". */
function readAnswers(
  block: Block,
  question: FoundQuestion,
  answers: StatedAnswer[],
  style: TextStyle,
): void {
  const typed = listRawOptions(block);
  const stated = answers.map(({ value, line }) => ({
    value: typed.length === 0 ? value : trimKey(value, typed),
    line,
    getKeyStyles: style.getKeyStyles,
  }));
  const [answer] = stated;
  const values = stated.map(({ value }) => convertText(value, style));
  const [value = ""] = values;
  const shown =
    value.length < 3
      ? []
      : typed.map(({ label, text }) => ({ label, text: convertText(text, style) }));
  if (trySetLinkedLists(question, shown, value) || trySetOrder(question, shown, value)) return;
  if (typed.length === 0) {
    setAnswersWithoutOptions(question, values, answer?.line);
    return;
  }
  const options =
    !answer && hasSpareMatch(typed)
      ? typed.map(({ text }) => ({ text, right: false }))
      : markCorrectOptions(question, typed, answer, style.uses);
  question.options = options.map(({ text, right }) => ({ text: convertText(text, style), right }));
  noteLetterGap(question, typed);
  for (const next of findAnswerInNextLine(block, answer))
    if (resolveAnswer(next, typed)?.some((at) => !question.options[at]?.right))
      question.notes.push(createNote("twoReadings", next.line, next.value));
  const rights = question.options.filter(({ right }) => right);
  for (const text of values) {
    const reason = findReason(text, rights);
    if (reason && !matchByList(text, shown)) addExplanation(question, reason);
  }
  if (answer || rights.length > 0 || trySetPairs(question) || question.kind) return;
  if (isListedInOrder(block, question.question, style)) {
    question.kind = "ordering";
    question.notes.push(createNote("guessedKind", question.line));
  }
}

/** Gives a question its answers. A further one of several lines works out the first: "Solution:". */
function setAnswersWithoutOptions(question: FoundQuestion, values: string[], line?: number): void {
  const spellings = values.filter((text, at) => at === 0 || !text.includes("\n"));
  if (values.length > 0) setAnswer(question, spellings, line);
  else if (!question.kind && isTrueOrFalseQuestion(question.question))
    question.options = ["True", "False"].map((text) => ({ text, right: false }));
  for (const text of values.slice(1)) if (text.includes("\n")) addExplanation(question, text);
}

/** Whether a question names its own two options: "True or false: ice floats." */
const isTrueOrFalseQuestion = (text: string): boolean =>
  /\b(true ?(\/|or) ?false|T ?\/ ?F)\W*$|^true or false\b/i.test(text);

/**
 * Whether the options are pairs, with a match that belongs to nothing: "-> Rome". Its arrow is no
 * mark.
 */
const hasSpareMatch = (typed: RawOption[]): boolean =>
  typed.every(({ text }) => parsePair(text)) && typed.some(({ text }) => !parsePair(text)?.text);

/**
 * Notes a missing letter, which may have run into the option before it: "a) Cat b) Dog", "c) Cow".
 */
function noteLetterGap(question: FoundQuestion, typed: RawOption[]): void {
  const letters = typed.map(({ label }) => label?.toUpperCase() ?? "");
  const missing = letters.findIndex((letter, at) => letter !== toLetter(at));
  if (missing >= 0 && letters.every((letter) => /^[A-H]$/.test(letter)))
    question.notes.push(createNote("letterGap", question.line, toLetter(missing)));
}

/**
 * Returns the line below an answer, if there is one, since it may name a further option: "and C".
 */
function findAnswerInNextLine(
  { options, rest, key }: Block,
  answer: StatedAnswer | undefined,
): StatedAnswer[] {
  const near = rest.length < options.length - 1 ? 2 : 1;
  const below = [
    ...rest.filter(({ line }) => answer && line >= answer.line && line <= answer.line + near),
    ...key.slice(1),
  ];
  return below
    .slice(0, 1)
    .map(({ raw, line }) => ({ value: raw.replace(/^(?:[-*•&]|\p{Ll}{1,3}) /u, ""), line }));
}

/**
 * Returns the reason in an answer that says more than the right options: "B. Only dogs can bark."
 */
function findReason(answer: string, rights: { text: string }[]): string | undefined {
  const reason = answer.replace(/^\(?\p{L}[.):]?\s+[-–—]\s+|^\(?\p{L}[.):]\s+/u, "");
  const repeated = rights.reduce((sum, { text }) => sum + text.length + 3, 8);
  const sentence =
    /\S \S+ \S+.*[.!]$/.test(reason) &&
    !rights.some(({ text }) => stripToLetters(text) === stripToLetters(reason));
  return reason.length > repeated || sentence ? reason : undefined;
}

/**
 * Whether numbered options are items to be put in order: "1. Egg" below "Sort the stages". Quizdown
 * lists the items in their right order. A worksheet does not.
 */
const isListedInOrder = ({ options }: Block, text: string, { boxes }: TextStyle): boolean =>
  options.length > 1 &&
  options.every(([one]) => one.type === "number" && one.box === undefined) &&
  (boxes || ORDER.test(text));

/**
 * Collects the lines that are set off as an explanation, those that go on with one, and the rest of
 * a written answer. Any other paragraph may be a question that was not recognised, and is left for
 * the report.
 */
function collectExplanation({ rest, options, settings }: Block): Map<Token, string> {
  const reasons = new Map<Token, string>();
  const answers = new Set(
    settings.filter(({ type }) => type === "answer").map(({ line, end }) => end ?? line),
  );
  const each = rest.some(
    ({ line }) => line > (options[0]?.[0].line ?? 0) && line < (last(options)?.[0].line ?? 0),
  );
  let open = options.length === 0 && answers.size > 0;
  let paragraphs = open;
  for (const token of rest) {
    const { type, label, text, raw, line } = token;
    const begins =
      type === "quote" || (type === "feedback" && label !== "option" && label !== "hint");
    if (begins) [open, paragraphs] = [true, text === ""];
    else if (/^(rule|other|picture)$/.test(type) || label === "hint" || /[?؟？]\W*$/.test(text))
      open = false;
    else if (answers.has(line - 1) && /[.!。]\W*$/.test(text)) open = true;
    else if (token.apart && type === "text" && !paragraphs) open = false;
    if (!open || reasons.size > 500) continue;
    const about =
      each &&
      begins &&
      text &&
      last(options.slice(0, 30).filter(([one]) => one.line < line))?.[0].text;
    reasons.set(token, about ? `${about}: ${text}` : begins ? text : raw);
  }
  return reasons;
}

function joinLines(tokens: Token[]): string {
  const lines = tokens.filter(({ type, text }) => type !== "picture" && text !== "");
  const least = Math.min(
    ...lines
      .slice(1, 500)
      .filter(({ type }) => type === "text")
      .map(({ indent }) => indent),
    99,
  );
  const base = /^(number|bullet|letter)$/.test(lines[0]?.type ?? "")
    ? least
    : Math.min(least, lines[0]?.indent ?? 0);
  // Code without a fence keeps its indentation.
  return lines
    .map(
      ({ type, text, indent }, at) =>
        (type === "text" && at > 0 ? " ".repeat(indent - base) : "") + text,
    )
    .join("\n");
}

/** Converts a text into the pages' markup, except for its blocks of code, which already are. */
function convertText(text: string, { convert }: TextStyle): string {
  return text
    .split(/^((`{3,}).*\n[^]*?\n\2)$/m)
    .flatMap((part, at) =>
      at % 3 === 2 ? [] : [at % 3 === 1 ? part : part.replace(/[^\n](?:[^]*[^\n])?/, convert)],
    )
    .join("");
}

/** The groups are what stays of the question, and the answer. */
const FILLED_LETTER = [
  /([?.:。？])\s*[([]\s*([A-H]{1,5})\s*[)\]]\.?$/,
  /()(?:（|\( )\s*([A-H]{1,5})\s*[)）]/,
  /(\p{Lo})\(([A-H]{1,5})\s*[)）]/u,
];
const FILLED_WORD = [
  /([^\s*](?:\*\*(?= ))?)\s*\**[([（]\s*\**([^\s*()]{1,10})\**\s*[)\]）]\**[.。]?$/u,
  /([.!?。]\**)\s+(?:[-–—→=>]+\s*)?\**(\p{L}+)\**\.?$/u,
];

/**
 * Moves an answer that stands in the question to `answers`, as on a marked test paper: "Which barks?
 * ( B )", "Ice floats. (True)". Returns its `mark` if that is a guess. If `answers` has a different
 * one, the text stays, and is returned as `other`.
 */
function takeFilledInAnswer(
  { stem, options }: Block,
  answers: StatedAnswer[],
): { mark?: string; other?: StatedAnswer } {
  const token = last(stem);
  if (!token || !options.every(([one]) => one.type === "letter")) return {};
  const patterns = options.length > 0 ? FILLED_LETTER : FILLED_WORD;
  const filled = patterns.map((one) => one.exec(token.text)).find(Boolean);
  const [, before = "", value = ""] = filled ?? [];
  if (!filled || (options.length === 0 && !isTrueOrFalse(value))) return {};
  const answer = { value, line: token.line };
  const ticked = options.flatMap(([{ box, label }]) => (box ? [label] : [])).join("");
  const known = stripToLetters(answers[0]?.value ?? ticked);
  if (known && known !== value.toLowerCase()) return { other: answer };
  const after = token.text.slice(filled.index + filled[0].length);
  token.text = token.text.slice(0, filled.index) + before + (after && `( )${after}`);
  if (known) return {};
  answers.push(answer);
  return options.length > 0 || !/[.!。]\**$/.test(token.text) ? { mark: "… (B)" } : {};
}

const VERDICT_AND_REASON =
  /([.!。]\**)\s+(?:[-–—→⇒]|[-=]{1,2}>)\s*\**(\p{L}{2,})\**(\s?[(（].*|[.,:;] .+| [-–—] .+|\.?)$/u;

/**
 * Moves a verdict behind a statement to `answers`, with its reason: "Ice sinks. → False (it
 * floats)". A reason in brackets may stand in the next line.
 */
function takeVerdictWithReason({ stem, options }: Block, answers: StatedAnswer[]): void {
  if (options.length + answers.length > 0) return;
  const below = /^[(（].*[)）]\.?$/.test(last(stem)?.text ?? "") ? last(stem) : undefined;
  const token = stem[stem.length - (below ? 2 : 1)];
  const found = VERDICT_AND_REASON.exec(token?.text ?? "");
  const [, end = "", word = "", reason = ""] = found ?? [];
  if (!token || !found || !isTrueOrFalse(word) || (!below && reason.length < 2)) return;
  answers.push({ value: `${word}${reason}\n${below?.text ?? ""}`.trim(), line: token.line });
  token.text = token.text.slice(0, found.index) + end;
  if (below) below.text = "";
}

/**
 * Moves options without bullets out of the stem. They are known by a mark, or by an answer line
 * that repeats one.
 */
function takeOptionsFromStem(block: Block, answer: StatedAnswer | undefined): void {
  const from = block.stem.findIndex(({ text }) => looksLikeQuestion(text)) + 1 || 1;
  const lines = block.stem.slice(from);
  if (block.options.length > 0 || lines.length < 2 || lines.some(({ type }) => type !== "text"))
    return;
  // Roman numerals mostly count statements, and options only if the answer is one.
  const numerals = lines.map(({ text }) => /^\(?([ivx]+)[.)]\s+(.*)/is.exec(text));
  if (numerals.every(Boolean) && /^\(?[ivx]+\b/i.test(answer?.value ?? "")) {
    block.options = lines.map((one, at) => [
      Object.assign(one, { type: "letter", label: numerals[at]?.[1], text: numerals[at]?.[2] }),
    ]);
    block.stem.length = from;
    return;
  }
  const probe = markCorrectOptions(
    createQuestion(0),
    lines.map(({ text, styles }) => ({ text, styles })),
  );
  if (
    !probe.some(({ right }) => right) &&
    !(answer && (matchByText(answer.value, lines) ?? /^[A-H]$/i.test(answer.value)))
  )
    return;
  block.options = lines.map((one) => [one]);
  block.stem.length = from;
}

/**
 * Removes quotes, which Quizdown uses for hints. A quote stays only if the question introduces it.
 */
function removeHints(stem: Token[], question: FoundQuestion): Token[] {
  let kept = false;
  return stem.filter((token, at) => {
    if (token.type !== "quote") return true;
    if (stem[at - 1]?.type !== "quote") {
      const before = stem[at - 1]?.text ?? "";
      kept =
        before === "" ||
        /[:：]\W*$/.test(before) ||
        /^[*_]*["“„«]/.test(token.text) ||
        stem.slice(at).some(({ type, text }) => type === "text" && looksLikeQuestion(text));
      if (!kept) question.notes.push(createNote("quote", token.line));
    }
    return kept;
  });
}

export function listRawOptions({ options }: Block): RawOption[] {
  const letters = options.map(([first]) =>
    first.type === "bullet" ? takeLetter(first.text) : undefined,
  );
  // Letters may have gaps, which initials have too: "C. Darwin", "G. Mendel".
  const labels = letters.map((one) => one?.label ?? "?").join("");
  const lettered =
    "abcdefghijklmnopqrstuvwxyz".startsWith(labels.toLowerCase()) ||
    /^a?b?c?d?e?f?g?h?$|^A?B?C?D?E?$/.test(labels);
  const ringed = options.some(([first]) => first.label === "○");
  const mixed = options.some(([first]) => first.type !== "bullet");
  return options.map(([first, ...more], at): RawOption => {
    const letter = lettered || (first.type === "bullet" && mixed) ? letters[at] : undefined;
    const own = letter
      ? { ...(letter.starred && { box: "x" }), ...takeBox(letter.text, false) }
      : { text: first.text };
    const placeholder =
      isPlaceholder(own.text) &&
      (more[0]?.type === "code" ||
        more[0]?.label !== undefined ||
        (more.length > 0 && !/^\w/.test(own.text)));
    // One option with another bullet, as in "- Cat", "+ Dog", may be the right one.
    const odd =
      /^[*+]$/.test(first.label ?? "") &&
      first.box === undefined &&
      options.every(([one]) => one.box === undefined);
    return {
      text: [placeholder ? "" : own.text, ...more.map(({ text }) => text)]
        .filter(Boolean)
        .join("\n"),
      box:
        first.box ??
        (ringed && first.label === "●" ? "x" : undefined) ??
        ("box" in own ? own.box : undefined),
      label:
        letter?.label ??
        (first.type === "bullet" || first.type === "text" ? undefined : first.label),
      styles: odd ? [...first.styles, `bullet ${first.label}`] : first.styles,
    };
  });
}
