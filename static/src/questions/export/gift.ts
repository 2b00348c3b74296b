/**
 * Writes a lesson as GIFT. What GIFT cannot express goes into a comment, such as
 * `// ftweb: kind=ranking time=20`.
 */

import { toPlainKey } from "../answers/plain-entries";
import { writeMarking } from "../answers/scoring";
import { escapeHtml, toHtml } from "../markup/round-trip-html";
import { type Draft, readEntry, TOLERATED } from "../model";

const escapeGift = (text: string): string =>
  text.replace(/[\\:#={}~]/g, "\\$&").replaceAll("\n", "\\n");

/**
 * Escapes an answer. The format's name goes first if the text's start could be read as a weight or
 * a format.
 */
const escapeAnswer = (text: string, format: string): string =>
  (/^[%[]/.test(text) ? `[${format}]` : "") + escapeGift(text);

const formatHtmlAnswer = (text: string): string => escapeAnswer(toHtml(text), "html");

/**
 * Formats a short answer. Its stars are escaped, since a star is a wildcard. A wildcard is put into
 * each arrow, which would otherwise make this a matching question.
 */
const formatSpelling = (text: string): string =>
  escapeAnswer(text.replaceAll("*", "\\*").replaceAll("->", "-*>"), "plain");

/**
 * Formats an accepted answer. One that students are not shown has its full weight spelled out, which
 * changes nothing for other programs.
 */
const formatEntry = (entry: string, format: (answer: string) => string): string =>
  `=${entry.startsWith(TOLERATED) ? "%100%" : ""}${format(readEntry(entry))}`;

/** Formats an item of an ordering, in which Moodle undoes no escape but that of the backslash. */
const formatOrderingItem = (text: string): string =>
  `<p>${toHtml(text)}</p>`
    .replaceAll("\\", "\\\\")
    .replaceAll("{", "&lbrace;")
    .replaceAll("}", "&rbrace;")
    .replaceAll("#", "&num;");

/** Returns what follows the opening brace, line by line. */
function formatAnswers({
  kind,
  options,
  accepted = [],
  distractors = [],
  partial,
}: Draft): string[] {
  if (kind === "short") return ["", ...accepted.map((one) => formatEntry(one, formatSpelling))];
  if (accepted.length > 0)
    return ["#", ...accepted.map((one) => formatEntry(one, (key) => key.replace("±", ":")))];
  if (kind === "ordering") {
    const grading = partial ? "ABSOLUTE_POSITION" : "ALL_OR_NOTHING";
    const items = options.map(({ text }) => formatOrderingItem(text));
    return [`>${items.length} ALL VERTICAL ${grading} SHOW none`, ...items];
  }
  if (kind === "matching") {
    const pairs = [...options, ...distractors.map((match) => ({ text: "", match }))];
    return [
      "",
      ...pairs.map(
        ({ text, match = "" }) => `=${formatHtmlAnswer(text)} -> ${escapeGift(toHtml(match))}`,
      ),
    ];
  }
  const rights = options.filter(({ right }) => right);
  const shared = kind === "multiple" && rights.length > 0;
  const signs = options.map((one) => {
    if (shared) return `~%${one.right ? Number((100 / rights.length).toFixed(5)) : -100}%`;
    // Without any tilde it would be a short answer.
    return one === rights[0] ? "=" : one.right ? "~%100%" : "~";
  });
  return ["", ...options.map(({ text }, at) => `${signs[at]}${formatHtmlAnswer(text)}`)];
}

function writeQuestion(draft: Draft): string {
  const { kind, seconds, picture, unit, explanation } = draft;
  const settings = [
    `// ftweb: kind=${kind}`,
    seconds && `time=${seconds}`,
    writeMarking(draft),
  ].filter(Boolean);
  const text = [
    toHtml(draft.question),
    picture && `<p><img alt="${escapeHtml(picture.alt)}" src="${escapeHtml(picture.source)}"></p>`,
    unit && `<p class="unit">(${escapeHtml(unit)})</p>`,
  ].join("");
  const lines = [
    ...formatAnswers(draft),
    ...(explanation ? [`####${formatHtmlAnswer(explanation)}`] : []),
  ];
  const answers = kind === "slide" ? "" : ` {${lines.join("\n\t")}${lines.length > 1 ? "\n" : ""}}`;
  return `${settings.join(" ")}\n[html]${escapeGift(text)}${answers}\n`;
}

export function writeGift(title: string, drafts: Draft[]): string {
  const questions = drafts.map(toPlainKey).map(writeQuestion);
  return [`// ftweb title: ${escapeGift(title)}\n`, ...questions].join("\n");
}
