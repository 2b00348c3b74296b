/** Reads blocks of code, which are fenced or indented. */

import { formatCode } from "../markup/convert";
import { parseListItem } from "./classify-line";
import { type Line, LINE_CHARS, measureIndent, type Token } from "./tokens";

/** A block of code, and the index of the line after it. */
type CodeBlock = [code: string, end: number];

/** Joins lines, and takes up to `indent` spaces or one tab from the start of each. */
const joinDedented = (lines: Line[], indent: number): string =>
  lines
    .map(({ text }) => text.replace(new RegExp(`^(?: {1,${indent || 1}}|\\t)`), indent ? "" : "$&"))
    .join("\n");

/** Whether a line belongs to the quiz even below an open fence: "- [x] Dog". */
const isQuizLine = ({ text }: Line): boolean => /^\s*(?:[-*] \[[ xX]\] |#+ Q\d|ANSWER:)/.test(text);

/**
 * Formats fenced code. `info` stands behind the opening fence, and is a language, attributes, or
 * already code: "```print(1)".
 */
function formatFencedCode(info: string, body: string): string {
  const named = /^[\w+#.-]*$/.test(info);
  const start = named || /^\{|^\w+ +(\{|\w+=")/.test(info) ? "" : `${info}\n`;
  return formatCode(`${start}${body}\n`).replace("\n", `${named ? info : ""}\n`);
}

/** Reads the code below an opening fence: "```python". */
function readFencedCode(
  lines: Line[],
  from: number,
  fence: string,
  info: string,
): CodeBlock | undefined {
  const hasFence = (at: number) => lines[at]?.text.trim().startsWith(fence) === true;
  let end = from + 1;
  while (end < lines.length && end < from + 300 && !hasFence(end)) end++;
  // A fence that nobody closed must not swallow options and their marks.
  const closed = /^[`~]+$/.test(lines[end]?.text.trim() ?? "");
  const options = lines.slice(from + 1, end).findIndex(isQuizLine);
  const stop = options >= 0 ? from + 1 + options : end;
  if (!closed && options < 0 && !hasFence(end)) return undefined;
  const body = joinDedented(lines.slice(from + 1, stop), measureIndent(lines[from]?.text ?? ""));
  return [formatFencedCode(info, body), stop === end && closed ? end + 1 : stop];
}

/** Whether a line is four spaces deeper than the heading or text before it: "    print(1)". */
const isIndentedBelow = (text: string, before: Token | undefined): boolean =>
  before !== undefined &&
  /^(heading|text)$/.test(before.type) &&
  measureIndent(text) >= before.indent + 4;

/**
 * Whether indented lines are options, and no code: "    a) Cat". They are if they have a mark, or
 * if they begin as a list and no options follow.
 */
function isIndentedOptionList(code: string, first: string, after: string): boolean {
  const followed = /bullet|letter/.test(parseListItem(after.trim(), false)?.type ?? "");
  const listed = parseListItem(first.trim(), false) !== undefined;
  return (listed && !followed) || /\[[ xX]\] |^\s*answer:/im.test(code);
}

/** Reads code that lasts while the lines are as deep as its first: "    print(1)". */
function readIndentedCode(lines: Line[], from: number): CodeBlock | undefined {
  const getText = (at: number) => lines[at]?.text ?? "";
  const indent = measureIndent(getText(from));
  let end = from + 1;
  while (end < lines.length && (measureIndent(getText(end)) >= indent || !getText(end).trim()))
    end++;
  const code = joinDedented(lines.slice(from, end), indent);
  return isIndentedOptionList(code, getText(from), getText(end))
    ? undefined
    : [formatCode(`${code}\n`), end];
}

/** Reads the block of code that begins at `from`. Without `indented`, it needs a fence. */
export function readCodeBlock(
  lines: Line[],
  from: number,
  before: Token | undefined,
  indented: boolean,
): CodeBlock | undefined {
  const first = lines[from]?.text ?? "";
  if (first.trim() === "") return undefined;
  const [, fence, info = ""] =
    /^\s*(`{3,}|~{3,})\s*([^`]*)$/.exec(first.slice(0, LINE_CHARS).trimEnd()) ?? [];
  if (fence) return readFencedCode(lines, from, fence, info);
  return indented && isIndentedBelow(first, before) ? readIndentedCode(lines, from) : undefined;
}
