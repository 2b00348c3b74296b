/** Draws quizzes whose right answers are known, and writes them in each layout that ftweb reads. */

import Papa from "papaparse";

import { type Content, docx, paragraph, run, xlsx } from "./support";

export type Random = (below: number) => number;

export interface KnownQuestion {
  text: string;
  options: string[];
  /** The indexes of the right options, in their order. */
  right: number[];
}

export interface QuizFile {
  name: string;
  content: Content;
  /** Names the layout, for the message of a failure. */
  layout: string;
  /** The text that the file shows. */
  shown: string;
  /** The mark of the right answers is only a guess. */
  isGuess?: boolean;
  /** The file does not give the order of the options. */
  isUnordered?: boolean;
}

const pick = <T>(random: Random, items: readonly T[]): T => items[random(items.length)] as T;

function drawSome<T>(random: Random, items: readonly T[], count: number): T[] {
  const left = [...items];
  return Array.from({ length: count }, () => left.splice(random(left.length), 1)).flat();
}

export const PLAIN = ["oak|birch|red pine|silver fir|willow|Scots elm|maple|lime tree".split("|")];

export const AWKWARD = [
  "1|2|3|4|5|6",
  "0|1|2|10|12|100",
  "1/2|1/3|2/3|3/4|1|2|1 1/2",
  "0.5|1.2|1.5|2.3|1|2|3",
  "0,5|1,2|1,3|2,5|1|2",
  "-1|-2|1|2|-3|3|-0.5",
  "A|B|AB|O|C|D",
  "a|an|the|b|c|e",
  "A and B|A and C|B and C|A|B|all of the above|none of the above",
  "1 and 2|1 and 3|2 and 3|1, 2 and 3|1 only|2 only",
  "(1, 2)|(2, 1)|[0, 1]|f(a)|iron (II)|2(x + 1)|(a + b)",
  "B. Jones|C. elegans|D. Hume|vitamin C|plan B|Option A|(b)|3)",
  "2 - 1|3 + 1|1:2|2 m|3 kg|4 %|a - b",
].map((pool) => pool.split("|"));

export function drawQuiz(random: Random, pools: string[][]): KnownQuestion[] {
  const [own, hasSeveral] = [pick(random, pools), random(3) === 0];
  return Array.from({ length: 3 + random(4) }, (_, at) => {
    const pool = [own, pick(random, pools), [...new Set(pools.flat())]][random(3)] ?? own;
    const options = drawSome(random, pool, 2 + random(4));
    const count = hasSeveral && options.length > 2 ? 1 + random(2) : 1;
    const right = drawSome(random, [...options.keys()], count).sort((a, b) => a - b);
    return { text: `What is on the ${COLOURS[at]} card?`, options, right };
  });
}

const COLOURS = ["red", "green", "blue", "white", "black", "pink"];

const LABELS = { capital: "ABCDE", small: "abcde", number: "12345" };
type Labels = keyof typeof LABELS;

/** In these forms of a key, "@" is the label and "#" the text. */
const PAIRS = ["@) #", "@. #", "(@) #", "@ - #", "@: #", "@ (#)", "# (@)", "Option @: #"];

type WriteKey = (question: KnownQuestion) => string;

/** Draws one way to name the right options, which holds for a whole file. */
function drawKeyStyle(random: Random, labels: Labels): [string, WriteKey] {
  const pairs = labels === "number" ? ["@) #", "(@) #", "Option @: #"] : PAIRS;
  const form = pick(random, [
    "@",
    "@",
    "place",
    "#",
    "#",
    pick(random, pairs),
    pick(random, pairs),
  ]);
  const between = pick(random, form === "#" ? ["; ", ", "] : [", ", " and ", "; "]);
  const writeName = (text: string, at: number) =>
    form === "place"
      ? String(at + 1)
      : form.replace("@", LABELS[labels].charAt(at)).replace("#", () => text);
  return [
    `key ${form}`,
    ({ options, right }) => right.map((at) => writeName(options[at] ?? "", at)).join(between),
  ];
}

/** Ways to mark an option's line, from its label and text. Those of `GUESSES` are not certain. */
const TICKS = ["@ [x] #", "*@ #", "@ # ✓", "@ # (correct)"];
const GUESSES = ["@ **#**", "**@ #**", "@ # *"];
const ANSWER_LINES = [
  "Answer: #",
  "Correct answer: #",
  "**Answer:** #",
  "**Answer: #**",
  "Lösung: #",
];

