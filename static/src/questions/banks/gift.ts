/**
 * Reads Moodle's GIFT format, as leniently as Moodle does. The library gift-pegjs is not used,
 * since it refuses a question with an unescaped colon or equals sign, and drops the indentation of
 * code.
 */

import { parseAnswerLine } from "../answers/correct-options";
import { createTrueFalseOptions } from "../answers/keywords";
import { getText, parseTree } from "../files/xml";
import { convertHtml, convertMarkdown, convertPlainText, type RichText } from "../markup/convert";
import { readExportedHtml } from "../markup/round-trip-html";
import {
  createNote,
  createQuestion,
  FileRefusal,
  type FoundQuestion,
  KINDS,
  LIMITS,
  type ReaderResult,
  TOLERATED,
} from "../model";
import {
  BLANK,
  parseCategoryName,
  setChoices,
  setFeedback,
  setMoodleNumbers,
  setOrder,
  setPairs,
  setWildcardSpellings,
} from "./answers";
import { GAPS, readCloze } from "./cloze";

/** While a question is taken apart, an escaped character is a noncharacter. */
const SPECIAL = "\\:#={}~n";
const hideEscapes = (text: string): string =>
  text.replace(/\\([\\:#={}~n])/g, (_, one: string) =>
    String.fromCharCode(0xfde0 + SPECIAL.indexOf(one)),
  );
const revealEscapes = (text: string): string =>
  text.replace(/[\uFDE0-\uFDE7]/g, (one) =>
    SPECIAL.replace("n", "\n").charAt(one.charCodeAt(0) - 0xfde0),
  );

const ANSWERS = /\{\s*(?:(?:[=~#]|>\s*\d|\d*:[A-Z_]+:)[^{}]*|(?:T|F|TRUE|FALSE)\s*(?:#[^{}]*)?)\}/i;

const OPTION_LINES = /^[ \t]*(?:\*?[a-d][.)]|[-*] \[.\]|#+) /gim;
const NUMBERED = /^[ \t]*(?:#+ |\**(?:Q|Question )?\d+[.):]\** )/im;

/** Whether a paragraph without braces has lettered options or an answer line, as "Answer: B". */
const hasTypedQuestion = (text: string): boolean =>
  text
    .split(/\n[ \t]*\n|\n(?=\d+[.)] )/)
    .filter((one) => !/[{}]/.test(one))
    .some(
      (one) =>
        (one.match(OPTION_LINES)?.length ?? 0) > 1 ||
        one
          .split("\n")
          .some((line) => line.length < 200 && line.includes(":") && parseAnswerLine(line)),
    );

/**
 * Removes the gaps that the reader of typed quizzes understands too: `{1:SA:=oak}` from numbered
 * questions, and also `{=oak}` if another question is typed.
 */
function removeGapsOfTypedQuiz(text: string): string {
  if (!text.includes("{") || /^::.*::/m.test(text)) return text;
  if (hasTypedQuestion(text)) return text.replace(GAPS, "").replace(/\{ ?[=~][^{}\n]+\}/g, "");
  return NUMBERED.test(text) ? text.replace(GAPS, "") : text;
}

/**
 * Whether a text is GIFT. Braces also occur in code and formulas, so GIFT must be more common than
 * lists of options.
 */
export function isGift(text: string): boolean {
  if (/^\/\/ ftweb:|^\$CATEGORY:/m.test(text)) return true;
  const outside = hideEscapes(text).replace(/^```[^]*?^```|`[^`\n]*`/gm, "");
  const questions = removeGapsOfTypedQuiz(outside).split(
    new RegExp(
      `${ANSWERS.source}|^::.*::|^\\[(?:html|markdown|moodle|plain)\\]|[?.] ?\\{\\s*\\}$|\\{\\s*\\n\\s*[=~]`,
      "im",
    ),
  );
  const options = questions.join("\n").match(OPTION_LINES) ?? [];
  return questions.length - 1 > options.length / 2;
}

interface Block {
  line: number;
  used: number[];
  text: string;
  /** The comment that export/gift.ts writes. */
  settings: string | undefined;
}

export function readGift(source: string): ReaderResult {
  const reading: ReaderResult = {
    format: "GIFT",
    title: "",
    found: [],
    notes: [],
    source: [],
    frame: [],
  };
  const lines = source.split("\n", LIMITS.parts + 1);
  if (lines.length > LIMITS.parts) throw new FileRefusal("tooManyParts", LIMITS.parts);
  const blocks: Block[] = [];
  let [open, settings]: [Block | undefined, string | undefined] = [undefined, undefined];
  // `braced` is the block from its last opening brace on, while that is not closed.
  let [braced, answers, answered] = ["", false, false];
  lines.forEach((raw, index) => {
    const [line, text] = [index + 1, hideEscapes(raw).trim()];
    if (text === "") {
      if (!braced) open = undefined;
      return;
    }
    reading.source.push({ line, text: raw.replace(/base64,[^\s")]+/g, "base64,…") });
    if (/^(\/\/|\$CATEGORY:)/.test(text)) {
      reading.frame.push(line);
      if (text.startsWith("// ftweb title:")) reading.title = revealEscapes(text.slice(15).trim());
      else if (text.startsWith("// ftweb:")) settings = text;
      else if (text.startsWith("$"))
        reading.title ||= parseCategoryName(revealEscapes(text.slice(10)));
      return;
    }
    // People forget the blank line between questions, and the closing brace.
    const another =
      text.startsWith("::") ||
      (text.includes("{") && (answered || (ANSWERS.test(text) && (braced !== "" || answers))));
    if (!open || another) {
      blocks.push((open = { line, used: [], text: "", settings }));
      [settings, braced, answers, answered] = [undefined, "", false, false];
    }
    open.text += `${hideEscapes(raw)}\n`;
    open.used.push(line);
    // Names, feedback and keys are not repeated word for word in a question.
    if (/^(::|[#={}]|~#|(TRUE|FALSE)\b)|\{/.test(text)) reading.frame.push(line);
    const [opening, closing] = [text.lastIndexOf("{"), text.lastIndexOf("}")];
    answers ||= closing >= 0 && ANSWERS.test(braced + text);
    if (opening > closing) braced = text.slice(opening);
    else braced = closing < 0 && braced ? braced + text : "";
    answered ||= answers && text.endsWith("}");
  });
  reading.found = blocks.map(readQuestion);
  return reading;
}

const FORMAT = /^(?:\[(html|moodle|plain|markdown)\])?(.*)$/s;

function readRichText(given: string, usual: string, exact: boolean): RichText & { format: string } {
  const [, format = usual, rest = ""] = FORMAT.exec(given.trim()) ?? [];
  if (exact && format === "html") return { ...readExportedHtml(revealEscapes(rest)), format };
  // Below an export's comment, a text without [html] is in the markup that pages draw.
  if (exact) return { text: revealEscapes(rest), pictures: [], format };
  if (format === "markdown") return { ...convertMarkdown(revealEscapes(rest)), format };
  const html =
    format === "html" ||
    (format === "moodle" && /<\/\w+>|<(br|img)\b|&#?\w+;/i.test(revealEscapes(rest)));
  if (html)
    return {
      ...convertHtml(
        parseTree(
          revealEscapes(format === "html" ? rest : rest.replace(/\n|\uFDE7/g, "<br>")),
          "html",
        ),
      ),
      format,
    };
  return {
    text: convertPlainText(revealEscapes(rest.replace(/\n[ \t]*/g, "\n"))),
    pictures: [],
    format,
  };
}

function readQuestion({ line, used, text, settings }: Block): FoundQuestion {
  const exact = settings !== undefined;
  const [, name = "", whole = ""] = /^(?:::(.*?)::)?(.*)$/s.exec(text.trim()) ?? [];
  const unit = settings?.includes("kind=number") && /<p class."unit">\(([^<]*)\)<\/p>/.exec(whole);
  const body = unit ? whole.replace(unit[0], "") : whole;
  // Braces of a formula may come before those of the answers.
  const opening = ANSWERS.exec(body) ?? /\{\s*(?:[=~#]|\})|\{[^{}]*[=~]|\s\{[^{}]*\}$/.exec(body);
  const start = opening ? body.indexOf("{", opening.index) : -1;
  const end = start < 0 ? -1 : body.indexOf("}", start);
  const [before, after] =
    start < 0 ? [body, ""] : [body.slice(0, start), body.slice(end + 1).replace(/^";\s*$/, "")];
  const gap = after.replace(/<\/\w+>/g, "").trim() ? BLANK : "";
  const stem = readRichText(before + gap + after, "moodle", exact);
  const question = createQuestion(line, {
    used,
    question: stem.text || revealEscapes(name).trim(),
    pictures: stem.pictures,
    exact,
    kind: KINDS.find((kind) => settings?.split(" ").includes(`kind=${kind}`)),
  });
  const answers = body.slice(start + 1, end);
  const broken =
    start < 0
      ? /[{}]|^[ \t]*[=~]/m.test(body)
      : end < 0 || answers.includes("{") || /\{\s*[=~#]|^[^{]*\}/.test(after);
  if (body.search(GAPS) >= 0) readCloze(question, revealEscapes(body));
  else if (ANSWERS.test(after)) question.notes.push(createNote("otherKind", line, "cloze"));
  else if (start < 0) question.kind = "slide";
  else if (!broken) readAnswers(question, answers, stem.format);
  if (broken) question.notes.push(createNote("unreadable", line, revealEscapes(before)));
  if (unit) question.unit = getText(parseTree(revealEscapes(unit[1] ?? ""), "html"));
  if (settings !== undefined) applySettings(question, settings);
  return question;
}

/** What may stand before the items of an ordering. */
const ORDERING =
  /^>\s*\d+(?:[ \t]+(?:ALL|EXACT|RANDOM|(?:ALL_|REL|CONTIG|HORI|VERT|ABS|LONGEST)\w*|[HV01]|SHOW|HIDE|TRUE|FALSE|YES|NO|none|123|abc|ABCD|iii|IIII)(?=\s))*/;

function readAnswers(question: FoundQuestion, given: string, format: string): void {
  const rich = (some: string) => readRichText(some, format, question.exact === true);
  const cut = given.lastIndexOf("####");
  const text = (cut < 0 ? given : given.slice(0, cut)).trim();
  const truth = /^(T|F|TRUE|FALSE)\s*(#|$)/i.exec(text)?.[1];
  const ordering = ORDERING.exec(text)?.[0];
  const choice = text.includes("~") || /^(single|multiple)$/.test(question.kind ?? "");
  let answers: Pick<Answer, "feedback" | "weight">[] = [];
  if (truth) {
    question.options = createTrueFalseOptions(truth);
    // The feedback on the wrong answer comes first.
    answers = text
      .split("#")
      .slice(1)
      .map((feedback, weight) => ({ feedback, weight }));
  } else if (ordering) {
    const items = text.slice(ordering.length).trim().split("\n");
    setOrder(
      question,
      items.map((one) => rich(one)),
      !ordering.includes("ALL_OR_NOTHING"),
    );
  } else if (!choice && /^=.*->/s.test(text)) {
    const pairs = splitAnswers(question, text).map((pair): [RichText, RichText] => {
      const [left = "", ...right] = pair.slice(1).split("->");
      return [
        rich(left),
        rich(`[${question.exact ? "html" : "moodle"}]${right.join("->").trim()}`),
      ];
    });
    setPairs(question, pairs);
  } else if (text !== "") {
    const numeric = text.startsWith("#");
    const listed = splitAnswers(question, text.replace(/^#\s*/, "")).map((part) =>
      parseAnswer(part, numeric || !choice),
    );
    if (numeric || !choice) readTypedAnswers(question, listed, numeric);
    else {
      for (const one of listed) Object.assign(one, rich(one.text));
      setChoices(
        question,
        listed,
        listed.some(({ weight }) => weight >= 100),
      );
      // Moodle takes either of them, but most who write this want both.
      if (!question.exact && listed.filter(({ weight }) => weight >= 100).length > 1)
        question.notes.push(createNote("guessedKind", question.line));
    }
    answers = listed;
  } else question.kind ??= "text";
  const best = answers.reduce((most, { weight }) => Math.max(most, weight), 1);
  const feedback = (right: boolean) =>
    answers.filter(({ weight }) => (weight === best) === right).map((one) => rich(one.feedback));
  setFeedback(
    question,
    cut < 0 ? [] : [rich(given.slice(cut + 4))],
    feedback(true),
    feedback(false),
  );
}

/**
 * Splits the text between the braces into answers, each with its sign. As in Moodle, "~=" marks a
 * right one.
 */
function splitAnswers(question: FoundQuestion, given: string): string[] {
  const text = given.replace(/(^|\s)~[ \t]*=(?=[ \t]*[^\s=~#])/g, "$1=");
  // If each answer has its own line, an equals sign within a line is text.
  const lined = text.split(/\n[ \t\u00A0]*(?=[=~])/);
  const crowded = lined.some((line) => /\s~\S|^[^#]*\s=[^\s=]/.test(line));
  if (lined.length > 1 && !crowded) return lined;
  const parts = text.split(/(?=[=~])/).filter((part) => part.trim() !== "~");
  // In one line, "~x=1 =x=2" or a "=" in feedback cannot be told from a further answer.
  if (parts.filter((part) => part.startsWith("=")).length > 1) {
    if (/[^\s=~]=/.test(text) && text.includes("~"))
      question.notes.push(createNote("unreadable", question.line, question.question));
    else if (
      /=\s*\p{L}[^\s\p{L}=]* ?=(?!\p{L} *(=|$))|\d=\d/u.test(text) ||
      (text.includes("\n") && text.includes("~"))
    )
      question.notes.push(createNote("twoReadings", question.line, revealEscapes(text)));
  }
  return parts;
}

interface Answer {
  text: string;
  weight: number;
  feedback: string;
  /** Whether the file spells the weight out. */
  isWeighted: boolean;
}

/**
 * Parses an answer's text, weight and feedback. An answer that students type in is right without a
 * sign.
 */
function parseAnswer(part: string, typed: boolean): Answer {
  const [, sign, percent, text = "", feedback = ""] =
    /^([=~]?)\s*(?:%(-?[\d.,]+)%)?([^#]*)#?(.*)/s.exec(part) ?? [];
  const right = sign === "=" || (typed && !sign);
  const weight = percent ? Number.parseFloat(percent) : Number(right) * 100;
  return { text, feedback, weight, isWeighted: percent !== undefined };
}

function readTypedAnswers(question: FoundQuestion, answers: Answer[], numeric: boolean): void {
  for (const one of answers) {
    one.text = revealEscapes(FORMAT.exec(one.text.trim())?.[2] ?? "");
    if (question.exact) one.text = one.text.replaceAll("-*>", "->");
  }
  // ftweb's export writes "=%100%" before an answer that students are not shown.
  const entries = answers.map((one) =>
    question.exact && one.isWeighted && one.weight === 100
      ? { ...one, text: TOLERATED + one.text }
      : one,
  );
  if (!numeric) setWildcardSpellings(question, entries);
  else if (
    question.exact &&
    answers.every(({ text, weight }) => weight === 100 && !text.includes(".."))
  )
    question.accepted = entries.map(({ text }) => text.replace(":", "±"));
  else setMoodleNumbers(question, answers);
}

/** Applies the comment in which ftweb's export keeps what GIFT cannot express. */
function applySettings(question: FoundQuestion, settings: string): void {
  const seconds = /time=(\d+)/.exec(settings)?.[1];
  if (seconds) question.seconds = Number(seconds);
  question.marking = settings.match(/weight=\S*|partial|strict|shuffled/g)?.join(" ");
  const picture =
    settings.includes("picture") && /\n!\[(.*)\]\((data:[^\s)]+)\)$/.exec(question.question);
  if (picture) {
    question.question = question.question.slice(0, picture.index);
    question.pictures = [{ alt: picture[1] ?? "", source: picture[2] ?? "" }];
  }
}
