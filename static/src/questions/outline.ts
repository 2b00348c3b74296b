/**
 * Groups the lines of a text into questions.
 *
 * A question begins at a heading, at a number, or at a paragraph that options follow. Only what stands
 * before or between its options can reach students. What follows them is left out.
 */

import type { Token } from "./lines";
import { last, LIMITS } from "./model";
import { asks } from "./words";

export interface Block {
  /** Its first token is the heading or numbered line, if there is one. */
  stem: Token[];
  /** Each option's line, and what continues it. */
  options: [Token, ...Token[]][];
  /** Answer lines, times and kinds. */
  settings: Token[];
  /** What belongs to neither. */
  rest: Token[];
  /** Something has ended the stem, such as an answer line. */
  closed: boolean;
}

export interface Outline {
  /** The first is what precedes all questions. */
  blocks: Block[];
  /** The lines of an answer key. */
  key: Token[];
}

const block = (stem: Token[], closed = false): Block => ({
  stem,
  options: [],
  settings: [],
  rest: [],
  closed,
});
const isOption = (token: Token | undefined): boolean =>
  token?.type === "letter" ||
  token?.type === "bullet" ||
  (token?.type === "number" && token.box !== undefined);
const isContent = ({ type }: Token): boolean => /^(text|code|picture|quote)$/.test(type);
const isOpen = (one: Block): boolean =>
  !one.closed && one.options.length === 0 && one.stem.length > 0;
const isFirst = ({ label }: Token): boolean => /^[aаأ]$/i.test(label ?? "");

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

const asText = (token: Token): Token => ({ ...token, type: "text", text: token.raw });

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

/** A text such as "A" or ":" only holds the place of what stands below it. */
export const isPlaceholder = (text: string): boolean =>
  /^(?:[A-Za-z][.:)]?|[:.\u00AD\u200B-\u200F]*|&shy;|&nbsp;)$/.test(text);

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

