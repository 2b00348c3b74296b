/** Writes a lesson in ftweb's own Markdown. text/markdown.ts describes the format and reads it. */

import { writeMarking } from "../answers/scoring";
import { type Draft, inferKind } from "../model";
import { findSamePlaceAnswers, listDoubts } from "../report/flags";
import { AS_TYPED, readOwnFormat } from "../text/markdown";

/**
 * Tells the laptop that a file is an export, which phones must not get. It is the definition of a
 * link, so Markdown does not show it and the readers skip it.
 */
const EXPORT_MARK = "[format]: ftweb/lesson";

const formatField = (name: string, text: string | undefined): string[] =>
  text ? [`${name} ${text.replaceAll("\n", "\n  > ")}`] : [];

function formatQuestion(draft: Draft, pictureNumber: number, typed: boolean): string[] {
  const { kind, question, options, seconds, picture, accepted = [], distractors = [] } = draft;
  const [first, ...more] = question.split("\n");
  return [
    `## ${first}`,
    ...(typed ? [AS_TYPED] : []),
    ...more.map((line) => `> ${line}`.trimEnd()),
    ...(kind === inferKind(options) ? [] : [`kind: ${kind}`]),
    ...(seconds ? [`time: ${seconds}`] : []),
    ...formatField("marking:", writeMarking(draft)),
    ...(picture ? [`![${picture.alt}][picture ${pictureNumber}]`] : []),
    ...options.flatMap(({ text, right, match }) =>
      formatField(right ? "- [x]" : typed ? "- [ ]" : "-", text).concat(formatField("  ->", match)),
    ),
    ...distractors.flatMap((text) => formatField("distractor:", text)),
    ...accepted.flatMap((text) => formatField("answer:", text)),
    ...formatField("unit:", draft.unit),
    ...formatField("explanation:", draft.explanation),
  ];
}

const serializeTexts = (one: Pick<Draft, "question" | "options">) =>
  JSON.stringify([one.question, one.options.map(({ text, right }) => [text, right])]);

/** Writes a lesson. Pictures go to the end of the file, out of the way. */
export function writeMarkdown(title: string, drafts: Draft[]): string {
  const pictures: string[] = [];
  // Without the mark, such a lesson would be flagged like one that a person has typed.
  const samePlace = findSamePlaceAnswers(drafts.map((draft) => ({ draft }))).length > 0;
  const questions = drafts.map((draft) => {
    const number = draft.picture ? pictures.push(draft.picture.source) : 0;
    const usual = formatQuestion(draft, number, false).join("\n");
    const [read, ...others] =
      readOwnFormat(`# \n${usual}`.split("\n").map((text) => ({ number: 0, text })))?.found ?? [];
    const same =
      !samePlace &&
      read &&
      others.length === 0 &&
      read.notes.length === 0 &&
      serializeTexts(read) === serializeTexts(draft) &&
      listDoubts(draft).length === 0;
    return `${same ? usual : formatQuestion(draft, number, true).join("\n")}\n`;
  });
  return [
    `# ${title}\n`,
    ...questions,
    `${EXPORT_MARK}\n`,
    ...pictures.map((source, at) => `[picture ${at + 1}]: ${source}\n`),
  ].join("\n");
}
