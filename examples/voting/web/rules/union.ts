// Decides which of a student's ballots counts. rules/union.py explains the rules within a sitting.
// Only this page reads several sittings, so the rule across them is here alone.

import { same } from "/lib/polls.js";
import { MEANING_SETTINGS, isOrdered } from "./generated";

/** How far the clocks of two hosts may differ. */
export const CLOCK_SECONDS = 0.1;
const KEPT_BALLOTS = 8;
export const UNMATCHED = "-";

const MEANING = ["kind", ...MEANING_SETTINGS] as const;
const VERSIONED = [...MEANING, "question", "options", "targets"] as const;

declare global {
  /** The members of a question that say what a ballot means. Empty ones are left out. */
  type QuestionVersion = Partial<Pick<Question, (typeof VERSIONED)[number]>>;

  /** One press of a student. */
  interface Ballot {
    /** Null takes her answer back. */
    choice: Choice | null;
    at: number;
    /** It is a draft, which her phone has handed in. */
    unfinished?: true;
    /** The share of the time that was left. */
    left?: number;
    /** It was stored without a time, and has that of its poll's last vote. No reveal voids it. */
    undated?: true;
    /** What her phone showed, if the choice cannot be carried over to the poll. */
    version?: QuestionVersion;
    /** The teacher's decision whether it may count. Her latest one holds. */
    ruling?: { at: number; counts: boolean };
  }

  interface Poll {
    /** This release has asked it, so it counts for the marks even if all have left it blank. */
    given?: true;
    /** By key, the time of a single plain ballot. */
    _at?: Record<string, number>;
    /** By key, any other union. */
    _history?: Record<string, Ballot[]>;
    /** The time of the ballots that have none of their own. */
    _voted_at?: number;
    /** When the question's key was first shown. */
    _revealed_at?: number;
    /** The earlier versions whose ballots the teacher's corrections have kept. */
    _versions?: QuestionVersion[];
  }
}

type Rank = (boolean | number | string)[];

function pickHigher<Item>(one: Item, other: Item, rank: (item: Item) => Rank): Item {
  const [mine, theirs] = [rank(one), rank(other)];
  const place = mine.findIndex((value, at) => value !== theirs[at]);
  return (mine[place] ?? 0) < (theirs[place] ?? 0) ? other : one;
}

function rankCopy({ choice, version = {}, unfinished, undated, left = -1 }: Ballot): Rank {
  const parts: unknown[] = [choice, ...VERSIONED.map((name) => version[name])];
  const texts = parts.map((part) => [part].flat().filter((one) => typeof one === "string"));
  const text = texts.map((part) => part.join("\0")).join("\x01");
  return [!unfinished, choice !== null, !undated, left, text];
}

/** Returns one ballot for two of the same instant, with the later ruling. */
function joinCopies(one: Ballot, other: Ballot): Ballot {
  // The draft may have been dropped elsewhere, so its ruling cannot matter.
  if (one.unfinished !== other.unfinished) return one.unfinished ? other : one;
  const ruling =
    one.ruling && other.ruling
      ? pickHigher(one.ruling, other.ruling, ({ at, counts }) => [at, counts])
      : (one.ruling ?? other.ruling);
  return { ...pickHigher(one, other, rankCopy), ...(ruling && { ruling }) };
}

function listByInstant(ballots: Ballot[]): Ballot[] {
  const byInstant = new Map<number, Ballot>();
  for (const ballot of ballots) {
    const known = byInstant.get(ballot.at);
    byInstant.set(ballot.at, known ? joinCopies(known, ballot) : ballot);
  }
  return [...byInstant.values()].sort((a, b) => a.at - b.at);
}

const isTimely = (at: number, revealedAt = Infinity): boolean => at <= revealedAt + CLOCK_SECONDS;

/** Returns the latest ballots, and those that no number of drafts or late ones may push out. */
function keepInQuiz(ballots: Ballot[], revealedAt?: number): Ballot[] {
  const timely = ballots.filter(({ at }) => isTimely(at, revealedAt));
  const finished = timely.findLast(({ unfinished }) => !unfinished);
  const kept = new Set([...ballots.slice(-KEPT_BALLOTS), timely.at(-1), finished]);
  return ballots.filter((one) => kept.has(one));
}

/** Returns the union of a student's ballots in a poll, the earliest first. */
export function uniteBallots(ballots: Ballot[], { commitment, _revealed_at }: Poll): Ballot[] {
  const own = listByInstant(ballots.filter(({ version }) => !version));
  const other = listByInstant(ballots.filter(({ version }) => version)).slice(-1);
  const kept = commitment ? keepInQuiz(own, _revealed_at) : own.slice(-1);
  return [...kept, ...other].sort((a, b) => a.at - b.at);
}

/** Whether a ballot counts unless a later one does. */
export function mayCount(ballot: Ballot, revealedAt?: number): boolean {
  if (ballot.version) return false;
  return ballot.ruling?.counts ?? (!!ballot.undated || isTimely(ballot.at, revealedAt));
}

/** Returns the ballot of a union that counts, or the one that has taken her answer back. */
export function findDecisive(ballots: Ballot[], revealedAt?: number): Ballot | undefined {
  const allowed = ballots.filter((one) => mayCount(one, revealedAt));
  const finished = allowed.findLast(({ unfinished, ruling }) => !unfinished || ruling);
  return finished && finished.choice !== null ? finished : allowed.at(-1);
}

