/** Writes GIFT. What it cannot say goes into a comment, `// ftweb: kind=ranking time=20`. */

import { writeMarking } from "../answers/scoring";
import { asText, toHtml } from "../markup/round-trip-html";
import type { Draft } from "../model";

const escaped = (text: string): string =>
  text.replace(/[\\:#={}~]/g, "\\$&").replaceAll("\n", "\\n");

/** A format's name keeps the start of a text from being read as a weight, a format or a sign. */
const guarded = (text: string, format: string): string =>
  (/^[%[]/.test(text) ? `[${format}]` : "") + escaped(text);

const html = (text: string): string => guarded(toHtml(text), "html");

/** A star is a wildcard. One splits each arrow, which would make this a matching question. */
const spelling = (text: string): string =>
  guarded(text.replaceAll("*", "\\*").replaceAll("->", "-*>"), "plain");

/** In an ordering, Moodle undoes no escape but that of the backslash. */
const item = (text: string): string =>
  `<p>${toHtml(text)}</p>`
    .replaceAll("\\", "\\\\")
    .replaceAll("{", "&lbrace;")
    .replaceAll("}", "&rbrace;")
    .replaceAll("#", "&num;");

/** What follows the opening brace, line by line. */
function answersOf({ kind, options, accepted = [], distractors = [], partial }: Draft): string[] {
  if (kind === "short") return ["", ...accepted.map((one) => `=${spelling(one)}`)];
  if (accepted.length > 0) return ["#", ...accepted.map((one) => `=${one.replace("±", ":")}`)];
  if (kind === "ordering") {
    const grading = partial ? "ABSOLUTE_POSITION" : "ALL_OR_NOTHING";
    const items = options.map(({ text }) => item(text));
    return [`>${items.length} ALL VERTICAL ${grading} SHOW none`, ...items];
  }
  if (kind === "matching") {
    const pairs = [...options, ...distractors.map((match) => ({ text: "", match }))];
    return [
      "",
      ...pairs.map(({ text, match = "" }) => `=${html(text)} -> ${escaped(toHtml(match))}`),
    ];
  }
  const rights = options.filter(({ right }) => right);
  const shared = kind === "multiple" && rights.length > 0;
  const signs = options.map((one) => {
    if (shared) return `~%${one.right ? Number((100 / rights.length).toFixed(5)) : -100}%`;
    // Without any tilde it would be a short answer.
    return one === rights[0] ? "=" : one.right ? "~%100%" : "~";
  });
  return ["", ...options.map(({ text }, at) => `${signs[at]}${html(text)}`)];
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
    picture && `<p><img alt="${asText(picture.alt)}" src="${asText(picture.source)}"></p>`,
    unit && `<p class="unit">(${asText(unit)})</p>`,
  ].join("");
  const lines = [...answersOf(draft), ...(explanation ? [`####${html(explanation)}`] : [])];
  const answers = kind === "slide" ? "" : ` {${lines.join("\n\t")}${lines.length > 1 ? "\n" : ""}}`;
  return `${settings.join(" ")}\n[html]${escaped(text)}${answers}\n`;
}

export function writeGift(title: string, drafts: Draft[]): string {
  return [`// ftweb title: ${escaped(title)}\n`, ...drafts.map(writeQuestion)].join("\n");
}
