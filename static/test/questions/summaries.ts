/** Shows a question of any kind in one line. */

import { type Checked, type Draft, FLAGS, inferKind } from "../../src/questions/model";
import { type Content, read } from "./support";

export function summarizeDraft({
  kind,
  question,
  options,
  accepted = [],
  distractors = [],
  unit,
  explanation,
}: Draft): string {
  return [
    kind === inferKind(options) ? question : `${kind}: ${question}`,
    ...options.map(
      ({ text, right, match }) => (right ? "+" : "") + text + (match ? `>${match}` : ""),
    ),
    ...distractors.map((text) => `>${text}`),
    ...accepted.map((text) => `=${text}`),
    unit,
    explanation && `(${explanation})`,
  ]
    .filter(Boolean)
    .join(" | ");
}

export const listFlags = ({ notes }: Checked): string[] =>
  notes.map(({ code }) => code).filter((code) => FLAGS.some((one) => one === code));

/** Reads a file, and returns each question's summary, with "!code" for each of its flags. */
export const readSummaries = (content: Content): string[] =>
  read(content).questions.map((one) => [summarizeDraft(one.draft), ...listFlags(one)].join(" !"));

/** Reads a file, and returns each question's flags. One that states a fact about the file is "#fact". */
export const readDoubts = (content: Content): string[] =>
  read(content).questions.map(({ notes }) =>
    notes
      .filter(({ code }) => FLAGS.some((one) => one === code))
      .map(({ code, fact }) => (fact ? `#${fact}` : code))
      .join(" "),
  );
