// Finds the server's limits that are near.
//
// This runs with every vote. A change leaves the rest of the state the same objects, so whatever
// reads all lessons or all runs remembers its result by the object.

import {
  ARCHIVED_RUNS,
  FILES,
  HANDOUTS,
  LESSON_PAGES,
  LESSON_QUESTIONS,
  LESSONS,
  NAMES,
  POLL_BYTES,
  RUNS_BYTES,
  SPARE_BYTES,
  STATE_BYTES,
} from "../rules/generated";

/** The limits that the presenter is warned of. */
export const LIMITS = {
  storage: STATE_BYTES - SPARE_BYTES,
  runs: RUNS_BYTES,
  archive: ARCHIVED_RUNS,
  names: NAMES,
  lessons: LESSONS,
  files: FILES,
  questions: LESSON_QUESTIONS,
  slides: LESSON_PAGES,
  handouts: HANDOUTS,
  answers: POLL_BYTES,
};

type Limit = keyof typeof LIMITS;

/** The share of a limit at which the presenter is warned. */
const NEAR = 0.9;
/** A class can fill these in a minute. */
const NEAR_SOONER: Partial<Record<Limit, number>> = { runs: 0.8, answers: 0.7 };

interface Usage {
  limit: Limit;
  /** An id, for limits that hold for each lesson or poll. */
  of: string;
  used: number;
  most: number;
}

/** The bytes of the whole state, and of the runs in progress and paused. */
interface Sizes {
  storage: number;
  runs: number;
}

const makeUsage = (limit: Limit, used = 0, of = ""): Usage => ({
  limit,
  of,
  used,
  most: LIMITS[limit],
});

/** Returns a function that calls `count` once for each object. */
function memoize<Value extends object>(count: (value: Value) => number): (value: Value) => number {
  const known = new WeakMap<Value, number>();
  return (value) => {
    const result = known.get(value) ?? count(value);
    known.set(value, result);
    return result;
  };
}

const measureJson = (value: unknown): number =>
  new TextEncoder().encode(JSON.stringify(value)).length;
const measurePart = memoize(measureJson);

/** Returns the bytes of the state as JSON, within a few hundred. */
export function measureState(state: VotingState): Sizes {
  const sizes = Object.values(state).map((part: unknown) =>
    typeof part === "object" && part !== null ? measurePart(part) : 0,
  );
  return {
    storage: sizes.reduce((sum, size) => sum + size, 0),
    runs: measurePart(state.polls) + measurePart(state._paused),
  };
}

const countKeys = memoize((value: object) => Object.keys(value).length);

const countFiles = memoize((lessons: VotingState["lessons"]) =>
  Object.values(lessons).reduce((sum, { _files = {} }) => sum + countKeys(_files), 0),
);

/** Counts the runs that are archived or paused. */
const countPastRuns = ({ _archive, _paused }: VotingState): number =>
  countKeys(_archive) + countKeys(_paused);

/** Counts the names that phones have given, or the students on the list if those are more. */
function countNames({ lessons, lesson }: VotingState): number {
  const { _of = {}, _students = {} } = lessons[lesson]?.names ?? {};
  return Math.max(countKeys(_of), countStudents(_students));
}

const countStudents = memoize(
  (students: Record<string, { deleted?: boolean }>) =>
    Object.values(students).filter(({ deleted }) => !deleted).length,
);

/** Returns the limits that are near. `lessonId` is the lesson that is being prepared. */
export function findNearLimits(state: VotingState, lessonId: string, bytes: Sizes): Usage[] {
  const open = [...new Set([state.current, state.run.kept_open])].flatMap((id) =>
    id && state.polls[id]?.status === "open" ? id : [],
  );
  const { _order = [], _handouts = [] } = state.lessons[lessonId] ?? {};
  const prepared = _order.filter((id) => !state._questions[id]?.quick);
  const slides = prepared.filter((id) => state._questions[id]?.page).length;
  return [
    makeUsage("storage", bytes.storage),
    makeUsage("runs", bytes.runs),
    makeUsage("archive", countPastRuns(state)),
    makeUsage("names", countNames(state)),
    makeUsage("lessons", countKeys(state.lessons)),
    makeUsage("files", countFiles(state.lessons)),
    makeUsage("questions", prepared.length - slides, lessonId),
    makeUsage("slides", slides, lessonId),
    makeUsage("handouts", _handouts.length, lessonId),
    ...open.map((id) => makeUsage("answers", state.polls[id]?._bytes, id)),
  ].filter(({ limit, used, most }) => used >= (NEAR_SOONER[limit] ?? NEAR) * most);
}
