// Guards the class in progress against what the teacher does while preparing.

import { startClass } from "./runs.js";
import { view } from "./viewed.js";

/** Whether the class sees a question now. @param {VotingState} state @param {string} id */
export const isLive = ({ current, run }, id) => id === current || id === run.kept_open;

/** Whether changing a question would delete a ballot box. @param {VotingState} state @param {string} id */
export function hasVotes(state, id) {
  const poll = [state, ...Object.values(state._paused)].find(({ polls }) => id in polls)?.polls[id];
  return poll !== undefined && poll.kind !== "slide";
}

/**
 * Whether the class can be moved to a lesson without asking: nothing would be lost, and the students
 * would not get an earlier class's names and answers.
 *
 * @param {VotingState} state
 * @param {string} lessonId
 */
function mayFollow(state, lessonId) {
  const used = [state.polls, state.lessons[state.lesson]?.names._of ?? {}].some((part) => Object.keys(part).length > 0);
  return !used && !state.run._name && !(lessonId in state._paused);
}

/** Looks at a lesson. A class that has not begun follows. @param {VotingConnection} connection @param {string} lesson_id */
export async function lookAt(connection, lesson_id) {
  const { state } = connection;
  view(lesson_id);
  if (state && mayFollow(state, lesson_id)) await connection.send({ type: "select_lesson", lesson_id });
}

/**
 * Call it before showing a lesson's question. Resolves to false if the teacher keeps the class in
 * progress.
 *
 * @param {VotingConnection} connection
 * @param {string} lessonId
 */
export async function bringClass(connection, lessonId) {
  const { state } = connection;
  return !state || state.lesson === lessonId || mayFollow(state, lessonId) || startClass(connection, lessonId);
}
