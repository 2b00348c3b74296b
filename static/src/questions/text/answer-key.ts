/**
 * Reads answer keys. An answer key is a list, after some questions, that repeats their numbers with
 * their answers.
 */

import { looksLikeQuestion } from "../answers/keywords";
import { last, toLetter } from "../model";
import { type Block, hasOptions } from "./blocks";
import {
  beginsQuestion,
  findLineEnd,
  hasOptionLetter,
  isTitle,
  type KeyEntry,
  mayBeEntry,
  parseEntriesAt,
  skipTitles,
  stripEmphasis,
} from "./key-lines";
import { findFirstEntry } from "./key-start";
import type { Token } from "./tokens";

/**
 * Whether a line goes on with the entry above it, whatever numbers it has: "4 legs are usual". So
 * does a line that is deeper than the key's first entry, and a later answer line.
 */
const isPartOfEntry = (token: Token, first: Token, current: Block | undefined): boolean =>
  token.indent > first.indent + 1 ||
  (token !== first && token.type === "answer") ||
  (current !== undefined && /^\p{L}*\s?\d+ \p{Ll}{2}/u.test(token.raw));

/** Whether an entry answers a further part of the question above: "1b) 11" below "1a) 7". */
const isFurtherPart = ([entry, other]: KeyEntry[], { stem, key }: Block): boolean =>
  !other &&
  entry?.number === Number(stem[0]?.label) &&
  /^\(?a[.)] /.test(key[0]?.text ?? "") &&
  new RegExp(`^\\(?${toLetter(key.length % 26)}[.)] `, "i").test(entry.value);

/**
 * Whether a line is a title between entries, and not more of the entry above it: "Part B". Without a
 * blank line above it, its wording or a count that begins again must show that.
 */
const isInnerTitle = (token: Token, current: Block | undefined, restarts: boolean): boolean =>
  isTitle(token) &&
  token.type !== "key" &&
  (token.type !== "text" ||
    ((token.section ?? ((token.apart || restarts) && !/[.!]$/.test(token.raw))) &&
      last(current?.key ?? [])?.text !== ""));

/** Finds the answer keys among the tokens, and hands each entry to the block of its question. */
export class AnswerKeyReader {
  /** The questions since the last key, by their numbers. Sections may each count from 1. */
  private readonly numbered = new Map<number, Block[]>();
  private unnumbered: Block[] = [];
  private seen = 0;
  /** How many entries of each number the key at hand has had. */
  private readonly taken = new Map<number, number>();
  /** The keys' titles and headers. */
  readonly frame: Token[] = [];

  constructor(
    private readonly tokens: Token[],
    private readonly blocks: Block[],
  ) {}

  /** Hands the entries of a key that begins here to their questions. Returns the place after it. */
  read(from: number): number {
    const { tokens, blocks } = this;
    const first = findFirstEntry(tokens, from, blocks, (number) => this.findQuestions(number));
    if (first === undefined) return from;
    this.frame.push(...tokens.slice(from, first));
    const end = this.readEntries(first);
    this.flagMiscountedQuestions();
    this.taken.clear();
    this.numbered.clear();
    this.unnumbered = [];
    return end;
  }

