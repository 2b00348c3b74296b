/**
 * Classifies each line of a quiz in Markdown or plain text: as a heading, an option, an answer and
 * so on. outline.ts groups the resulting tokens into questions.
 */

import { parseAnswerLine, takeBox } from "../answers/correct-options";
import {
  ANSWER,
  FEEDBACK,
  OPTION,
  parseKind,
  QUESTION,
  RIGHT,
  SECTION,
  TIME,
} from "../answers/keywords";
import { MARKING_LINE } from "../answers/scoring";
import { formatCode, takePictures } from "../markup/convert";
import { last, type Picture } from "../model";

export interface Line {
  number: number;
  text: string;
  /** The styles that a word processor has given the line, such as bold type or a colour. */
  styles?: string[] | undefined;
  pictures?: Picture[] | undefined;
}

type TokenType =
  | "heading"
  | "number"
  | "letter"
  | "bullet"
  | "text"
  | "code"
  | "quote"
  | "picture"
  | "answer"
  | "key"
  | "feedback"
  | "time"
  | "kind"
  | "marking"
  | "title"
  | "other"
  | "markup"
  | "rule";

/** A classified line, a part of a line that has several options, or a block of code. */
export interface Token {
  type: TokenType;
  line: number;
  /** Its last line, if it has several. */
  end?: number | undefined;
  /** Without its label and box. */
  text: string;
  /** The whole line, without pictures. */
  raw: string;
  indent: number;
  /** A blank line is before it. */
  apart: boolean;
  pictures: Picture[];
  styles: string[];
  /** A heading's depth. */
  level?: number;
  /** The number, letter or bullet. */
  label?: string | undefined;
  /** It says that it is a question, as "Q1." does. */
  named?: boolean;
  /** It is a title such as "Part B". */
  section?: boolean;
  /** Only the layout says what it is. */
  guessed?: boolean;
  /** What stands in its checkbox: "x" for `[x]`, and "" for `[ ]`. */
  box?: string | undefined;
}

export const listLineNumbers = ({ line, end = line }: Token): number[] =>
  end === line ? [line] : Array.from({ length: end - line + 1 }, (_, at) => line + at);

type Classification = Partial<Token> & { type: TokenType };

