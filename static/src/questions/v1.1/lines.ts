/** Says what each line of a quiz in Markdown or plain text is. outline.ts makes questions of them. */

import { asCode, takePictures } from "./inline";
import { answerIn, takeBox } from "./marks";
import { last, type Picture } from "./model";
import { ANSWER, FEEDBACK, kindOf, OPTION, QUESTION, RIGHT, TIME } from "./words";

export interface Line {
  number: number;
  text: string;
  /** What a word processor has set the line off with. */
  styles?: string[] | undefined;
  pictures?: Picture[] | undefined;
}

type Type =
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
  | "title"
  | "other"
  | "rule";

export interface Token {
  type: Type;
  line: number;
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
  box?: string | undefined;
}

type Parts = Partial<Token> & { type: Type };

const BULLET =
  /^(?:([-*+–—])\s+|([•·◦▪▫■‣⁃○●➢➤►\uF0B7\uF0A7\uF0D8\uF076])\s*|(o)\t|([-–])(?=[\p{L}[(]))(.*)$/su;
const LETTER =
  /^(\\?\*|[=+✓✔✅])?\s*(?:\(([a-zа-е])\)|\[([a-h])\](?= )|([a-zа-еأبجد])(?:\\?\)|[）、．]|\\?\.(?=\s|$|(?<=[A-H]\.)[^\s.](?!\.))|:(?=\s)|\s?[-–](?=\s)(?<=[A-Hأبجد]\s?.)))\s*(.*)$/isu;
const NUMBER = /^(\\?\*)?\(?(\d{1,5})(?:\\?[.)]-?(?=\s|$|[\p{Lu}¿])|[、．）])\s*(.*)$/su;
const NAMED = new RegExp(
  `^(?:(?:${QUESTION}|q)\\.?\\s*(?:no\\.?|n[°º]|#)?\\s*(\\d{1,5})(?:\\s*[.):：–—-]+|\\s|$)|(?:${QUESTION}|q)\\s*[:：])\\s*(.*)$`,
  "isu",
);
const SETTING = new RegExp(
  `^(?:(${TIME})|(kind)|(type|question type)|((?:quiz )?title))\\s*[:=：]\\s*(.*)$`,
  "iu",
);
const EXPLAINS = new RegExp(
  `^[^\\p{L}\\p{N}]*(?:${FEEDBACK})\\]?[*_\\s\uFDD0\uFDD1]*(?:[:：]|\\]\\(|$)`,
  "iu",
);
const KEY = new RegExp(
  `^[^\\p{L}\\p{N}]*(?:(?:quiz |the )?(?:${RIGHT} )?(?:${ANSWER})(?: ?keys?| sheet| and explanations)?|key|corrigé|lösungsschlüssel)[^\\p{L}\\p{N}]*$`,
  "iu",
);
const OPTIONS = new RegExp(`^[#*_\\s]*(?:${OPTION}|answer (?:${OPTION}))[*_:\\s]*$`, "iu");
const OTHER =
  /^(?:(?:points?|marks?|difficulty|category|topic|tags?|quiz description|shuffle answers|pick|points per question|ref|obj|pts|dif)\s*:|(?:END_)?GROUP$|_{3,}$|\^{3,}$)/i;

const OPTION_NAME = new RegExp(`^(?:${OPTION}) (?=[a-h][.:)] )`, "iu");

/** Moves emphasis that begins before a label behind it: `**b) Dog**` becomes `b) **Dog**`. */
function liftLabel(text: string): string {
  const [, stars = "", label = "", rest = ""] =
    /^(\*\*|__)(\(?(?:\p{L}{0,9} ?\d{1,5}|\p{L})[.):]|\p{L}{1,9} ?\d{1,5}(?=\*\*|__)|\p{L}{1,9}:)(.*)$/su.exec(
      text,
    ) ?? [];
  if (!stars) return text;
  if (!rest.startsWith(stars)) return `${label} ${stars}${rest.trimStart()}`;
  // A bold letter alone may mark the answer.
  return /^\(?\p{L}[.)]$/u.test(label)
    ? `${label} ${stars}${rest.slice(2).trim()}${stars}`
    : label + rest.slice(2);
}

/** The number of a question, if its text begins with one. */
export function takeNumber(text: string): Partial<Token> {
  const lifted = liftLabel(text);
  const named = NAMED.exec(lifted);
  if (named) return { label: named[1], text: named[2] ?? "", named: true };
  const number = NUMBER.exec(lifted);
  return number ? { label: number[2], text: number[3] ?? "" } : { text };
}

function setting(text: string): Parts | undefined {
  const [, time, kind, type, title, value = ""] =
    SETTING.exec(text.replace(/\*\*|[\uFDD0\uFDD1]/g, "")) ?? [];
  if (time) return { type: "time", text: value };
  if (kind ?? (type && kindOf(value))) return { type: "kind", text: value };
  return title ? { type: "title", text: value } : undefined;
}

function item(text: string, round: boolean): Parts | undefined {
  const boxed = (type: Type, label: string | undefined, rest = "", star?: string): Parts => ({
    type,
    label,
    ...(star && { box: "x" }),
    ...takeBox(rest, round),
  });
  const alone = takeBox(text, round);
  if (alone.box !== undefined) {
    const inner = /^[✓✔✅❌]/u.test(text) ? item(alone.text, round) : undefined;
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
  const letter = LETTER.exec(liftLabel(text));
  return letter
    ? {
        label: letter[2] ?? letter[3] ?? letter[4] ?? "",
        text: letter[5] ?? "",
        starred: letter[1] !== undefined,
      }
    : undefined;
}

function classify(raw: string, round: boolean): Parts {
  if (/^([-*=–—])(\s*\1){2,}$/.test(raw)) return { type: "rule" };
  if (OPTIONS.test(raw) && /[:#*]/.test(raw)) return { type: "rule", label: "options" };
  if (KEY.test(raw.replace(/<\/?\w+>/g, "")) && !/^[-+•]|^\* /.test(raw))
    return { type: "key", text: "" };
  const listed = /^Q:/i.test(raw)
    ? undefined
    : item(liftLabel(raw).replace(OPTION_NAME, ""), round);
  const own = listed?.type === "bullet" && listed.box === undefined ? (listed.text ?? "") : raw;
  // Word gives an answer line the next letter, and people put a tick before it.
  const lettered =
    listed?.type === "letter" &&
    /[:：]/.test(listed.text ?? "") &&
    !/^[aA]$/.test(listed.label ?? "");
  const answer = answerIn(lettered ? (listed.text ?? "") : listed?.label && own === raw ? "" : own);
  if (lettered && EXPLAINS.test(listed.text ?? "")) return { type: "feedback" };
  if (answer) return { type: "answer", text: answer };
  const set = setting(own);
  if (set && (own === raw || set.type === "kind" || /^\d/.test(set.text ?? ""))) return set;
  if (
    (EXPLAINS.test(raw) && (!listed || (own !== raw && /:/.test(own)))) ||
    /^(\.\.\.|~|@)\s|^<(details|summary)/i.test(raw)
  )
    return { type: "feedback" };
  const heading = /^(#{1,6})(?:\s+|(?<=##)|$|(?=\p{Lu}))(.*?)(?:\s+#+)?$/su.exec(raw);
  if (heading)
    return { type: "heading", level: heading[1]?.length ?? 1, ...takeNumber(heading[2] ?? "") };
  if (listed) return listed;
  const numbered = takeNumber(raw);
  if (numbered.named) return { type: "number", ...numbered };
  if (raw.startsWith(">")) return { type: "quote", text: raw.replace(/^>\s?/, "") };
  const stated = /^(?:=\s|right:)\s*(\S.*)/is.exec(raw)?.[1];
  if (stated) return { type: "answer", text: stated };
  return { type: OTHER.test(raw) || /^(<\/?\w+>\s*)+$/.test(raw) ? "other" : "text" };
}

/** "Which barks? (Answer: B)", or an answer behind the last option. */
export const ANSWER_BEHIND =
  /(?<=\S)\s+(?:[([]\s*)?(?:\*\*|\uFDD0)?(?:(?:correct|right) )?(?:answer|ans|antwort|lösung|réponse|respuesta)\s?:(?:\*\*|\uFDD0)?\s*[\p{L}\p{N}][^`?]*$/iu;

function splitLine(text: string, next: string): string[] {
  const behind =
    answerIn(text) === undefined && !EXPLAINS.test(text) && !text.startsWith("<")
      ? ANSWER_BEHIND.exec(text)
      : null;
  const own = text.slice(0, behind?.index);
  // In "Choose the right answer: Paris is …" the question goes on.
  const ends = /[?.!_)؟？]\W*$/.test(own) || /^\s*[([]|:\W*\w\W*$/.test(behind?.[0] ?? "");
  if (!behind || !ends || own.length < 5 || /\b(the|your|best|one|an)$/i.test(own))
    return splitOptions(text, next);
  return [...splitOptions(own, next), behind[0].trim()];
}

/** "A) Cat  B) Dog" on one line, perhaps behind the question. */
function splitOptions(text: string, next: string): string[] {
  const labels = [...text.matchAll(/(?<=^|\s)(?:\*{1,2})?\(?([a-hA-H])([.)])(?:\*\*)?\s/g)];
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
  if (!ordered || !begins || (!wide && (continued || (labels.length < 3 && first[2] === "."))))
    return [text];
  return [0, ...labels.map(({ index }) => index)]
    .map((from, at) => text.slice(from, labels[at]?.index).trim())
    .filter(Boolean);
}

const indentOf = (text: string): number =>
  (/^[ \t\u00A0]*/.exec(text)?.[0] ?? "").replaceAll("\t", "    ").length;

/** A block of code that begins at `from`, and the place after it. */
function codeAt(
  lines: Line[],
  from: number,
  before: Token | undefined,
  indented: boolean,
): [string, number] | undefined {
  const first = lines[from]?.text ?? "";
  const indent = indentOf(first);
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
    const code = asCode(`${start}${body(from + 1, stop, indent)}\n`).replace(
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
    (indentOf(lines[end]?.text ?? "") >= indent || !lines[end]?.text.trim())
  )
    end++;
  const code = body(from, end, indent);
  // Indented options are no code: options must follow, and it must have no mark.
  const followed =
    item(lines[end]?.text.trim() ?? "", false)?.type.match(/bullet|letter/) ??
    !item(first.trim(), false);
  return followed && !/\[[ xX]\] |^\s*answer:/im.test(code)
    ? [asCode(`${code}\n`), end]
    : undefined;
}

/** No question is nearly as long. A longer line is cut here, and its question is too long all the same. */
const LINE_CHARS = 5_000;

export function tokenize(lines: Line[], markdown: boolean): Token[] {
  const tokens: Token[] = [];
  const round = lines.some(({ text }) => /^[\s*+-]*\( ?\)\s/.test(text.slice(0, 40)));
  let [apart, hidden] = [true, false];
  for (let at = 0; at < lines.length; at++) {
    const {
      number: line,
      text: whole,
      styles = [],
      pictures: given = [],
    } = lines[at] ?? { number: 0, text: "" };
    const before = last(tokens);
    const base = { line, indent: indentOf(whole), apart, pictures: given, styles };
    const code = whole.trim() === "" ? undefined : codeAt(lines, at, before, markdown && apart);
    const { text, pictures } = takePictures(
      whole.slice(0, LINE_CHARS).replace(/^[\s\u200B\u200E\u200F]+/, ""),
    );
    base.pictures = [...given, ...pictures];
    if (code) {
      tokens.push({ ...base, type: hidden ? "feedback" : "code", text: code[0], raw: code[0] });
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
        level: text.startsWith("=") ? 1 : 2,
        ...takeNumber(before.text),
      });
    } else {
      splitLine(text.trim(), lines[at + 1]?.text ?? "").forEach((raw, part) => {
        const token: Token = {
          ...base,
          text: raw,
          raw,
          ...classify(raw, round),
          ...(part > 0 && { apart: false, pictures: [] }),
        };
        if (/^<details/i.test(raw)) hidden = true;
        else if (token.type === "heading" && token.label) hidden = false;
        tokens.push(hidden ? concealed(token) : token);
        if (/<\/details>/i.test(raw)) hidden = false;
      });
    }
    apart = code ? true : text.trim() === "" && base.pictures.length === 0;
  }
  return tokens;
}

/** What a `<details>` element hides is the answer and its explanation. */
function concealed(token: Token): Token {
  const inline = /<summary>.*<\/summary>\s*(.+?)\s*(?:<\/details>)?$/i.exec(token.raw)?.[1];
  if (inline && !inline.startsWith("<"))
    return { ...token, type: "answer", text: answerIn(inline) ?? inline };
  if (/<summary/i.test(token.raw))
    return {
      ...token,
      type: new RegExp(ANSWER, "iu").test(token.raw) ? "key" : "feedback",
      text: "",
    };
  return /^(answer|key|other)$/.test(token.type)
    ? token
    : { ...token, type: "feedback", label: "hidden" };
}
