/** Any table with a question in each row, under headers that say what the columns are. */

import { fromPlain } from "./inline";
import { type Answer, byPlace, byText, settle, takeBox, type Typed } from "./marks";
import { type Found, found, note, type Picture, type Reading } from "./model";
import {
  ANSWER,
  FALSE,
  FEEDBACK,
  kindOf,
  OPTION,
  QUESTION,
  RIGHT,
  setTime,
  TIME,
  TRUE,
  truthOptions,
  WRONG,
} from "./words";

export interface Row {
  line: number;
  cells: string[];
  /** A word processor's styles, by cell. */
  styles?: string[][];
  pictures?: Picture[];
  /** Its cells were split at a separator, which a text may contain. */
  split?: true;
}

/** This header tells ftweb's own tables from others, whose text is plain. */
export const OWN_HEADER = "Question (Markdown)";

const PLACE = "(?:\\d\\d?|[a-t]|[أبجد]|one|two|three|four)";
const ROLES = Object.entries({
  number: `|no|nr|n|num(?:ber)?|id|(?:${QUESTION}|q) ?(?:no|nr|num(?:ber)?|id)`,
  feedback: `(?:.* )?(?:${FEEDBACK})(?: .*)?`,
  kind: `(?:(?:${QUESTION}) ?)?(?:type?|kind|tipo)(?: de .*)?|(?:ال)?نوع`,
  wrong: `(?:(?:${ANSWER}) )?(?:${WRONG})(?: ?(?:${ANSWER}|${OPTION}))? ?${PLACE}?`,
  right: `(?:(?:${ANSWER}|${OPTION}) )?(?:${RIGHT})(?: ?(?:${ANSWER}|${OPTION}))?(?: ?(?:\\d|index|number|letter|no|text))?|(?:answer ?)?key|answer (?:index|letter|number)`,
  options: `${OPTION}|answer (?:${OPTION})`,
  answer: ANSWER,
  option: `(?:${ANSWER}|${OPTION}|opt|response|answer (?:${OPTION})|antwortmöglichkeit) ?${PLACE}|[a-h]|[1-9]|[أبجد]|a\\d`,
  question: `(?:text[eo]? (?:of the|de la) |نص )?(?:${QUESTION})(?: ?(?:text|title|stem|wording|n?text))?|q|prompt|stem|[ée]nonc[ée]|enunciado`,
  time: `(?:${TIME})(?: .*)?|sec(?:ond)?s`,
  data: "picture data \\d+",
  alt: "picture description|alt(?: text)?",
  picture: "(?:image|picture|bild|imagen)(?: ?(?:link|url|file))?",
  lesson: "lesson",
}).map(([role, pattern]) => ({ role, pattern: new RegExp(`^(?:${pattern})$`, "iu") }));

