// Splits a draft into what students see and its key, and puts the two together again.

import { isTyped } from "/lib/marks.js";
import { mixed, same } from "/lib/polls.js";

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
  const texts = listOptionTexts(draft);
  if (isTyped(draft)) return { options: [], right: (draft.accepted ?? []).map(toOneLine) };
  if (draft.kind === "ordering") {
    const kept = arrangeAsShown(texts, earlier && listOptionTexts(earlier), stored?.options);
    // A corrected key may be the very order that is shown.
    const options =
      !voted && texts.length > 2 && same(kept, texts) ? shuffleOutOfOrder(texts) : kept;
    return { options, right: findPlaces(texts, options).map(String) };
  }
  if (draft.kind === "matching") {
    const targets = arrangeAsShown(
      listTargets(draft),
      earlier && listTargets(earlier),
      stored?.targets,
    );
    const matched = draft.options.map(({ match = "" }) => String(targets.indexOf(match)));
    return { options: texts, targets, right: matched };
  }
  // The projector has the stored order, in which the right answer may always come first.
  const options = draft.shuffled && !stored?.shuffled ? mixed(draft.options) : draft.options;
  return { options: listOptionTexts({ options }), right: options.map((one) => one.right) };
}

export function mergeKey({ kind, options, targets }: Question, right: string[]): Answers {
  if (isTyped({ kind })) return { options: [], accepted: right };
  if (kind === "ordering") {
    return { options: right.map((id) => ({ text: options[Number(id)] ?? "", right: false })) };
  }
  if (!targets) {
    return { options: options.map((text, at) => ({ text, right: right.includes(String(at)) })) };
  }
  return {
    options: options.map((text, at) => ({ text, right: false, match: targets[Number(right[at])] })),
    distractors: targets.filter((_, at) => !right.includes(String(at))),
  };
}
