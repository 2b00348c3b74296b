// Keeps a question closed on a phone that has shown its right answer while the laptop was away.
// A laptop that returns before the teacher's phone knows of no reveal, and has that question open.

const STORED = "voting-seen-keys";

/** The commitment changes with the key. @param {VotingState} state @param {string} id @param {Poll} poll */
const identifyKey = ({ run }, id, { commitment }) => [run.id, id, commitment].join();

/** @returns {string[]} */
function loadKeys() {
  try {
    return sessionStorage.getItem(STORED)?.split(" ") ?? [];
  } catch {
    return []; // storage is blocked
  }
}

/** @param {Set<string>} seen */
function storeKeys(seen) {
  try {
    sessionStorage.setItem(STORED, [...seen].join(" "));
  } catch {
    // Storage is blocked.
  }
}

/**
 * Notes the keys that arrive without a bridge. Returns a function that closes such a poll.
 * @param {VotingConnection} connection @returns {Restrict}
 */
export function watchKeys(connection) {
  const seen = new Set(loadKeys());
  connection.onState((state) => {
    if (connection.status().bridge !== null) return;
    const before = seen.size;
    for (const [id, poll] of Object.entries(state.polls)) {
      // The teacher can take back a question without votes, and ask it anew.
      if (poll.right && poll.voters > 0) seen.add(identifyKey(state, id, poll));
    }
    if (seen.size > before) storeKeys(seen);
  });
  // A poll that the teacher has opened again still has its right answer.
  return (state, id, poll) =>
    !poll.right && seen.has(identifyKey(state, id, poll))
      ? { ...poll, status: "closed", isKeySeen: true }
      : poll;
}
