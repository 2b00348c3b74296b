/**
 * ftweb's own Markdown. A file that has only its lines keeps each text as it is, as in ftweb 1.0. Any
 * other is read by text.ts.
 *
 * A question that would be read differently, say for an option that looks like a mark, is written
 * with the line `<!-- as typed -->`. Its options all have boxes, and further lines begin with `>`.
 */

import { ANSWER_BEHIND, type Line } from "./lines";
import { answerIn, settle, takeBox } from "./marks";
import {
  type Draft,
  type Found,
  found,
  KINDS,
  last,
  LIMITS,
  type Reading,
  Refused,
  usualKind,
} from "./model";
import { readText } from "./text";
import { setTime } from "./words";

const AS_TYPED = "<!-- as typed -->";
const KIND = new RegExp(`^kind: (${KINDS.join("|")})$`);

export function readMarkdown(source: string): Reading {
  // Pictures' data would make the lines too long to look at.
  const data: string[] = [];
  const references = new Map<string, string>();
  const short = source.replace(
    /(?<=\]: *<?|\]\(|src=["'])data:image\/[\w.+-]+;base64,[\w+/=]{200}[\w+/=]*/g,
    (url) => `data:\uFDD7${data.push(url) - 1}`,
  );
  const lines = short
    .split("\n", LIMITS.parts + 1)
    .map((text, at): Line => ({ number: at + 1, text }));
  if (lines.length > LIMITS.parts) throw new Refused("tooManyParts", LIMITS.parts);
  const typed = takeAsTyped(lines);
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
  const reading = readOwn(lines) ?? readText(withoutComments(lines));
  reading.found = [...reading.found, ...typed].sort((a, b) => a.line - b.line);
  for (const picture of reading.found.flatMap(({ pictures }) => pictures)) {
    const address = references.get(picture.source.toLowerCase()) ?? picture.source;
    picture.source = address.startsWith("data:\uFDD7")
      ? (data[Number(address.slice(6))] ?? "")
      : address;
  }
  return reading;
}

/** Reads a line of ftweb's own format into its question. False if it is none. */
function addLine(question: Found, { text, number }: Line): boolean {
  const picture = /^!\[(.*)\](\[picture \d+\])$/s.exec(text);
  const kind = KINDS.find((one) => one === KIND.exec(text)?.[1]);
  if (picture) question.pictures.push({ alt: picture[1] ?? "", source: picture[2] ?? "" });
  else if (kind) question.kind = kind;
  else if (/^time: \d+$/.test(text)) setTime(question, text.slice(6), number);
  else return false;
  return true;
}

/** Reads the questions that are marked as typed, and blanks their lines. */
function takeAsTyped(lines: Line[]): Found[] {
  const questions: Found[] = [];
  lines.forEach((head, from) => {
    if (lines[from + 1]?.text.trimEnd() !== AS_TYPED || !head.text.startsWith("## ")) return;
    const question = found(head.number, { question: head.text.slice(3), exact: true });
    let end = from + 2;
    for (let line = lines[end]; line; line = lines[++end]) {
      const [option, more] = [
        /^- \[([ xX])\] (.*)$/s.exec(line.text),
        /^ *> ?(.*)$/s.exec(line.text)?.[1],
      ];
      const before = last(question.options);
      if (option) question.options.push({ text: option[2] ?? "", right: option[1] !== " " });
      else if (more !== undefined && before) before.text += `\n${more}`;
      else if (more !== undefined) question.question += `\n${more}`;
      else if (!addLine(question, line)) break;
    }
    // If somebody has added a line of another sort, the lenient reader takes the question.
    if (lines[end]?.text.trim() && !lines[end]?.text.startsWith("#")) return;
    questions.push(question);
    for (const line of lines.slice(from, end)) line.text = "";
  });
  return questions;
}

function readOwn(lines: Line[]): Reading | undefined {
  const [title, ...others] = lines.filter(({ text }) => text.trim() !== "");
  if (!title || !/^#( |$)/.test(title.text)) return undefined;
  const questions: { question: Found; options: string[] }[] = [];
  for (const { text: whole, number } of others) {
    const [text, current] = [whole.trimEnd(), last(questions)];
    const special =
      answerIn(text.slice(2, 200)) !== undefined ||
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
        question: found(number, { question: text.slice(3), exact: true }),
        options: [],
      });
    else if (current && /^- (?!\[ \] [^[]|\( \))/.test(text)) current.options.push(text.slice(2));
    else if (!current || !addLine(current.question, { text, number })) return undefined;
  }
  for (const { question, options } of questions) {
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
        : settle(
            question,
            typed.map(({ box, text }) => ({ text, box: box || undefined })),
          );
  }
  return {
    format: "Markdown",
    title: title.text.slice(2).trim(),
    found: questions.map(({ question }) => question),
    notes: [],
  };
}

/** Blanks front matter, but for its title, and comments. A comment that gives the answer stays as that. */
function withoutComments(lines: Line[]): Line[] {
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
        own.trim() === "" && answerIn(comment)
          ? comment
          : /^(correct|right)$/i.test(comment)
            ? `${own} (correct)`
            : own,
    };
  });
}

function linesOf(
  { kind, question, options, seconds, picture }: Draft,
  pictureNumber: number,
  typed: boolean,
): string[] {
  const [first, ...more] = question.split("\n");
  return [
    `## ${first}`,
    ...(typed ? [AS_TYPED] : []),
    ...more.map((line) => `> ${line}`.trimEnd()),
    ...(kind === usualKind(options) ? [] : [`kind: ${kind}`]),
    ...(seconds ? [`time: ${seconds}`] : []),
    ...(picture ? [`![${picture.alt}][picture ${pictureNumber}]`] : []),
    ...options.map(
      ({ text, right }) =>
        `- ${right ? "[x] " : typed ? "[ ] " : ""}${text.replaceAll("\n", "\n  > ")}`,
    ),
  ];
}

const texts = (one: Pick<Draft, "question" | "options">) =>
  JSON.stringify([one.question, one.options.map(({ text, right }) => [text, right])]);

/** Pictures go to the end of the file, out of the way. */
export function writeMarkdown(title: string, drafts: Draft[]): string {
  const pictures: string[] = [];
  const questions = drafts.map((draft) => {
    const number = draft.picture ? pictures.push(draft.picture.source) : 0;
    const usual = linesOf(draft, number, false).join("\n");
    const [read, ...others] =
      readOwn(`# \n${usual}`.split("\n").map((text) => ({ number: 0, text })))?.found ?? [];
    const same =
      read && others.length === 0 && read.notes.length === 0 && texts(read) === texts(draft);
    return `${same ? usual : linesOf(draft, number, true).join("\n")}\n`;
  });
  return [
    `# ${title}\n`,
    ...questions,
    ...pictures.map((source, at) => `[picture ${at + 1}]: ${source}\n`),
  ].join("\n");
}
