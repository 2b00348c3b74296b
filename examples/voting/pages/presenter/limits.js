// Finds the server's limits that are near.

/** Each is that of the Python file beside it. */
export const LIMITS = {
  storage: 3584 * 1024, // runs.py
  archive: 500, // runs.py
  names: 1000, // names.py
  lessons: 200, // lessons.py
  questions: 50, // lessons.py
  answers: 300_000, // ballots.py
};

/** The share of a limit at which the presenter is warned. A class can fill the last two in a minute. */
const NEAR = { archive: 0.9, names: 0.9, lessons: 0.9, questions: 0.9, storage: 0.8, answers: 0.7 };

/** How many runs are archived, paused, or both. @param {VotingState} state */
export const earlierCount = ({ _archive, _paused }) => Object.keys(_archive).length + Object.values(_paused).filter(({ id }) => !(id in _archive)).length;

/**
 * @param {VotingState} state
 * @param {string} lessonId the lesson that is being prepared
 * @param {number} bytes the state's size
 * @returns {{limit: keyof typeof LIMITS, of: string, used: number, most: number}[]} `of` is an id, for limits that hold for each lesson or poll
 */
export function nearLimits(state, lessonId, bytes) {
  const open = [...new Set([state.current, state.run.kept_open])].flatMap((id) => (id && state.polls[id]?.status === "open" ? id : []));
  /** @param {keyof typeof LIMITS} limit */
  const gauge = (limit, used = 0, of = "") => ({ limit, of, used, most: LIMITS[limit] });
  return [
    gauge("storage", bytes),
    gauge("archive", earlierCount(state)),
    gauge("names", Object.keys(state.lessons[state.lesson]?.names._of ?? {}).length),
    gauge("lessons", Object.keys(state.lessons).length),
    gauge("questions", state.lessons[lessonId]?._order.length, lessonId),
    ...open.map((id) => gauge("answers", state.polls[id]?._bytes, id)),
  ].filter(({ limit, used, most }) => used >= NEAR[limit] * most);
}
