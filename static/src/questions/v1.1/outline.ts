/**
 * Groups the lines of a text into questions.
 *
 * A question begins at a heading, at a number, or at a paragraph that options follow. Only what stands
 * before or between its options can reach students. What follows them is left out.
 */

import {
  type Block,
  block,
  isOption,
  isContent,
  isOpen,
  isFirst,
  asText,
  isPlaceholder,
  lastParagraph,
  begin,
} from "./blocks";
import type { Token } from "./lines";
import { last } from "./model";
import { addNumbered } from "./numbered";
import { addOption } from "./options";
import { asks } from "./words";

export interface Outline {
  /** The first is what precedes all questions. */
  blocks: Block[];
  /** The lines of an answer key. */
  key: Token[];
}

/** In Respondus's format, "Type: MR" stands above the number of its question. */
function withTypesBelow(given: Token[]): Token[] {
  const tokens = [...given];
  given.forEach((token, at) => {
    if (token.type !== "kind" || !token.apart || !/^type/i.test(token.raw)) return;
    const distance =
      given.slice(at + 1, at + 4).findIndex(({ type }) => type !== "title" && type !== "other") + 1;
    const next = given[at + distance];
    if (next?.type === "number" && !next.apart) [tokens[at], tokens[at + distance]] = [next, token];
  });
  return tokens;
}

export function outline(given: Token[]): Outline {
  const tokens = withTypesBelow(given);
  const blocks = [block([], true)];
  const key: Token[] = [];
  // In text2qti's format, lines that begin with + or - are feedback.
  const starred = tokens.some(
    ({ type, raw }) => type === "letter" && raw.startsWith("*") && !raw.startsWith("**"),
  );
  for (let at = 0; at < tokens.length; at++) {
    const [token, current] = [tokens[at], last(blocks)];
    if (!token || !current) break;
    const keyEnd = endOfKey(tokens, at, blocks);
    if (keyEnd > at) {
      for (const one of tokens.slice(at, keyEnd)) key.push(one);
      blocks.push(block([], true));
      at = keyEnd - 1;
    } else if (continuesHeading(current, token)) current.stem.push(token);
    else if (token.type === "heading" || token.named) blocks.push(block([token]));
    else if (leadsList(current, token, tokens[at + 1]))
      blocks.push(block([{ ...token, type: "text", label: undefined }]));
    else if (fillsOption(current, token)) last(current.options)?.push(asText(token));
    else if (token.type === "number" && token.box === undefined)
      at = addNumbered(tokens, at, blocks);
    else if (token.type === "key") at = addAnswerBelow(tokens, at, current);
    else if (/^(answer|time|kind|title)$/.test(token.type)) addSetting(token, blocks);
    else if (
      starred &&
      token.type === "bullet" &&
      token.box === undefined &&
      token.indent === 0 &&
      current.stem[0]?.type === "number"
    ) {
      if (token.label === "*" && current.options.length === 0)
        current.settings.push({ ...token, type: "answer" });
      else if (token.label === "*")
        addOption({ ...token, styles: ["star"] }, tokens[at + 1], blocks);
      else current.rest.push({ ...token, type: "feedback" });
    } else if (isOption(token)) addOption(token, tokens[at + 1], blocks);
    else if (isContent(token) && isOpen(current) && !interrupted(current, token))
      current.stem.push(token);
    else if (token.label !== "options") current.rest.push(token);
  }
  return { blocks, key };
}

/** A numbered question may go on in further headings of its level. */
function continuesHeading(current: Block, token: Token): boolean {
  const [head] = current.stem;
  return (
    token.type === "heading" &&
    !token.label &&
    isOpen(current) &&
    head?.named === true &&
    head.level === token.level
  );
}

/** A question may itself be an item of a list, with its options indented below it. */
function leadsList({ options, stem }: Block, token: Token, next: Token | undefined): boolean {
  const [first] = options[0] ?? [];
  const outer = first
    ? token.indent < first.indent
    : stem.length === 0 || !stem.some(({ text }) => asks(text));
  return (
    token.type === "bullet" &&
    token.box === undefined &&
    outer &&
    isOption(next) &&
    (next?.indent ?? 0) > token.indent + 1 &&
    (first !== undefined || asks(token.text))
  );
}

