/** Quizzes in Markdown or plain text: Aiken, text2qti, Quizdown, and what people write without a format. */

import { type Block, isPlaceholder } from "./blocks";
import { fromMarkdown, fromPlain, withMarks } from "./inline";
import { type Line, takeLetter, type Token, tokenize } from "./lines";
import { answerIn, type Answer, byText, settle, takeBox, type Typed } from "./marks";
import { type Found, found, last, note, type Note, type Reading } from "./model";
import { belongs } from "./options";
import { outline } from "./outline";
import { asks, FALSE, kindOf, setTime, TRUE, truthOptions } from "./words";

interface Style {
  /** Turns the file's text into the small Markdown. */
  convert: (text: string) => string;
  /** Some options have empty boxes, so a list without any is something else. */
  boxes: boolean;
}

export function readText(lines: Line[]): Reading {
  const markdown = lines.some(({ text }) =>
    /^\s*(?:#{1,6} |##|```|[-*] \[[ xX]\]|\*[a-z]\) .*[`*]|\*\*\S.*\*\*)|(?:^|\s)\*\*\w[^*]*\*\*(?!\w)|!\[.*\]\(/.test(
      text.slice(0, 500),
    ),
  );
  const tokens = tokenize(lines, markdown);
  // A plain list of questions, without numbers or options.
  const plain =
    tokens.length > 0 &&
    tokens.every(
      ({ type, text, box }) =>
        /^(text|bullet)$/.test(type) && box === undefined && /[?؟？]$/.test(text),
    );
  const { blocks, key } = outline(
    plain ? tokens.map((one) => Object.assign(one, { named: true, label: undefined })) : tokens,
  );
  const style: Style = {
    convert: markdown ? (text) => fromMarkdown(text).text : fromPlain,
    boxes: tokens.some(({ box }) => box === ""),
  };
  const notes: Note[] = [];
  const levels = new Set(
    blocks.filter(({ options }) => options.length > 0).map(({ stem }) => stem[0]?.level),
  );
  const titles = tokens
    .filter(({ type }) => type === "title")
    .slice(0, 1)
    .map(({ text }) => text);
  const asked = blocks.filter((block, at) => {
    if (isQuestion(block, blocks[at + 1], levels)) return true;
    const [first, ...others] = [...block.stem, ...block.rest].filter(({ type }) => type !== "rule");
    const title =
      titles.length === 0 &&
      at < 2 &&
      first &&
      /^(heading|text)$/.test(first.type) &&
      !asks(first.text);
    if (title) titles.push(withMarks(first.text).replace(/\*\*/g, ""));
    const answers = block.settings.filter(({ type }) => type === "answer");
    const unused = [
      ...(title || !first || first.type === "heading" ? others : [first, ...others]),
      ...answers,
    ];
    if (first?.type === "heading" && !title) notes.push(note("ignored", first.line, first.text));
    if (unused[0]) notes.push(note("ignored", unused[0].line, unused[0].raw));
    return false;
  });
  const answers = readKey(key, asked, notes);
  const questions = asked.map((block) => readBlock(block, answers.get(block), style));
  const aiken =
    !markdown &&
    asked.every(
      ({ stem, settings }) =>
        stem[0]?.type === "text" && settings.some(({ raw }) => /^answer/i.test(raw)),
    );
  return {
    format: markdown ? "Markdown" : aiken ? "Aiken" : "text",
    title: titles[0] ?? "",
    found: questions,
    notes,
  };
}

/** A heading without options may be a title, a section, or a question with written answers. */
function isQuestion(
  { stem, options, settings }: Block,
  next: Block | undefined,
  levels: Set<number | undefined>,
): boolean {
  const [head] = stem;
  if (options.length > 0) return true;
  if (head === undefined) return false;
  if (head.type !== "heading" || head.named || settings.some(({ type }) => type !== "title"))
    return true;
  const below = next?.stem[0];
  const level = head.level ?? 1;
  if (below && (below.type !== "heading" ? !/[?؟？]/.test(head.text) : (below.level ?? 1) > level))
    return false;
  return (
    levels.has(level) ||
    /[?؟？]/.test(head.text) ||
    (level > 1 && (levels.size === 0 || asks(head.text)))
  );
}

/** Gives each entry of an answer key to the question with its number, or else at its place. */
function readKey(key: Token[], blocks: Block[], notes: Note[]): Map<Block, Answer> {
  const answers = new Map<Block, Answer>();
  const byNumber = new Map<number, Block[]>();
  const numbered = blocks.some(({ stem }) => stem[0]?.label !== undefined);
  blocks.forEach((block, at) => {
    const number = numbered ? Number(block.stem[0]?.label) : at + 1;
    if (!byNumber.get(number)?.push(block)) byNumber.set(number, [block]);
  });
  for (const { raw, line, type, text } of key) {
    const plain = (type === "answer" || type === "bullet" ? text : raw)
      .replace(/\*\*|[\uFDD0\uFDD1]/g, "")
      .replace(/^[|\s]+/, "");
    const short = [...plain.matchAll(/(\d+)[\s|.):=–-]*\(?([A-H])\)?(?=[\s,;.|]*(?:\d|$))/gi)];
    const entries =
      short.length > 1 ? short : [/^(?:\p{L}{1,9}\.? ?)?(\d+)[\s|.):=–-]*([^|]+)/u.exec(plain)];
    for (const entry of entries) {
      // Sections may each count from 1.
      const block =
        entry &&
        byNumber
          .get(Number(entry[1]))
          ?.find((one) => !answers.has(one) && (one.stem[0]?.line ?? 0) < line);
      const value = entry?.[2]?.trim() ?? "";
      if (block) answers.set(block, { value: answerIn(value) || value, line });
      else if (entry) notes.push(note("ignored", line, raw));
    }
  }
  return answers;
}

