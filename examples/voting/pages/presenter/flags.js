// The imported questions that the teacher should look at. This browser remembers them. Editing a
// question gives it a new id, which ends its flag.

const KEY = "voting-flags";

/** @type {Record<string, string>} */
let flags = {};
try {
  flags = Object(JSON.parse(localStorage.getItem(KEY) ?? "{}"));
} catch {
  // Without storage, flags last as long as the page.
}

/** Why a question is flagged, or "". @param {string} id */
export const flagOf = (id) => flags[id] ?? "";

/** @param {VotingState} state @param {[id: string, why: string][]} added */
export function addFlags(state, added) {
  flags = Object.fromEntries([...Object.entries(flags).filter(([id]) => id in state._questions), ...added]);
  try {
    localStorage.setItem(KEY, JSON.stringify(flags));
  } catch {
    // as above
  }
}