  /** Reads a key from its first entry, such as "1. B". Returns the place after it. */
  private readEntries(from: number): number {
    const { tokens } = this;
    const first = tokens[from];
    if (!first) return from;
    let [at, current] = [from, undefined as Block | undefined];
    for (let token = tokens[at]; token && !this.hasQuestionAt(at); token = tokens[++at]) {
      const entries = isPartOfEntry(token, first, current) ? [] : parseEntriesAt(tokens, at);
      if (this.hasNewQuestion(entries)) break;
      const restarts = tokens[at + 1]?.label === "1" && this.findWaitingQuestion(1) !== undefined;
      if (current && isFurtherPart(entries, current)) {
        current.key.push({ ...token, raw: entries[0]?.value ?? "" });
      } else if (entries.some(({ number }) => this.findWaitingQuestion(number))) {
        for (const entry of entries) current = this.assignEntry(entry, token);
        at = findLineEnd(tokens, at);
      } else if (entries[0]) {
        // No question waits for this entry, so it is a new question or an entry too many.
        if (looksLikeQuestion(token.text) || tokens[at + 1]?.type === "answer") break;
        if (!current || hasOptionLetter(token.text)) this.taken.set(entries[0].number, Infinity);
        current = undefined;
      } else if (isInnerTitle(token, current, restarts)) {
        if (!this.hasEntryBelowTitles(at)) break;
        current = undefined;
        if (token.type !== "text" || token.section) this.frame.push(token);
      } else current?.key.push(token);
    }
    return at;
  }

  /** Whether a question begins here. "1. a) 7 b) 11" is an entry, if a question waits for it. */
  private hasQuestionAt(at: number): boolean {
    const { tokens } = this;
    if (!beginsQuestion(tokens, at)) return false;
    const [entry] = mayBeEntry(tokens, at) ? parseEntriesAt(tokens, at) : [];
    return !entry || !this.findWaitingQuestion(entry.number);
  }

  /**
   * Whether a number comes again with a new question, which ends the key: "1. Which barks?". An
   * entry may repeat the question that waits for it.
   */
  private hasNewQuestion(entries: KeyEntry[]): boolean {
    const again = entries.find(
      ({ number, value }) => this.taken.has(number) && /[?؟？]$/.test(value),
    );
    if (!again) return false;
    return (
      stripEmphasis(this.findWaitingQuestion(again.number)?.stem[0]?.text ?? "") !== again.value
    );
  }

  /** Whether the key goes on below the titles that begin here, with an entry such as "1. B". */
  private hasEntryBelowTitles(from: number): boolean {
    const [next] = parseEntriesAt(this.tokens, skipTitles(this.tokens, from));
    if (!next) return false;
    return this.findWaitingQuestion(next.number) !== undefined || hasOptionLetter(next.value);
  }

  /** Hands an entry such as "1. B" to the question that waits for it, and returns that question. */
  private assignEntry({ number, value }: KeyEntry, token: Token): Block | undefined {
    // "F" may stand for "false".
    if (hasOptionLetter(value) && !value.startsWith("F")) this.skipInstructions(number);
    const question = this.findWaitingQuestion(number);
    this.taken.set(number, this.countEntries(number) + 1);
    question?.key.push({ ...token, text: value });
    return question;
  }

  /**
   * Moves a question with options ahead of numbered instructions that have its number, since a
   * letter cannot answer those: "1. Write in ink."
   */
  private skipInstructions(number: number): void {
    const [questions, place] = [this.findQuestions(number), this.countEntries(number)];
    const near = questions.slice(place, place + 3);
    const ahead = near.findIndex(hasOptions);
    if (ahead <= 0) return;
    for (const one of near) one.unsureKey = true;
    questions.splice(place, 0, ...questions.splice(place + ahead, 1));
  }

  /**
   * Flags the questions whose number has an entry too few or too many, such as one "1. B" for two
   * sections. It is open which section each entry belongs to.
   */
  private flagMiscountedQuestions(): void {
    for (const [number, count] of this.taken) {
      const questions = this.findQuestions(number);
      for (const one of questions)
        one.unsureKey ||=
          count !== questions.length ||
          (this.numbered.size === 0 && this.taken.size !== this.unnumbered.length);
    }
  }

  private countEntries(number: number): number {
    return this.taken.get(number) ?? 0;
  }

  /** Returns the first question with this number that has no entry yet. */
  private findWaitingQuestion(number: number): Block | undefined {
    return this.findQuestions(number)[this.countEntries(number)];
  }

  /** Returns the questions with this number, or the one at this place if none has a number. */
  private findQuestions(number: number): Block[] {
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
}
