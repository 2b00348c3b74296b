/**
 * Reads Markdown. A file that has only the lines of ftweb's own format keeps each text as it is.
 * Any other goes to the lenient reader in text/read.ts.
 *
 * A question that would be read differently, say for an option that looks like a mark, is exported
 * with the line `<!-- as typed -->`. So is one with a typed answer, pairs or an explanation. Its
 * options all have boxes, and the further lines of any text begin with `>`.
 */

import { markCorrectOptions, parseAnswerLine, takeBox } from "../answers/correct-options";
import { type MarkUse, weighMarks } from "../answers/emphasis";
import { isKeyTitle, setTime } from "../answers/keywords";
import { isNumberKey, trySetNumbers } from "../answers/numbers";
import { MARKING_LINE } from "../answers/scoring";
import { parsePair } from "../answers/without-options";
import {
  createQuestion,
  FileRefusal,
  type FoundQuestion,
  KINDS,
  last,
  LIMITS,
  readEntry,
  type ReaderResult,
} from "../model";
import { takeLetter } from "./classify-line";
import { listSourceLines, readText } from "./read";
import { ANSWER_BEHIND } from "./split-line";
import type { Line } from "./tokens";

export const AS_TYPED = "<!-- as typed -->";
const KIND = new RegExp(`^kind: (${KINDS.join("|")})$`);

export function readMarkdown(source: string): ReaderResult {
  // Pictures' data would make the lines too long to look at.
  const data: string[] = [];
  const references = new Map<string, string>();
  const short = source.replace(
    /(\]: *<?|\]\(|src=["'])(data:image\/[\w.+-]+;base64,[\w+/=]{200}[\w+/=]*)/g,
    (_, before: string, url: string) => `${before}data:\uFDD7${data.push(url) - 1}`,
  );
  const lines = short
    .split("\n", LIMITS.parts + 1)
    .map((text, at): Line => ({ number: at + 1, text }));
  if (lines.length > LIMITS.parts) throw new FileRefusal("tooManyParts", LIMITS.parts);
  const listed = listSourceLines(lines);
  const typed = takeVerbatimQuestions(lines);
  for (const line of lines) {
    const [, name, address] =
      /^\s*(\[[^\]]{2,200}\]):\s*<?(data:[^\s>]+|\S+[./]\w[^\s>]*)>?(?:\s+".*")?\s*$/.exec(
        line.text.slice(0, 2_000),
      ) ?? [];
    if (name && address) {
      references.set(name.toLowerCase(), address);
      line.text = "";
    }
  }
  const own = readOwnFormat(lines);
  const rest = own ? lines : removeComments(lines);
  const reading = { ...(own ?? readText(rest)), source: listed };
  for (const { line } of listed) if (!rest[line - 1]?.text.trim()) reading.frame.push(line);
  reading.found = [...reading.found, ...typed].sort((a, b) => a.line - b.line);
  for (const picture of reading.found.flatMap(({ pictures }) => pictures)) {
    const address = references.get(picture.source.toLowerCase()) ?? picture.source;
    picture.source = address.startsWith("data:\uFDD7")
      ? (data[Number(address.slice(6))] ?? "")
      : address;
  }
  return reading;
}

/**
 * Reads a picture, kind, time or marking in ftweb's own format into its question. Returns false for
 * any other line.
 */
function tryAddSetting(question: FoundQuestion, { text, number }: Line): boolean {
  const picture = /^!\[(.*)\](\[picture \d+\])$/s.exec(text);
  const kind = KINDS.find((one) => one === KIND.exec(text)?.[1]);
  if (picture) question.pictures.push({ alt: picture[1] ?? "", source: picture[2] ?? "" });
  else if (kind) question.kind = kind;
  else if (/^time: \d+$/.test(text)) setTime(question, text.slice(6), number);
  else if (MARKING_LINE.test(text)) question.marking = MARKING_LINE.exec(text)?.[1];
  else return false;
  return true;
}

const FIELD = /^ *(>|->|- \[[ xX]\]|answer:|unit:|distractor:|explanation:) ?(.*)$/s;

function addField(question: FoundQuestion, name: string, text: string): void {
  if (name === "##") question.question = text;
  else if (name === "->") Object.assign(last(question.options) ?? {}, { match: text });
  else if (name === "answer:") (question.accepted ??= []).push(text);
  else if (name === "distractor:") (question.distractors ??= []).push(text);
  else if (name === "unit:") question.unit = text;
  else if (name === "explanation:") question.explanation = text;
  else question.options.push({ text, right: name !== "- [ ]" });
}

/**
 * Whether a list has ftweb's layout, but holds pairs, answers, questions or a test's lettered
 * options.
 */
function needsLenientReader({ kind, question }: FoundQuestion, options: string[]): boolean {
  if (options.length === 0 || options.some((text) => text.startsWith("[x] "))) return false;
  if (kind) return kind === "matching" || kind === "short" || kind === "number";
  return (
    isKeyTitle(question) ||
    options.every(parsePair) ||
    options.every(takeLetter) ||
    (!/[?؟？]/.test(question) && options.every((text) => /^\d+[.)] |[?؟？]$/.test(text)))
  );
}

