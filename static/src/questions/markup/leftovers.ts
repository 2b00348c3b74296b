/**
 * Recognises markup that a program has left in a text, and tells it from markup that a question is
 * about. Tables convert such HTML, and report/ flags whatever stays.
 */

import { parseTree } from "../files/xml";
import { extractStyledText, type RichText } from "./convert";

/** Replaces code and formulas, in which anything may stand. */
export const maskCode = (text: string): string => text.replace(/(`+)[^]*?\1|\$[^$\n]+\$/g, "`");

const BLOCKS = "p|div|span|font|center|h[1-6]|ul|ol|table|pre|blockquote";
/** The elements that editors format a text with. `List<String>` has none. */
const NAMES = `${BLOCKS}|b|strong|i|em|u|mark|small|su[bp]|code|kbd|tt|a|li|t[rdh]|thead|tbody|br|hr|img|o:p`;
const ATTRIBUTES = `(?:\\s+[\\w:-]{1,40} ?=[^<>]{0,2000}|\\s*/)?`;
const TAG = new RegExp(`<(/?)(${NAMES})${ATTRIBUTES}>`, "gi");
const OTHER_BRACKET = new RegExp(`<(?!/?(?:${NAMES})${ATTRIBUTES}>|!--|img\\s)`, "gi");
const WRAPPED = new RegExp(`^<(?:${BLOCKS})${ATTRIBUTES}>[^]*</(?:${BLOCKS})>$`, "i");

/** Whether a text is HTML from end to end: `<p>Which tree has acorns?</p>`. */
export const isWrappedInHtml = (text: string): boolean => WRAPPED.test(text.trim());

const SUBJECTS =
  /\b(?:x?html\d?|xml|css|jsx|svg|dom|php|javascript|markup|markdown|tags?|entit(?:y|ies)|browsers?|web ?pages?|hyperlinks?|snippet|syntax|regex|regular expressions?|balises?|etiquetas?|moodle|cloze)\b|\b(?:which|this|following|the) code\b(?! of\b)|тег|标签|وسم/i;
/** A heart has an output too, and a violin has strings. */
const CODE_WORDS = /\b(?:code|código|output|print|strings?|attributes?|templates?)\b/i;

/** Whether a text names markup or programming as its subject: "Which tag makes a list?" */
export function isAboutCode(text: string): boolean {
  const prose = text.replace(/<[^<>]*>|&#?\w+;/g, " ");
  return SUBJECTS.test(prose) || (CODE_WORDS.test(prose) && /[;={}]|\w[([]|["'] /.test(prose));
}

/** Whether a question asks how a text is formatted, so that its options may show tags. */
export const isAboutFormatting = (text: string): boolean =>
  /\b(?:bold|italici?[sz]?e?d?|underlined?|emphasi[sz]e?|headings?|headline|line break|su(?:b|per)script|link|fett|kursiv|gras|negrita)\b/i.test(
    text,
  );

/**
 * Whether options set tags against each other, as `<h1>Hi</h1>` and `<h6>Ho</h6>` do. Editors wrap
 * any text in `<p>` or `<span>`, so those count only around the same text.
 */
export function comparesTags(options: string[]): boolean {
  const tagged = [...new Set(options.filter((text) => text.includes("<")))];
  const starts = tagged.flatMap(
    (text) => /^<(?!(?:p|div|span|font)\b)(\w+)/i.exec(text)?.[1] ?? [],
  );
  const bare = new Set(tagged.map((text) => text.replace(/<[^<>]*>/g, "")));
  return new Set(starts).size > 1 || bare.size < tagged.length;
}

/**
 * Finds a tag that formats the text around it: `H<sub>2</sub>O`, `one<br>two`. A tag that stands
 * alone, as in "What does <br> do?", is what the text is about.
 */
function findTag(text: string): string | undefined {
  const tags = [...text.matchAll(TAG)];
  const closed = new Set(tags.flatMap(([, slash, name]) => (slash ? name?.toLowerCase() : [])));
  return tags.find(({ 0: tag, 1: slash, 2: name = "", index }) => {
    const [before, after] = [text.slice(0, index), text.slice(index + tag.length)];
    if (slash || before + after === "") return false;
    if (closed.has(name.toLowerCase())) return !/^(?:\W{0,5}| \p{L}+ )<\/\w+>(?!\S*<)/u.test(after);
    if (/^img$/i.test(name)) return /\ssrc ?=/i.test(tag);
    const touches = /[^\s"'“‘(]/.test(before.slice(-1)) || /^[\p{L}\p{N}<]/u.test(after);
    return (
      tag.includes("=") ||
      (/^(br|p)$/i.test(name) && (touches || /[.?!:] $/.test(before.slice(-2))))
    );
  })?.[0];
}

const ENTITY =
  /&(?:#\d{2,6}|#x[\da-f]{2,5}|amp|[lg][te]|quot|apos|nbsp|shy|deg|pi|micro|times|divide|plusmn|minus|hellip|[mn]dash|[lr][sda]quo|[lr]arr|sup[23]|frac\d\d|euro|pound|copy|reg|szlig|[a-z](?:acute|grave|uml|circ|tilde|cedil|ring|slash));/gi;

/**
 * Finds an entity that stands for a character: `Don&#039;t`. One that stands apart may be asked
 * about, as in "What does &amp; mean?".
 */
function findEntity(text: string, isSubject: boolean): string | undefined {
  const isAsked =
    isSubject || /\b(?:stands? for|means?|represents?|displays?|bedeutet|signifi\w+)\b/i.test(text);
  return [...text.matchAll(ENTITY)].find(({ 0: entity, index }) => {
    const isInWord = /[\p{L}\p{N}]/u.test(
      text.charAt(index - 1) + text.charAt(index + entity.length),
    );
    if (isInWord) return !isSubject || !/^&([lg]t|amp|nbsp);/i.test(entity);
    return !isAsked && (entity !== "&nbsp;" || index + entity.length === text.length);
  })?.[0];
}

/** Finds HTML that was meant to be drawn. With `isSubject`, the question is about markup or code. */
export function findHtml(text: string, isSubject: boolean): string | undefined {
  if (!/[<&]/.test(text)) return undefined;
  const prose = maskCode(text);
  return (isSubject ? undefined : findTag(prose)) ?? findEntity(prose, isSubject);
}

/** What only a quiz program or a converter writes. */
const PROGRAM_CODE =
  /\{\d*:[A-Z_]{2,}:[^{}]{0,60}\}?|\{mlang[^{}]{0,20}\}|@@PLUGINFILE@@|IMS[-_]CC[-_]FILEBASE|@X@\w+|_x00[0-9A-F]{2}_|\b(?:yes_no|true_false|right_wrong|agree_disagree)\.(?:true|false)\b|^\[(?:html|moodle|markdown|plain)\]|^::[^:\n]{1,80}::|<!\[CDATA\[/;
/** GIFT's answers, a numbered gap, and escapes. Programming languages have the like. */
const GAP_OR_ESCAPE =
  /\{ ?(?:[=~](?:%-?\d+%)? ?[\p{L}\p{N}][^{}]{0,200}|#-?\d[\d.,:]{0,30}|TRUE|FALSE) ?\}|[.?] ?\{[TF]\}|(?:^|\s)\[\[\d\d?\]\]|\[(?:blank|gap)_?\d+\]|\p{L}\\u[\da-f]{4}|^\[object Object\]$/u;

/** Finds a program's code, such as `{1:SA:=oak}` or `yes_no.true`. */
export function findProgramCode(text: string, isSubject: boolean): string | undefined {
  // The dollars of Canvas's `$IMS-CC-FILEBASE$` enclose no formula.
  const prose = maskCode(text.replaceAll("$IMS", "IMS"));
  return (PROGRAM_CODE.exec(prose) ?? (isSubject ? null : GAP_OR_ESCAPE.exec(prose)))?.[0].trim();
}

/**
 * Reads the HTML within a plain text. The result is plain text with styles, for
 * `convertPlainText`. Line breaks and any other `<` stay.
 */
export function readHtmlInText(text: string): RichText {
  const html = text.replace(OTHER_BRACKET, "&lt;");
  return extractStyledText(
    parseTree(isWrappedInHtml(text) ? html : html.replaceAll("\n", "<br>"), "html"),
  );
}
