// What travels between laptops. A lesson file, a term file, a backup and data that was set aside are
// all read as a collection, which is compared with this laptop's data and added in one way.

import type { Manifest } from "/ftweb/files.js";
import type { RunVerdict } from "../model/verdict-codes";
import type { MarkingSetting, MeaningSetting } from "../rules/settings";

declare global {
  interface Lesson {
    /** A mark for each of its last edits, in one string (editing/versions.py). */
    _versions?: string;
    /** What was changed with each of those marks. A file need not say so for each. */
    _edits?: Record<string, LessonEdit>;
    /** Adding it from elsewhere was interrupted. */
    _unfinished?: true;
  }

  interface VotingState {
    /** How many ids have been made. */
    created: number;
    /** Notes of what was deleted (editing/versions.py). */
    _deleted?: string[];
  }
}

/** What a correction compares or changes of a question. `image` is the hash of its picture. */
export type QuestionVersion = { image?: string } & Pick<
  Question,
  "kind" | "question" | "options" | "targets" | "_sealed" | MeaningSetting | MarkingSetting
>;

/** What one edit of a lesson has changed (editing/versions.py). Ids are stems. */
export interface LessonEdit {
  at: number;
  parts: string[];
  /** `runs` has the keys of the runs about which the teacher has decided. */
  correction?: { id: string; before: QuestionVersion; after: QuestionVersion; runs: string[] };
}

/** A lesson with its questions, without those that belong to one run only. */
export interface LessonDocument extends Pick<
  Lesson,
  "_title" | "_order" | "_decks" | "_files" | "_handouts" | "_on_phones"
> {
  id: string;
  /** A mark for each of its last edits, the oldest first (editing/versions.py). */
  versions: string[];
  edits?: Record<string, LessonEdit>;
  questions: Record<string, Question>;
}

/** A class with its list as it is today. */
export interface ClassDocument {
  id: string;
  name: string;
  /** When it was last renamed, or its need for codes changed; 0 if never. */
  changedAt: number;
  codesRequired: boolean;
  list: Record<string, Student>;
}

/** A run with the teacher's amendments in its roll. Corrected keys stay beside it, to be undone. */
export interface RunDocument {
  run: ArchivedRun;
  /** By a question's first round. `isOwn` marks one that a comparison has sealed for this laptop. */
  corrections: Record<string, { sealed: string; at: number; isOwn?: true }>;
  /** What its laptop has found. It is not in the run, since a phone that hosts can write that. */
  verdict?: RunVerdict | undefined;
  /** It was just made from this laptop's copy, so a ballot that it lacks was taken back. */
  isRewritten?: boolean | undefined;
}

/**
 * Lessons, classes and results. What the state keeps sealed is a string here too: a question's
 * `_sealed`, `_explanation` and `_flag`, a deck's `key`, and corrections. Only `open` reads them.
 */
export interface Collection {
  lessons: LessonDocument[];
  classes: ClassDocument[];
  /** Each one's class is among `classes`, unless it has none. */
  runs: RunDocument[];
  /** What could not be read and is left out, in words for the teacher. */
  problems: string[];
  /** It is a file that was saved to be added. So what she has deleted here is ticked too. */
  isDeliberate: boolean;
  open(sealed: string): Promise<unknown>;
  /** Reads a picture, a handout or an encrypted deck. Rejects if that is missing or damaged. */
  read(file: Manifest): Promise<Blob>;
}

/** Says how much of some long work is done, from 0 to 1. It may throw to stop the work. */
export type ReportProgress = (done: number) => void;

/**
 * How something in a collection relates to this laptop's data.
 *
 * - `newer`: it has changes that this laptop lacks.
 * - `both`: a lesson was edited on both sides. It is joined if that is possible, and else kept twice.
 * - `older`: an earlier version of a lesson, which would be kept beside today's.
 * - `deleted`: she has deleted it here.
 * - `busy`: it differs, but cannot change until the class is ended.
 * - `corrected`: a question was corrected on a laptop that did not have this class's results.
 */
export type Relation = "new" | "newer" | "both" | "older" | "deleted" | "busy" | "corrected";

/** Something that can be added. Adding a run adds its class's changes too. */
export interface Offer {
  key: string;
  kind: "lesson" | "class" | "run" | "correction";
  relation: Relation;
  /** Whether it is ticked at first. */
  ticked: boolean;
  /** A lesson's title, also for a run. Empty for a class. */
  title: string;
  /** The name that its class will have here. Empty for a lesson, and for a run without a class. */
  className: string;
  date?: number | null;
  questions?: number;
  students?: number;
  /** For a lesson that is joined with its version here: the numbers of the questions that clash. */
  clashes?: number[];
  /** For a correction: the number of its question, and whether it may not be meant for this class. */
  correction?: { number: number; isDoubtful: boolean };
  /** For a class that is here already: whom its list would gain, rename, or lose by a deletion. */
  listChanges?: { added: string[]; renamed: [from: string, to: string][]; deleted: string[] };
}
