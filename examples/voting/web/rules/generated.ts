// Written by web/generate.py from rules/limits.py, kinds.py and settings.py: do not edit.

export const LESSONS = 500;
export const LESSON_QUESTIONS = 50;
export const LESSON_PAGES = 500;
export const LESSON_VERSIONS = 64;
export const ROUNDS = 5;
export const TITLE_CHARS = 80;
export const QUESTION_CHARS = 2000;
export const OPTIONS = 20;
export const OPTION_CHARS = 300;
export const EXPLANATION_CHARS = 2000;
export const ACCEPTED_ANSWERS = 50;
export const UNIT_CHARS = 30;
export const LEAST_SECONDS = 5;
export const MOST_SECONDS = 3600;
export const MOST_WEIGHT = 10;
export const RAW_CHARS = 8000;
export const SEALED_CHARS = 60000;
export const ANSWER_CHARS = 200;
export const CLOUD_WORDS = 3;
export const CLOUD_WORD_CHARS = 30;
export const SUPPORTED_QUESTIONS = 10;
export const POLL_BYTES = 300000;
export const DIGEST_ANSWERS = 30;
export const ANSWERS_PER_PAGE = 60;
export const FILE_MB = 100;
export const FILES = 2000;
export const HANDOUTS = 20;
export const FILE_NAME_CHARS = 200;
export const LINK_CHARS = 2000;
export const LAST_PAGE_NUMBER = 10000;
export const LOCKED_BYTES = 8000000;
export const LOCKED_FILES = 100;
export const NAMES = 1000;
export const NAME_CHARS = 30;
export const DEVICES = 3;
export const IDLE_SECONDS = 10800;
export const STATE_BYTES = 12582912;
export const SPARE_BYTES = 524288;
export const RUNS_BYTES = 5767168;
export const ARCHIVED_RUNS = 1500;
export const LARGEST_COUNT = 2000000000;

/** In the order in which the form offers them. */
export const KINDS = [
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
  "questions",
  "slide",
] as const;

const matchKinds =
  (...kinds: Kind[]) =>
  ({ kind }: { kind: Kind }): boolean =>
    kinds.includes(kind);

/** It has ballots, and may have a time limit and an explanation. */
export const takesVotes = matchKinds(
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
  "questions",
);
/** Every student is expected to answer it. */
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
/** The teacher gives it two options or more. */
export const hasOptions = matchKinds("single", "multiple", "matching", "ordering", "ranking");
/** Some of its options may be the same. */
export const canRepeatOptions = matchKinds("ordering");
/** A ballot ticks options, and so does its key. */
export const isChoice = matchKinds("single", "multiple");
/** A ballot has all options, in the student's order. */
export const isOrdered = matchKinds("ordering", "ranking");
/** A ballot has an item for each option, right or wrong. */
export const isArranged = matchKinds("matching", "ordering");
/** Students write their own answers. */
export const isWritten = matchKinds("short", "number", "text", "cloud", "questions");
/** A ballot is one text. */
export const isOneText = matchKinds("short", "text");
/** A ballot lists several texts. */
export const isListed = matchKinds("cloud", "questions");
/** Its key lists the right answer, and no phone gets its counts. */
export const isSolved = matchKinds("short", "number", "matching", "ordering");
/** Its key lists what may be typed. */
export const isTyped = matchKinds("short", "number");
/** It cannot be asked without a right answer. */
export const needsKey = matchKinds("short", "matching", "ordering");
/** It has no key, but the teacher may give marks. */
export const canBeMarkedByHand = matchKinds("text");
/** Its polls note by which rules they are marked. */
export const hasRules = matchKinds("short", "number", "ordering");
/** What is filled in and unsent is handed in when it closes. */
export const isCollected = matchKinds(
  "multiple",
  "short",
  "number",
  "matching",
  "ordering",
  "ranking",
  "text",
  "cloud",
);
/** What was handed in unfinished waits for approval. */
export const isFreeText = matchKinds("text", "cloud");
/** The teacher can have all answers wait for approval. */
export const canBeModerated = matchKinds("short", "text", "cloud", "questions");
/** The projector shows its results as they come. */
export const isWatched = matchKinds("cloud", "questions");
/** One ballot changes many counts that phones get. */
export const changesManyCounts = matchKinds("multiple", "ranking");

export const SETTINGS = {
  seconds: {
    type: "number",
    isWhole: true,
    least: 5,
    most: 3600,
    kinds: [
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
      "questions",
    ],
  },
  weight: {
    type: "number",
    default: 1,
    most: 10,
    kinds: [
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
      "questions",
      "slide",
    ],
  },
  partial: {
    type: "boolean",
    default: false,
    kinds: ["multiple", "matching", "ordering"],
  },
  unit: {
    type: "string",
    default: "",
    most: 30,
    kinds: ["number"],
  },
  strict: {
    type: "boolean",
    default: false,
    kinds: ["short", "number"],
  },
  shuffled: {
    type: "boolean",
    default: false,
    kinds: ["single", "multiple", "ranking"],
  },
} as const;

export const TIMING_SETTINGS = ["seconds"] as const;
export const DISPLAY_SETTINGS = ["shuffled"] as const;
export const MEANING_SETTINGS = ["unit"] as const;
export const MARKING_SETTINGS = ["weight", "partial", "strict"] as const;

declare global {
  type Kind = (typeof KINDS)[number];

  interface QuestionSettings {
    /** The time limit. */
    seconds?: number;
    /** How much it counts. 0 leaves it out of the marks. */
    weight?: number;
    /** A part of the right answers earns a part of the mark. */
    partial?: boolean;
    /** It stands behind the number. */
    unit?: string;
    /** Capitals and accents count in a short answer, and the form in a number. */
    strict?: boolean;
    /** Each phone shows the options in an order of its own. */
    shuffled?: boolean;
  }
}
