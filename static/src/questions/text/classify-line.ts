/** Classifies one line by itself: as a heading, an option, an answer and so on. */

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
import type { Token, TokenType } from "./tokens";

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
const SETTING = new RegExp(
  `^(?:(${TIME})|(kind)|(type|question type)|((?:quiz )?title))\\s*[:=：]\\s*(.*)$`,
  "iu",
);
export const EXPLAINS = new RegExp(
  `^[^\\p{L}\\p{N}]*(?:${FEEDBACK})\\]?[*_\\s\uFDD0\uFDD1]*(?:[:：】](?:\\*\\*|[\uFDD0\uFDD1])?|\\]\\(|$)`,
  "iu",
);
const KEY = new RegExp(
  `^[^\\p{L}\\p{N}]*(?:(?:quiz |the )?(?:(?:${RIGHT}|model|sample|expected|suggested|possible) |muster)?(?:${ANSWER})(?: ?keys?| sheet| (?:${RIGHT})| and explanations)?|key|corrigé|l(?:ö|oe)sungsschl(?:ü|ue)ssel)[^\\p{L}\\p{N}]*$`,
  "iu",
);
const OPTIONS = new RegExp(`^[#*_\\s]*(?:${OPTION}|answer (?:${OPTION}))[*_:\\s]*$`, "iu");
const OTHER =
  /^(?:(?:points?|marks?|difficulty|[ck]at[eé]gor(?:y|ie|ía)|topic|tags?|quiz description|shuffle answers|pick|points per question|ref|obj|pts|dif)\s*:|(?:END_)?GROUP$|_{3,}$|\^{3,}$)/i;

const OPTION_NAME = new RegExp(`^(?:${OPTION}) (?=[a-h][.:)] )`, "iu");

/** Moves emphasis that begins before a label behind it: `**b) Dog**` becomes `b) **Dog**`. */
export function moveLabelOutOfEmphasis(text: string): string {
  const [, stars = "", label = "", rest = ""] =
    /^(\*\*|__|[\uFDD0\uFDD1])(\p{L}{1,9}\s?(?:[nN]?[°º] ?)?\d{1,5}\s?(?:[-=]+>|: -|[-–—→/:：])(?= |\1)|\(?(?:\p{L}{0,9} ?\d{1,5}|\p{L})[.):]|\p{L}{1,9}\s?(?:[nN]?[°º] ?)?\d{1,5}(?=\1)|\p{L}{1,9}:)(.*)$/su.exec(
      text,
    ) ?? [];
  if (!stars) return text;
  if (!rest.startsWith(stars)) return `${label} ${stars}${rest.trimStart()}`;
  // A bold letter alone may mark the answer.
  return /^\(?\p{L}[.)]$/u.test(label)
    ? `${label} ${stars}${rest.slice(stars.length).trim()}${stars}`
    : label + rest.slice(stars.length);
}

/** Splits the number from a question's text, if it begins with one. */
export function takeNumber(text: string): Partial<Token> {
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

export function parseListItem(text: string, round: boolean): Classification | undefined {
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

/** Whether a line is a horizontal rule: "* * *". */
const isRule = (raw: string): boolean => /^([-*=–—])(\s*\1){2,}$/.test(raw);

/** Whether a line only announces the options: "Options:". */
const isOptionsLabel = (raw: string): boolean => OPTIONS.test(raw) && /[:#*]/.test(raw);

/** Whether a line only announces an answer or an answer key: "## Answers". A sign may be the answer. */
const isKeyLabel = (raw: string): boolean =>
  KEY.test(raw.replace(/<\/?\w+>/g, "")) && !/^[-+•]|^\* |:\** (?:`[^`]|[=+%#@$&^÷×])/.test(raw);

/**
 * Returns the text behind a letter, if it may be no option: "e) Answer: B". Word gives the line
 * below the options the next letter.
 */
function getLetteredRemark(item: Classification | undefined): string | undefined {
  if (item?.type !== "letter" || /^[aA]$/.test(item.label ?? "")) return undefined;
  return /[:：]/.test(item.text ?? "") ? item.text : undefined;
}

/** Parses a line that states the answer: "Answer: B". A blank to write on is only layout. */
function parseStatedAnswer(text: string): Classification | undefined {
  const answer = parseAnswerLine(text);
  if (!answer) return undefined;
  return /^[\\_.… ]{3,}$/.test(answer) ? { type: "markup" } : { type: "answer", text: answer };
}

/** Whether a setting holds behind a bullet, where it could be an option: "- Time: 20". */
const canFollowBullet = ({ type, text = "" }: Classification): boolean =>
  type === "kind" || /^\d/.test(text);

/**
 * Whether a line begins feedback: "Explanation: Dogs bark." `content` is the line without its
 * bullet. In a list, feedback needs a bullet and a colon.
 */
const isFeedbackLine = (raw: string, content: string, listed: boolean): boolean =>
  (EXPLAINS.test(raw) && (!listed || (content !== raw && /:/.test(content)))) ||
  /^(\.\.\.|~|@)\s|^<(details|summary)/i.test(raw);

/** Parses a Markdown heading, with its number if it has one: "## 3. Which barks?". */
function parseHeading(raw: string): Classification | undefined {
  const [, hashes, text = ""] = /^(#{2,6}|#(?=\s|$|\p{Lu}))\s*(.*?)(?:\s+#+)?$/su.exec(raw) ?? [];
  if (!hashes) return undefined;
  return SECTION.test(raw)
    ? { type: "heading", level: hashes.length, text, section: true }
    : { type: "heading", level: hashes.length, ...takeNumber(text) };
}

/** Classifies a line that is neither a heading nor in a list: "Question 3: Which barks?". */
function classifyPlainLine(raw: string): Classification {
  if (SECTION.test(raw)) return { type: "text", section: true };
  const numbered = takeNumber(raw);
  if (numbered.named) return { type: "number", ...numbered };
  if (raw.startsWith(">")) return { type: "quote", text: raw.replace(/^>\s?/, "") };
  const stated = /^(?:=\s|right:)\s*(\S.*)/is.exec(raw)?.[1];
  if (stated) return { type: "answer", text: stated };
  return { type: OTHER.test(raw) || /^(<\/?\w+>\s*)+$/.test(raw) ? "other" : "text" };
}

/** Classifies a line. With `round`, the file has round boxes such as "( )". */
export function classifyLine(raw: string, round: boolean): Classification {
  if (isRule(raw)) return { type: "rule" };
  if (isOptionsLabel(raw)) return { type: "rule", label: "options" };
  if (isKeyLabel(raw)) return { type: "key", text: "" };
  const item = /^Q:/i.test(raw)
    ? undefined
    : parseListItem(moveLabelOutOfEmphasis(raw).replace(OPTION_NAME, ""), round);
  const content = item?.type === "bullet" && item.box === undefined ? (item.text ?? "") : raw;
  const remark = getLetteredRemark(item);
  if (remark && EXPLAINS.test(remark)) return parseFeedback(remark);
  // People put a tick before an answer line, which makes it an item without a label.
  const answer = parseStatedAnswer(remark ?? (item?.label && content === raw ? "" : content));
  if (answer) return answer;
  const setting = parseSetting(content);
  if (setting && (content === raw || canFollowBullet(setting))) return setting;
  if (isFeedbackLine(raw, content, item !== undefined)) return parseFeedback(raw);
  return parseHeading(raw) ?? item ?? classifyPlainLine(raw);
}
