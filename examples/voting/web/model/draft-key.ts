// Splits a draft into what students see and its key, and puts the two together again. Each style of
// key has all its rules in one object.

import { mixed, same } from "/lib/polls.js";
import { isChoice, isSolved, isTyped } from "../rules/generated";

type Answers = Pick<Draft, "options" | "accepted" | "distractors">;
type SplitDraft = Pick<Question, "options" | "targets"> & { right: boolean[] | string[] };

const listOptionTexts = ({ options }: Answers): string[] => options.map(({ text }) => text);

export const listTargets = ({ options, distractors = [] }: Answers): string[] => [
  ...new Set([...options.map(({ match = "" }) => match), ...distractors]),
];

/** Returns the place of each text among `all`, or -1. Equal texts get one place each. */
export function findPlaces(texts: string[], all: string[]): number[] {
  const free: (string | undefined)[] = [...all];
  return texts.map((text) => {
    const place = free.indexOf(text);
    if (place >= 0) free[place] = undefined;
    return place;
  });
}

/** Returns the texts that `others` lacks, or has less often. */
function subtractTexts(texts: string[], others: string[]): string[] {
  const places = findPlaces(texts, others);
  return texts.filter((_, at) => places[at] === -1);
}

/**
 * Shuffles texts so that doing nothing does not solve the task. Two texts may stay in order, since
 * the wrong order would tell the right one.
 */
function shuffleOutOfOrder(texts: string[]): string[] {
  const order = mixed(texts);
  return texts.length > 2 && new Set(texts).size > 1 && same(order, texts)
    ? shuffleOutOfOrder(texts)
    : order;
}

/**
 * Orders texts for students. A correction leaves each text where it was `shown`, so that the
 * ballots still fit.
 */
function arrangeAsShown(texts: string[], earlier: string[] = [], shown: string[] = []): string[] {
  const [gone, fresh] = [subtractTexts(earlier, texts), subtractTexts(texts, earlier)];
  if (texts.length !== shown.length || gone.length !== fresh.length)
    return shuffleOutOfOrder(texts);
  const places = findPlaces(gone, shown);
  return shown.map((text, at) => fresh[places.indexOf(at)] ?? text);
}

/** Normalises a written answer as the server does. */
export const toOneLine = (text: string): string => text.normalize().replace(/\s+/g, " ").trim();

/** The question that a draft corrects. */
interface Corrected {
  stored: Question | undefined;
  /** What its draft was, if the kind is the same. */
  earlier: Answers | undefined;
  voted: boolean;
}

type Shown = Pick<Question, "options" | "targets">;

interface KeyStyle {
  split(draft: Draft, corrected: Corrected): SplitDraft;
  merge(shown: Shown, right: string[]): Answers;
  /** Returns the key for right answers that are given as texts, or undefined if they do not fit. */
  find(shown: Shown, texts: string[]): SplitDraft["right"] | undefined;
}

/** Returns places as a key, if each option has one. */
const toWholeKey = (options: string[], places: number[]): string[] | undefined =>
  places.length === options.length && !places.includes(-1) ? places.map(String) : undefined;

/** A tick or none for each option. A question without a key has none. */
const TICKED: KeyStyle = {
  split(draft, { stored }) {
    // The projector has the stored order, in which the right answer may always come first.
    const options = draft.shuffled && !stored?.shuffled ? mixed(draft.options) : draft.options;
    return { options: listOptionTexts({ options }), right: options.map((one) => one.right) };
  },
  merge: ({ options }, right) => ({
    options: options.map((text, at) => ({ text, right: right.includes(String(at)) })),
  }),
  find({ options }, texts) {
    const places = new Set(texts.map((text) => options.indexOf(text)));
    return places.has(-1) ? undefined : options.map((_, at) => places.has(at));
  },
};

/** The spellings or numbers that are accepted. */
const TYPED: KeyStyle = {
  split: ({ accepted = [] }) => ({ options: [], right: accepted.map(toOneLine) }),
  merge: (_, right) => ({ options: [], accepted: right }),
  find: (_, texts) => texts,
};

/** The ids of the options, in the right order. */
const ORDERING: KeyStyle = {
  split(draft, { stored, earlier, voted }) {
    const texts = listOptionTexts(draft);
    const kept = arrangeAsShown(texts, earlier && listOptionTexts(earlier), stored?.options);
    // A corrected key may be the very order that is shown.
    const options =
      !voted && texts.length > 2 && same(kept, texts) ? shuffleOutOfOrder(texts) : kept;
    return { options, right: findPlaces(texts, options).map(String) };
  },
  merge: ({ options }, right) => ({
    options: right.map((id) => ({ text: options[Number(id)] ?? "", right: false })),
  }),
  find: ({ options }, texts) => toWholeKey(options, findPlaces(texts, options)),
};

/** The id of each option's target. */
const MATCHING: KeyStyle = {
  split(draft, { stored, earlier }) {
    const before = earlier && listTargets(earlier);
    const targets = arrangeAsShown(listTargets(draft), before, stored?.targets);
    const matched = draft.options.map(({ match = "" }) => String(targets.indexOf(match)));
    return { options: listOptionTexts(draft), targets, right: matched };
  },
  merge: ({ options, targets = [] }, right) => ({
    options: options.map((text, at) => ({ text, right: false, match: targets[Number(right[at])] })),
    distractors: targets.filter((_, at) => !right.includes(String(at))),
  }),
  find({ options, targets = [] }, texts) {
    const places = texts.map((text) => targets.indexOf(text));
    return toWholeKey(options, places);
  },
};

const OWN_STYLES: Partial<Record<Kind, KeyStyle>> = { ordering: ORDERING, matching: MATCHING };

const getKeyStyle = ({ kind }: { kind: Kind }): KeyStyle =>
  OWN_STYLES[kind] ?? (isTyped({ kind }) ? TYPED : TICKED);

/**
 * Splits a draft into what students see and its key. `stored` is the question that the draft
 * corrects, and `right` what its key says.
 */
export function splitOffKey(
  draft: Draft,
  stored?: Question,
  right: string[] = [],
  voted = false,
): SplitDraft {
  const earlier = stored?.kind === draft.kind ? mergeKey(stored, right) : undefined;
  return getKeyStyle(draft).split(draft, { stored, earlier, voted });
}

export const mergeKey = (question: Question, right: string[]): Answers =>
  getKeyStyle(question).merge(question, right);

/** Returns the key for right answers as a lesson file has them, or undefined if they do not fit. */
export const findKey = (
  question: Shown & { kind: Kind },
  texts: string[],
): SplitDraft["right"] | undefined =>
  isChoice(question) || isSolved(question)
    ? getKeyStyle(question).find(question, texts)
    : undefined;