function join(tokens: Token[]): string {
  const lines = tokens.filter(({ type, text }) => type !== "picture" && text !== "");
  const least = Math.min(
    ...lines
      .slice(1, 500)
      .filter(({ type }) => type === "text")
      .map(({ indent }) => indent),
    99,
  );
  const base = lines[0]?.type === "number" ? least : Math.min(least, lines[0]?.indent ?? 0);
  // Code without a fence keeps its indentation.
  return lines
    .map(
      ({ type, text, indent }, at) =>
        (type === "text" && at > 0 ? " ".repeat(indent - base) : "") + text,
    )
    .join("\n");
}

/** Code blocks are already in the small Markdown. */
function converted(text: string, { convert }: Style): string {
  return text
    .split(/^((`{3,}).*\n[^]*?\n\2)$/m)
    .flatMap((part, at) =>
      at % 3 === 2 ? [] : [at % 3 === 1 ? part : part.replace(/[^\n](?:[^]*[^\n])?/, convert)],
    )
    .join("");
}

function readBlock(block: Block, keyed: Answer | undefined, style: Style): Found {
  const line = (block.stem[0] ?? block.options[0]?.[0])?.line ?? 0;
  const question = found(line);
  const given = block.settings.filter(({ type }) => type === "answer");
  // On a flash card, "A:" is the answer.
  if (block.options.length === 1 && block.options[0]?.[0].raw.startsWith("A:"))
    given.push(...block.options.splice(0).map(([one]) => one));
  const answer = given[0]
    ? { value: given[0].text, line: given[0].line }
    : (keyed ?? takeFilledIn(block, question));
  finishLastOption(block);
  findBareOptions(block, answer);
  const stem = withoutHints(block.stem, question);
  question.question = converted(join(stem).replace(/^\*\*([^*]+)\*\*$/, "$1"), style);
  question.pictures = stem.flatMap(({ pictures }) => pictures);
  if (block.options.flat().some(({ pictures }) => pictures.length > 0))
    question.notes.push(note("pictureOptions", line));
  if (block.options.length > 0) {
    // Several lines may each name one of the right answers.
    const all =
      given.length > 1 && answer && given.every(({ text }) => text.length < 3)
        ? { ...answer, value: given.map(({ text }) => text).join(",") }
        : answer;
    question.options = settle(question, typedOptions(block), all).map(({ text, right }) => ({
      text: converted(text, style),
      right,
    }));
  } else readWritten(question, answer);
  for (const { type, text, line: at } of block.settings) {
    const kind = type === "kind" ? kindOf(text) : "usual";
    if (type === "time") setTime(question, text, at);
    else if (kind === undefined) question.notes.push(note("badKind", at, text));
    else if (kind !== "usual") question.kind = kind === "typed" ? "text" : kind;
  }
  const counted =
    block.options.length > 1 &&
    block.options.every(([one]) => one.type === "number" && one.box === undefined);
  if (
    counted &&
    !question.kind &&
    !answer &&
    !question.options.some(({ right }) => right) &&
    (style.boxes || /\b(order|sequence|sort|rank)/i.test(question.question))
  ) {
    Object.assign(question, { kind: "ranking", shuffle: true });
  }
  reportRest(block, question);
  return question;
}

/** On a marked test paper the letter stands in the question's brackets: "Which barks? ( B )". */
function takeFilledIn({ stem, options }: Block, question: Found): Answer | undefined {
  const token = last(stem);
  const filled =
    token && /(?:(?<=[?.:。？])\s*[([]|（|\( )\s*([A-H]{1,4})\s*[)）\]][。.]?$/.exec(token.text);
  if (!filled || !options.every(([one]) => one.type === "letter" && one.box === undefined))
    return undefined;
  token.text = token.text.slice(0, filled.index);
  question.notes.push(note("guessedMark", token.line));
  return { value: filled[1] ?? "", line: token.line };
}

/** The last option has code or a second line if the others have, or if it has no text of its own. */
function finishLastOption({ options, rest }: Block): void {
  const option = last(options);
  if (!option) return;
  const from = rest.findIndex(({ line }) => line > option[0].line);
  const coded = options
    .slice(0, -1)
    .some((one) => one.some(({ type }) => type === "code" || type === "picture"));
  const wrapped = options.slice(0, -1).some((one) => one.some(({ type }) => type === "text"));
  for (let next = rest[from]; next && belongs(next, option); next = rest[from]) {
    const placeholder =
      option.length === 1 &&
      isPlaceholder(option[0].text) &&
      (coded || !/^\w/.test(option[0].text));
    const fits =
      next.type === "text"
        ? next.indent > option[0].indent || (wrapped && /^\p{Ll}/u.test(next.text))
        : coded && option.length === 1;
    if (!placeholder && !fits) break;
    option.push(next);
    rest.splice(from, 1);
  }
}

/** Options without bullets are known by an answer line that repeats one, or by a mark. */
function findBareOptions(block: Block, answer: Answer | undefined): void {
  const from = block.stem.findIndex(({ text }) => asks(text)) + 1 || 1;
  const lines = block.stem.slice(from);
  if (block.options.length > 0 || lines.length < 2 || lines.some(({ type }) => type !== "text"))
    return;
  // Roman numerals mostly count statements, and options only if the answer is one.
  const numerals = lines.map(({ text }) => /^\(?([ivx]+)[.)]\s+(.*)/is.exec(text));
  if (numerals.every(Boolean) && /^\(?[ivx]+\b/i.test(answer?.value ?? "")) {
    block.options = lines.map((one, at) => [
      Object.assign(one, { type: "letter", label: numerals[at]?.[1], text: numerals[at]?.[2] }),
    ]);
    block.stem.length = from;
    return;
  }
  const probe = settle(
    found(0),
    lines.map(({ text, styles }) => ({ text, styles })),
  );
  if (
    !probe.some(({ right }) => right) &&
    !(answer && (byText(answer.value, lines) ?? /^[A-H]$/i.test(answer.value)))
  )
    return;
  block.options = lines.map((one) => [one]);
  block.stem.length = from;
}

/** Quizdown's hints are quotes. One stays only if the question introduces it. */
function withoutHints(stem: Token[], question: Found): Token[] {
  let kept = false;
  return stem.filter((token, at) => {
    if (token.type !== "quote") return true;
    if (stem[at - 1]?.type !== "quote") {
      const before = stem[at - 1]?.text ?? "";
      kept =
        before === "" ||
        /[:：]\W*$/.test(before) ||
        /^[*_]*["“„«]/.test(token.text) ||
        stem.slice(at).some(({ type, text }) => type === "text" && asks(text));
      if (!kept) question.notes.push(note("quote", token.line));
    }
    return kept;
  });
}

function typedOptions({ options }: Block): Typed[] {
  const letters = options.map(([first]) =>
    first.type === "bullet" ? takeLetter(first.text) : undefined,
  );
  const lettered = letters.every(
    (one, at) => one?.label.toLowerCase() === String.fromCharCode(97 + at),
  );
  const mixed = options.some(([first]) => first.type !== "bullet");
  return options.map(([first, ...more], at): Typed => {
    const letter = lettered || (first.type === "bullet" && mixed) ? letters[at] : undefined;
    const own = letter
      ? { ...(letter.starred && { box: "x" }), ...takeBox(letter.text, false) }
      : { text: first.text };
    const placeholder =
      isPlaceholder(own.text) &&
      (more[0]?.type === "code" ||
        more[0]?.label !== undefined ||
        (more.length > 0 && !/^\w/.test(own.text)));
    // One option with another bullet, as in "- Cat", "+ Dog", may be the right one.
    const odd =
      /^[*+]$/.test(first.label ?? "") &&
      first.box === undefined &&
      options.every(([one]) => one.box === undefined);
    return {
      text: [placeholder ? "" : own.text, ...more.map(({ text }) => text)]
        .filter(Boolean)
        .join("\n"),
      box: first.box ?? ("box" in own ? own.box : undefined),
      label:
        letter?.label ??
        (first.type === "bullet" || first.type === "text" ? undefined : first.label),
      styles: odd ? [...first.styles, `bullet ${first.label}`] : first.styles,
    };
  });
}

/** A question without options. Its answer may make it true-or-false. */
function readWritten(question: Found, given: Answer | undefined): void {
  const value = given?.value.replace(/[*.]/g, "").trim();
  if (value === undefined) {
    const either = /\b(true ?(\/|or) ?false|T ?\/ ?F)\W*$|^true or false\b/i.test(
      question.question,
    );
    if (either) question.options = ["True", "False"].map((text) => ({ text, right: false }));
  } else if (TRUE.test(value) || FALSE.test(value)) question.options = truthOptions(value);
  else question.notes.push(note("answerDropped", given?.line ?? question.line));
}

function reportRest({ rest }: Block, question: Found): void {
  const left = rest.filter(
    ({ type, raw }) => type !== "rule" && !/^(<\/?\w+>\s*)+$|^_+$/.test(raw),
  );
  const [first] = left;
  const stray = left.find(({ label, box }) => label === "option" && box !== undefined);
  if (stray) question.notes.push(note("unclearMark", stray.line));
  if (stray) for (const option of question.options) option.right = false;
  if (first)
    question.notes.push(
      /^(feedback|quote)$/.test(first.type) && first.label !== "option"
        ? note("feedback", first.line)
        : note("ignored", first.line, first.raw),
    );
}
