/**
 * Works out what each column of a table holds, which is called its role. The header names it, or
 * else a guess is suggested to the teacher.
 */

import { ANSWER, FEEDBACK, OPTION, QUESTION, RIGHT, TIME, WRONG } from "../answers/keywords";
import { type Columns, type Picture, ROLES } from "../model";

export interface Row {
  line: number;
  cells: string[];
  /** A word processor's styles, by cell. */
  styles?: string[][];
  pictures?: Picture[];
  /** The places of the cells whose whole text is struck out. */
  struck?: number[];
  /** By cell, text whose formatting may have a meaning that is lost. */
  doubts?: (string | undefined)[];
  /** Its cells were split at a separator, which a text may contain. */
  split?: true;
  /** Its cells are Markdown. */
  marked?: true;
}

/** The first header of ftweb's own export. It tells that table from others, whose text is plain. */
export const EXPORT_HEADER = "Question (Markdown)";

const PLACE = "(?:\\d\\d?|[a-t]|[أبجد]|one|two|three|four)";
const HEADERS = {
  number: `no|nr|n|num(?:ber)?|id|(?:${QUESTION}|q) ?(?:no|nr|num(?:ber)?|id)|[题題序编編][号號]`,
  unused: `(?:.* )?(?:hints?|references?)|(?:${WRONG}) (?:answer )?(?:${FEEDBACK})|(?:${FEEDBACK}) (?:(?:if |for )?(?:${WRONG})|${PLACE})|topic|subject|category|difficulty|level|tags?|points?|marks?`,
  explanation: `(?:.* )?(?:${FEEDBACK})(?: .*)?`,
  kind: `(?:(?:${QUESTION}) ?)?(?:type?|kind|tipo)(?: de .*)?|(?:ال)?نوع`,
  wrong: `(?:(?:${ANSWER}) )?(?:${WRONG})(?: ?(?:${ANSWER}|${OPTION}))? ?${PLACE}?`,
  right: `(?:(?:${ANSWER}|${OPTION}) )?(?:${RIGHT})(?: ?(?:${ANSWER}|${OPTION}))?(?: ?(?:\\d|index|idx|number|letter|no|text))?|(?:answer ?)?key|answer (?:index|idx|letter|number)|正[确確](?:${OPTION})`,
  options: `${OPTION}|answer (?:${OPTION})`,
  answer: ANSWER,
  option: `(?:${ANSWER}|${OPTION}|opt|response|answer (?:${OPTION})|antwortm(?:ö|oe?)glichkeit) ?${PLACE}|[a-h]|\\d|[أبجد]|a\\d`,
  question: `(?:text[eo]? (?:of the|de la) |نص )?(?:${QUESTION})(?: ?(?:text|title|stem|wording|n?text|[内內]容))?|p(?:re|er)guntas|fragen|quest[õo]es|domande|вопросы|[题題][干幹]|[试試][题題]|q|prompt|stem|[ée]nonc[ée]|enunciado`,
  time: `(?:${TIME})(?: .*)?|sec(?:ond)?s`,
  data: "picture data \\d+",
  alt: "picture description|alt(?: text)?",
  picture: "(?:image|picture|bild|imagen)(?: ?(?:link|url|file))?|[图圖]片(?:[网網]址|链接|連結)?",
  lesson: "lesson",
  marking: "marking in ftweb",
  accepted: "(?:accepted|acceptable|alternate) answers?(?: \\d+)?|(?:多[组組]|其他|可接受的?)答案",
  match: `match ?${PLACE}`,
  unit: "unit of (?:the answer|measure(?:ment)?)|answer unit",
  tolerance: "tol[ée]ran(?:ce|z|cia)|margin(?: of error)?",
  strict: "case sensitive|use ?case",
  shuffled: "(?:shuffled?|randomi[sz]e)(?: ?(?:answers|options))?",
};
export type Role = keyof typeof HEADERS | "unknown";
const buildPattern = (header: string) => new RegExp(`^(?:${header})$`, "iu");
const PATTERNS = Object.entries(HEADERS).map(([role, header]) => ({
  role: role as Role,
  pattern: buildPattern(header),
}));
const ASKS = buildPattern(HEADERS.question);

/**
 * Strips a header of the remarks that templates add: "Answer 1 - max 75 characters", "Time Limit
 * (sec)", "3. Question:".
 */
