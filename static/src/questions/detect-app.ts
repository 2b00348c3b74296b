/** Tells which release's voting app is calling `/ftweb/questions.js`. */

/**
 * Whether this is the presenter's page of an app that was copied from ftweb 1.1.
 *
 * The apps of 1.1 and 1.2 load the same address and pass the same arguments, so only their pages
 * tell them apart. That of 1.1 cannot start without these two elements, and no later one has both.
 */
export const isVotingApp11 = (): boolean =>
  ["importing", "editor"].every((id) => document.getElementById(id) !== null);
