// Puts the outcome of an import into words.

import type { VNode } from "preact";
import type { Note } from "/ftweb/questions.js";
import { t } from "/lib/words.js";
import { isQuiz } from "../model/fields";
import { describeNote } from "./add-lessons";
import type { ImportOutcome } from "./add-lessons";
import { isKeyRemark } from "./blocks";
import type { NoteCodes } from "./blocks";

/** How many remarks are listed. A longer list would only slow the page down. */
const MOST_REMARKS = 300;
/** How many remarks are shown at once. More would bury the questions, so they are collapsed. */
const OPEN_REMARKS = 3;
const MOST_LINE_NUMBERS = 20;

/**
 * Puts the lines that a text is about before it. Spreadsheets count rows, and Word has paragraphs.
 */
export function addLineNumbers(format: string, lines: number | string, text: string): string {
  if (String(lines) === "0") return text;
  if (format === "Word") return t("readParagraph", String(lines), text);
  return t(/Excel|Kahoot|Quizizz/.test(format) ? "readRow" : "line", String(lines), text);
}

/** Groups notes by their text, so that the same remark at many lines is given once. */
export function groupNotes(notes: Note[]): [lines: string, text: string][] {
  const lines = new Map<string, Set<number>>();
  for (const note of [...notes].sort((a, b) => a.line - b.line)) {
    const text = describeNote(note);
    lines.set(text, (lines.get(text) ?? new Set<number>()).add(note.line));
  }
  return [...lines].map(([text, some]) => {
    const more =
      some.size > MOST_LINE_NUMBERS ? ` ${t("readMore", some.size - MOST_LINE_NUMBERS)}` : "";
    return [[...some].slice(0, MOST_LINE_NUMBERS).join(", ") + more, text];
  });
}

const countRightAnswers = (draft: Draft): number =>
  draft.options.filter(({ right }) => right).length || Number(isQuiz(draft));

function summarizeOutcome({ report: { format }, lessons }: ImportOutcome, drafts: Draft[]): string {
  const rights = drafts.reduce((sum, draft) => sum + countRightAnswers(draft), 0);
  const counts = [t("readQuestions", drafts.length), t("readRights", rights)];
  if (lessons.length > 1) counts.push(t("readLessons", lessons.length));
  const name = /^(text|table|)$/.test(format) ? t(`read_${format || "text"}`) : format;
  return ` (${name}): ${counts.join(t("readComma"))}`;
}

export function FileReport({
  outcome,
  codes,
}: {
  outcome: ImportOutcome;
  codes: NoteCodes;
}): VNode {
  const { report, blocks, stopped } = outcome;
  const drafts = blocks.value.flatMap(({ id, draft }) => (id && draft) || []);
  const isRead = drafts.length > 0 || (report.format && report.table?.sure !== false);
  // The others stand beside their lines.
  const notes = [
    ...report.notes.filter(({ code }) => code !== "ignored" && !codes.SKIPS.includes(code)),
    ...report.questions
      .flatMap((one) => one.notes)
      .filter((note) => !codes.FLAGS.includes(note.code) && !isKeyRemark(note)),
  ];
  const remarks = isRead && report.format ? groupNotes(notes) : [];
  const left = blocks.value.filter(({ id, draft }) => draft && !id).length;
  return (
    <>
      <p>
        <strong>
          <bdi>{report.file}</bdi>
        </strong>
        {isRead ? summarizeOutcome(outcome, drafts) : `: ${notes.map(describeNote).join(" ")}`}
      </p>
      {stopped !== undefined && (
        <p class="heading">
          {t("readStopped", left)} {stopped}
        </p>
      )}
      {remarks.length > 0 && (
        <details class="small" open={remarks.length <= OPEN_REMARKS}>
          <summary>{t("readRemarks", remarks.length)}</summary>
          <ul>
            {remarks.slice(0, MOST_REMARKS).map(([lines, text]) => (
              <li>{addLineNumbers(report.format, lines, text)}</li>
            ))}
            {remarks.length > MOST_REMARKS && (
              <li>{t("readMore", remarks.length - MOST_REMARKS)}</li>
            )}
          </ul>
        </details>
      )}
    </>
  );
}