/** Reads the questions that are marked as typed, and blanks their lines. */
function takeVerbatimQuestions(lines: Line[]): FoundQuestion[] {
  const questions: FoundQuestion[] = [];
  lines.forEach((head, from) => {
    if (lines[from + 1]?.text.trimEnd() !== AS_TYPED || !head.text.startsWith("## ")) return;
    const question = createQuestion(head.number, { question: head.text.slice(3), exact: true });
    let end = from + 2;
    const fields: [name: string, text: string][] = [["##", question.question]];
    for (let line = lines[end]; line; line = lines[++end]) {
      const [, name, text = ""] = FIELD.exec(line.text) ?? [];
      const before = last(fields);
      if (name === ">" && before) before[1] += `\n${text}`;
      else if (name) fields.push([name, text]);
      else if (!tryAddSetting(question, line)) break;
    }
    // If somebody has added a line of another sort, the lenient reader takes the question.
    if (lines[end]?.text.trim() && !lines[end]?.text.startsWith("#")) return;
    for (const field of fields) addField(question, ...field);
    const { kind, accepted = [] } = question;
    if (kind === "number" && !accepted.map(readEntry).every(isNumberKey))
      trySetNumbers(question, accepted);
    if (accepted.length > 0 && kind !== "number" && kind !== "short") return;
    question.used = lines.slice(from, end).map(({ number }) => number);
    questions.push(question);
    for (const line of lines.slice(from, end)) line.text = "";
  });
  return questions;
}

/** Reads a file in ftweb's own format. Returns undefined if any line does not fit it. */
export function readOwnFormat(lines: Line[]): Omit<ReaderResult, "source"> | undefined {
  const [title, ...others] = lines.filter(({ text }) => text.trim() !== "");
  if (!title || !/^#( |$)/.test(title.text)) return undefined;
  const questions: { question: FoundQuestion; options: string[] }[] = [];
  for (const { text: whole, number } of others) {
    const [text, current] = [whole.trimEnd(), last(questions)];
    const special =
      parseAnswerLine(text.slice(2, 200)) !== undefined ||
      /^(time|kind|explanation|feedback)\s*:/i.test(text.slice(2));
    if (
      text.length > 5_000 ||
      /<!-- ?(correct|right)/i.test(text) ||
      (text.endsWith(")") && ANSWER_BEHIND.test(text))
    )
      return undefined;
    if (special && /^(- |## \p{L}+( key)?:?$)/iu.test(text)) return undefined;
    if (text.startsWith("## "))
      questions.push({
        question: createQuestion(number, {
          question: text.slice(3),
          exact: true,
          handwritten: true,
        }),
        options: [],
      });
    else if (current && /^- (?!\[ \] [^[]|\( \))/.test(text)) current.options.push(text.slice(2));
    else if (!current || !tryAddSetting(current.question, { text, number })) return undefined;
    last(questions)?.question.used.push(number);
  }
  const uses: MarkUse[] = [];
  for (const { question, options } of questions) {
    if (needsLenientReader(question, options)) return undefined;
    // Beside a tick, all else is text. Only emphasis on just the right answers would give them away.
    const typed = options.map((text) => takeBox(text, false));
    const ticked =
      typed.some(({ box }) => box === "x") &&
      options.every((text, at) => typed[at]?.box === undefined || /^\[[x ]\] /.test(text));
    const telling = typed.every(
      ({ box, text }) => (box === "x") === /^\*\*.*\*\*$|[✓✔✅]|\(correct\)/iu.test(text),
    );
    question.options =
      ticked && !telling
        ? typed.map(({ box, text }) => ({ text, right: box === "x" }))
        : markCorrectOptions(
            question,
            typed.map(({ box, text }) => ({ text, box: box || undefined })),
            undefined,
            uses,
          );
  }
  const found = questions.map(({ question }) => question);
  weighMarks(found, uses);
  return {
    format: "Markdown",
    title: title.text.slice(2).trim(),
    found,
    notes: [],
    frame: [title.number],
  };
}

/** Blanks front matter, but for its title, and comments. A comment that gives the answer stays as that. */
function removeComments(lines: Line[]): Line[] {
  const matter =
    lines[0]?.text.trim() === "---" && /^\w+:/.test(lines[1]?.text ?? "")
      ? lines.findIndex(({ text }, at) => at > 0 && text.trim() === "---")
      : -1;
  let [inside, code] = [false, false];
  return lines.map(({ number, text }, at) => {
    if (at <= matter && matter < 30)
      return { number, text: text.startsWith("title:") ? text.replace(/["']/g, "") : "" };
    if (/^\s*```/.test(text)) code = !code;
    const start = inside ? 0 : text.indexOf("<!--");
    if (code || start < 0 || text.slice(0, start).split("`").length % 2 === 0)
      return { number, text };
    const end = text.indexOf("-->", start);
    const comment = text.slice(inside ? 0 : start + 4, end < 0 ? undefined : end).trim();
    // A question about HTML may have a comment as an option, and one that never ends is text.
    if (
      !inside &&
      ((/^\s*(\S{1,2} )?(\[.\] )?$/.test(text.slice(0, start)) &&
        text.slice(0, start).trim() !== "") ||
        (end < 0 && !lines.slice(at, at + 200).some((one) => one.text.includes("-->"))))
    )
      return { number, text };
    inside = end < 0;
    const own = text.slice(0, start) + (inside ? "" : text.slice(end + 3));
    return {
      number,
      text:
        own.trim() === "" && parseAnswerLine(comment)
          ? comment
          : /^(correct|right)$/i.test(comment)
            ? `${own} (correct)`
            : own,
    };
  });
}