/** Whether a list's item is part of the option above it. */
function fillsOption({ options, rest }: Block, token: Token): boolean {
  const [first] = last(options) ?? [];
  if (first?.box === undefined || token.box !== undefined || (last(rest)?.line ?? 0) > first.line)
    return false;
  const deeper = token.indent > first.indent;
  if (token.type === "bullet") return deeper && isPlaceholder(first.text);
  return (
    token.type === "number" &&
    (deeper ||
      (isPlaceholder(first.text) &&
        !asks(token.text) &&
        Number(token.label) === last(options)?.length))
  );
}

/** A second answer belongs to the paragraph before it, which is a question without options. */
function addSetting(token: Token, blocks: Block[]): void {
  const current = last(blocks);
  if (
    current &&
    token.type === "answer" &&
    !isOpen(current) &&
    (current.stem[0]?.type ?? "text") === "text"
  ) {
    const paragraph = lastParagraph(current.rest);
    const answered =
      current.stem.length === 0 || current.settings.some(({ type }) => type === "answer");
    if (answered && paragraph.length > 0) begin(blocks, paragraph);
  }
  last(blocks)?.settings.push(token);
}

/** Whatever follows an answer or an explanation is not the question any more. */
function interrupted(current: Block, token: Token): boolean {
  const explained = current.rest.some(({ type }) => type === "feedback" || type === "rule");
  current.closed =
    token.type !== "picture" &&
    (explained || current.settings.some(({ type }) => type === "answer"));
  return current.closed;
}

const KEY_ENTRY = /^[|\s*]*(?:\p{L}{1,9}\.? ?)?\d{1,5}\b/u;

const SHORT_ENTRY = /^(?:\d{1,5}\s*[-.):]\s*\(?[A-Ha-h]\)?[\s,;.]*)+$/;

/** An answer key is a list of numbers below a title such as "Answers", or of numbers with letters alone. */
function endOfKey(tokens: Token[], from: number, blocks: Block[]): number {
  const [token, current] = [tokens[from], last(blocks)];
  if (!token || !current) return from;
  const next = tokens
    .slice(from + 1, from + 4)
    .find(({ raw, type }) => type !== "rule" && !/^\|\D*$/.test(raw));
  const several =
    blocks.length > 2 && !tokens.slice(from + 2, from + 30).some(({ type }) => type === "key");
  const titled =
    token.type === "key" &&
    next &&
    next.type !== "heading" &&
    KEY_ENTRY.test(next.raw.replace(/^[-•] /, "")) &&
    /\d\W+\w|\d[A-H]/.test(next.raw) &&
    (several ||
      (current.options.length > 0 &&
        next.type === "number" &&
        current.options[0]?.[0].type !== "number" &&
        next.label === current.stem[0]?.label));
  const inline =
    token.type === "answer" && /^1\s*[-.):]?\s*[A-H]\b.*\b2\s*[-.):]?\s*[A-H]\b/i.test(token.text);
  const bare =
    current.options.length > 0 &&
    SHORT_ENTRY.test(token.raw) &&
    !isOption(next) &&
    current.options[0]?.[0].type !== "number";
  if (!titled && !inline && !bare) return from;
  // It ends where questions begin again.
  let end = from + 1;
  while (
    end < tokens.length &&
    tokens[end]?.type !== "heading" &&
    !(
      isOption(tokens[end + 1]) &&
      isFirst(tokens[end + 1] ?? token) &&
      tokens[end + 2]?.type === "letter"
    )
  )
    end++;
  return end;
}

/** "Answer:" has its value on the next line. "Answers:" may also introduce the options. */
function addAnswerBelow(tokens: Token[], at: number, current: Block): number {
  const next = tokens.slice(at + 1, at + 4).find(({ type }) => type !== "other");
  if (!next || next.type === "answer" || next.type === "heading" || next.named) return at;
  const listed =
    next.type !== "text" && next.type !== "feedback" && tokens[at + 2]?.type === next.type;
  if (listed && current.options.length === 0) return at;
  if (next.type === "number" && !listed && current.options[0]?.[0].type !== "number") return at;
  const values = [next];
  let end = tokens.indexOf(next, at);
  for (
    let more = tokens[end + 1];
    isOption(next) && more?.type === next.type;
    more = tokens[++end + 1]
  )
    values.push(more);
  const text = values.map((one) => (one.type === "bullet" ? one.text : one.raw)).join("\n");
  current.settings.push({ ...next, type: "answer", text });
  return end;
}
