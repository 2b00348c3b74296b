// The lesson that the teacher is looking at. The class may be in another one.

/** @type {string | undefined} */
let chosen;

/** @param {VotingState} state */
export const viewedId = (state) => (chosen !== undefined && chosen in state.lessons ? chosen : state.lesson);

/** Looks at a lesson, or again at whichever is in progress. The page is then drawn anew. @param {string} [lessonId] */
export function view(lessonId) {
  chosen = lessonId;
  document.dispatchEvent(new Event("viewed"));
}