/** Templates add remarks: "Answer 1 - max 75 characters", "Time Limit (sec)". */
function nameOf(header: string): string {
  return header
    .slice(0, 200)
    .normalize("NFKC")
    .trim()
    .replace(/\s[-–—]\s.*|\((?!\w\)$).*|\(s\)|\n.*/gis, "")
    .replace(/(\p{L}) ?#$/u, "$1 no")
    .replace(/(\p{Ll})(\p{Lu})/gu, "$1 $2")
    .replace(/[^\p{L}\p{N}]+/gu, " ")
    .trim();
}

function roleOf(header: string): string {
  const name = nameOf(header);
  return ROLES.find(({ pattern }) => pattern.test(name))?.role ?? "unknown";
}

/** "Answer 2" is the second option, wherever its column stands. */
function withOptionsInOrder(rows: Row[], header: string[]): Row[] {
  const columns = header.flatMap((name, at) => (roleOf(name) === "option" ? [at] : []));
  const place = (at: number) =>
    Number.parseInt(/(\d+|\b[a-t])$/i.exec(nameOf(header[at] ?? ""))?.[0] ?? "", 36);
  if (columns.map(place).some(Number.isNaN)) return rows;
  const sorted = [...columns].sort((a, b) => place(a) - place(b));
  if (String(sorted) === String(columns)) return rows;
  const from = (at: number) => sorted[columns.indexOf(at)] ?? at;
  return rows.map((row) => {
    const width = { length: Math.max(row.cells.length, header.length) };
    const [cells, styles] = [
      Array.from(width, (_, at) => row.cells[from(at)] ?? ""),
      Array.from(width, (_, at) => row.styles?.[from(at)] ?? []),
    ];
    return Object.assign({}, row, { cells, styles });
  });
}

/** The place of the header, among the first rows that are not empty. */
export function findHeader(rows: Row[]): number {
  let tried = 0;
  return rows.findIndex(({ cells }) => {
    if (cells.filter((cell) => cell.trim()).length < 2 || ++tried > 50) return false;
    const roles = cells.slice(0, 100).map(roleOf);
    return (
      roles.includes("question") &&
      roles.some((role) => /^(options?|right|wrong|answer|kind)$/.test(role))
    );
  });
}

interface Layout {
  header: string[];
  roles: string[];
  format: string;
  exact: boolean;
  prefer?: Answer["prefer"];
  fromZero?: boolean;
}

function layoutOf(header: string[]): Layout {
  const roles = header.map(roleOf);
  // "Answer" is the right one, unless another column is. Then it is an option, or lists them.
  const answers = roles.filter((role) => role === "answer").length;
  const meaning =
    answers > 1
      ? "option"
      : roles.includes("right")
        ? roles.includes("option")
          ? "feedback"
          : "options"
        : "right";
  // If the options begin at 2, the right answer is the first.
  const second =
    /\D2$/.test(nameOf(header[roles.indexOf("option")] ?? "")) &&
    !header.some((name) => nameOf(name).endsWith("1"));
  const joined = header.join("|");
  const templates = {
    Kahoot: /max \d+ char|^\|?question\|answer 1.*time limit/i,
    Blooket: /question #\|question text/i,
    Quizizz: /question text\|question type\|option 1/i,
  };
  return {
    header,
    roles: roles.map((role) =>
      role === "answer" ? meaning : role === "option" && second ? "wrong" : role,
    ),
    format: Object.entries(templates).find(([, pattern]) => pattern.test(joined))?.[0] ?? "table",
    exact: header.includes(OWN_HEADER),
  };
}

export function readTable(given: Row[]): Reading | undefined {
  const at = findHeader(given);
  const rows = withOptionsInOrder(given, given[at]?.cells ?? []);
  const head = rows[at];
  if (head === undefined) return undefined;
  const layout = layoutOf(head.cells.map((cell) => cell.trim()));
  const body = rows.slice(at + 1).filter((row) => {
    const [question = ""] = cellsOf(row, layout, "question");
    // Templates number their empty rows, Quizizz explains its columns, and printouts repeat the header.
    const filled = question !== "" || cellsOf(row, layout, "option").some(Boolean);
    return (
      filled &&
      String(row.cells).toLowerCase() !== String(head.cells).toLowerCase() &&
      !/^Text of the question\s+\(required\)/i.test(question)
    );
  });
  const notes = layout.header.flatMap((name, column) => {
    const unused =
      /unknown|feedback/.test(layout.roles[column] ?? "") &&
      body.some(({ cells }) => cells[column]?.trim());
    return unused ? [note("column", head.line, name)] : [];
  });
  judgeAnswers(body, layout);
  if (layout.fromZero) notes.push(note("fromZero", head.line));
  const title = body[0] && cellsOf(body[0], layout, "lesson")[0];
  return {
    format: layout.format,
    title: title ?? "",
    found: body.map((row) => readRow(row, layout)),
    notes,
  };
}

/** An apostrophe keeps a spreadsheet from computing a cell (csv.ts). */
function cellsOf({ cells }: Row, { roles, exact }: Layout, role: string): string[] {
  return roles.flatMap((one, column) =>
    one === role
      ? [(cells[column] ?? "").trim().replace(exact ? /^'/ : /^'(?=[-=+@][^']*$)/, "")]
      : [],
  );
}

/** Empty cells keep their place, since the answer counts columns. */
function optionsOf(row: Row, layout: Layout): Typed[] {
  const [listed] = cellsOf(row, layout, "options");
  const styles = row.styles?.filter((_, column) => layout.roles[column] === "option");
  const separator = ["\n", "|", ";"].find((one) => listed?.includes(one)) ?? ",";
  const texts = listed
    ? listed
        .replace(/^\[(.*)\]$/s, "$1")
        .split(separator)
        .map((one) => one.trim().replace(/^(["'])(.*)\1$/, "$2"))
    : cellsOf(row, layout, "option");
  const labelled = texts.every(
    (text, at) =>
      text === "" || new RegExp(`^${String.fromCharCode(97 + (at % 26))}[.)] `, "i").test(text),
  );
  return texts.map((text, at) =>
    layout.exact
      ? { text }
      : Object.assign(takeBox(labelled ? text.slice(3) : text, false), { styles: styles?.[at] }),
  );
}

const answerOf = (row: Row, layout: Layout): string =>
  cellsOf(row, layout, "right").filter(Boolean).join(";");

/** Whether "2" is a place or a text, and whether places start at 0, is decided for the whole column. */
function judgeAnswers(rows: Row[], layout: Layout): void {
  let [places, texts, zero] = [0, 0, false];
  for (const row of rows) {
    const [value, options] = [answerOf(row, layout), optionsOf(row, layout).slice(0, 50)];
    if (value === "" || !options.some(({ text }) => text)) continue;
    const [place, text] = [byPlace(value, options), byText(value, options)];
    places += Number(place !== undefined && text === undefined);
    texts += Number(text !== undefined && place === undefined);
    zero ||= value === "0" && text === undefined;
  }
  if (layout.format !== "table" || (places > 0 && texts === 0)) layout.prefer = "place";
  else if (texts > 0 && places === 0) layout.prefer = "text";
  layout.fromZero = zero && texts === 0 && layout.format === "table";
}

function readRow(row: Row, layout: Layout): Found {
  const { line } = row;
  const { exact } = layout;
  const one = (role: string) => cellsOf(row, layout, role)[0] ?? "";
  const text = exact ? (typed: string) => typed : fromPlain;
  const question = found(line, {
    question: text(one("question")),
    exact,
    pictures: row.pictures ?? [],
  });
  const minutes = /\bmin(ute)?s?\b/i.test(
    layout.header[layout.roles.indexOf("time")]?.replace(/min\W*\d.*/is, "") ?? "",
  );
  setTime(question, one("time"), line, minutes ? 60 : 1);
  const source = cellsOf(row, layout, "data").join("") || one("picture");
  if (source) question.pictures.push({ alt: one("alt"), source });
  const typing =
    layout.format === "Blooket" && row.cells.slice(7).some((cell) => /^typing$/i.test(cell.trim()));
  const kind = typing ? "typed" : kindOf(one("kind") || "choice");
  if (kind === "typed")
    return { ...question, notes: [...question.notes, note("answerDropped", line)] };
  // A separator without quotes has moved the cells, so the answer may stand where an option should.
  if (row.split && row.cells.slice(layout.header.length).some((cell) => cell.trim()))
    question.notes.push(note("extraCells", line));
  if (/match|draw|categori|hotspot|label|drag|cloze/i.test(one("kind")))
    question.notes.push(note("otherKind", line, one("kind")));
  else if (kind === undefined) question.notes.push(note("badKind", line, one("kind")));
  else if (kind !== "usual") question.kind = kind;
  question.shuffle = kind === "ranking" && !exact;
  readOptions(question, row, layout);
  // A column with an unknown header may hold the answers.
  const unmarked = question.options.length > 0 && !question.options.some(({ right }) => right);
  if (unmarked && !layout.roles.includes("right") && cellsOf(row, layout, "unknown").some(Boolean))
    question.notes.push(note("noAnswer", line));
  question.options = question.options.map((option) => ({
    text: text(option.text),
    right: option.right,
  }));
  return question;
}

function readOptions(question: Found, row: Row, layout: Layout): void {
  const { line, notes } = question;
  const typed = optionsOf(row, layout);
  const wrong = cellsOf(row, layout, "wrong").filter(Boolean);
  let value = answerOf(row, layout);
  if (layout.fromZero) value = value.replace(/\d+/g, (place) => String(Number(place) + 1));
  if (layout.exact) {
    const places = value === "" ? [] : byPlace(value, typed);
    if (!places) notes.push(note("unclearMark", line));
    question.options = typed
      .map(({ text }, at) => ({ text, right: places?.includes(at) ?? false }))
      .filter(({ text }) => text);
  } else if (wrong.length > 0) {
    const rights = cellsOf(row, layout, "right").filter(Boolean);
    question.options = [...rights, ...wrong].map((text, at) => ({
      text,
      right: at < rights.length,
    }));
    question.shuffle = true;
  } else if (typed.some(({ text }) => text)) {
    const filled = typed
      .map((one, at) => Object.assign(one, { label: String.fromCharCode(65 + at) }))
      .filter(({ text }) => text);
    // Without its empty cells, an option is still known by its column's letter.
    const places =
      layout.prefer === "place" || !byText(value, typed) ? byPlace(value, typed) : undefined;
    const named = places?.map((at) => typed[at]?.label).join(",") ?? value;
    const doubtful =
      layout.prefer === undefined &&
      !places &&
      byPlace(value, typed) &&
      String(byPlace(value, typed)) !== String(byText(value, typed));
    const texts = places ? filled : filled.map((one) => Object.assign(one, { label: undefined }));
    question.options = settle(
      question,
      texts,
      value ? { value: doubtful ? "" : named, line, prefer: places ? "place" : "text" } : undefined,
    );
  } else if (value.length > 1 && (TRUE.test(value) || FALSE.test(value)))
    question.options = truthOptions(value);
  else if (value !== "") notes.push(note("answerDropped", line));
  else if (question.kind === undefined && layout.roles.includes("option"))
    notes.push(note("noOptions", line));
}