const BULLET =
  /^(?:([-*+–—])\s+|([•·◦▪▫■‣⁃○●➢➤►\uF0B7\uF0A7\uF0D8\uF076])\s*|(o)\t|([-–])(?=[\p{L}[(]))(.*)$/su;
const LETTER =
  /^(\\?\*|[=+✓✔✅])?\s*(?:\(([a-zа-е])\)|\[([a-h])\](?= )|(?![i-zа-е](?:\.\S|\s?[-–]))([a-zа-еأبجد])(?:[\\ ]?\)|[）、．]|\\?\.(?=\s|$|[^\s.](?!\.))|:(?=\s)|\s?[-–](?=\s)))\s*(.*)$/isu;
const NUMBER =
  /^(\\?\*)?\(?(\d{1,5})(?:\\?[.)]-?(?=\s|$|[\p{L}¿"“《（]|\*\*)|[、．）]|\s?[-–:)]\s*(?=[\p{Lu}\p{Lo}¿][\p{L} ]))\s*(.*)$/su;
const NAMED = new RegExp(
  `^(?:(?:${QUESTION}|q|p(?=\\d+\\. ))\\.?\\s*(?:no\\.?|n[°º]|#)?\\s*(\\d{1,5})(?:\\s*(?:[-=]+>|→|/(?!\\s?\\d)|[.):：–—-]+(?: -(?=\\s))?)|\\s|$)|(?:${QUESTION}|q)\\s*[:：])\\s*(.*)$`,
  "isu",
);
const NAMED_AGAIN = new RegExp(`^(\\*\\*|\uFDD0)?(?:${QUESTION}) ?[:：]\\s*\\1\\s*`, "iu");
/** Text from a PDF may have the next question's name behind the last option. */
const NAMED_BEHIND = new RegExp(
  `^(\\W{0,2}[b-h][.)] .*\\S)\\s(\uFDD0?(?:${QUESTION}) \\d+:\uFDD0?)$`,
  "iu",
);
const SETTING = new RegExp(
  `^(?:(${TIME})|(kind)|(type|question type)|((?:quiz )?title))\\s*[:=：]\\s*(.*)$`,
  "iu",
);
const EXPLAINS = new RegExp(
  `^[^\\p{L}\\p{N}]*(?:${FEEDBACK})\\]?[*_\\s\uFDD0\uFDD1]*(?:[:：】](?:\\*\\*|[\uFDD0\uFDD1])?|\\]\\(|$)`,
  "iu",
);
const KEY = new RegExp(
  `^[^\\p{L}\\p{N}]*(?:(?:quiz |the )?(?:${RIGHT} )?(?:${ANSWER})(?: ?keys?| sheet| (?:${RIGHT})| and explanations)?|key|corrigé|lösungsschlüssel)[^\\p{L}\\p{N}]*$`,
  "iu",
);
const OPTIONS = new RegExp(`^[#*_\\s]*(?:${OPTION}|answer (?:${OPTION}))[*_:\\s]*$`, "iu");
const OTHER =
  /^(?:(?:points?|marks?|difficulty|[ck]at[eé]gor(?:y|ie|ía)|topic|tags?|quiz description|shuffle answers|pick|points per question|ref|obj|pts|dif)\s*:|(?:END_)?GROUP$|_{3,}$|\^{3,}$)/i;

const OPTION_NAME = new RegExp(`^(?:${OPTION}) (?=[a-h][.:)] )`, "iu");

/** Moves emphasis that begins before a label behind it: `**b) Dog**` becomes `b) **Dog**`. */
function moveLabelOutOfEmphasis(text: string): string {
  const [, stars = "", label = "", rest = ""] =
    /^(\*\*|__)(\p{L}{1,9} ?\d{1,5} ?(?:[-=]+>|: -|[-–—→/:])(?= )|\(?(?:\p{L}{0,9} ?\d{1,5}|\p{L})[.):]|\p{L}{1,9} ?\d{1,5}(?=\*\*|__)|\p{L}{1,9}:)(.*)$/su.exec(
      text,
    ) ?? [];
  if (!stars) return text;
  if (!rest.startsWith(stars)) return `${label} ${stars}${rest.trimStart()}`;
  // A bold letter alone may mark the answer.
  return /^\(?\p{L}[.)]$/u.test(label)
    ? `${label} ${stars}${rest.slice(2).trim()}${stars}`
    : label + rest.slice(2);
}

/** Splits the number from a question's text, if it begins with one. */
function takeNumber(text: string): Partial<Token> {
  const lifted = moveLabelOutOfEmphasis(text);
  const named = NAMED.exec(lifted);
  if (named) return { label: named[1], text: named[2] ?? "", named: true };
  const number = NUMBER.exec(lifted);
  return number ? { label: number[2], text: number[3] ?? "" } : { text };
}

function parseSetting(text: string): Classification | undefined {
  const marking = MARKING_LINE.exec(text)?.[1];
  if (marking) return { type: "marking", text: marking };
  const [, time, kind, type, title, value = ""] =
    SETTING.exec(text.replace(/\*\*|[\uFDD0\uFDD1]/g, "")) ?? [];
  if (time) return { type: "time", text: value };
  if (kind ?? (type && parseKind(value))) return { type: "kind", text: value };
  return title ? { type: "title", text: value } : undefined;
}

function parseListItem(text: string, round: boolean): Classification | undefined {
  const boxed = (
    type: TokenType,
    label: string | undefined,
    rest = "",
    star?: string,
  ): Classification => ({
    type,
    label,
    ...(star && { box: "x" }),
    ...takeBox(rest, round),
  });
  // A disc is a tick only beside rings.
  const alone = /^[●○]/.test(text) ? { text, box: undefined } : takeBox(text, round);
  if (alone.box !== undefined) {
    const inner = /^[✓✔✅❌]/u.test(text) ? parseListItem(alone.text, round) : undefined;
    return inner?.type === "letter"
      ? { ...inner, box: alone.box }
      : { type: "bullet", label: "", ...alone };
  }
  const letter = LETTER.exec(text);
  // "* a) …" is a bullet, unless the other options have none.
  if (letter && !/^[*+]\s/.test(text))
    return boxed("letter", letter[2] ?? letter[3] ?? letter[4], letter[5], letter[1]);
  const bullet = BULLET.exec(text);
  if (bullet) return boxed("bullet", bullet[1] ?? bullet[2] ?? bullet[3] ?? bullet[4], bullet[5]);
  const number = NUMBER.exec(
    text.replace(/^[٠-٩]+(?=[.)-])/, (digits) =>
      Array.from(digits, (one) => one.charCodeAt(0) - 0x660).join(""),
    ),
  );
  return number ? boxed("number", number[2], number[3], number[1]) : undefined;
}

/** Splits the letter from an option that also has a bullet or a box, as in "- A: Cat". */
export function takeLetter(
  text: string,
): { label: string; text: string; starred: boolean } | undefined {
  const letter = LETTER.exec(moveLabelOutOfEmphasis(text));
  return letter
    ? {
        label: letter[2] ?? letter[3] ?? letter[4] ?? "",
        text: letter[5] ?? "",
        starred: letter[1] !== undefined,
      }
    : undefined;
}

/**
 * Parses a line of feedback. A hint, a link, or what is said only after a right or a wrong answer
 * is labelled "hint", and does not become the explanation.
 */
function parseFeedback(raw: string): Classification {
  const text = raw
    .replace(EXPLAINS, "")
    .replace(/^(\.\.\.|~|@)\s/, "")
    .trim();
  if (/^\W*(hint|reference)|^[~@]|^\W*\[[^\]]*\]\(/i.test(raw))
    return { type: "feedback", label: "hint" };
  return { type: "feedback", text: text.replace(/^([^*]*)\*+$/, "$1") };
}

/** A line that only lays out a web page. */
const MARKUP =
  /^(?:(?:<\/?(?:div|span|p|br|hr|center|section|ol|ul|quiz|a|blockquote)\b[^<>]*>|&nbsp;)\s*)+$|^(?:\{[:%].*\}|\{\{[<%].*\}\}|:{3,}\s*(?:\{.*\})?|\\newpage)$/i;

function classifyLine(raw: string, round: boolean): Classification {
  if (/^([-*=–—])(\s*\1){2,}$/.test(raw)) return { type: "rule" };
  if (OPTIONS.test(raw) && /[:#*]/.test(raw)) return { type: "rule", label: "options" };
  if (KEY.test(raw.replace(/<\/?\w+>/g, "")) && !/^[-+•]|^\* /.test(raw))
    return { type: "key", text: "" };
  const listed = /^Q:/i.test(raw)
    ? undefined
    : parseListItem(moveLabelOutOfEmphasis(raw).replace(OPTION_NAME, ""), round);
  const own = listed?.type === "bullet" && listed.box === undefined ? (listed.text ?? "") : raw;
  // Word gives an answer line the next letter, and people put a tick before it.
  const lettered =
    listed?.type === "letter" &&
    /[:：]/.test(listed.text ?? "") &&
    !/^[aA]$/.test(listed.label ?? "");
  const answer = parseAnswerLine(
    lettered ? (listed.text ?? "") : listed?.label && own === raw ? "" : own,
  );
  if (lettered && EXPLAINS.test(listed.text ?? "")) return parseFeedback(listed.text ?? "");
  if (answer)
    return /^[\\_.… ]{3,}$/.test(answer) ? { type: "markup" } : { type: "answer", text: answer };
  const set = parseSetting(own);
  if (set && (own === raw || set.type === "kind" || /^\d/.test(set.text ?? ""))) return set;
  if (
    (EXPLAINS.test(raw) && (!listed || (own !== raw && /:/.test(own)))) ||
    /^(\.\.\.|~|@)\s|^<(details|summary)/i.test(raw)
  )
    return parseFeedback(raw);
  const heading = /^(#{2,6}|#(?=\s|$|\p{Lu}))\s*(.*?)(?:\s+#+)?$/su.exec(raw);
  if (heading && SECTION.test(raw))
    return {
      type: "heading",
      level: heading[1]?.length ?? 1,
      text: heading[2] ?? "",
      section: true,
    };
  if (heading)
    return { type: "heading", level: heading[1]?.length ?? 1, ...takeNumber(heading[2] ?? "") };
  if (listed) return listed;
  if (SECTION.test(raw)) return { type: "text", section: true };
  const numbered = takeNumber(raw);
  if (numbered.named) return { type: "number", ...numbered };
  if (raw.startsWith(">")) return { type: "quote", text: raw.replace(/^>\s?/, "") };
  const stated = /^(?:=\s|right:)\s*(\S.*)/is.exec(raw)?.[1];
  if (stated) return { type: "answer", text: stated };
  return { type: OTHER.test(raw) || /^(<\/?\w+>\s*)+$/.test(raw) ? "other" : "text" };
}

/** "Which barks? (Answer: B)", or an answer behind the last option. */
export const ANSWER_BEHIND =
  /\s(?:[([]\s*)?(?:\*\*|\uFDD0)?(?:(?:correct|right) )?(?:answer|ans|antwort|lösung|réponse|respuesta)\s?:(?:\*\*|\uFDD0)?\s*[\p{L}\p{N}][^`?]*$/iu;

/** Splits a line that also holds options, an answer, or the start of the next question. */
function splitLine(text: string, next: string): string[] {
  const joined = NAMED_BEHIND.exec(text);
  if (joined) return joined.slice(1);
  const behind =
    parseAnswerLine(text) === undefined && !EXPLAINS.test(text) && !text.startsWith("<")
      ? ANSWER_BEHIND.exec(text)
      : null;
  const own = text.slice(0, behind?.index).trimEnd();
  // In "Choose the right answer: Paris is …" the question goes on.
  const ends = /[?.!_)؟？]\W*$/.test(own) || /^\s*[([]|:\W*\w\W*$/.test(behind?.[0] ?? "");
  if (!behind || !ends || own.length < 5 || /\b(the|your|best|one|an)$/i.test(own))
    return splitOptions(text, next);
  return [...splitOptions(own, next), behind[0].trim()];
}

/** Splits "A) Cat  B) Dog" on one line, perhaps behind the question. */
function splitOptions(text: string, next: string): string[] {
  const labels = [
    ...text.matchAll(/(?:\*{1,2})?\(?([a-hA-H])([.)](?=(?:\*\*)?[\s\p{Lo}])|[、．])/gu),
  ].filter(({ index }) => /[\s\p{Lo}]/u.test(text[index - 1] ?? " "));
  const first = labels[0];
  if (!first || labels.length < 2 || text.includes("`")) return [text];
  const code = (at: number) => labels[at]?.[1]?.charCodeAt(0) ?? 0;
  const ordered = labels.every((label, at) => code(at) === code(0) + at && label[2] === first[2]);
  const wide = labels.slice(1).every(({ index }) => /(\t|\s\s)$/.test(text.slice(0, index)));
  const continued = new RegExp(`^\\W*[a${String.fromCharCode(code(1))}][.)]`, "i").test(
    next.trim(),
  );
  const begins =
    first.index === 0 ||
    (/a/i.test(first[1] ?? "") && !/^\s*[-*+]\s/.test(text) && !/^\s*[-*+]\s/.test(next));
  // Two options on a line have two more above or below them.
  const paired = /[ce]/i.test(first[1] ?? "") || /^[cC][.] .* [dD][.] /.test(next.trim());
  if (
    !ordered ||
    !begins ||
    (!wide && (continued || (labels.length < 3 && first[2] === "." && !paired)))
  )
    return [text];
  return [0, ...labels.map(({ index }) => index)]
    .map((from, at) => text.slice(from, labels[at]?.index).trim())
    .filter(Boolean);
}

const measureIndent = (text: string): number =>
  (/^[ \t\u00A0]*/.exec(text)?.[0] ?? "").replaceAll("\t", "    ").length;

/** Returns the block of code that begins at `from`, and the index of the line after it. */
function readCodeBlock(
  lines: Line[],
  from: number,
  before: Token | undefined,
  indented: boolean,
): [string, number] | undefined {
  const first = lines[from]?.text ?? "";
  const indent = measureIndent(first);
  const body = (start: number, end: number, cut: number) =>
    lines
      .slice(start, end)
      .map(({ text }) => text.replace(new RegExp(`^(?: {1,${cut || 1}}|\\t)`), cut ? "" : "$&"))
      .join("\n");
  const [, fence, language = ""] =
    /^\s*(`{3,}|~{3,})\s*([^`]*)$/.exec(first.slice(0, LINE_CHARS).trimEnd()) ?? [];
  let end = from + 1;
  if (fence) {
    const closes = () => lines[end]?.text.trim().startsWith(fence) === true;
    while (end < lines.length && end < from + 300 && !closes()) end++;
    // A fence that nobody closed must not swallow options and their marks.
    const closed = /^[`~]+$/.test(lines[end]?.text.trim() ?? "");
    const options = lines
      .slice(from + 1, end)
      .findIndex(({ text }) => /^\s*(?:[-*] \[[ xX]\] |#+ Q\d|ANSWER:)/.test(text));
    const stop = options >= 0 ? from + 1 + options : end;
    if (!closed && options < 0 && !closes()) return undefined;
    // Code may begin right after the backticks.
    const named = /^[\w+#.-]*$/.test(language);
    const start = named || /^\{|^\w+ +(\{|\w+=")/.test(language) ? "" : `${language}\n`;
    const code = formatCode(`${start}${body(from + 1, stop, indent)}\n`).replace(
      "\n",
      `${named ? language : ""}\n`,
    );
    return [code, stop === end && closed ? end + 1 : stop];
  }
  if (
    !indented ||
    indent < (before?.indent ?? 0) + 4 ||
    !/^(heading|text)$/.test(before?.type ?? "")
  )
    return undefined;
  while (
    end < lines.length &&
    (measureIndent(lines[end]?.text ?? "") >= indent || !lines[end]?.text.trim())
  )
    end++;
  const code = body(from, end, indent);
  // Indented options are no code: options must follow, and it must have no mark.
  const followed =
    parseListItem(lines[end]?.text.trim() ?? "", false)?.type.match(/bullet|letter/) ??
    !parseListItem(first.trim(), false);
  return followed && !/\[[ xX]\] |^\s*answer:/im.test(code)
    ? [formatCode(`${code}\n`), end]
    : undefined;
}

/** No question is nearly as long. A longer line is cut here, and its question is too long all the same. */
const LINE_CHARS = 5_000;

export function tokenize(lines: Line[], markdown: boolean): Token[] {
  const tokens: Token[] = [];
  const round = lines.some(({ text }) => /^[\s*+-]*\( ?\)\s/.test(text.slice(0, 40)));
  let [apart, hidden] = [true, false];
  /** The indentation of a line such as `??? "Answer"`, by which MkDocs folds the deeper ones away. */
  let folded = Infinity;
  for (let at = 0; at < lines.length; at++) {
    const {
      number: line,
      text: whole,
      styles = [],
      pictures: given = [],
    } = lines[at] ?? { number: 0, text: "" };
    const before = last(tokens);
    const base = { line, indent: measureIndent(whole), apart, pictures: given, styles };
    if (folded < Infinity && whole.trim() && base.indent <= folded)
      [hidden, folded] = [false, Infinity];
    if (markdown && MARKUP.test(whole.slice(0, LINE_CHARS).trim())) {
      tokens.push({ ...base, type: "markup", text: "", raw: whole });
      continue;
    }
    const code =
      whole.trim() === "" ? undefined : readCodeBlock(lines, at, before, markdown && apart);
    const { text, pictures } = takePictures(
      whole.slice(0, LINE_CHARS).replace(/^[\s\u200B\u200E\u200F]+/, ""),
    );
    base.pictures = [...given, ...pictures];
    if (code) {
      tokens.push({
        ...base,
        type: hidden ? "feedback" : "code",
        text: code[0],
        raw: code[0],
        end: lines[code[1] - 1]?.number,
      });
      at = code[1] - 1;
    } else if (text.trim() === "") {
      if (base.pictures.length > 0)
        tokens.push({ ...base, type: hidden ? "feedback" : "picture", text: "", raw: "" });
    } else if (
      before?.type === "text" &&
      !apart &&
      /^(={3,}|-{3,})\s*$/.test(text) &&
      before.apart &&
      !before.text.endsWith(".")
    ) {
      Object.assign(before, {
        type: "heading",
        end: line,
        level: text.startsWith("=") ? 1 : 2,
        ...takeNumber(before.text),
      });
    } else {
      splitLine(
        markdown ? text.trim().replace(/^(.{7,}?) ?<br ?\/?>$/i, "$1") : text.trim(),
        lines[at + 1]?.text ?? "",
      ).forEach((raw, part) => {
        const own = {
          line,
          indent: base.indent,
          styles,
          text: raw,
          raw,
          apart: apart && part === 0,
          pictures: part === 0 ? base.pictures : [],
        };
        const token: Token = Object.assign(own, classifyLine(raw, round));
        if (/^(number|heading)$/.test(token.type)) token.text = token.text.replace(NAMED_AGAIN, "");
        if (FOLD.test(raw)) [hidden, folded] = [true, token.indent];
        else if (/^<details/i.test(raw)) hidden = true;
        else if (token.type === "heading" && token.label) hidden = false;
        tokens.push(hidden ? classifyHiddenLine(token) : token);
        if (/<\/details>/i.test(raw)) hidden = false;
      });
    }
    apart = code ? true : text.trim() === "" && base.pictures.length === 0;
  }
  return tokens;
}

const REVEALS = new RegExp(`${ANSWER}|(?:reveal|spoiler)\\W*<`, "iu");
const FOLD = /^\?{3}\+? [^?]*$/;

/** Classifies a line inside a `<details>` element, which hides the answer and its explanation. */
function classifyHiddenLine(token: Token): Token {
  const inline = /<summary>.*<\/summary>\s*(.+?)\s*(?:<\/details>)?$/i.exec(token.raw)?.[1];
  if (inline && !inline.startsWith("<"))
    return { ...token, type: "answer", text: parseAnswerLine(inline) ?? inline };
  if (/^(<\/?\w+[^<>]*>\s*)+$/.test(token.raw))
    return { ...token, type: token.raw.includes("</details") ? "rule" : "markup" };
  if (/<summary/i.test(token.raw) || FOLD.test(token.raw))
    return {
      ...token,
      type: REVEALS.test(token.raw) ? "key" : "feedback",
      text: "",
    };
  return /^(answer|key|other)$/.test(token.type)
    ? token
    : {
        ...token,
        type: "feedback",
        label: "hidden",
        text: token.type === "feedback" ? token.text : token.raw,
      };
}
