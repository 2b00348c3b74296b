// Written by web/generate.py from rules/limits.py, kinds.py and settings.py: do not edit.

export const OPTIONS = 20;
export const LEAST_SECONDS = 5;
export const MOST_SECONDS = 3600;
export const MOST_WEIGHT = 10;
export const ANSWER_CHARS = 200;
export const CLOUD_WORDS = 3;
export const CLOUD_WORD_CHARS = 30;
export const SUPPORTED_QUESTIONS = 10;
export const DIGEST_ANSWERS = 30;
export const ANSWERS_PER_PAGE = 60;
export const LINK_CHARS = 2000;
export const NAME_CHARS = 30;

/** @type {(...kinds: Kind[]) => (question: { kind: Kind }) => boolean} */
const matchKinds =
  (...kinds) =>
  ({ kind }) =>
    kinds.includes(kind);

export const wantsAnswer = matchKinds(
  "single",
  "multiple",
  "short",
  "number",
  "matching",
  "ordering",
  "rating",
  "ranking",
  "text",
  "cloud",
);
export const isArranged = matchKinds("matching", "ordering");
export const isWritten = matchKinds("short", "number", "text", "cloud", "questions");
export const isTyped = matchKinds("short", "number");
export const canBeMarkedByHand = matchKinds("text");

/** @type {(keyof QuestionSettings)[]} */
export const SHOWN_SETTINGS = ["unit", "shuffled"];
