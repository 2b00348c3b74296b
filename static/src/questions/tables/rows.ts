/** Reads one row of a table as a question. */

import { markCorrectOptions, parseAnswerLine, takeBox } from "../answers/correct-options";
import { FALSE, parseKind, setTime, TRUE } from "../answers/keywords";
import {
  matchByLabel,
  matchByText,
  type RawOption,
  type StatedAnswer,
} from "../answers/named-options";
import { trySetNumbers } from "../answers/numbers";
import { allowShuffling } from "../answers/shuffling";
import { addExplanation, parsePair, setAnswer } from "../answers/without-options";
import { convertMarkdown, convertPlainText } from "../markup/convert";
import { createNote, createQuestion, type FoundQuestion, KINDS, toLetter } from "../model";
import { asFact } from "../report/file-facts";
import { countWeakItems, splitList, splitWrongOptions, takeList } from "./cell-lists";
import { normalizeHeader, type Role, type Row } from "./columns";
import { countFromOne, type Counting, detectCounting, listPlaces } from "./counting";

/** What is known about a table's columns, and about how it writes its answers. */
export interface TableLayout {
  header: string[];
  roles: Role[];
  columns: Partial<Record<Role, number[]>>;
  /** A row with more cells than this was split in the wrong place. */
  width: number;
  format: string;
  /** The table is ftweb's own export. */
  exact: boolean;
  prefer?: StatedAnswer["prefer"];
  counting?: Counting;
  /** The header leaves open whether the right answer is one of the options, or one more. */
  guessed?: boolean;
  /** Most rows list their wrong options in one cell, with commas. */
  listsWrong?: boolean;
}

/**
 * Returns a row's cells with a role. It removes the apostrophe that keeps a spreadsheet from
 * computing a cell (export/csv.ts).
 */
