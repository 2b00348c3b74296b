// Converts between a draft and the fields of the form. They hold more than a draft does: empty
// options, and what was typed for another kind of question.

import { refersToOptions } from "/ftweb/answers.js";
import { canBeMarkedByHand, hasOptions, isArranged, isChoice, OPTIONS } from "../rules/generated";
import { formatRange, readRange } from "./ranges";

export type Option = Draft["options"][number];

/**
 * A draft in the form. `shared` is the id of the picture's file, if the picture is still that of
 * the saved question.
 */
export type EditedDraft = Draft & { shared?: string | undefined };

export interface Fields extends Omit<EditedDraft, "seconds" | "weight"> {
  low: string;
  /** A file can label the three middle steps of a rating. The form keeps them. */
  middle: Option[];
  high: string;
  seconds: string;
  weight: string;
  leftOut: boolean;
  /** The right numbers, as typed. */
  ranges: string[][];
}

export const canShuffle = (kind: Kind): boolean => isChoice({ kind }) || kind === "ranking";
/** Whether an option such as "All of the above" needs the others to stay in their order. */
export const needsOrder = (options: Option[]): boolean =>
  options.some(({ text }) => refersToOptions(text));
export const hasParts = (kind: Kind): boolean => kind === "multiple" || isArranged({ kind });
export const isQuiz = (draft: Draft): boolean =>
  isArranged(draft) || !!draft.accepted?.length || draft.options.some(({ right }) => right);
export const makeOption = (text: string): Option => ({ text, right: false });

/** Adds empty options, so that there is always one to type into. */
export function addSpareOption(options: Option[]): Option[] {
  const full = options.length < 2 || (options.length < OPTIONS && options.at(-1)?.text);
  return full ? addSpareOption([...options, makeOption("")]) : options;
}

export function draftToFields(draft: EditedDraft): Fields {
  const steps = draft.kind === "rating" ? draft.options : [];
  const numbers = draft.kind === "number" ? (draft.accepted ?? []) : [];
  return {
    ...draft,
    accepted: draft.kind === "short" ? draft.accepted : [],
    ranges: numbers.map(formatRange),
    options: addSpareOption(draft.kind === "rating" ? [] : draft.options),
    low: steps[0]?.text ?? "",
    middle: steps.slice(1, -1),
    high: steps.at(-1)?.text ?? "",
    seconds: String(draft.seconds ?? ""),
    weight: String(draft.weight || 1),
    leftOut: draft.weight === 0,
  };
}

export function fieldsToDraft(fields: Fields): EditedDraft {
  const { kind, question, picture, shared } = fields;
  const seconds = (kind !== "slide" && Number(fields.seconds)) || undefined;
  const draft = {
    kind,
    question,
    options: readOptions(fields),
    seconds,
    picture,
    shared,
    ...readExtraFields(fields),
  };
  if (!isQuiz(draft) && !canBeMarkedByHand(draft)) return draft;
  const weight = fields.leftOut ? 0 : Number(fields.weight || 1);
  return { ...draft, weight, partial: hasParts(kind) && !!fields.partial };
}

const dropBlankTexts = (texts: string[] = []): string[] =>
  texts.map((one) => one.trim()).filter(Boolean);

function readExtraFields(fields: Fields): Partial<Draft> {
  const { kind, strict, unit = "" } = fields;
  // What is no number yet stays in the draft as typed. The form does not save it.
  const numbers = fields.ranges.map(
    (one) => readRange(one, unit).range || dropBlankTexts(one).join("±"),
  );
  return {
    ...(kind === "short" && { accepted: dropBlankTexts(fields.accepted), strict }),
    ...(kind === "number" && { accepted: dropBlankTexts(numbers), unit: unit.trim() }),
    ...(kind === "number" && numbers.some(Boolean) && { strict }),
    ...(kind === "matching" && { distractors: dropBlankTexts(fields.distractors) }),
    shuffled: (canShuffle(kind) && fields.shuffled) || undefined,
    explanation: (kind !== "slide" && fields.explanation?.trim()) || undefined,
  };
}

function readOptions({ kind, options, low, middle, high }: Fields): Option[] {
  if (kind === "rating" && (low + high).trim()) {
    return [makeOption(low.trim() || "1"), ...middle, makeOption(high.trim() || "5")];
  }
  return (hasOptions({ kind }) ? options : [])
    .map(({ text, right, match = "" }) => ({
      text: text.trim(),
      right: right && isChoice({ kind }),
      match: kind === "matching" ? match.trim() : undefined,
    }))
    .filter(({ text, match }) => text || match);
}
