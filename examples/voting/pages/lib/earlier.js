// Reads what this phone's student has from the lesson's earlier sittings (records/sittings.py).

/** @param {VotingState} state */
export function readEarlier({ lessons, lesson }) {
  const { earlier, cards } = lessons[lesson]?.names ?? {};
  const { answered = "", marks = 0 } = cards?.mine?.earlier ?? {};
  const questions = (earlier?.questions ?? []).filter((_, at) => answered[at] === "1");
  return { answered: new Set(questions), marks, shown: earlier?.shown ?? {} };
}

/** Closes a poll for a student whose earlier answer stands. @type {Restrict} */
export const closeIfAnswered = (state, id, poll) =>
  readEarlier(state).answered.has(poll.first ?? id)
    ? { ...poll, status: "closed", isAnsweredEarlier: true }
    : poll;

/**
 * Returns the key of the word for a student who has no question left. Earlier answers cannot change.
 * @param {{poll: Poll}[]} asked
 */
export const chooseFinishedWord = (asked) =>
  asked.length > 0 && asked.every(({ poll }) => poll.isAnsweredEarlier)
    ? "stepsEarlier"
    : "stepsDone";
