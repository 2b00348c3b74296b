/**
 * Reads quizzes in Markdown or plain text: Aiken, text2qti, Quizdown, and what people write without
 * a format. There are four steps:
 *
 * 1. tokenize.ts classifies each line by itself.
 * 2. reclassify.ts corrects that where the neighbouring lines say otherwise.
 * 3. outline.ts groups the lines into one block for each question.
 * 4. question.ts turns each block into a question.
 */

import { weighMarks } from "../answers/emphasis";
import { looksLikeQuestion } from "../answers/keywords";
import { convertMarkdown, convertPlainText, convertStylesToMarkup } from "../markup/convert";
import { createNote, last, type ReaderResult, type SourceLine } from "../model";
import type { Block } from "./blocks";
import { convertStarredBlanks, takeMarkedGaps } from "./gaps";
import { addInstruction, takeIntroductions } from "./instructions";
import { flagJoinedHeadings, flagLeftLines, splitOffHeading } from "./joined-lines";
import { watchKeyStyles } from "./key-styles";
import { buildOutline } from "./outline";
import { listRawOptions, readBlock, type TextStyle } from "./question";
import { reclassifyTokens } from "./reclassify";
import { tokenize } from "./tokenize";
import { type Line, listLineNumbers, type Token } from "./tokens";

/** Lists the lines for the report. The lines of one paragraph share its number, and are joined. */
export function listSourceLines(lines: Line[]): SourceLine[] {
  const source: SourceLine[] = [];
  for (const { number, text: styled, pictures = [] } of lines) {
    const text =
      styled.replace(/[\uFDD0-\uFDEF]/g, "").trimEnd() ||
      pictures.map(({ alt }) => `![${alt}]()`).join(" ");
    const before = last(source);
    if (text && before?.line === number) before.text += `\n${text}`;
    else if (text) source.push({ line: number, text });
  }
  return source;
}

export function readText(lines: Line[]): Omit<ReaderResult, "source"> {
  const markdown = lines.some(({ text }) =>
    /^\s*(?:#{1,6} |##|```|[-*] \[[ xX]\]|\*[a-z]\) .*[`*]|\*\*\S.*\*\*)|(?:^|\s)\*\*\w[^*]*\*\*(?!\w)|!\[.*\]\(/.test(
      text.slice(0, 500),
    ),
  );
  const all = tokenize(convertStarredBlanks(lines), markdown);
  const tokens = reclassifyTokens(all.filter(({ type }) => type !== "markup"));
  const { blocks, frame } = buildOutline(tokens);
  const style: TextStyle = {
    convert: markdown ? (text) => convertMarkdown(text).text : convertPlainText,
    boxes: tokens.some(({ box }) => box === ""),
    uses: [],
    getKeyStyles: watchKeyStyles(blocks, listRawOptions),
  };
  const levels = new Set(
    blocks.filter(({ options }) => options.length > 0).map(({ stem }) => stem[0]?.level),
  );

  const asked = blocks.filter((block, at) => isQuestion(block, blocks[at + 1], levels));
  const joined = splitOffHeading(blocks, asked);
  let title = tokens.find(({ type }) => type === "title") ?? findTitle(blocks, asked);
  const introductions = takeIntroductions(blocks, asked);
  const taken = new Set<Token>();
  const found = asked.map((block) => readBlock(block, style, taken));
  if (joined) found[0]?.notes.push(createNote("joinedLine", joined.line, joined.text));
  flagJoinedHeadings(asked, found);
  weighMarks(found, style.uses);
  takeMarkedGaps(found, tokens);
  // Where later groups have a line above them too, a plain first line is one of those.
  const isOneGroup = introductions.filter(({ places }) => places.length > 0).length < 2;
  const sureTitle = isOneGroup || title?.type !== "text" ? title : undefined;
  for (const introduction of introductions) {
    const group = introduction.places.flatMap((at) => found[at] ?? []);
    for (const one of addInstruction(group, introduction, sureTitle, style.convert)) taken.add(one);
  }
  if (title?.type === "text" && taken.has(title)) title = undefined;
  // What is understood of these is not their words.
  const understood = all.filter(
    (one) =>
      one === title ||
      /^(markup|rule|key)$/.test(one.type) ||
      /^[_^]+$/.test(one.raw) ||
      (taken.has(one) && (/^(time|kind|marking)$/.test(one.type) || one.text === "")),
  );
  for (const one of understood) taken.add(one);
  const framing = [...frame, ...understood].flatMap(listLineNumbers);
  flagLeftLines(tokens, found, framing);
  // A line may be used in part.
  const left = blocks.flatMap(({ rest }) => rest).filter((one) => !taken.has(one));
  const aiken =
    !markdown &&
    asked.every(
      ({ stem, settings }) =>
        stem[0]?.type === "text" && settings.some(({ raw }) => /^answer/i.test(raw)),
    );
  return {
    format: markdown ? "Markdown" : aiken ? "Aiken" : "text",
    title: convertStylesToMarkup(title?.text ?? "").replaceAll("**", ""),
    found,
    notes: left.map(({ line, raw }) => createNote("ignored", line, raw)),
    frame: framing,
  };
}

/** Finds the first line above the questions, unless it asks something. */
const findTitle = (blocks: Block[], asked: Block[]): Token | undefined =>
  blocks
    .slice(0, 2)
    .filter((block) => !asked.includes(block))
    .map(({ stem, rest }) => [...stem, ...rest].find(({ type }) => type !== "rule"))
    .find((one) => one && /^(heading|text)$/.test(one.type) && !looksLikeQuestion(one.text));

/**
 * Whether a block is a question. A heading without options may be a title, a section, or a question
 * with written answers.
 */
function isQuestion(
  { stem, options, settings, key }: Block,
  next: Block | undefined,
  levels: Set<number | undefined>,
): boolean {
  const [head] = stem;
  // One letter by itself heads a section: "A. Round these."
  if (options.length + key.length > (head || options[0]?.[0].type !== "letter" ? 0 : 1))
    return true;
  if (head === undefined || head.section) return false;
  if (
    head.type !== "heading" ||
    head.named ||
    settings.some(({ type }) => type !== "title" && (type !== "time" || head.level !== 1))
  )
    return true;
  const below = next?.stem[0];
  const level = head.level ?? 1;
  // A heading that asks may still head a list of questions: "For or since?"
  if (below?.type === "number" && below.label === "1" && !head.label) return false;
  if (below && (below.type !== "heading" ? !/[?؟？]/.test(head.text) : (below.level ?? 1) > level))
    return false;
  return (
    levels.has(level) ||
    /[?؟？]/.test(head.text) ||
    (level > 1 && (levels.size === 0 || looksLikeQuestion(head.text)))
  );
}
