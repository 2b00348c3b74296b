/** The runs that share a column of the term. records/sittings.py has the rules. */

/** Says whose column a run shares. */
interface ColumnLink {
  /** The id of an earlier run, or null once the teacher has separated the two. */
  of: string | null;
  /** When that was decided. Of two laptops' links, the later one holds. */
  at: number;
}

/** What a student has from the earlier sittings of the run in progress. */
interface EarlierWork {
  /** For each of the roll's `earlier.questions`, the digit of an `EarlierStanding`, or else a 0. */
  answered: string;
  /** Only for the questions whose right answer has been shown. */
  points: number;
  marks: number;
}

/** Her answer stands (1), was handed in unfinished (2), or she was shown the right one (3). */
type EarlierStanding = "stands" | "draft" | "told";

/** A student's answer from an earlier sitting. In a large class, a long one may be left out. */
interface EarlierAnswer {
  choice?: Choice;
  /** It stands in place of a choice that today's question could not show. */
  text?: string;
  /** What it has earned, if today's key cannot tell. It is null until that key is shown. */
  credit?: number | null;
}

/** What a phone says about a question of the earlier sittings. */
interface EarlierNote {
  standing: EarlierStanding;
  /** It is shown in place of an answer of today. */
  answer?: EarlierAnswer | undefined;
  /** Both are the keys of words. */
  verdict: string;
  hint: string;
}

interface Names {
  /** In the archive this is `about.column`, which replaces the one in the run's file. */
  _column?: ColumnLink;
  /** The questions of the earlier sittings, and by id the weights of those that were revealed. */
  earlier?: {
    questions: string[];
    shown: Record<string, number>;
    _work?: Record<string, EarlierWork>;
    /** By device and question, for the devices that have proved whose they are. */
    answers?: {
      mine?: Record<string, EarlierAnswer>;
      _of?: Record<string, Record<string, EarlierAnswer>>;
    };
  };
}

interface Poll {
  /** A later sitting of this date had the question otherwise. Only results have such rounds. */
  variant?: number | null;
  /** Only on a phone: its student answered this in an earlier sitting. */
  isAnsweredEarlier?: true;
  /** Only on a phone. */
  earlier?: EarlierNote;
}

interface Student {
  /** Lessons that began before this time do not count against her. Without it, all count. */
  enrolled?: number;
}
