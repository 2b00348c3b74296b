// Converts between a draft and the fields of the form. They hold more than a draft does: empty
// options, and what was typed for another kind of question.

import { refersToOptions } from "/ftweb/answers.js";
import {
  canBeMarkedByHand,
  hasOptions,
  isArranged,
  isChoice,
  MARKING_SETTINGS,
  needsKey,
  OPTIONS,
  takesVotes,
} from "../rules/generated";
import type { NumberSetting } from "../rules/settings";
import {
  listSettingsOfType,
  mapSettings,
  readSettings,
  SETTING_NAMES,
  storeSettings,
  takesSetting,
} from "../rules/settings";
import { formatRange, readRange } from "./ranges";

export type Option = Draft["options"][number];

/**
 * A draft in the form. `shared` is the id of the picture's file, if the picture is still that of
 * the saved question.
 */
export type EditedDraft = Draft & { shared?: string | undefined };

/** A setting that is a number is here as it was typed. */
export interface Fields extends Omit<EditedDraft, NumberSetting>, Record<NumberSetting, string> {
  low: string;
  /** A file can label the three middle steps of a rating. The form keeps them. */
  middle: Option[];
  high: string;
  leftOut: boolean;
  /** The right numbers, as typed. */
  ranges: string[][];
}

/** Whether an option such as "All of the above" needs the others to stay in their order. */
export const needsOrder = (options: Option[]): boolean =>
  options.some(({ text }) => refersToOptions(text));
export const isQuiz = (draft: Draft): boolean =>
  isArranged(draft) || !!draft.accepted?.length || draft.options.some(({ right }) => right);
export const makeOption = (text: string): Option => ({ text, right: false });

const NUMBER_SETTINGS = listSettingsOfType("number") as NumberSetting[];

/** Adds empty options, so that there is always one to type into. */
export function addSpareOption(options: Option[]): Option[] {
  const full = options.length < 2 || (options.length < OPTIONS && options.at(-1)?.text);
  return full ? addSpareOption([...options, makeOption("")]) : options;
}

export function draftToFields(draft: EditedDraft): Fields {
  const steps = draft.kind === "rating" ? draft.options : [];
  const numbers = draft.kind === "number" ? (draft.accepted ?? []) : [];
  const settings = readSettings({ ...draft, weight: draft.weight || undefined });
  return {
    ...draft,
    accepted: draft.kind === "short" ? draft.accepted : [],
    ranges: numbers.map(formatRange),
    options: addSpareOption(draft.kind === "rating" ? [] : draft.options),
    low: steps[0]?.text ?? "",
    middle: steps.slice(1, -1),
    high: steps.at(-1)?.text ?? "",
    ...mapSettings(NUMBER_SETTINGS, (name) => String(settings[name] ?? "")),
    leftOut: draft.weight === 0,
  };
}

export function fieldsToDraft(fields: Fields): EditedDraft {
  const { kind, question, picture, shared } = fields;
  const options = readOptions(fields);
  const draft = { kind, question, options, picture, shared, ...readExtraFields(fields) };
  const isMarked = isQuiz(draft) || needsKey(draft) || canBeMarkedByHand(draft);
  return { ...draft, ...readSettingFields(fields, isMarked) };
}

function readSettingFields(fields: Fields, isMarked: boolean): QuestionSettings {
  const numbers = mapSettings(NUMBER_SETTINGS, (name) => (fields[name] ? +fields[name] : null));
  const hidden: readonly string[] = isMarked ? [] : MARKING_SETTINGS;
  const names = SETTING_NAMES.filter((name) => !hidden.includes(name));
  const given = { ...fields, ...numbers, ...(fields.leftOut && { weight: 0 }) };
  // Once the teacher has switched it off, a question does not become strict by itself.
  const isLenient = isMarked && takesSetting(fields, "strict") && fields.strict === false;
  return { ...storeSettings(given, names), ...(isLenient && { strict: false }) };
}

const dropBlankTexts = (texts: string[] = []): string[] =>
  texts.map((one) => one.trim()).filter(Boolean);

function readExtraFields(fields: Fields): Partial<Draft> {
  const { kind, unit = "" } = fields;
  // What is no number yet stays in the draft as typed. The form does not save it.
  const numbers = fields.ranges.map(
    (one) => readRange(one, unit).range || dropBlankTexts(one).join("±"),
  );
  return {
    ...(kind === "short" && { accepted: dropBlankTexts(fields.accepted) }),
    ...(kind === "number" && { accepted: dropBlankTexts(numbers) }),
    ...(kind === "matching" && { distractors: dropBlankTexts(fields.distractors) }),
    explanation: (takesVotes(fields) && fields.explanation?.trim()) || undefined,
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
