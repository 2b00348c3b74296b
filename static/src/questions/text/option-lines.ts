/** Decides whether a line with a bullet, letter or box is an option, and of which question. */

import { looksLikeQuestion } from "../answers/keywords";
import { last, LIMITS } from "../model";
import {
  type Block,
  createBlock,
  findLastParagraph,
  hasFirstLetter,
  isContent,
  isOption,
  isStemOpen,
  startBlockFromRest,
  toTextToken,
} from "./blocks";
import type { Token } from "./tokens";

/**
 * Returns a line as plain text if it only looks like an option, as "A. Lincoln was born in …" and
 * "I. …" do.
 */
function toStatement(
  token: Token,
  previous: Token | undefined,
  next: Token | undefined,
): Token | undefined {
  if (token.type !== "letter") return undefined;
  if (hasFirstLetter(token)) {
    const initial = next?.type === "letter" && hasFirstLetter(next) && (token.apart || !previous);
    return initial ? { ...toTextToken(token), label: undefined } : undefined;
  }
  const alone = next?.type !== "letter" && token.box === undefined;
  return previous?.type !== "letter" && (/^[ivx]$/i.test(token.label ?? "") || alone)
    ? toTextToken(token)
    : undefined;
}

export function addOption(token: Token, next: Token | undefined, blocks: Block[]): void {
  const current = last(blocks);
  if (!current) return;
  const previous = last(current.options);
  const statement = toStatement(token, previous?.[0], next);
  if (statement) return void (isStemOpen(current) ? current.stem : current.rest).push(statement);
  const paragraph = findLastParagraph(current.rest);
  if (!previous) {
    if (!isStemOpen(current) && paragraph.length > 0) startBlockFromRest(blocks, paragraph);
    else if (current.stem.length === 0) blocks.push(createBlock([]));
    else if (current.closed && token.type === "bullet" && token.box === undefined)
      return void current.rest.push(token);
    last(blocks)?.options.push([token]);
    return;
  }
  const since = current.rest.slice(-200).filter(({ line }) => line > previous[0].line);
  const answered = current.settings.some(
    ({ type, line }) => type === "answer" && line > previous[0].line,
  );
  const restarts =
    token.type === "letter"
      ? hasFirstLetter(token)
      : current.options.length > 1 && isOption(next) && next?.type === token.type;
  const headed = current.stem[0]?.type === "heading" || current.stem[0]?.type === "number";
  const boxed = token.box !== undefined || next?.box !== undefined;
  const questionLike = current.stem[0]?.named
    ? paragraph.some(({ text }) => /[?؟？]\W*$/.test(text))
    : token.type === "letter" ||
      !headed ||
      paragraph.some(({ text }) => looksLikeQuestion(text) && (boxed || /[?؟？]/.test(text))) ||
      (boxed && !next?.apart && paragraph[0]?.indent === 0);
  if (
    !answered &&
    (since.length === 0 || (current.stem[0]?.named && since.every(isContent))) &&
    areStatements(current, token)
  ) {
    // With the same letters twice, two questions may have run together.
    token.guessed ||= token.type === "letter" && token.label === current.options[0]?.[0].label;
    current.stem.push(
      ...current.options.flat().map(toTextToken),
      ...current.rest.splice(current.rest.length - since.length),
    );
    current.options = [[token]];
  } else if (restarts && paragraph.length > 0 && paragraph.length <= since.length && questionLike) {
    startBlockFromRest(blocks, paragraph);
    last(blocks)?.options.push([token]);
  } else if (answered || !isNextOption(current, previous[0], token, since))
    current.rest.push({
      ...token,
      type: token.box === undefined ? "feedback" : "other",
      label: "option",
    });
  else {
    current.rest.length -= since.length;
    for (const one of since) (continuesOption(one, previous) ? previous : current.rest).push(one);
    current.options.push([token]);
  }
}

/**
 * Whether the options so far are really part of the question. They are if they have no marks, and a
 * list of another sort follows.
 */
function areStatements({ options }: Block, token: Token): boolean {
  const first = options[0]?.[0];
  if (options.length > LIMITS.options) return false;
  if (!first || options.some(([one]) => one.box !== undefined) || token.indent > first.indent + 1)
    return false;
  if (token.type === "letter")
    return hasFirstLetter(token) && (first.type !== "letter" || options.length > 1);
  return (
    token.box !== undefined &&
    (first.type !== token.type ||
      (token.box === "" && first.label !== token.label) ||
      (token.apart && (options.length > 1 ? !options[1]?.[0].apart : token.box === "")))
  );
}

/** Whether a line is a further option, and not a remark below one, or a list in an explanation. */
function isNextOption(
  { options }: Block,
  previous: Token,
  token: Token,
  between: Token[],
): boolean {
  if (token.box !== undefined && (previous.box !== undefined || between.length === 0)) return true;
  if (
    options.length > 2 &&
    options.every(([one]) => one.box !== undefined) &&
    !/^[[(]/.test(token.text)
  )
    return false;
  if (token.type !== previous.type)
    return token.indent <= previous.indent && between.length === 0 && !token.apart;
  if (token.type === "letter")
    return (
      !hasFirstLetter(token) &&
      (between.length === 0 || (token.label ?? "") > (previous.label ?? ""))
    );
  if (token.indent >= previous.indent + 2) return false;
  if (previous.box !== undefined && token.apart && !previous.apart) return false;
  return !between.some(
    ({ type, indent, apart }) =>
      indent <= previous.indent && (type === "rule" || (apart && /^(text|feedback)$/.test(type))),
  );
}

const VERDICT =
  /^[^\p{L}]*(?:(?:in)?correct|right|wrong|yes|no|well done|because|richtig|falsch)\b[!.,:]|^\s*(?:\/\/|#|->|→)/iu;

/** Whether a line below an option is more of it: its code, its picture, or its wrapped text. */
export function continuesOption(token: Token, option: Token[]): boolean {
  if (token.type === "code" || token.type === "picture") return true;
  const empty = option.length === 1 && /^\W*$|^&\w+;$/.test(option[0]?.text ?? "");
  return token.type === "text" && (empty || !token.apart) && !VERDICT.test(token.text);
}