/** Numbers count questions, options, or statements within a question. */
function addNumbered(tokens: Token[], at: number, blocks: Block[]): number {
  const [token, current] = [tokens[at], last(blocks)];
  if (!token || !current) return at;
  // Where questions are headings such as "Q1", a list after the options is part of an explanation.
  if (
    current.stem[0]?.named &&
    current.options.length > 0 &&
    last(current.options)?.[0].type !== "number"
  ) {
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
  const previous = last(current.options)?.[0];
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
  } else if (
    previous?.type === "number" &&
    !token.apart &&
    !asks(token.text) &&
    !isOption(tokens[at + 1]) &&
    Number(token.label) === Number(previous.label) + 1 &&
    token.indent === previous.indent
  ) {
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

/** The end of some left-over lines that may be the next question: a paragraph, and what it introduces. */
function lastParagraph(rest: Token[]): Token[] {
  let from = rest.length;
  let worded = false;
  for (
    let token = rest[from - 1];
    token && isContent(token) && token.type !== "quote";
    token = rest[from - 1]
  ) {
    // Text belongs to it if it touches it, or if code, a picture or a list stands between.
    const next = rest[from];
    const separate =
      next?.apart === true &&
      next.type === "text" &&
      token.type === "text" &&
      next.label === undefined &&
      token.label === undefined;
    if (
      worded &&
      (separate ||
        (token.type !== "text" &&
          next?.apart &&
          asks(next.text) &&
          rest[from - 2]?.type !== "text"))
    )
      break;
    worded ||= token.type === "text" && token.label === undefined;
    from--;
    if (rest.length - from > 100) break;
  }
  const paragraph = rest.slice(from);
  // The lines that touch an explanation may be more of it.
  const explained = rest[from - 1]?.type === "feedback" && paragraph[0]?.apart === false;
  const own = paragraph.findIndex(({ apart }) => apart);
  return !worded ? [] : explained ? paragraph.slice(own > 0 ? own : -1) : paragraph;
}

/** Makes the end of the current block's rest the stem of a new one. */
function begin(blocks: Block[], stem: Token[]): void {
  const before = last(blocks);
  if (!before) return;
  const next = block(stem);
  before.rest.length -= stem.length;
  const own = ({ line }: Token) => line >= (stem[0]?.line ?? Infinity);
  next.settings = before.settings.filter(own);
  before.settings = before.settings.filter((one) => !own(one));
  // A heading above several questions is not part of the first.
  const [head, second] = before.stem;
  if (head?.type === "heading" && head.label === undefined && second && !asks(head.text)) {
    blocks.splice(-1, 0, block(before.stem.splice(0, 1)));
  }
  blocks.push(next);
}

function addOption(token: Token, next: Token | undefined, blocks: Block[]): void {
  const current = last(blocks);
  if (!current) return;
  const previous = last(current.options);
  const alone = token.type === "letter" && next?.type !== "letter" && token.box === undefined;
  // "A. Lincoln was born in …" and "I. …" are no options.
  if (
    token.type === "letter" &&
    !isFirst(token) &&
    previous?.[0].type !== "letter" &&
    (/^[ivx]$/i.test(token.label ?? "") || alone)
  ) {
    (isOpen(current) ? current.stem : current.rest).push(asText(token));
    return;
  }
  if (
    token.type === "letter" &&
    next?.type === "letter" &&
    isFirst(token) &&
    isFirst(next) &&
    (token.apart || !previous)
  ) {
    (isOpen(current) ? current.stem : current.rest).push({ ...asText(token), label: undefined });
    return;
  }
  const paragraph = lastParagraph(current.rest);
  if (!previous) {
    if (!isOpen(current) && paragraph.length > 0) begin(blocks, paragraph);
    else if (current.stem.length === 0) blocks.push(block([]));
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
      ? isFirst(token)
      : current.options.length > 1 && isOption(next) && next?.type === token.type;
  const headed = current.stem[0]?.type === "heading" || current.stem[0]?.type === "number";
  const boxed = token.box !== undefined || next?.box !== undefined;
  const questionLike = current.stem[0]?.named
    ? paragraph.some(({ text }) => /[?؟？]\W*$/.test(text))
    : token.type === "letter" ||
      !headed ||
      paragraph.some(({ text }) => asks(text) && (boxed || /[?؟？]/.test(text))) ||
      (boxed && !next?.apart && paragraph[0]?.indent === 0);
  if (
    !answered &&
    (since.length === 0 || (current.stem[0]?.named && since.every(isContent))) &&
    areStatements(current, token)
  ) {
    current.stem.push(
      ...current.options.flat().map(asText),
      ...current.rest.splice(current.rest.length - since.length),
    );
    current.options = [[token]];
  } else if (restarts && paragraph.length > 0 && paragraph.length <= since.length && questionLike) {
    begin(blocks, paragraph);
    last(blocks)?.options.push([token]);
  } else if (answered || !continues(current, previous[0], token, since))
    current.rest.push({
      ...token,
      type: token.box === undefined ? "feedback" : "other",
      label: "option",
    });
  else {
    current.rest.length -= since.length;
    for (const one of since) (belongs(one, previous) ? previous : current.rest).push(one);
    current.options.push([token]);
  }
}

/** A list without marks that a list of another sort follows is part of the question. */
function areStatements({ options }: Block, token: Token): boolean {
  const first = options[0]?.[0];
  if (options.length > LIMITS.options) return false;
  if (!first || options.some(([one]) => one.box !== undefined) || token.indent > first.indent + 1)
    return false;
  if (token.type === "letter")
    return isFirst(token) && (first.type !== "letter" || options.length > 1);
  return (
    token.box !== undefined &&
    (first.type !== token.type ||
      (token.box === "" && first.label !== token.label) ||
      (token.apart && (options.length > 1 ? !options[1]?.[0].apart : token.box === "")))
  );
}

/** Whether a line is a further option, and not a remark below one, or a list in an explanation. */
function continues({ options }: Block, previous: Token, token: Token, between: Token[]): boolean {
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
      !isFirst(token) && (between.length === 0 || (token.label ?? "") > (previous.label ?? ""))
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
export function belongs(token: Token, option: Token[]): boolean {
  if (token.type === "code" || token.type === "picture") return true;
  const empty = option.length === 1 && /^\W*$|^&\w+;$/.test(option[0]?.text ?? "");
  return token.type === "text" && (empty || !token.apart) && !VERDICT.test(token.text);
}