const KEYS_BELOW: Record<string, (keys: string[]) => string[]> = {
  lines: (keys) => keys.map((key, at) => `${at + 1}. ${key}`),
  "one line": (keys) => [keys.map((key, at) => `${at + 1}. ${key}`).join("   ")],
  table: (keys) => [
    "| Question | Answer |",
    "|---|---|",
    ...keys.map((key, at) => `| ${at + 1} | ${key} |`),
  ],
  "table across": (keys) => [
    `| Question | ${keys.map((_, at) => at + 1).join(" | ")} |`,
    `|---|${"---|".repeat(keys.length)}`,
    `| Answer | ${keys.join(" | ")} |`,
  ],
};

/** A line of a document. Word numbers it automatically if it has a `level`. */
interface DocumentLine {
  text: string;
  level?: number | undefined;
}

interface TextLayout {
  /** In these forms, "@" is the number or the label. An empty one is left to Word. */
  head: string;
  label: string;
  labels: Labels;
  isOneLine: boolean;
  /** One of `TICKS`, `GUESSES` or `ANSWER_LINES`, or the name of one of `KEYS_BELOW`. */
  key: string;
}

function drawTextLayout(random: Random, isWord: boolean): TextLayout {
  const labels = pick(random, ["capital", "capital", "small", "small", "number"] as const);
  const isAutomatic = isWord && random(2) === 0;
  const marks = [TICKS, GUESSES, ANSWER_LINES, ANSWER_LINES, Object.keys(KEYS_BELOW)];
  const key = pick(random, pick(random, marks));
  const heads = ["@. ", "@) ", "Question @: ", ...(isWord ? [] : ["## @. ", "**@.** "])];
  const forms = { capital: ["@)", "@.", "-"], small: ["@)", "@.", "(@)"], number: ["@)"] };
  const label = pick(random, forms[labels]);
  const isStarred = key === "*@ #";
  if (isAutomatic && !isStarred) return { head: "", label: "", labels, isOneLine: false, key };
  return {
    // Options with numbers must look different from the questions.
    head: labels === "number" ? pick(random, ["@. ", "Question @: "]) : pick(random, heads),
    label: label === "-" && (isStarred || key === "**@ #**") ? "@)" : label,
    labels,
    isOneLine: labels !== "number" && label !== "-" && random(5) === 0,
    key,
  };
}

function writeOptions({ options, right }: KnownQuestion, layout: TextLayout): DocumentLine[] {
  const { label, labels, key, isOneLine } = layout;
  const lines = options.map((text, at) => {
    const unmarked = key === "@ [x] #" ? "@ [ ] #" : "@ #";
    return (key.includes("@") && right.includes(at) ? key : unmarked)
      .replace("@ ", label && `${label.replace("@", LABELS[labels].charAt(at))} `)
      .replace("#", () => text);
  });
  if (isOneLine) return [{ text: lines.join("   ") }];
  return lines.map((text) => ({ text, level: label ? undefined : 1 }));
}

function writeLines(quiz: KnownQuestion[], layout: TextLayout, writeKey: WriteKey): DocumentLine[] {
  const { head, key } = layout;
  const lines = quiz.flatMap((question, at) => [
    { text: head.replace("@", String(at + 1)) + question.text, level: head ? undefined : 0 },
    ...writeOptions(question, layout),
    ...(ANSWER_LINES.includes(key) ? [{ text: key.replace("#", () => writeKey(question)) }] : []),
    { text: "" },
  ]);
  const below = KEYS_BELOW[key]?.(quiz.map(writeKey));
  return [...lines, ...(below ? ["Answer key", "", ...below] : []).map((text) => ({ text }))];
}

const escapeXml = (text: string): string => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");

const writeParagraph = ({ text, level }: DocumentLine): string =>
  paragraph(
    text
      .split("**")
      .map((part, at) => run(escapeXml(part), at % 2 ? "<w:b/>" : ""))
      .join(""),
    level,
  );

function writeWordDocument(lines: DocumentLine[], labels: Labels): Content {
  const rows = lines
    .filter(({ text }) => text.startsWith("| "))
    .map(({ text }) => text.slice(2, -2).split(" | "))
    .map((cells) => cells.map((text) => `<w:tc>${writeParagraph({ text })}</w:tc>`).join(""));
  const table =
    rows.length > 0 ? [`<w:tbl><w:tr>${rows.join("</w:tr><w:tr>")}</w:tr></w:tbl>`] : [];
  const format = { capital: "upperLetter", small: "lowerLetter", number: "decimal" }[labels];
  return docx(
    [...lines.filter(({ text }) => !text.startsWith("|")).map(writeParagraph), ...table],
    {
      "word/numbering.xml": `<w:numbering><w:abstractNum w:abstractNumId="0"><w:lvl w:ilvl="0"><w:numFmt w:val="decimal"/></w:lvl><w:lvl w:ilvl="1"><w:numFmt w:val="${format}"/></w:lvl></w:abstractNum><w:num w:numId="1"><w:abstractNumId w:val="0"/></w:num></w:numbering>`,
    },
  );
}