export function getCells({ cells }: Row, { columns, exact }: TableLayout, role: Role): string[] {
  return (columns[role] ?? []).map((at) =>
    (cells[at] ?? "").trim().replace(exact ? /^'/ : /^'(?=[-=+@][^']*$)/, ""),
  );
}

const joinCells = (row: Row, layout: TableLayout, role: Role, between = "\n"): string =>
  getCells(row, layout, role).filter(Boolean).join(between);

/**
 * Splits a row into its question, options and answer. Empty cells keep their place among the
 * options, since the answer counts columns.
 */
function splitRow(
  row: Row,
  layout: TableLayout,
): { stem: string; typed: RawOption[]; value: string; unsure?: string | undefined } {
  const [stem, listed] = [joinCells(row, layout, "question"), joinCells(row, layout, "options")];
  const [texts, columns = []] = [getCells(row, layout, "option"), layout.columns.option];
  let value = joinCells(row, layout, "right", ";");
  if (layout.exact) return { stem, typed: texts.map((text) => ({ text })), value };
  // The answer may be its column's header.
  const named = columns.findIndex(
    (at) => layout.header[at] === value && normalizeHeader(value) !== "",
  );
  if (named >= 0 && !texts.includes(value) && !/^\d+$/.test(value)) value = toLetter(named);
  // Or each option has a column that says whether it is right.
  const ticks = getCells(row, layout, "right");
  if (
    ticks.length > 1 &&
    ticks.length === texts.length &&
    ticks.every((one) => isOn(one) || isOff(one))
  )
    value = ticks.flatMap((one, at) => (isOn(one) ? [toLetter(at)] : [])).join(",");
  if (texts.some(Boolean) || listed) {
    const labelled = texts.every(
      (text, at) =>
        text === "" || (text[0]?.toUpperCase() === toLetter(at) && /^.[.)] /.test(text)),
    );
    const typed = texts.map((text, at) =>
      Object.assign(takeBox(labelled ? text.slice(3) : text, false), {
        styles: row.styles?.[columns[at] ?? -1],
      }),
    );
    const { items = [], unsure = false } = listed ? splitList(listed) : {};
    return {
      stem,
      typed: [...(texts.some(Boolean) ? typed : []), ...items],
      value,
      // A key that is one of the parts shows that they are the options.
      unsure:
        unsure && !items.some(({ text }) => text === value && /\D/.test(text)) ? listed : undefined,
    };
  }
  const end = stem.lastIndexOf("\n");
  const below = end > 0 && parseAnswerLine(stem.slice(end + 1));
  if (below) value ||= below;
  const list = joinCells(row, layout, "wrong")
    ? undefined
    : takeList(below ? stem.slice(0, end) : stem);
  // Numbers and bullets also count statements, and letters the parts of a task, so the answer must
  // name one.
  const hasParts =
    list?.items.some(({ text }) => /[?؟？]$/.test(text)) && !/[?؟？]/.test(list.stem);
  if (
    list?.stem &&
    ((list.lettered && !hasParts) ||
      (matchByText(value, list.items) ?? matchByLabel(value, list.items)))
  )
    return { stem: list.stem, typed: list.items, value };
  return { stem, typed: [], value };
}

/**
 * Whether the answer and all options are numbers, so that "2" may be an option's text instead of
 * its place.
 */
const isAmongNumericOptions = (value: string, options: RawOption[]): boolean =>
  /^\d+$/.test(value) && options.every(({ text }) => /^$|^\W?\d/.test(text));

/** What the cells of the answers' column may be. "number" is a place among numeric options. */
type AnswerSign = "place" | "number" | "text" | "both" | "other";

interface RowKey {
  value: string;
  options: RawOption[];
}

/** Returns the options that a key names by their places, however the table counts them. */
const matchByPlace = (
  { value, options }: RowKey,
  { counting }: TableLayout,
): number[] | undefined => matchByLabel(counting?.fromZero ? countFromOne(value) : value, options);

/** Returns how a row names its right option: "B" by its place, "Oak" by its text. */
function findAnswerSign(key: RowKey, layout: TableLayout): AnswerSign {
  const { value, options } = key;
  const [place, text] = [matchByPlace(key, layout), matchByText(value, options)];
  if (text) return place ? "both" : "text";
  if (place) return isAmongNumericOptions(value, options) ? "number" : "place";
  return /^\(?\p{L}([.):]| -|$)/u.test(value) ? "both" : "other";
}

function detectRowCounting(keys: RowKey[], { header, columns }: TableLayout): Counting {
  const names = (role: Role) => (columns[role] ?? []).map((at) => header[at] ?? "");
  const numbered = keys.flatMap(({ value, options }) => {
    const places = listPlaces(value);
    if (places.length === 0 || matchByText(value, options)) return [];
    return [{ places, options: options.map(({ text }) => text !== "").lastIndexOf(true) + 1 }];
  });
  return detectCounting(names("option"), names("right")[0] ?? "", numbered);
}

/**
 * Decides for the whole column whether "2" is an option's place or its text, and whether places
 * start at 0. The result goes into `layout`.
 */
export function detectAnswerStyle(rows: Row[], layout: TableLayout, told: boolean): void {
  const wrongs =
    layout.columns.wrong?.length === 1 ? rows.flatMap((row) => getCells(row, layout, "wrong")) : [];
  const lists = wrongs.filter((cell) => countWeakItems(cell) > 1);
  layout.listsWrong = lists.length > Math.max(2, rows.length / 2);
  const keys = rows
    .map((row) => splitRow(row, layout))
    .map(({ value, typed }) => ({ value, options: typed.slice(0, 50) }))
    .filter(({ value, options }) => value !== "" && options.some(({ text }) => text));
  if (layout.format === "table") layout.counting = detectRowCounting(keys, layout);
  const seen = new Set(keys.map((key) => findAnswerSign(key, layout)));
  const places = seen.has("place") || (seen.has("number") && !seen.has("other"));
  if (layout.format !== "table" || (places && !seen.has("text"))) layout.prefer = "place";
  else if (seen.has("text") && !places) layout.prefer = "text";
  if (layout.format !== "table") return;
  // Numbers that name no places, such as the results of sums, count nothing.
  const isCounted = places || (seen.has("both") && !seen.has("text") && !seen.has("other"));
  if (!isCounted || !keys.some(({ value }) => listPlaces(value).length > 0)) delete layout.counting;
  const { right = [], option = [], wrong = [] } = layout.columns;
  const among = seen.has("place") || seen.has("text") || seen.has("both");
  layout.guessed = !told && !among && Number(right[0]) < Number(option[0]);
  if (layout.guessed && seen.has("other")) {
    layout.columns = { ...layout.columns, option: [], wrong: [...wrong, ...option] };
    for (const at of option) layout.roles[at] = "wrong";
  }
}

const isOn = (cell: string): boolean =>
  TRUE.test(cell) || /^(1|x|y|yes|ja|oui|s[íi]|نعم)$/i.test(cell);

const isOff = (cell: string): boolean => FALSE.test(cell) || /^(0|n|non?|nein|لا|)$/i.test(cell);

/** The columns that no question is made of. */
const UNREAD = /^(unknown|unused|number|lesson)$/;

export function readRow(row: Row, layout: TableLayout): FoundQuestion {
  const [{ line }, { exact }] = [row, layout];
  const one = (role: Role) => joinCells(row, layout, role);
  const { stem, typed, value, unsure } = splitRow(row, layout);
  const question = createQuestion(line, {
    exact,
    pictures: [...(row.pictures ?? [])],
    marking: one("marking"),
  });
  const { notes, pictures } = question;
  const minutes = /\bmin(ute)?s?\b/i.test(
    layout.header[layout.roles.indexOf("time")]?.replace(/min\W*\d.*/is, "") ?? "",
  );
  setTime(question, one("time"), line, minutes ? 60 : 1);
  const source = joinCells(row, layout, "data", "") || one("picture");
  if (source) pictures.push({ alt: one("alt"), source });
  const typing =
    layout.format === "Blooket" && row.cells.slice(7).some((cell) => /^typing$/i.test(cell.trim()));
  const kind = typing
    ? "short"
    : (KINDS.find((name) => name === one("kind")) ?? parseKind(one("kind") || "choice"));
  // A separator without quotes has moved the cells, so the answer may stand where an option should.
  if (row.split && !typing && row.cells.slice(layout.width).some((cell) => cell.trim()))
    notes.push(createNote("extraCells", line));
  if (kind === undefined) {
    const other = /match|draw|categori|hotspot|label|drag|cloze/i.test(one("kind"));
    notes.push(createNote(other ? "otherKind" : "badKind", line, one("kind")));
  } else if (kind !== "usual") question.kind = kind;
  question.question = stem;
  question.unit = one("unit");
  question.strict = isOn(one("strict"));
  if (exact) readExportedAnswers(question, row, layout, typed, value);
  else readAnswers(question, row, layout, typed, value);
  addExplanation(question, one("explanation"));
  if (isOn(one("shuffled"))) allowShuffling(question);
  if (unsure) notes.push(createNote("unsureList", line, unsure));
  const doubt = row.doubts?.find((text, at) => text && !UNREAD.test(layout.roles[at] ?? "unused"));
  if (doubt) notes.push(createNote("unsureFormat", line, doubt));
  if (!exact) convertTexts(question, row.marked === true);
  return question;
}

/** A cell is plain text, unless it has a block of code, bold words, or a question in HTML. */
const MARKUP =
  /^```\w*$|(^|\s)\*\*\p{L}[^*]*[^*\s]\*\*(?![\p{L}\p{N}])|^<(p|b|strong)>.*[?؟？]\s*<\/\2>$/mu;

/** Converts the question's texts into the pages' markup. */
function convertTexts(question: FoundQuestion, marked: boolean): void {
  const rich = (text = "") =>
    marked || MARKUP.test(text)
      ? convertMarkdown(text)
      : { text: convertPlainText(text), pictures: [] };
  const stem = rich(question.question);
  question.question = stem.text;
  question.pictures.push(...stem.pictures);
  question.explanation = rich(question.explanation).text;
  for (const option of question.options) {
    const { text, pictures } = rich(option.text);
    if (pictures.length > 0) question.notes.push(createNote("pictureOptions", question.line));
    Object.assign(option, { text }, option.match && { match: rich(option.match).text });
  }
}

function readExportedAnswers(
  question: FoundQuestion,
  row: Row,
  layout: TableLayout,
  typed: RawOption[],
  value: string,
): void {
  const places = value === "" ? [] : matchByLabel(value, typed);
  const matches = getCells(row, layout, "match");
  if (!places) question.notes.push(createNote("unclearMark", question.line));
  question.options = typed.map(({ text }, at) => ({
    text,
    right: places?.includes(at) ?? false,
    match: matches[at],
  }));
  question.distractors = matches.filter((_, at) => !typed[at]?.text);
  question.accepted = getCells(row, layout, "accepted").filter(Boolean);
}

/** Lists a row's accepted answers. A header may say that bars part them: "Accepted answers (|)". */
function listAccepted(row: Row, layout: TableLayout): string[] {
  const isBarred = layout.columns.accepted?.some((at) => layout.header[at]?.includes("|"));
  return getCells(row, layout, "accepted")
    .flatMap((cell) => (isBarred ? cell.split("|").map((one) => one.trim()) : cell))
    .filter(Boolean);
}

function readAnswers(
  question: FoundQuestion,
  row: Row,
  layout: TableLayout,
  typed: RawOption[],
  value: string,
): void {
  const { line, notes, kind } = question;
  const filled = (role: Role) => getCells(row, layout, role).filter(Boolean);
  const texts = typed.flatMap(({ text }) => text || []);
  const [rights, matches] = [
    [...filled("right"), ...listAccepted(row, layout)],
    getCells(row, layout, "match"),
  ];
  const listed = texts.length > 0;
  const isTyped = kind === "short" || kind === "number";
  const written = isTyped && !isChoiceInBlank(texts, value, layout);
  if (kind === "matching" || matches.some(Boolean)) {
    readPairs(question, listed ? typed : splitList(value).items, matches);
    // Then the pairs may stand as they are shown, and not as they belong.
    if (listed && value) notes.push(createNote("twoReadings", line, value));
  } else if (kind === "ordering" || kind === "ranking")
    readOrder(question, listed ? typed : splitList(value).items, listed ? value : "", layout);
  else if (filled("wrong").length > 0 && !written) {
    const wrong = listWrongOptions(question, filled("wrong"), rights[0] ?? "", layout);
    question.options = [...rights, ...wrong, ...texts].map((text, at) => ({
      text,
      right: at < rights.length,
    }));
    question.shuffle = true;
  } else if (listed && !written) readChoice(question, typed, value || rights.join(";"), layout);
  else {
    const answers =
      listed && matchByPlace({ value, options: typed }, layout) ? texts : [...rights, ...texts];
    readWrittenAnswers(question, answers, filled("tolerance")[0]);
    if (answers.length === 0 && !kind && layout.columns.option)
      notes.push(createNote("noOptions", line));
    return;
  }
  if (isTyped) question.kind = undefined;
  noteGuessedLayout(question, { value, options: typed }, layout);
  if (mayHaveUnreadAnswer(question, row, layout)) notes.push(createNote("noAnswer", line));
}

/** Lists a row's wrong options. If only one column is for them, its cell may have several. */
function listWrongOptions(
  { line, notes }: FoundQuestion,
  cells: string[],
  right: string,
  { columns, header, listsWrong = false }: TableLayout,
): string[] {
  const [cell = "", other] = cells;
  if (other !== undefined) return cells;
  const { items, unsure } = splitWrongOptions(cell, right, listsWrong);
  const [first = 0, ...more] = columns.wrong ?? [];
  // "Wrong answer 1" is one option by its header, so only a plain list in it leaves a doubt.
  const isSingle = more.length > 0 || normalizeHeader(header[first] ?? "").endsWith("1");
  const isList = items.length > 1 && !unsure;
  if (more.length > 0 ? isList : unsure && !isSingle)
    notes.push(createNote("unsureList", line, cell));
  return more.length > 0 || (isSingle && unsure) ? cells : items.map(({ text }) => text);
}

/** Flags a key whose reading depends on a guess about the whole table. */
function noteGuessedLayout({ line, notes }: FoundQuestion, key: RowKey, layout: TableLayout): void {
  const { doubt, fromZero } = layout.counting ?? {};
  const places = listPlaces(key.value);
  if (layout.guessed && key.value)
    notes.push(asFact(createNote("twoReadings", line, key.value), "answerColumn"));
  else if (doubt && places.length > 0 && matchByPlace(key, layout)) {
    const name = (first: number) =>
      places.map((at) => key.options[at - first]?.text || "–").join(", ");
    const values =
      doubt === "twoReadings" ? [key.value] : fromZero ? [name(0), name(1)] : [name(1), name(0)];
    notes.push(asFact(createNote(doubt, line, ...values), fromZero ? "fromZero" : "fromOne"));
  }
}

/**
 * Whether a blank has options and a key, as in `fill in,Oaks have ___,acorns,cones,A`. Templates
 * list a blank's spellings as options.
 */
const isChoiceInBlank = (options: string[], answer: string, { format }: TableLayout): boolean =>
  options.length > 1 && answer !== "" && format === "table";

/** Whether no option is right, and a column with an unknown header may hold the answer. */
const mayHaveUnreadAnswer = (question: FoundQuestion, row: Row, layout: TableLayout): boolean =>
  !question.kind &&
  !question.options.some(({ right }) => right) &&
  !layout.columns.right &&
  getCells(row, layout, "unknown").some(Boolean);

/** Reads a matching question. An item without a cell for its match is a pair: "Oak -> acorn". */
function readPairs(question: FoundQuestion, items: RawOption[], matches: string[]): void {
  question.kind = "matching";
  question.options = items.map(({ text }, at) =>
    Object.assign({ text, right: false }, matches[at] ? { match: matches[at] } : parsePair(text)),
  );
}

function readChoice(
  question: FoundQuestion,
  typed: RawOption[],
  value: string,
  layout: TableLayout,
): void {
  const { prefer, counting } = layout;
  const [place, text] = [
    matchByPlace({ value, options: typed }, layout),
    matchByText(value, typed),
  ];
  const places = prefer === "place" || !text ? place : undefined;
  const doubtful =
    place &&
    (text
      ? !prefer && String(place) !== String(text)
      : prefer !== "place" && isAmongNumericOptions(value, typed));
  // Without its empty cells, an option is still known by its column's letter.
  const filled = typed
    .map((one, at) => Object.assign(one, { label: text && !places ? undefined : toLetter(at) }))
    .filter((one) => one.text);
  const isBeyond = counting?.fromZero && !place && !text && listPlaces(value).length > 0;
  const named = doubtful || isBeyond ? "" : (places?.map(toLetter).join(",") ?? value);
  const answer: StatedAnswer = {
    value: named,
    line: question.line,
    prefer: places ? "place" : "text",
  };
  question.options = markCorrectOptions(question, filled, value ? answer : undefined);
}

/** Gives an item that a key names again, as "the" in "the; cat; saw; the; dog", its next place. */
function spreadOverEqualItems(
  places: number[] | undefined,
  items: RawOption[],
): number[] | undefined {
  const taken = new Set<number>();
  return places?.map((place) => {
    const free = items.findIndex(({ text }, at) => text === items[place]?.text && !taken.has(at));
    taken.add(free);
    return free < 0 ? place : free;
  });
}

/** Reads an ordering or a ranking. Without an answer, the options stand in the right order. */
function readOrder(
  question: FoundQuestion,
  typed: RawOption[],
  value: string,
  layout: TableLayout,
): void {
  const items = typed.filter(({ text }) => text);
  const list = value.replace(/ ?(?:-?>|→|<) ?| - /g, ";");
  const places = value
    ? (spreadOverEqualItems(matchByText(list, typed), typed) ??
      matchByPlace({ value: list.replaceAll("-", ";"), options: typed }, layout))
    : undefined;
  const named = [...new Set(places)].flatMap((at) => (typed[at]?.text ? typed[at] : []));
  const whole = named.length === items.length;
  if (value) question.kind = whole ? "ordering" : "ranking";
  if (value && !whole) question.notes.push(createNote("unclearMark", question.line));
  question.options = (whole ? named : items).map(({ text }) => ({ text, right: false }));
  question.shuffle = question.kind === "ranking";
}

function readWrittenAnswers(
  question: FoundQuestion,
  answers: string[],
  tolerance: string | undefined,
): void {
  const { line, notes } = question;
  if (answers.length === 0) return;
  if (
    tolerance &&
    trySetNumbers(
      question,
      answers.map((one) => `${one} ± ${tolerance.replace(/^(±|\+\/?-) ?/, "")}`),
    )
  )
    return;
  if (tolerance) notes.push(createNote("badKey", line, tolerance));
  setAnswer(question, answers, line);
}
