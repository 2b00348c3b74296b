/** Decides what a numbered line is. */

import {
  type Block,
  block,
  isOption,
  isContent,
  isOpen,
  asText,
  lastParagraph,
  begin,
} from "./blocks";
import type { Token } from "./lines";
import { last } from "./model";
import { asks } from "./words";

/** Numbered lines that follow each other, counting up. */
function runAt(tokens: Token[], from: number): Token[] {
  const run = tokens.slice(from, from + 1);
  for (let at = from + 1; run.length <= 30; at++) {
    const [before, next] = [last(run), tokens[at]];
    if (!before || next?.type !== "number" || next.named || next.indent !== before.indent) break;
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

/** Where questions are named, as in "Q1", a list after the options is part of an explanation. */
function isExplaining({ stem, options }: Block): boolean {
  return stem[0]?.named === true && options.length > 0 && last(options)?.[0].type !== "number";
}

/** Whether a line goes on with numbered options. */
function countsOn({ options }: Block, token: Token): boolean {
  const previous = last(options)?.[0];
  return (
    previous?.type === "number" &&
    !token.apart &&
    !asks(token.text) &&
    Number(token.label) === Number(previous.label) + 1 &&
    token.indent === previous.indent
  );
}

/** Numbers count questions, options, or statements within a question. */
export function addNumbered(tokens: Token[], at: number, blocks: Block[]): number {
  const [token, current] = [tokens[at], last(blocks)];
  if (!token || !current) return at;
  if (isExplaining(current)) {
    current.rest.push(asText(token));
    return at;
  }
  const run = token.label === "1" ? runAt(tokens, at) : [token];
  const end = at + run.length;
  const ahead = tokens.slice(end, end + 40);
  const following = ahead.find(
    (one) => !isContent(one) && one.type !== "time" && one.type !== "kind",
  );
  const paragraph = isOpen(current) ? [] : lastParagraph(current.rest);
  const stem = isOpen(current) ? current.stem : paragraph;
  const numbered = stem[0]?.type === "number" || stem[0]?.label !== undefined;
  const marked =
    run.some(
      ({ box, text }) =>
        box !== undefined || (/^\*|\*$|[✓✔✅]|\(correct\)/u.test(text) && !asks(text)),
    ) || following?.type === "answer";
  const listed =
    run.length > 1 && (numbered || run.filter(({ text }) => asks(text)).length <= run.length / 2);
  const asked = numbered || stem.some(({ text }) => asks(text));
  const onward =
    ahead.find(({ type, box }) => type === "number" && box === undefined)?.label ===
    String(run.length + 1);
  const optioned =
    isOption(following) &&
    following?.type !== "number" &&
    (ahead[0] === following || isOpen(current));
  if (listed && optioned && asked && (numbered || !onward)) {
    const statements = run.map(asText);
    (isOpen(current) ? current.stem : current.rest).push(...statements);
  } else if (
    listed &&
    !optioned &&
    stem.length > 0 &&
    (asked || marked || (stem[0]?.level ?? 0) > 1)
  ) {
    if (!isOpen(current)) begin(blocks, paragraph);
    last(blocks)?.options.push(...run.map((one): [Token] => [one]));
  } else if (countsOn(current, token) && !isOption(tokens[at + 1])) {
    current.options.push([token]);
    return at;
  } else if (
    current.options.length > 0 &&
    current.stem[0]?.type === "heading" &&
    !isOption(following) &&
    following?.type !== "answer" &&
    (current.stem[0].label !== undefined || !asks(token.text))
  ) {
    // A list in the explanation of a question that has a heading.
    current.rest.push(token);
    return at;
  } else {
    blocks.push(block([token]));
    return at;
  }
  return end - 1;
}