function writeDocument(quiz: KnownQuestion[], random: Random, isWord: boolean): QuizFile {
  const layout = drawTextLayout(random, isWord);
  const [style, writeKey] = drawKeyStyle(random, layout.labels);
  const lines = writeLines(quiz, layout, writeKey);
  const shown = lines.map(({ text }) => text).join("\n");
  return {
    name: isWord ? "quiz.docx" : "quiz.txt",
    content: isWord ? writeWordDocument(lines, layout.labels) : shown,
    layout: `${JSON.stringify(layout)}, ${style}`,
    shown,
    isGuess: GUESSES.includes(layout.key),
  };
}

const WIDTH = 5;
const fillRow = (cells: string[]): string[] =>
  Array.from({ length: WIDTH }, (_, at) => cells[at] ?? "");
const nameColumns = (form: string, labels: string): string[] =>
  Array.from(labels, (label) => form.replace("@", label));

/** Each lists the headers between "Question" and the key's, and a question's cells below them. */
const OPTION_COLUMNS: Record<string, [string[], (options: string[]) => string[]]> = {
  numbered: [nameColumns("Option @", LABELS.number), fillRow],
  lettered: [nameColumns("Answer @", LABELS.capital), fillRow],
  "one cell": [["Options"], (options) => [options.join("; ")]],
};

function writeRows(quiz: KnownQuestion[], random: Random): [string, string[][]] {
  if (random(6) === 0 && quiz.every(({ right }) => right.length === 1)) {
    const rows = quiz.map(({ text, options, right }) => [
      text,
      ...fillRow([...new Set([options[right[0] ?? 0] ?? "", ...options])]),
    ]);
    const header = ["Question", "Correct answer", ...nameColumns("Incorrect answer @", "1234")];
    return ["wrong answers", [header, ...rows]];
  }
  const [style, writeKey] = drawKeyStyle(random, pick(random, ["capital", "number"] as const));
  if (random(6) === 0) {
    const writeCell = (one: KnownQuestion) =>
      `${one.text}\n${joinOptions(one, (text, _, at) => `${LABELS.small[at]}) ${text}`)}`;
    const rows = quiz.map((one) => [writeCell(one), writeKey(one)]);
    return [`in the question, ${style}`, [["Question", "Correct answer"], ...rows]];
  }
  const [name, [headers, writeCells]] = pick(random, Object.entries(OPTION_COLUMNS));
  return [
    `${name}, ${style}`,
    [
      ["Question", ...headers, pick(random, ["Correct answer", "Key"])],
      ...quiz.map((one) => [one.text, ...writeCells(one.options), writeKey(one)]),
    ],
  ];
}

function writeTable(quiz: KnownQuestion[], random: Random, isExcel: boolean): QuizFile {
  const [layout, rows] = writeRows(quiz, random);
  const shown = Papa.unparse(rows, { delimiter: pick(random, [",", ";", "\t"]) });
  const content = isExcel ? xlsx(rows.map((row) => row.map(escapeXml))) : shown;
  return {
    name: isExcel ? "quiz.xlsx" : "quiz.csv",
    content,
    layout,
    shown,
    isUnordered: layout === "wrong answers",
  };
}

type WriteOption = (text: string, isRight: boolean, at: number) => string;

const joinOptions = ({ options, right }: KnownQuestion, write: WriteOption): string =>
  options.map((text, at) => write(text, right.includes(at), at)).join("\n");

const writeOwnMarkdown = (one: KnownQuestion): string =>
  `## ${one.text}\n${joinOptions(one, (text, isRight) => `- ${isRight ? "[x] " : ""}${text}`)}`;

const writeQuizdown = (one: KnownQuestion): string =>
  `### ${one.text}\n\n${joinOptions(one, (text, isRight) => `${one.right.length > 1 ? "-" : "1."} [${isRight ? "x" : " "}] ${text}`)}`;

