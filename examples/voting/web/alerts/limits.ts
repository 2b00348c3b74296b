// Finds the server's limits that are near.

/** The server's limits. Each is that of the Python file beside it. */
export const LIMITS = {
  storage: 3584 * 1024, // runs.py
  archive: 500, // runs.py
  names: 1000, // roll.py
  lessons: 200, // lessons.py
  questions: 50, // lessons.py
  answers: 300_000, // ballots.py
};

/**
 * The share of a limit at which the presenter is warned. A class can fill the last two in a minute.
 */
const NEAR = { archive: 0.9, names: 0.9, lessons: 0.9, questions: 0.9, storage: 0.8, answers: 0.7 };

interface Usage {
  limit: keyof typeof LIMITS;
  /** An id, for limits that hold for each lesson or poll. */
  of: string;
  used: number;
  most: number;
}

const makeUsage = (limit: Usage["limit"], used = 0, of = ""): Usage => ({
  limit,
  of,
  used,
  most: LIMITS[limit],
});

/** Counts the runs that are archived, paused, or both. */
const countPastRuns = ({ _archive, _paused }: VotingState): number =>
  Object.keys(_archive).length +
  Object.values(_paused).filter(({ id }) => !(id in _archive)).length;

/**
 * Returns the limits that are near. `lessonId` is the lesson that is being prepared, and `bytes`
 * the state's size.
 */
export function findNearLimits(state: VotingState, lessonId: string, bytes: number): Usage[] {
  const open = [...new Set([state.current, state.run.kept_open])].flatMap((id) =>
    id && state.polls[id]?.status === "open" ? id : [],
  );
  const written = state.lessons[lessonId]?._order.filter((id) => !state._questions[id]?.page);
  return [
    makeUsage("storage", bytes),
    makeUsage("archive", countPastRuns(state)),
    makeUsage("names", Object.keys(state.lessons[state.lesson]?.names._of ?? {}).length),
    makeUsage("lessons", Object.keys(state.lessons).length),
    makeUsage("questions", written?.length, lessonId),
    ...open.map((id) => makeUsage("answers", state.polls[id]?._bytes, id)),
  ].filter(({ limit, used, most }) => used >= NEAR[limit] * most);
}
