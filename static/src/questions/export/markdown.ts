/** Writes a lesson in ftweb's own Markdown. text/markdown.ts describes the format and reads it. */

import { writeMarking } from "../answers/scoring";
import { type Draft, usualKind } from "../model";
import { doubtAbout, inSamePlace } from "../report/flags";
import { AS_TYPED, readOwn } from "../text/markdown";

const field = (name: string, text: string | undefined): string[] =>
  text ? [`${name} ${text.replaceAll("\n", "\n  > ")}`] : [];

function linesOf(draft: Draft, pictureNumber: number, typed: boolean): string[] {
  const { kind, question, options, seconds, picture, accepted = [], distractors = [] } = draft;
  const [first, ...more] = question.split("\n");
  return [
    `## ${first}`,
    ...(typed ? [AS_TYPED] : []),
    ...more.map((line) => `> ${line}`.trimEnd()),
    ...(kind === usualKind(options) ? [] : [`kind: ${kind}`]),
    ...(seconds ? [`time: ${seconds}`] : []),
    ...field("marking:", writeMarking(draft)),
    ...(picture ? [`![${picture.alt}][picture ${pictureNumber}]`] : []),
    ...options.flatMap(({ text, right, match }) =>
      field(right ? "- [x]" : typed ? "- [ ]" : "-", text).concat(field("  ->", match)),
    ),
    ...distractors.flatMap((text) => field("distractor:", text)),
    ...accepted.flatMap((text) => field("answer:", text)),
    ...field("unit:", draft.unit),
    ...field("explanation:", draft.explanation),
  ];
}

const texts = (one: Pick<Draft, "question" | "options">) =>
  JSON.stringify([one.question, one.options.map(({ text, right }) => [text, right])]);

/** Pictures go to the end of the file, out of the way. */
export function writeMarkdown(title: string, drafts: Draft[]): string {
  const pictures: string[] = [];
  // Without the mark, such a lesson would be flagged like one that a person has typed.
  const samePlace = inSamePlace(drafts.map((draft) => ({ draft }))).length > 0;
  const questions = drafts.map((draft) => {
    const number = draft.picture ? pictures.push(draft.picture.source) : 0;
    const usual = linesOf(draft, number, false).join("\n");
    const [read, ...others] =
      readOwn(`# \n${usual}`.split("\n").map((text) => ({ number: 0, text })))?.found ?? [];
    const same =
      !samePlace &&
      read &&
      others.length === 0 &&
      read.notes.length === 0 &&
      texts(read) === texts(draft) &&
      !doubtAbout(draft);
    return `${same ? usual : linesOf(draft, number, true).join("\n")}\n`;
  });
  return [
    `# ${title}\n`,
    ...questions,
    ...pictures.map((source, at) => `[picture ${at + 1}]: ${source}\n`),
  ].join("\n");
}
