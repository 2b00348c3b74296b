/**
 * Reads answer keys. An answer key is a list, after some questions, that repeats their numbers with
 * their answers.
 */

import { parseAnswerLine } from "../answers/correct-options";
import { isKeyTitle, looksLikeQuestion } from "../answers/keywords";
import { isTrueOrFalse } from "../answers/without-options";
import { last } from "../model";
import { type Block, hasFirstLetter, isAnswered, isOption, isStemOpen } from "./blocks";
import { parseLinks } from "./matching-and-ordering";
import type { Token } from "./tokens";

interface KeyEntry {
  number: number;
  value: string;
}

const stripEmphasis = (text: string): string => text.replace(/\*\*|[\uFDD0\uFDD1]/g, "");
const ENTRY =
  /^(?:\p{L}{1,9}\.? ?)?\(?(\d{1,5})(?:\s*[|.):：=–—→、．-]+|\s|$|(?=[A-H]+\b))\s*(.*)$/su;
const LETTER = /^\(?(?:[A-H]{1,5}|[a-hа-еА-Еأبجد])(?:[.)]?(?:$|\n)|\)|[.:,] |\s[-–—(])/u;
const splitCells = (row = ""): string[] =>
  stripEmphasis(row)
    .replace(/^\||\|$/g, "")
    .split("|")
    .map((cell) => cell.trim());

const isRowOfNumbers = (one: Token | undefined) =>
  /^\|[^|]*(\| *\d+ *){2,100}\|?$/.test(one?.raw ?? "");

