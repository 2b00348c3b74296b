/** The state as pages see it, for the type checker. Only presenters get what begins with `_`. `Kind` and `QuestionSettings` are in web/rules/generated.ts. */

type Choice = string | string[];

interface Question extends QuestionSettings {
  kind: Kind;
  question: string;
  /** For a rating: the labels of its two ends, or of all five steps. */
  options: string[];
  picture?: { id: string; alt: string; _manifest: import("/ftweb/files.js").Manifest };
  /** Quiz questions have these two. */
  commitment?: string;
  _sealed?: string;
  /** What the options of a matching question are matched with. */
  targets?: string[];
  /** Both are sealed. A question with a flag is neither shown nor asked. */
  _explanation?: string;
  _flag?: string;
  /** A slide that is a page of a PDF, counted from 1. */
  page?: { deck: string; number: number };
  /** It belongs to one run only. */
  quick?: true;
  /** A question that is asked again: the id of its first round, and this round's number. */
  first?: string;
  round?: number;
}

/** A question that has been asked. */
interface Poll extends Question {
  /** The stage shows a question that has not been asked as "ready". */
  status: "ready" | "open" | "closed";
  /** The phones display the results. */
  shown: boolean;
  /** Votes by option, or by "=" and a written answer. */
  counts: Record<string, number>;
  _counts?: Record<string, number>;
  /** All the counts of a hidden or large poll. On phones, `counts` is then empty, or only a digest. */
  _all?: Record<string, number>;
  /** How many written answers a large poll has. The others count its changes (digest.py). */
  digest?: { answers: number; edition: number; withdrawn: number };
  voters: number;
  /** The teacher can see who answered what. */
  named?: boolean;
  moderated?: boolean;
  /** `3,1` and `3.1` are two answers, since the teacher judged them apart (verdicts.py). */
  keeps_commas?: boolean;
  /** When the timer runs out, in seconds on the server's clock. */
  ends?: number;
  /** The rules by which it is marked (marking.py). */
  rules?: number;
  /** What its key says (scores.py). */
  right?: string[];
  explanation?: string;
  /** Only the results have `right`, from the sealed key. */
  unrevealed?: true;
  /** This phone has seen its right answer, though the state lacks that (seen-keys.js). */
  isKeySeen?: true;
  mine?: Choice;
  _of?: Record<string, Choice>;
  _hidden?: string[];
  /** Nobody closed it: the teacher went to another question while it was open. */
  _interrupted?: true;
  /** The finale has marked it, but the teacher has not revealed it. */
  _skipped?: true;
  /** By device, the places in its ballot of the questions that somebody else had asked. */
  _upvoted?: Record<string, number[]>;
  /** The size of all written answers. */
  _bytes?: number;
  /** By device, the share of the time that was left at its vote. */
  _left?: Record<string, number>;
  /** The questions from the class that have been answered, each as its `fold`. */
  answered?: string[];
}

interface Score {
  points: number;
  place?: number;
}

/** Only the current lesson has more than a title and an order. */
interface Lesson {
  names: Names;
  /** The points of the question that was revealed last. A device without any is not listed. */
  gained?: { poll_id: string; mine?: number };
  scores: { leaders: (Score & { name: string })[]; mine?: Score; chosen?: Record<string, string>; _of?: Record<string, Score> };
  quiz?: true;
  /** A question may have a formula. */
  maths?: true;
  _title: string;
  _order: string[];
}

/** A run that is not in progress. Its date is in seconds, and null if nobody knows it. */
interface Run {
  id: string;
  lesson_id: string;
  name: string;
  class_id: string;
  date: number | null;
  polls: Record<string, Poll>;
  names: Names;
}

interface ArchivedRun extends Run {
  title: string;
  order: string[];
  /** Each question's number in the lesson, if some were skipped. */
  numbers?: Record<string, number>;
}

/** `waiting` is there until a bridge has saved `file`, which holds the run as a sealed value. */
interface ArchiveItem {
  about: Pick<ArchivedRun, "lesson_id" | "title" | "name" | "class_id" | "date"> & { students: number; questions: number; unused?: true; tied?: true; refiled?: true; corrections?: Record<string, string>; corrected_at?: Record<string, number>; amendments?: string[] };
  waiting?: ArchivedRun;
  file?: import("/ftweb/files.js").Manifest;
}

