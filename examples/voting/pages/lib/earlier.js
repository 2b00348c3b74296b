// Reads what this phone's student has from the lesson's earlier sittings (records/sittings.py).

import { credit } from "./marks.js";

/** By its digit in `answered`, as in rules/earlier.py. @type {Record<string, EarlierStanding>} */
export const STANDINGS = { 1: "stands", 2: "draft", 3: "told" };

/** Whether nothing that a student answers today would count. @param {EarlierStanding | undefined} standing */
export const isSettled = (standing) => standing === "stands" || standing === "told";

/** @param {VotingState} state @param {string} first */
function findStanding({ lessons, lesson }, first) {
  const { earlier, cards } = lessons[lesson]?.names ?? {};
  return STANDINGS[cards?.mine?.earlier?.answered[earlier?.questions.indexOf(first) ?? -1] ?? ""];
}

/**
 * Returns her earlier marks, the weights of the questions whose right answer has been shown, and
 * as `answered` the questions in which she can earn nothing more.
 * @param {VotingState} state
 */
export function readEarlier(state) {
  const { earlier, cards } = state.lessons[state.lesson]?.names ?? {};
  const settled = (earlier?.questions ?? []).filter((id) => isSettled(findStanding(state, id)));
  const marks = cards?.mine?.earlier?.marks ?? 0;
  return { answered: new Set(settled), marks, shown: earlier?.shown ?? {} };
}

/** Returns the key of the word for an answer that earns this share. @param {number} share */
export const nameCredit = (share) => (share === 1 ? "correct" : share ? "partly" : "wrong");

/** Returns the key of the word for an earlier answer. @param {Poll} poll @param {EarlierAnswer} answer */
function judgeAnswer(poll, { choice, credit: given }) {
  const share = given === undefined && choice !== undefined ? credit(poll, choice) : given;
  return poll.right && typeof share === "number" ? nameCredit(share) : "answeredEarlier";
}

/** @param {VotingState} state @param {string} first */
const hasAnsweredToday = ({ polls }, first) =>
  Object.entries(polls).some(
    ([id, poll]) => (poll.first ?? id) === first && !poll.practice && poll.mine,
  );

/** Returns a poll with an earlier answer in place of today's. @param {Poll} poll @param {EarlierNote} earlier */
function showEarlier(poll, earlier) {
  const [shown, mine] = [{ ...poll, earlier }, earlier.answer?.choice];
  delete shown.mine;
  return mine === undefined ? shown : { ...shown, mine };
}

/** Gives a poll what its student has from earlier sittings, and closes it if that stands. @type {Restrict} */
export function addEarlier(state, id, poll) {
  const first = poll.first ?? id;
  const standing = findStanding(state, first);
  if (!standing || (poll.practice && standing !== "stands")) return poll;
  const answer = state.lessons[state.lesson]?.names.earlier?.answers?.mine?.[first];
  const verdict = judgeAnswer(poll, answer ?? {});
  if (standing === "stands") {
    const isSeen = (answer?.choice ?? answer?.text) !== undefined;
    const hint = isSeen ? "earlierStandsToday" : "earlierUnseen";
    const shown = showEarlier(poll, { standing, answer, verdict, hint });
    return { ...shown, status: "closed", isAnsweredEarlier: true };
  }
  const isTold = standing === "told";
  const hint = isTold ? "earlierTold" : "earlierDraft";
  if (hasAnsweredToday(state, first))
    return isTold ? { ...poll, earlier: { standing, verdict: "notCounted", hint } } : poll;
  const waiting = isTold ? "stepTold" : "stepUnfinished";
  const isJudged = poll.right && (answer || !isTold);
  return showEarlier(poll, { standing, answer, verdict: isJudged ? verdict : waiting, hint });
}

/**
 * Returns the key of the word for a student who has no question left. Earlier answers cannot change.
 * @param {{poll: Poll}[]} asked
 */
export function chooseFinishedWord(asked) {
  const standings = asked.map(({ poll }) => poll.earlier?.standing);
  if (asked.length === 0 || !standings.every(isSettled)) return "stepsDone";
  return standings.includes("told") ? "stepsTold" : "stepsEarlier";
}
