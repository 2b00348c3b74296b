// Puts the outcome of an import into words.

import { h } from "/ftweb/kit.js";
import { t } from "../lib/words.js";
import { press } from "./ui.js";

/**
 * @typedef {import("./adding.js").Outcome} Outcome
 * @typedef {import("./adding.js").Added} Added
 * @typedef {import("/ftweb/questions.js").Note} Note
 * @typedef {{FLAGS: readonly string[], SKIPS: readonly string[]}} Codes
 */

/** A longer list would only slow the page down. */
const LISTED = 300;
/** More quotes of text that was left out would bury the other remarks. */
const QUOTED = 10;

/** @param {Note} note */
const reason = ({ code, values }) => t(`read_${code}`, ...values);

/** What the teacher should look at in a question, or "". @param {Added} one @param {Codes} codes */
export const doubts = ({ notes, problem }, { FLAGS }) => [...notes.filter(({ code }) => FLAGS.includes(code)).map(reason), problem].join(" ").trim();

/** Spreadsheets count rows, and Word has paragraphs. @param {string} format @param {string} lines @param {string} text */
function placed(format, lines, text) {
  const unit = format === "Word" ? "readParagraph" : /Excel|Kahoot|Quizizz/.test(format) ? "readRow" : "line";
  return lines === "0" ? text : t(unit, lines, text);
}

/** @param {string} title @param {HTMLElement[]} items */
function section(title, items) {
  if (items.length === 0) return [];
  const more = items.length > LISTED ? [h("li", {}, t("readMore", items.length - LISTED))] : [];
  return [h("p", { class: "heading" }, t(title, items.length)), h("ul", {}, ...items.slice(0, LISTED), ...more)];
}

/** The same remark at many lines is given once. @param {string} format @param {Note[]} notes */
function remarks(format, notes) {
  /** @type {Map<string, Set<number>>} */
  const lines = new Map();
  const many = notes.filter(({ code }) => code === "ignored").length > QUOTED;
  for (const note of notes) {
    const text = many && note.code === "ignored" ? t("readIgnoredMany") : reason(note);
    lines.set(text, (lines.get(text) ?? new Set()).add(note.line));
  }
  return [...lines].map(([text, some]) => h("li", {}, placed(format, [...some].join(", "), text)));
}

/**
 * @param {Outcome} outcome
 * @param {Codes} codes
 * @param {(question: Added) => unknown} edit
 */
export function describe({ report, lessons, added, refused, stopped }, codes, edit) {
  const { file, format, notes } = report;
  const name = h("strong", {}, h("bdi", {}, file));
  if (!format) return h("div", {}, h("p", {}, name, ": ", notes.map(reason).join(" ")));
  const rights = added.flatMap(({ draft }) => draft.options.filter(({ right }) => right));
  const counts = [t("readQuestions", added.length), t("readRights", rights.length), ...(lessons.length > 1 ? [t("readLessons", lessons.length)] : [])];
  const flagged = added.filter((one) => doubts(one, codes)).map((one) => {
    const opening = [...(one.draft.question.split("\n")[0] ?? "")];
    const button = h("button", { class: "quiet", "data-testid": "mend", title: t("edit"), dir: "auto" }, opening.slice(0, 60).join("") + (opening.length > 60 ? "…" : ""));
    const line = one.notes.find(({ code }) => codes.FLAGS.includes(code))?.line ?? one.line;
    return h("li", {}, placed(format, String(line), doubts(one, codes)), " ", press(button, () => edit(one)));
  });
  const skipped = [
    ...notes.filter(({ code }) => codes.SKIPS.includes(code)).map((note) => (note.file ? `${note.file}: ` : "") + placed(format, String(note.line), reason(note))),
    ...refused.map(({ line, why }) => placed(format, String(line), why)),
  ];
  const others = [...notes, ...added.flatMap((one) => one.notes)].filter(({ code }) => !codes.SKIPS.includes(code) && !codes.FLAGS.includes(code));
  const left = report.questions.length - added.length - refused.length;
  return h(
    "div",
    {},
    h("p", {}, name, ` (${/^(text|table)$/.test(format) ? t(`read_${format}`) : format}): `, counts.join(t("readComma"))),
    ...(left > 0 ? [h("p", { class: "heading" }, `${t("readStopped", left)} ${stopped ? placed(format, String(stopped.line), stopped.why) : ""}`)] : []),
    ...section("readFlagged", flagged),
    ...section("readSkipped", skipped.map((text) => h("li", {}, text))),
    ...section("readRemarks", remarks(format, others.sort((a, b) => a.line - b.line))),
  );
}
