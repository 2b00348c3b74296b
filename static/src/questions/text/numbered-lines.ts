/** Decides whether a numbered line is a question, an option, or a statement within a question. */

import { looksLikeQuestion } from "../answers/keywords";
import { last } from "../model";
import {
  type Block,
  createBlock,
  findLastParagraph,
  isAnswered,
  isContent,
  isOption,
  isStemOpen,
  startBlockFromRest,
  toTextToken,
} from "./blocks";
import { parseLinks } from "./matching-and-ordering";
import type { Token } from "./tokens";

/** Returns the numbered lines that follow each other from here, counting up. */
function findNumberedRun(tokens: Token[], from: number): Token[] {
  const run = tokens.slice(from, from + 1);
  for (let at = from + 1; run.length <= 30; at++) {
    const [before, next] = [last(run), tokens[at]];
    if (!before || next?.type !== "number" || next.named || next.indent !== before.indent) break;
    if (next.apart && !before.apart && /[?؟？]/.test(next.text)) break;
    if (
      Number(next.label) !== Number(before.label) + 1 ||
      (next.apart && run.length > 1 && !before.apart)
    )
      break;
    if (/\d\W/.exec(next.raw)?.[0][1] !== /\d\W/.exec(before.raw)?.[0][1]) break;
    run.push(next);
  }
  return run;
}

/**
 * Whether a numbered line after the options or the answer explains them. It does if it looks unlike
 * the questions.
 */
function isExplanationItem(current: Block, tokens: Token[], at: number): boolean {
  const {
    stem: [head],
    options,
    rest,
  } = current;
  const [token, before] = [tokens[at], tokens[at - 1]];
  if (!head || !token || !before) return false;
  const explained = isAnswered(current) || last(rest)?.type === "feedback";
  if (!explained && (options.length === 0 || last(options)?.[0].type === "number")) return false;
  const next = tokens.slice(at + 1, at + 4).find((one) => !isContent(one));
  if (
    /^(answer|key|letter)$/.test(next?.type ?? "") ||
    next?.box !== undefined ||
    /[?؟？]|___/.test(token.text)
  )
    return false;
  if (
    Number(token.label) === Number(head.label) + 1 &&
    before.type !== "number" &&
    token.indent <= head.indent
  )
    return false;
  const introduced =
    token.label === "1"
      ? explained && (before.type === "feedback" || /:\**$/.test(before.raw))
      : !token.apart &&
        last(rest)?.line === before.line &&
        Number(before.label) === Number(token.label) - 1;
  return (
    introduced ||
    head.named === true ||
    (head.type === "heading" && (head.label !== undefined || !isOption(next))) ||
    token.indent > head.indent + 1
  );
}

/** Whether a line goes on with numbered options. */
function continuesNumberedOptions({ options }: Block, token: Token): boolean {
  const previous = last(options)?.[0];
  return (
    previous?.type === "number" &&
    !token.apart &&
    !looksLikeQuestion(token.text) &&
    Number(token.label) === Number(previous.label) + 1 &&
    token.indent === previous.indent
  );
}

/**
 * Adds a numbered line, or the list that it begins, to the blocks. Returns the index of the last
 * token that it used.
 */
export function addNumberedLine(tokens: Token[], at: number, blocks: Block[]): number {
  const [token, current] = [tokens[at], last(blocks)];
  if (!token || !current) return at;

  const run = token.label === "1" ? findNumberedRun(tokens, at) : [token];
  const end = at + run.length;
  const ahead = tokens.slice(end, end + 40);
  const following = ahead.find((one) => !isContent(one) && !/^(time|kind|marking)$/.test(one.type));
  if (
    run.length > 1 &&
    current.options.length > 0 &&
    following?.type === "answer" &&
    parseLinks(following.text)
  ) {
    current.stem.push(...run.map(toTextToken));
    return end - 1;
  }
  if (isExplanationItem(current, tokens, at)) {
    current.rest.push(toTextToken(token));
    return at;
  }
  const paragraph = isStemOpen(current) ? [] : findLastParagraph(current.rest);
  const above = isStemOpen(current) ? current.stem : paragraph;
  // A section's title and its instructions have questions below them.
  const stem = above[0]?.section && !/[?؟？]/.test(last(above)?.text ?? "") ? [] : above;
  const numbered = stem[0]?.type === "number" || stem[0]?.label !== undefined;
  const marked =
    run.some(
      ({ box, text }) =>
        box !== undefined || (/^\*|\*$|[✓✔✅]|\(correct\)/u.test(text) && !looksLikeQuestion(text)),
    ) || following?.type === "answer";
  // Below a numbered title, lines that ask are questions.
  const owned =
    numbered && (marked || isOption(following) || stem.some(({ text }) => looksLikeQuestion(text)));
  const listed =
    run.length > 1 &&
    (owned || run.filter(({ text }) => looksLikeQuestion(text)).length <= run.length / 2);
  const asked = numbered || stem.some(({ text }) => looksLikeQuestion(text));
  const onward =
    ahead.find(({ type, box }) => type === "number" && box === undefined)?.label ===
    String(run.length + 1);
  const optioned =
    isOption(following) &&
    following?.type !== "number" &&
    (ahead[0] === following || isStemOpen(current));
  if (listed && optioned && asked && (numbered || !onward)) {
    const statements = run.map(toTextToken);
    (isStemOpen(current) ? current.stem : current.rest).push(...statements);
  } else if (
    listed &&
    !optioned &&
    stem.length > 0 &&
    (asked ||
      marked ||
      ((stem[0]?.level ?? 0) > 1 &&
        !blocks.slice(-4).some((one) => one.stem[0]?.type === "number") &&
        !run.some(({ text }) => /[.?؟？。]\W*$/.test(text))))
  ) {
    if (!isStemOpen(current)) startBlockFromRest(blocks, paragraph);
    last(blocks)?.options.push(...run.map((one): [Token] => [one]));
  } else if (continuesNumberedOptions(current, token) && !isOption(tokens[at + 1])) {
    current.options.push([token]);
    return at;
  } else {
    blocks.push(createBlock([token]));
    return at;
  }
  return end - 1;
}
