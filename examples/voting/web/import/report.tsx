// Puts the outcome of an import into words.

import type { VNode } from "preact";
import type { Note } from "/ftweb/questions.js";
import { t } from "/lib/words.js";
import { isQuiz } from "../model/fields";
import { reason } from "./add-lessons";
import type { Outcome } from "./add-lessons";
import type { Codes } from "./blocks";

/** A longer list would only slow the page down. */
const LISTED = 300;
/** More remarks would bury the questions, so they are folded. */
const UNFOLDED = 3;
const NUMBERS = 20;

/** Spreadsheets count rows, and Word has paragraphs. */
export function placed(format: string, lines: number | string, text: string): string {
  if (String(lines) === "0") return text;
  if (format === "Word") return t("readParagraph", String(lines), text);
  return t(/Excel|Kahoot|Quizizz/.test(format) ? "readRow" : "line", String(lines), text);
}

/** The same remark at many lines is given once. */
export function gathered(notes: Note[]): [lines: string, text: string][] {
  const lines = new Map<string, Set<number>>();
  for (const note of [...notes].sort((a, b) => a.line - b.line)) {
    const text = reason(note);
    lines.set(text, (lines.get(text) ?? new Set<number>()).add(note.line));
  }
  return [...lines].map(([text, some]) => {
    const more = some.size > NUMBERS ? ` ${t("readMore", some.size - NUMBERS)}` : "";
    return [[...some].slice(0, NUMBERS).join(", ") + more, text];
  });
}

const rightsIn = (draft: Draft): number =>
  draft.options.filter(({ right }) => right).length || Number(isQuiz(draft));

function summary({ report: { format }, lessons }: Outcome, drafts: Draft[]): string {
  const rights = drafts.reduce((sum, draft) => sum + rightsIn(draft), 0);
  const counts = [t("readQuestions", drafts.length), t("readRights", rights)];
  if (lessons.length > 1) counts.push(t("readLessons", lessons.length));
  const name = /^(text|table|)$/.test(format) ? t(`read_${format || "text"}`) : format;
  return ` (${name}): ${counts.join(t("readComma"))}`;
}

export function FileReport({ outcome, codes }: { outcome: Outcome; codes: Codes }): VNode {
  const { report, blocks, stopped } = outcome;
  const drafts = blocks.value.flatMap(({ id, draft }) => (id && draft) || []);
  const isRead = drafts.length > 0 || (report.format && report.table?.sure !== false);
  // The others stand beside their lines.
  const notes = [
    ...report.notes.filter(({ code }) => code !== "ignored" && !codes.SKIPS.includes(code)),
    ...report.questions
      .flatMap((one) => one.notes)
      .filter(({ code }) => !codes.FLAGS.includes(code)),
  ];
  const remarks = isRead && report.format ? gathered(notes) : [];
  const left = blocks.value.filter(({ id, draft }) => draft && !id).length;
  return (
    <>
      <p>
        <strong>
          <bdi>{report.file}</bdi>
        </strong>
        {isRead ? summary(outcome, drafts) : `: ${notes.map(reason).join(" ")}`}
      </p>
      {stopped !== undefined && (
        <p class="heading">
          {t("readStopped", left)} {stopped}
        </p>
      )}
      {remarks.length > 0 && (
        <details class="small" open={remarks.length <= UNFOLDED}>
          <summary>{t("readRemarks", remarks.length)}</summary>
          <ul>
            {remarks.slice(0, LISTED).map(([lines, text]) => (
              <li>{placed(report.format, lines, text)}</li>
            ))}
            {remarks.length > LISTED && <li>{t("readMore", remarks.length - LISTED)}</li>}
          </ul>
        </details>
      )}
    </>
  );
}
