// A phone's ballots: makes one for a poll, sends its votes, and keeps it while it may be needed.

import { createBallot, image } from "./ballot.js";
import { SHOWN_SETTINGS } from "./generated.js";
import { INPUTS } from "./inputs.js";
import { same } from "./polls.js";
import { takeTicket } from "./tickets.js";
import { explain } from "./words.js";

/** The state may lag behind a reply. Trust the reply this long. */
const REPLY_LEADS_MS = 3000;
const KEPT_BALLOTS = 6;

/**
 * @typedef {object} BallotPage
 * @property {() => void} render
 * @property {(text: string) => void} warn
 * @property {(mine: Mine) => boolean} isShown
 */

/**
 * Returns a ballot that sends what is chosen on it.
 * @param {VotingConnection} connection @param {BallotPage} page @param {MakeInputs} make
 * @param {{ run: string, id: string, key: string, poll: Poll }} about
 */
function openBallot(connection, page, make, about) {
  const { run, id: poll_id, poll } = about;
  /** @type {Mine} */
  const mine = { recorded: undefined, sending: undefined, problem: "" };
  let attempts = 0;
  // A vote may be handed in days later, so it says what it answers and whose it is (rules/union.py).
  const members = /** @type {const} */ ([
    "kind",
    "question",
    "options",
    "targets",
    ...SHOWN_SETTINGS,
  ]);
  const version = Object.fromEntries(members.map((name) => [name, poll[name]]));
  function describeVoter() {
    const names = connection.state?.lessons[connection.state.lesson]?.names;
    if (!poll.named) return { ticket: takeTicket(`${run} ${poll_id} `, names?.cards?.mine?.id) };
    return names?.mine && { student: { name: names.mine, id: names.cards?.mine?.id } };
  }
  /** @param {Choice} choice @param {object} message */
  async function request(choice, message) {
    const attempt = ++attempts;
    /** @param {Partial<Mine>} news */
    const note = (news) => attempt === attempts && Object.assign(mine, news) && page.render();
    note({ sending: choice, problem: "" });
    page.warn(""); // it would seem to be about this answer
    try {
      await connection.send({ ...message, poll_id, run, ...describeVoter() });
      const edited = !!mine.edited && !same(choice, inputs.draft?.());
      note({ sending: undefined, recorded: choice, edited, isDraft: "unfinished" in message });
      setTimeout(() => note({ recorded: undefined }), REPLY_LEADS_MS);
      return true;
    } catch (error) {
      note({ sending: undefined, recorded: undefined, problem: explain(error) });
      if (!page.isShown(mine)) page.warn(explain(error));
      return false;
    }
  }
  /** @param {Choice} choice */
  const vote = (choice) =>
    request(choice, {
      type: "vote",
      choice,
      version,
      ...(mine.unfinished && { unfinished: true }),
    });
  /** @type {Inputs} */
  const inputs = make(poll, vote, { connection, poll_id });
  function withdraw() {
    mine.edited = false;
    void request([], { type: "withdraw_vote" });
  }
  const ballot = createBallot(poll, inputs, image(poll), withdraw);
  ballot.element.addEventListener("input", () => (mine.edited = true));
  return { ...about, mine, inputs, ballot, withdraw };
}

/**
 * Returns the store of the ballots that a student can go back to.
 * @param {VotingConnection} connection @param {BallotPage} page
 */
export function createBallotStore(connection, page) {
  /** The latest is last. @type {Map<string, ReturnType<typeof openBallot>>} */
  const ballots = new Map();

  /** The next class reuses ids, and so does a server that was reset. @param {string} id */
  function identifyBallot(id) {
    const poll = connection.state?.polls[id];
    if (!poll) return undefined;
    const content = [poll.kind, poll.question, poll.options, poll.picture?.id];
    const form = [poll.named, poll.targets, ...SHOWN_SETTINGS.map((name) => poll[name])];
    return [connection.state?.run.id, id, ...content, ...form].join();
  }

  /** @param {string} id */
  function findBallot(id) {
    const [state, key] = [connection.state, identifyBallot(id)];
    const poll = state?.polls[id];
    const make = poll && INPUTS[poll.kind];
    if (!make || !key) return undefined;
    const one =
      ballots.get(key) ?? openBallot(connection, page, make, { run: state.run.id, id, key, poll });
    ballots.delete(key); // makes it the latest
    ballots.set(key, one);
    return one;
  }

  /**
   * Drops old ballots. One with a draft stays, since a question goes on after an interruption.
   * @param {VotingState["run"]} run
   */
  function trim(run) {
    for (const [key, one] of [...ballots].slice(0, -KEPT_BALLOTS)) {
      const hasDraft = one.inputs.send && one.mine.edited;
      if (!hasDraft && !(run.paced && one.run === run.id)) ballots.delete(key);
    }
  }

  const listBallots = () => [...ballots.values()];
  return { identifyBallot, findBallot, listBallots, trim, clear: () => ballots.clear() };
}