export function normalizeHeader(header: string): string {
  return header
    .slice(0, 200)
    .normalize("NFKC")
    .trim()
    .replace(/^(?:\(?\d\d?[.):_-]|\d\d? [-–]?|[a-z][.)] )\s*(?=\p{L}{2})/iu, "")
    .replace(/\s[-–—]\s.*|\((?!\w\)$).*|\(s\)| \[.*|\n.*/gis, "")
    .replace(/(\p{L}) ?#$/u, "$1 no")
    .replace(/(\p{Ll})(\p{Lu})/gu, "$1 $2")
    .replace(/[^\p{L}\p{N}]+/gu, " ")
    .trim();
}

function detectRole(header: string): Role {
  const name = normalizeHeader(header);
  if (header.trim() === "#") return "number";
  return PATTERNS.find(({ pattern }) => pattern.test(name))?.role ?? "unknown";
}

export const isFilled = ({ cells }: Row): boolean => cells.some((cell) => cell.trim());

export function isHeader({ cells }: Row): boolean {
  // Each text file is tried as a table, and compiling the other patterns takes longer than reading it.
  const names = cells.slice(0, 100);
  if (!names.some((cell) => ASKS.test(normalizeHeader(cell)))) return false;
  const roles = names.map(detectRole);
  return (
    roles.includes("question") &&
    roles.some((role) => /^(options?|right|wrong|answer|accepted|kind)$/.test(role))
  );
}

/** Returns the index of the header among the first rows that are not empty, or -1. */
export function findHeader(rows: Row[]): number {
  let tried = 0;
  return rows.findIndex(
    (row) => row.cells.filter((cell) => cell.trim()).length > 1 && ++tried <= 50 && isHeader(row),
  );
}

export function detectRoles(header: string[]): Role[] {
  const roles = header.map(detectRole);
  // "Answer" is the right one, unless another column is. Then it is an option, or lists them.
  const listing = roles.includes("option") ? "explanation" : "options";
  const several = roles.indexOf("answer") !== roles.lastIndexOf("answer");
  const answer = several ? "option" : roles.includes("right") ? listing : "right";
  // If the options begin at 2, the right answer is the first.
  const second =
    /\D2$/.test(normalizeHeader(header[roles.indexOf("option")] ?? "")) &&
    !header.some((name) => normalizeHeader(name).endsWith("1"));
  return roles.map((role, at) => {
    // Without a tolerance beside it, "Unit" is more often a part of the course.
    if (
      roles.includes("tolerance") &&
      /^(unit[sé]?|einheit|unidad)$/i.test(normalizeHeader(header[at] ?? ""))
    )
      return "unit";
    return role === "answer" ? answer : role === "option" && second ? "wrong" : role;
  });
}

/** Maps a role to one that the teacher can choose. A header can name more roles than those. */
export const toSelectableRole = (role: Role | undefined): Columns["roles"][number] =>
  role === "accepted" ? "right" : (ROLES.find((one) => one === role) ?? "unused");

export const countColumns = (rows: Row[]): number =>
  rows.reduce(
    (most, { cells }) =>
      cells.reduce((width, cell, at) => (at >= width && cell.trim() ? at + 1 : width), most),
    0,
  );

/**
 * Whether a cell looks like the right answer: a letter, a number, or the text of another cell in
 * its row.
 */
export function isOptionReference({ cells }: Row, column: number): boolean {
  const value = cells[column]?.trim() ?? "";
  return (
    /^[a-f0-6](?:[,;] ?[a-f1-6])*$/i.test(value) ||
    (value !== "" && cells.some((cell, at) => at !== column && cell.trim() === value))
  );
}

/** Guesses the columns' roles from the first rows of a table, for the teacher to confirm. */
export function suggestColumns(rows: Row[]): Columns {
  const columns = Array.from({ length: countColumns(rows) }, (_, at) => at);
  const asking = /[?؟？]|___/;
  const from = Math.max(
    0,
    rows.findIndex(({ cells }) => cells.filter(Boolean).length > columns.length / 2),
  );
  const headed = !rows[from]?.cells.some((cell) => asking.test(cell) || /^\d+$|.{40}/.test(cell));
  const body = rows.slice(from + Number(headed));
  const named = headed ? detectRoles(rows[from]?.cells ?? []) : [];
  const texts = columns.map((at) => body.map(({ cells }) => cells[at]?.trim() ?? ""));
  const lengths = texts.map((some) => some.join("").length * (asking.test(some.join("")) ? 5 : 1));
  const question = named.includes("question")
    ? named.indexOf("question")
    : lengths.indexOf(Math.max(...lengths));
  const open = columns.filter(
    (at) => at > question && lengths[at] && (named[at] ?? "unknown") === "unknown",
  );
  const keys = open.filter(
    (at) => open.length === 1 || body.every((row) => isOptionReference(row, at)),
  );
  const right = named.includes("right") ? undefined : keys.pop();
  const roles = columns.map((at) => {
    if (at === question || at === right) return at === right ? "right" : "question";
    const behind = right !== undefined && right > question + 2 && at > right;
    return open.includes(at) && !behind ? "option" : toSelectableRole(named[at]);
  });
  return { roles, header: rows[from - Number(!headed)]?.line ?? 0 };
}