interface VotingState {
  /**
   * `kept_open` is the poll that takes questions from the class during the whole lesson. `review` has
   * the steps of a self-paced lesson that has ended, and its keys may be `withheld`. ahead.py describes `locked`.
   */
  run: { id: string; finale?: true; paced?: Paced; review?: string[]; withheld?: true; pages?: Record<string, SharedPage>; locked?: string[]; _locked?: Record<string, import("/ftweb/files.js").Manifest>; kept_open?: string; _name: string; _class: string; _date: number | null; _active?: number };
  _classes: Record<string, SchoolClass>;
  /** By lesson. */
  _paused: Record<string, Run>;
  _archive: Record<string, ArchiveItem>;
  current: string | null;
  polls: Record<string, Poll>;
  lesson: string;
  lessons: Record<string, Lesson>;
  settings: { names: boolean; board: boolean; moderated: boolean; points?: boolean; at_end?: boolean };
  _questions: Record<string, Question>;
  _ftweb_private: { except: Record<string, true> };
}

/** What later.js adds to the modules of the first download. */
interface LateParts {
  listAnswers?: typeof import("./lists.js").listAnswers;
  findPicture?: typeof import("./pictures.js").findPicture;
}

type VotingConnection = import("/ftweb/client.js").Connection<VotingState>;

/** An option or a written answer, with its votes. */
interface Row {
  id: string;
  mark: string;
  label: string;
  votes: number;
}

/** Rows of cells, the first with the headings. */
type Table = (string | number)[][];

/** This device's vote: what the class has acknowledged, what is on its way, and what went wrong. */
interface Mine {
  recorded: Choice | undefined;
  sending: Choice | undefined;
  problem: string;
  /** The fields have changed since the class last confirmed them. */
  edited?: boolean;
  /** What is being sent now is sent by the phone, not by its student. */
  unfinished?: boolean;
  /** What the class has confirmed last was sent by the phone. */
  isDraft?: boolean;
}

/** The part of a ballot that depends on its kind. `choice` is the latest one that was sent. */
interface Inputs {
  elements: Node[];
  /** It can still be used after voting has closed. */
  below?: Node;
  /** What the Send button would send now. */
  draft?: (() => Choice) | undefined;
  /** Called by the Send button. Kinds that are sent with one tap have none. */
  send?: (() => void) | undefined;
  isRight?: (poll: Poll) => boolean;
  describe?: ((poll: Poll, choice: Choice | undefined) => string) | undefined;
  update(poll: Poll, choice: Choice | undefined): void;
}

/** Where to ask for more answers. A preview has none. */
interface AnswerSource {
  connection: VotingConnection;
  poll_id: string;
}

/** `cast` resolves to whether the vote was accepted. */
type MakeInputs = (poll: Poll, cast: (choice: Choice) => Promise<boolean>, source?: AnswerSource) => Inputs;

type DraftSettings = { [Name in keyof QuestionSettings]?: QuestionSettings[Name] | undefined };

/** A question as the teacher writes it, in the form or in a file. */
interface Draft extends DraftSettings {
  kind: Kind;
  question: string;
  /** An ordering's are in the right order. */
  options: { text: string; right: boolean; match?: string | undefined }[];
  /** Spellings, or numbers such as `9.81±0.05`. */
  accepted?: string[] | undefined;
  distractors?: string[] | undefined;
  explanation?: string | undefined;
  /** `source` is the address of an image; in a file it may be a file name. */
  picture?: { alt: string; source: string } | undefined;
}

/** The modules that pages load after they have joined. */
interface LateModules {
  [words: `/words/${string}`]: { default: Record<string, string> };
  "/lib/later.js": typeof import("./later.js");
  "/lib/lists.js": typeof import("./lists.js");
  "/lib/kinds.js": typeof import("./kinds.js");
  "/lib/quiz.js": typeof import("./quiz.js");
  "/lib/keys.js": typeof import("./keys.js");
  "/ftweb/text.js": typeof import("/ftweb/text.js");
  "/ftweb/verdicts.js": typeof import("/ftweb/verdicts.js");
  "/ftweb/xlsx.js": typeof import("/ftweb/xlsx.js");
  "/ftweb/questions.js": typeof import("/ftweb/questions.js");
}
type Load = <Path extends keyof LateModules>(path: Path) => Promise<LateModules[Path]>;
