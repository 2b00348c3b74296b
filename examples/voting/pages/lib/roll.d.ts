/** Classes, students, and who sat at which device in a run. people/roll.py has the rules. */

interface SchoolClass {
  name: string;
  /** Each is a sealed change to the class's list. */
  edits: string[];
  codes_required?: boolean;
  /** When its name or its need for codes was last changed. */
  changed_at?: number;
  /** When a student was last deleted for good. */
  erased_at?: number;
}

/** An entry in a class's list. */
interface Student {
  /** Empty once a deletion is final. */
  name: string;
  /** The state has it apart from her entry (web/rules/codes.ts). */
  code?: string;
  /** The latest last. Missing until the student has joined. */
  devices?: string[];
  /** By each of these, the address of the laptop at which it is known. */
  addresses?: Record<string, string>;
  /** By each other device that she has had, how often she has since been its only user. */
  used?: Record<string, number>;
  /** The id of the student that this one was merged into. */
  into?: string | null;
  deleted?: boolean;
  unapproved?: boolean;
  /** She typed a name that the list lacked, and the teacher has not looked at it yet. */
  unlisted?: boolean;
  /** What a school's gradebook knows her by. It is only in sealed edits, never in a roll. */
  gradebook?: { id?: string; sisId?: string; username?: string; email?: string; section?: string };
  /** When each member was last edited. It is only in sealed edits, and in what laptops exchange. */
  changed?: Record<string, number>;
}

/** Whose answers a device's are. */
interface Seat {
  student: string;
  /** It was recognised, typed a listed name, typed a new one, or had the code or consent. */
  by: "device" | "name" | "new" | "code";
  sitting?: number;
  answered?: boolean;
  /** The student has left this device. The higher the number, the later its answers count. */
  left?: number;
  /** These parked answers may be another pupil's. */
  doubted?: boolean;
  /** It came when the lesson was over. */
  late?: boolean;
}

/** Marks that the teacher gave by hand (web/results/hand-marks.ts). */
interface GivenMarks {
  marks: number;
  /** The weights that the questions had for which they were given. */
  of: Record<string, number>;
  /** The sittings that were joined to the column since. */
  beside?: string[];
}

/** The teacher's corrections on top of the ballots. In a change, null undoes one. */
interface Amendments {
  /** By device, the student who gets its answers. */
  owners?: Record<string, string | null>;
  /** By student, what stands in place of the lesson's marks. */
  marks?: Record<string, GivenMarks | number | "excused" | "absent" | null>;
  /** By a question's first round, the one that counts. */
  rounds?: Record<string, string | null>;
}

/** A run's roll. */
interface Names {
  _students?: Record<string, Student>;
  _seats?: Record<string, Seat>;
  _amendments?: Amendments;
  /**
   * When the teacher last changed something: `marks ID`, `owners DEVICE`, `rounds POLL`, `class`,
   * `erased` for a deletion for good, and `key POLL` for a correction that reopening has made final.
   */
  _changed?: Record<string, number>;
  /** It was copied from a laptop on which it had not ended. */
  _partial?: true;
  /** Whose list that is, how many of the class's edits it has, and since when. */
  _listed?: { class: string; edits: number; at: number };
  /** Where phones join today. */
  _address?: string;
  /** How often the run has been reopened. */
  _sitting?: number;
  codes_required?: true;

  /** The personal codes by student, and those of them that have stopped working. */
  _codes?: Record<string, string>;
  _void_codes?: Record<string, true>;
  /** A new student's code. Her phone shows it only while its status says so. */
  codes?: { mine?: string };
  code_status?: { mine?: "due" | "shown" };

  /** The names that devices have asked to get back. */
  claims?: { mine?: string; _of: Record<string, string> };
  /** The names that a presenter has removed, by device. */
  _former?: Record<string, string>;
  _removed?: string[];
  /** The devices that a presenter has shut out. Their answers are offered to nobody. */
  _shut_out?: Record<string, boolean>;
  /** The listed names that are close to what a phone has typed. */
  offers?: { mine?: { typed: string; names: string[]; tries: number } };

  /** The name under which a device counts. */
  mine?: string;
  _of: Record<string, string>;
  /** Who a phone is taken for, where the class has a list. */
  cards?: {
    mine?: {
      id: string;
      name: string;
      canDisown?: true;
      unlisted?: true;
      earlier?: EarlierWork;
    };
  };
}
