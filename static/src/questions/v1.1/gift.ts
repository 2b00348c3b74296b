/**
 * Moodle's GIFT. It is read as leniently as Moodle reads it: gift-pegjs refuses a question with a bare
 * colon or equals sign, and drops the indentation of code. The tests check our exports against it.
 *
 * What GIFT cannot say goes into a comment, `// ftweb: kind=ranking time=20`.
 */

import { fromHtml, fromMarkdown, fromPlain, type Rich } from "./inline";
import { type Draft, type Found, found, KINDS, last, note, type Reading } from "./model";
import { truthOptions } from "./words";
import { parse } from "./xml";

/** While a question is taken apart, an escaped character is a noncharacter. */
const SPECIAL = "\\:#={}~n";
const hide = (text: string): string =>
  text.replace(/\\([\\:#={}~n])/g, (_, one: string) =>
    String.fromCharCode(0xfde0 + SPECIAL.indexOf(one)),
  );
const reveal = (text: string): string =>
  text.replace(/[\uFDE0-\uFDE7]/g, (one) =>
    SPECIAL.replace("n", "\n").charAt(one.charCodeAt(0) - 0xfde0),
  );

const ANSWERS = /\{\s*(?:[=~#][^{}]*|(?:T|F|TRUE|FALSE)\s*(?:#[^{}]*)?)\}/i;

/** Braces also occur in code and formulas, so GIFT must be more common than lists of options. */
export function isGift(text: string): boolean {
  if (/^\/\/ ftweb:|^\$CATEGORY:/m.test(text)) return true;
  const outside = hide(text).replace(/^```[^]*?^```|`[^`\n]*`/gm, "");
  const questions = outside.split(
    new RegExp(
      `${ANSWERS.source}|^::.*::|^\\[(?:html|markdown|moodle|plain)\\]|[?.] ?\\{\\s*\\}$|\\{\\s*\\n\\s*[=~]`,
      "im",
    ),
  );
  const options = questions.join("\n").match(/^[ \t]*(?:\*?[a-d][.)]|[-*] \[.\]|#+) /gim) ?? [];
  return questions.length - 1 > options.length / 2;
}

/** The last part of a path such as `$course$/top/Pets`. */
export function categoryName(path: string): string {
  return (last(path.trim().split(/(?<!\/)\/(?!\/)/)) ?? "")
    .replaceAll("//", "/")
    .replace(/^(top|\$\w+\$)$/, "");
}

/** With one answer to choose, only the best is right. With several, all that earn something are. */
export function credit(
  question: Found,
  answers: { text: string; weight: number }[],
  single: boolean,
): void {
  const best = answers.reduce((most, { weight }) => Math.max(most, weight), 0);
  question.options = answers.map(({ text, weight }) => ({
    text,
    right: weight > 0 && (!single || weight === best),
  }));
  if (single && answers.some(({ weight }) => weight > 0 && weight < best))
    question.notes.push(note("partialCredit", question.line));
  if (best === 0 && !question.exact) question.notes.push(note("noAnswer", question.line));
}

interface Block {
  line: number;
  text: string;
  settings: string | undefined;
}

export function readGift(source: string): Reading {
  const reading: Reading = { format: "GIFT", title: "", found: [], notes: [] };
  const blocks: Block[] = [];
  let [open, settings]: [Block | undefined, string | undefined] = [undefined, undefined];
  let [inside, answered] = [false, false];
  hide(source)
    .split("\n")
    .forEach((raw, index) => {
      const text = raw.trim();
      if (text.startsWith("// ftweb title:")) reading.title = reveal(text.slice(15).trim());
      else if (text.startsWith("// ftweb:")) settings = text;
      else if (text.startsWith("$CATEGORY:"))
        reading.title ||= categoryName(reveal(text.slice(10)));
      else if (text === "") open = inside ? open : undefined;
      else if (!text.startsWith("//")) {
        // People forget the blank line between questions, and the closing brace.
        const another =
          text.startsWith("::") ||
          (text.includes("{") &&
            (answered || (ANSWERS.test(text) && (inside || ANSWERS.test(open?.text ?? "")))));
        if (!open || another) {
          blocks.push((open = { line: index + 1, text: "", settings }));
          [settings, inside, answered] = [undefined, false, false];
        }
        open.text += `${raw}\n`;
        if (/[{}]/.test(text)) inside = text.lastIndexOf("{") > text.lastIndexOf("}");
        answered ||= !inside && text.endsWith("}") && ANSWERS.test(open.text);
      }
    });
  reading.found = blocks.map(readQuestion);
  return reading;
}

function richOf(given: string, usual: string, exact: boolean): Rich & { format: string } {
  const [, format = usual, rest = ""] =
    /^(?:\[(html|moodle|plain|markdown)\])?(.*)$/s.exec(given.trim()) ?? [];
  if (exact) return { text: reveal(rest), pictures: [], format };
  if (format === "markdown") return { ...fromMarkdown(reveal(rest)), format };
  const html =
    format === "html" || (format === "moodle" && /<\/\w+>|<(br|img)\b|&#?\w+;/i.test(reveal(rest)));
  if (html)
    return {
      ...fromHtml(
        parse(reveal(format === "html" ? rest : rest.replace(/\n|\uFDE7/g, "<br>")), "html"),
      ),
      format,
    };
  return { text: fromPlain(reveal(rest.replace(/\n[ \t]*/g, "\n"))), pictures: [], format };
}

function readQuestion({ line, text, settings }: Block): Found {
  const exact = settings !== undefined;
  const [, name = "", body = ""] = /^(?:::(.*?)::)?(.*)$/s.exec(text.trim()) ?? [];
  // Braces of a formula may come before those of the answers.
  const start =
    ANSWERS.exec(body)?.index ?? body.search(/\{\s*(?:[=~#]|\})|\{[^{}]*[=~]|(?<=\s)\{[^{}]*\}$/);
  const end = start < 0 ? -1 : body.indexOf("}", start);
  const [before, after] =
    start < 0 ? [body, ""] : [body.slice(0, start), body.slice(end + 1).replace(/^";\s*$/, "")];
  const stem = richOf(after.trim() ? `${before}_____${after}` : before, "moodle", exact);
  const question = found(line, {
    question: stem.text || reveal(name).trim(),
    pictures: stem.pictures,
    exact,
  });
  const answers = body.slice(start + 1, end);
  if (
    start < 0
      ? /[{}]|^\s*[=~]/m.test(body)
      : end < 0 || answers.includes("{") || /\{\s*[=~#]|^[^{]*\}/.test(after) || ANSWERS.test(after)
  ) {
    question.notes.push(note("unreadable", line, reveal(before)));
  } else if (/\{\d*:[A-Z_]+:/.test(body)) question.notes.push(note("otherKind", line, "cloze"));
  else if (start < 0) question.kind = "slide";
  else readAnswers(question, answers, stem.format);
  if (settings !== undefined) applySettings(question, settings);
  return question;
}

function readAnswers(question: Found, given: string, format: string): void {
  const { line, notes } = question;
  const text = given.replace(/####.*/s, "").trim();
  const truth = /^(T|F|TRUE|FALSE)\s*(#|$)/i.exec(text)?.[1];
  if (/.#/s.test(given.trim())) notes.push(note("feedback", line));
  if (truth) question.options = truthOptions(truth);
  else if (text.startsWith("#")) notes.push(note("answerDropped", line));
  else if (text !== "" && !text.includes("~") && !question.exact) {
    notes.push(
      /^=.*->/s.test(text) ? note("otherKind", line, "matching") : note("answerDropped", line),
    );
  } else if (text !== "") {
    // If each answer has its own line, an equals sign within a line is text.
    const lined = text.split(/\n\s*(?=[=~])/);
    const parts =
      lined.length > 1 && !lined.some((one) => /\s~\S/.test(one)) ? lined : text.split(/(?=[=~])/);
    const answers = parts.map((part) => {
      const [, sign, percent, own = ""] = /^([=~]?)\s*(?:%(-?[\d.,]+)%)?([^#]*)/.exec(part) ?? [];
      const weight =
        percent === undefined ? Number(sign === "=") * 100 : Number.parseFloat(percent);
      return { ...richOf(own, format, question.exact === true), weight, sign };
    });
    const single = answers.some(({ weight }) => weight >= 100);
    if (answers.some(({ pictures }) => pictures.length > 0))
      notes.push(note("pictureOptions", line));
    // In one line, "~x=1 =x=2" or a "=" in feedback cannot be told from a further answer.
    if (
      parts !== lined &&
      /[^\s=~]=/.test(text) &&
      answers.filter(({ sign }) => sign === "=").length > 1
    ) {
      notes.push(note("unreadable", line, question.question));
    }
    credit(question, answers, single);
  }
}

function applySettings(question: Found, settings: string): void {
  question.kind = KINDS.find((kind) => new RegExp(`kind=${kind}\\b`).test(settings));
  const seconds = /time=(\d+)/.exec(settings)?.[1];
  if (seconds) question.seconds = Number(seconds);
  const picture =
    settings.includes("picture") && /\n!\[(.*)\]\((data:[^\s)]+)\)$/.exec(question.question);
  if (picture) {
    question.question = question.question.slice(0, picture.index);
    question.pictures = [{ alt: picture[1] ?? "", source: picture[2] ?? "" }];
  }
}

const escaped = (text: string): string =>
  text.replace(/[\\:#={}~]/g, "\\$&").replaceAll("\n", "\\n");

export function writeGift(title: string, drafts: Draft[]): string {
  const questions = drafts.map(({ kind, question, options, seconds, picture }) => {
    const rights = options.filter(({ right }) => right).length;
    const share = kind === "multiple" ? `~%${Number((100 / rights).toFixed(5))}%` : "=";
    const wrong = kind === "multiple" && rights > 0 ? "~%-100%" : "~";
    // A format's name keeps a text that begins with "%", "[" or a space as it is.
    const answers = options.map(
      ({ text, right }) =>
        `\t${right ? share : wrong}${/^[%[\s]/.test(text) ? "[markdown]" : ""}${escaped(text)}\n`,
    );
    const text = escaped(picture ? `${question}\n![${picture.alt}](${picture.source})` : question);
    const settings = `// ftweb: kind=${kind}${seconds ? ` time=${seconds}` : ""}${picture ? " picture" : ""}`;
    return `${settings}\n[markdown]${text}${kind === "slide" ? "" : ` {${answers.length > 0 ? "\n" : ""}${answers.join("")}}`}\n`;
  });
  return [`// ftweb title: ${escaped(title)}\n`, ...questions].join("\n");
}
