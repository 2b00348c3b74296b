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
  /** For each of the roll's `earlier.questions`, a 1 if she has answered it and else a 0. */
  answered: string;
  /** Only for the questions whose right answer has been shown. */
  points: number;
  marks: number;
}

interface Names {
  /** In the archive this is `about.column`, which replaces the one in the run's file. */
  _column?: ColumnLink;
  /** The questions of the earlier sittings, and by id the weights of those that were revealed. */
  earlier?: {
    questions: string[];
    shown: Record<string, number>;
    _work?: Record<string, EarlierWork>;
  };
}

interface Poll {
  /** A later sitting of this date had the question otherwise. Only results have such rounds. */
  variant?: number | null;
  /** Only on a phone: its student answered this in an earlier sitting. */
  isAnsweredEarlier?: true;
}

interface Student {
  /** Lessons that began before this time do not count against her. Without it, all count. */
  enrolled?: number;
}