function parseEntriesAt(tokens: Token[], at: number): KeyEntry[] {
  const token = tokens[at];
  if (!token || token.type === "code" || token.section) return [];
  const row = token.raw.startsWith("|");
  // A table may run across.
  const above = tokens[/^[|:\s-]+$/.test(tokens[at - 1]?.raw ?? "") ? at - 2 : at - 1];
  if (row && isRowOfNumbers(above) && /\p{L}/u.test(token.raw))
    return splitCells(token.raw)
      .map((value, column) => ({ number: Number(splitCells(above?.raw)[column]), value }))
      .filter(({ number }) => number > 0);
  if (isRowOfNumbers(token)) return [];
  const text = stripEmphasis(token.type === "answer" ? token.text : token.raw).replace(
    /^(?:[|#>\s]|[-*•] )+/,
    "",
  );
  // "1-5 BACDA"
  const ranges = [
    ...text.matchAll(/\b(\d+) ?[-–—~～]+ ?(\d+)[\s.:：、]*((?:[A-H] ?)+)\b/g),
  ].flatMap(([, from, to, all = ""]) => {
    const letters = Array.from(all.replaceAll(" ", ""));
    return letters.length === Number(to) - Number(from) + 1
      ? letters.map((value, place) => ({ number: Number(from) + place, value }))
      : [];
  });
  if (ranges.length > 0) return ranges;
  const entryOf = (part: string): KeyEntry[] => {
    const [, number, value = ""] = ENTRY.exec(part.replace(/[\s|]{1,40}$/, "")) ?? [];
    return number
      ? [{ number: Number(number), value: row ? splitCells(value).join("\n") : value }]
      : [];
  };
  const parts = text.split(
    /[\s,;，；|]{1,40}(?=Q?\d{1,5}(?:\s*[|.):：=–、．-]\s*[^\d\s]|[.)] \d| ?[A-Ha-h]\b))/,
  );
  const several = parts.flatMap(entryOf);
  const counting = several.every(
    ({ number, value }, place) =>
      /^\(?[a-h]\W?$/i.test(value) ||
      (value !== "" && value.length < 30 && number === (several[0]?.number ?? 0) + place),
  );
  return several.length === parts.length && counting ? several : entryOf(text);
}

const isTitle = ({ type, raw, label }: Token): boolean =>
  /^(heading|key|rule|other)$/.test(type)
    ? !/\d/.test(label ?? "")
    : type === "text" && (raw.startsWith("|") || (raw.length < 80 && !/[?؟？]/.test(raw)));

/** Whether a token begins a question: options follow it, perhaps after a further line. */
function beginsQuestion(tokens: Token[], at: number): boolean {
  const from = at + (tokens[at]?.named && tokens[at + 1]?.type === "text" ? 2 : 1);
  const [first, second] = tokens.slice(from, from + 2);
  if (!first || !isOption(first) || second?.type !== first.type) return false;
  return first.type === "letter"
    ? hasFirstLetter(first)
    : first.box !== undefined || /[?؟？]\W*$/.test(tokens[from - 1]?.raw ?? "");
}

const hasOptions = ({ options }: Block): boolean => options.length > 0;

/** Finds the answer keys among the tokens, and hands each entry to the block of its question. */
export class AnswerKeyReader {
  /** The questions since the last key, by their numbers. Sections may each count from 1. */
  private readonly numbered = new Map<number, Block[]>();
  private unnumbered: Block[] = [];
  private seen = 0;
  /** Their titles and headers. */
  readonly frame: Token[] = [];

  constructor(
    private readonly tokens: Token[],
    private readonly blocks: Block[],
  ) {}

  /** Hands the entries of a key that begins here to their questions. Returns the place after it. */
  read(from: number): number {
    const first = this.firstEntry(from);
    if (first === undefined) return from;
    const { tokens } = this;
    const taken = new Map<number, number>();
    const waiting = (number = 0) => this.questions(number)[taken.get(number) ?? 0];
    let [end, current] = [first, undefined as Block | undefined];
    this.frame.push(...tokens.slice(from, first));
    for (let token = tokens[end]; token && !beginsQuestion(tokens, end); token = tokens[++end]) {
      const inner =
        token.indent > (tokens[first]?.indent ?? 0) + 1 || (end > first && token.type === "answer");
      const entries =
        inner || (current && /^\p{L}*\s?\d+ \p{Ll}{2}/u.test(token.raw))
          ? []
          : parseEntriesAt(tokens, end);
      // A number that comes again with a new question has ended the key.
      const again = entries.find(({ number, value }) => taken.has(number) && /[?؟？]$/.test(value));
      if (again && stripEmphasis(waiting(again.number)?.stem[0]?.text ?? "") !== again.value) break;
      if (entries.some(({ number }) => waiting(number))) {
        for (const { number, value } of entries) {
          // A letter passes over numbered instructions.
          const [some, place] = [this.questions(number), taken.get(number) ?? 0];
          const ahead =
            LETTER.test(value) && !value.startsWith("F")
              ? some.slice(place, place + 3).findIndex(hasOptions)
              : 0;
          if (ahead > 0) {
            for (const one of some.slice(place, place + 3)) one.unsureKey = true;
            some.splice(place, 0, ...some.splice(place + ahead, 1));
          }
          current = waiting(number);
          taken.set(number, (taken.get(number) ?? 0) + 1);
          current?.key.push({ ...token, text: value });
        }
      } else if (entries.length > 0) {
        if (looksLikeQuestion(token.text) || tokens[end + 1]?.type === "answer") break;
        if (entries[0] && (!current || LETTER.test(token.text)))
          taken.set(entries[0].number, Infinity);
        current = undefined;
      } else if (
        isTitle(token) &&
        token.type !== "key" &&
        (token.type !== "text" ||
          (token.apart && !/[.!]$/.test(token.raw) && last(current?.key ?? [])?.text !== ""))
      ) {
        const [next] = parseEntriesAt(tokens, this.afterTitles(end));
        if (!next || !(waiting(next.number) ?? LETTER.test(next.value))) break;
        current = undefined;
        if (token.type !== "text") this.frame.push(token);
      } else current?.key.push(token);
    }
    // With an entry too few or too many, it is open which section each belongs to.
    for (const [number, count] of taken) {
      const some = this.questions(number);
      for (const one of some)
        one.unsureKey ||=
          count !== some.length ||
          (this.numbered.size === 0 && taken.size !== this.unnumbered.length);
    }
    this.numbered.clear();
    this.unnumbered = [];
    return end;
  }

  private questions(number: number): Block[] {
    for (let one = this.blocks[this.seen]; one; one = this.blocks[++this.seen]) {
      const own = Number(one.stem[0]?.label);
      if (own >= 0) {
        if (!this.numbered.get(own)?.push(one)) this.numbered.set(own, [one]);
      } else if (one.options.length > 0 || looksLikeQuestion(one.stem[0]?.text ?? ""))
        this.unnumbered.push(one);
      else if (one === last(this.blocks)) break;
    }
    return this.numbered.size > 0
      ? (this.numbered.get(number) ?? [])
      : this.unnumbered.slice(number - 1, number);
  }

  private afterTitles(from: number): number {
    let at = from;
    for (let token = this.tokens[at]; token && at < from + 6; token = this.tokens[++at])
      if (!isTitle(token) || parseEntriesAt(this.tokens, at)[0]?.value) break;
    return at;
  }

  /** Whether a list that begins with written answers goes on with the letter of an option. */
  private namesOptions(from: number): boolean {
    for (let at = from; at < from + 30; at++) {
      const token = this.tokens[at];
      if (token?.type !== "number" || looksLikeQuestion(token.text)) break;
      const [entry] = parseEntriesAt(this.tokens, at);
      if (
        entry &&
        LETTER.test(entry.value) &&
        this.questions(entry.number).slice(0, 20).some(hasOptions)
      )
        return true;
    }
    return false;
  }

  /** A key is known by its title, or in any language by entries that can only be answers. */
  private firstEntry(from: number): number | undefined {
    const { tokens, blocks } = this;
    const [token, current, before] = [tokens[from], last(blocks), blocks[blocks.length - 2]];
    if (!token || !current || !before || token.type === "letter") return undefined;
    const at = this.afterTitles(from);
    const entries = beginsQuestion(tokens, at) ? [] : parseEntriesAt(tokens, at);
    const [entry] = entries;
    const [question] = entry ? this.questions(entry.number) : [];
    if (!entry || !question) return undefined;
    const titled = token.type === "key" || (at > from && isKeyTitle(token.raw));
    const own = /^(key|answer)$/.test(token.type) && !isAnswered(current);
    // A list may be the answer to this one question, or its options.
    const counted = [...current.stem.slice(1), ...(current.options[0] ?? [])].some(({ raw }) =>
      /^[|\s]*1[.)]/.test(raw),
    );
    if (own && token.type === "answer" && counted && parseLinks(token.text)) return undefined;
    if (
      own &&
      (question === current
        ? counted || (isStemOpen(current) && (at === from || tokens[at + 1]?.label === "2"))
        : !token.raw.startsWith("#") && isAnswered(before) && isAnswered(question))
    )
      return undefined;
    if (titled)
      return /^\d/.test(entry.value) && /\d[.,]\d/.test(tokens[at]?.raw.slice(0, 4) ?? "")
        ? undefined
        : entry.value || tokens[at]?.label
          ? at
          : undefined;
    if (token.type === "answer")
      return entries.length > 1 && !isAnswered(question) ? at : undefined;
    const value = parseAnswerLine(entry.value) ?? entry.value;
    const candidates = this.questions(entry.number).slice(0, 20);
    const answers =
      candidates.some(({ options }) =>
        options.length > 0 ? LETTER.test(value) : isTrueOrFalse(value),
      ) ||
      (at > from && this.namesOptions(at));
    const repeats = at > from && question.options.some(([one]) => one.text === value);
    const listing = isStemOpen(current)
      ? at === from || (token.type === "text" && !token.apart) || question === current
      : at === from && counted;
    const sentence = token.type === "text" && at > from && token.raw.endsWith(".");
    return (answers || repeats) &&
      !listing &&
      !sentence &&
      question.options[0]?.[0].type !== "number" &&
      !looksLikeQuestion(value)
      ? at
      : undefined;
  }
}