const writeAiken = (one: KnownQuestion): string =>
  `${one.text}\n${joinOptions(one, (text, _, at) => `${LABELS.capital[at]}. ${text}`)}\nANSWER: ${one.right.map((at) => LABELS.capital[at]).join(",")}`;

const writeText2qti = (one: KnownQuestion, number: number): string =>
  `${number + 1}.  ${one.text}\n${joinOptions(one, (text, isRight, at) =>
    one.right.length > 1
      ? `[${isRight ? "*" : " "}] ${text}`
      : `${isRight ? "*" : ""}${LABELS.small[at]})  ${text}`,
  )}`;

function writeGift(one: KnownQuestion): string {
  const [right, wrong] = one.right.length > 1 ? ["~%50%", "~%-100%"] : ["=", "~"];
  return `${one.text} {\n${joinOptions(one, (text, isRight) => (isRight ? right : wrong) + text.replace(/[:=~#{}]/g, "\\$&"))}\n}`;
}

const writeMoodle = (one: KnownQuestion): string =>
  `<question type="multichoice"><questiontext format="html"><text>${one.text}</text></questiontext><single>${one.right.length === 1}</single>${joinOptions(one, (text, isRight) => `<answer fraction="${isRight ? 100 / one.right.length : 0}"><text>${escapeXml(text)}</text></answer>`)}</question>`;

const writeQti1 = (one: KnownQuestion, number: number): string =>
  `<item ident="q${number}"><presentation><material><mattext>${one.text}</mattext></material><response_lid ident="r" rcardinality="${one.right.length > 1 ? "Multiple" : "Single"}"><render_choice>${joinOptions(one, (text, _, at) => `<response_label ident="${at + 1}"><material><mattext>${escapeXml(text)}</mattext></material></response_label>`)}</render_choice></response_lid></presentation><resprocessing><respcondition><conditionvar><and>${one.right.map((at) => `<varequal respident="r">${at + 1}</varequal>`).join("")}</and></conditionvar><setvar action="Set">100</setvar></respcondition></resprocessing></item>`;

const writeQti2 = (one: KnownQuestion, number: number): string =>
  `<assessmentItem identifier="q${number}"><responseDeclaration identifier="r" cardinality="${one.right.length > 1 ? "multiple" : "single"}"><correctResponse>${one.right.map((at) => `<value>${LABELS.capital[at]}</value>`).join("")}</correctResponse></responseDeclaration><itemBody><choiceInteraction responseIdentifier="r" maxChoices="${one.right.length}"><prompt>${one.text}</prompt>${joinOptions(one, (text, _, at) => `<simpleChoice identifier="${LABELS.capital[at]}">${escapeXml(text)}</simpleChoice>`)}</choiceInteraction></itemBody></assessmentItem>`;

export type WriteQuiz = (quiz: KnownQuestion[], random: Random) => QuizFile;

/** Returns the writer of a format that has one layout. In `frame`, "@" stands for the questions. */
const defineFormat =
  (name: string, write: (one: KnownQuestion, at: number) => string, frame = "@"): WriteQuiz =>
  (quiz) => {
    const shown = frame.replace("@", () => quiz.map(write).join("\n\n"));
    return { name, content: shown, layout: name, shown };
  };

/** Each format's writer, and its share of the rounds, which is greater if it has many layouts. */
export const FORMATS: Record<string, [WriteQuiz, share: number]> = {
  "text and Markdown": [(quiz, random) => writeDocument(quiz, random, false), 2],
  Word: [(quiz, random) => writeDocument(quiz, random, true), 1],
  CSV: [(quiz, random) => writeTable(quiz, random, false), 0.5],
  Excel: [(quiz, random) => writeTable(quiz, random, true), 0.25],
  "ftweb's Markdown": [defineFormat("quiz.md", writeOwnMarkdown, "# Cards\n\n@\n"), 0.1],
  Quizdown: [defineFormat("quiz.md", writeQuizdown), 0.1],
  Aiken: [defineFormat("quiz.txt", writeAiken), 0.1],
  text2qti: [defineFormat("quiz.txt", writeText2qti), 0.1],
  GIFT: [defineFormat("quiz.gift", writeGift), 0.1],
  "Moodle XML": [defineFormat("quiz.xml", writeMoodle, "<quiz>@</quiz>"), 0.1],
  "QTI 1.2": [defineFormat("quiz.xml", writeQti1, "<questestinterop>@</questestinterop>"), 0.1],
  "QTI 2": [defineFormat("quiz.xml", writeQti2, "<assessmentTest>@</assessmentTest>"), 0.1],
};