/** Returns the ballot of a union that counts, unless she has none or has taken it back. */
export function findStanding(ballots: Ballot[], revealedAt?: number): Ballot | undefined {
  const last = findDecisive(ballots, revealedAt);
  return last?.choice === null ? undefined : last;
}

/** The ballot that stands in one sitting. */
export interface SittingAnswer {
  ballot: Ballot;
  /** An earlier sitting had shown her the key. */
  isTold: boolean;
}

/**
 * Returns the answer that counts, of a student's sittings in their order: her earliest finished one,
 * or else her latest draft. One that followed the key needs the teacher's ruling.
 */
export function chooseAcrossSittings<Answer extends SittingAnswer>(
  answers: Answer[],
): Answer | undefined {
  const allowed = answers.filter(({ ballot, isTold }) =>
    mayCount(ballot, isTold ? -Infinity : Infinity),
  );
  return allowed.find(({ ballot }) => !ballot.unfinished) ?? allowed.at(-1);
}

/** Returns what a ballot's meaning depends on. */
export function readVersion(question: QuestionVersion): QuestionVersion {
  const members = VERSIONED.map((name) => [name, question[name]] as const);
  return Object.fromEntries(members.filter(([, value]) => value && !same(value, [])));
}

const isSingle = (list: string[], text: string): boolean =>
  list.filter((one) => one === text).length === 1;

/** Returns the new place of each text that both lists have exactly once, by its old one. */
function findPlaces(old: string[] = [], now: string[] = []): Map<string, string> {
  if (same(old, now)) return new Map(old.map((_, place) => [`${place}`, `${place}`]));
  const unique = old.filter((text) => isSingle(old, text) && isSingle(now, text));
  return new Map(unique.map((text) => [`${old.indexOf(text)}`, `${now.indexOf(text)}`]));
}

/** Returns the choice that names the same texts in another version, if they are all there. */
export function moveChoice(
  choice: Choice,
  shown: QuestionVersion,
  version: QuestionVersion,
): Choice | undefined {
  const { kind = "text", options: old = [] } = shown;
  const [options, chosen] = [findPlaces(old, version.options), [choice].flat()];
  const isWhole = options.size === old.length && old.length === (version.options?.length ?? 0);
  if (kind === "matching") {
    const targets = findPlaces(shown.targets, version.targets).set(UNMATCHED, UNMATCHED);
    if (!isWhole || chosen.length !== options.size) return undefined;
    const matched: (string | undefined)[] = [];
    for (const [place, one] of chosen.entries())
      matched[Number(options.get(`${place}`))] = targets.get(one);
    return matched.every((one) => one !== undefined) ? matched : undefined;
  }
  const moved = chosen.flatMap((one) => options.get(one) ?? []);
  if (kind === "rating" || moved.length < chosen.length) return undefined;
  if (isOrdered({ kind }) && !isWhole) return undefined;
  return Array.isArray(choice) ? moved : moved[0];
}

/** Returns a choice as the poll has it now, or undefined if it may have meant something else. */
export function carryOver(
  choice: Choice,
  version: QuestionVersion,
  poll: Question & Pick<Poll, "_versions">,
): Choice | undefined {
  const shown = readVersion(version);
  const versions = [poll, ...(poll._versions ?? [])].map(readVersion);
  if (versions.some((one) => same(one, shown))) return choice;
  return versions
    .filter((one) => [...MEANING, "question" as const].every((name) => one[name] === shown[name]))
    .map((one) => moveChoice(choice, shown, one))
    .find((moved) => moved !== undefined);
}

/** Notes a poll's version before a correction changes it and keeps its ballots. */
export function noteCorrection(poll: Poll, corrected: QuestionVersion): void {
  const [old, known] = [readVersion(poll), poll._versions ?? []];
  if ([corrected, ...known].some((one) => same(readVersion(one), old))) return;
  poll._versions = [...known, old];
}

/** Returns the keys under which a poll has ballots, whether or not one stands. */
export const listBallotKeys = (poll: Poll): string[] =>
  Object.keys({ ...poll._of, ...poll._history });

/** Returns the union that a poll has under a key. */
export function readBallots(poll: Poll, key: string): Ballot[] {
  const [history, choice] = [poll._history?.[key], poll._of?.[key]];
  if (history || choice === undefined) return history ?? [];
  const [at, left] = [poll._at?.[key], poll._left?.[key]];
  const time = at === undefined ? { at: poll._voted_at ?? 0, undated: true as const } : { at };
  return [{ choice, ...time, ...(left !== undefined && { left }) }];
}

/** Notes a union under a key. The choice that stands belongs in `_of` (casting.ts). */
export function storeBallots(poll: Poll, key: string, ballots: Ballot[]): void {
  const standing = ballots.length === 1 ? findStanding(ballots, poll._revealed_at) : undefined;
  for (const member of [poll._at, poll._history]) delete member?.[key];
  if (standing && !(standing.unfinished ?? standing.undated ?? standing.ruling))
    (poll._at ??= {})[key] = standing.at;
  else if (ballots.length > 0) (poll._history ??= {})[key] = ballots;
}
