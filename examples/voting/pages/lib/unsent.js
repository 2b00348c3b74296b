// Knows which ballots a student has filled in but not sent, and sends them before it is too late.

import { byId } from "/ftweb/kit.js";
import { identifyDraft, restoreDraft, storeDraft, takeDraft } from "./draft-storage.js";
import { listOf, same } from "./polls.js";

/** @param {Choice | undefined} choice */
export const isGiven = (choice) => listOf(choice).some(Boolean);

export class UnsentBallots {
  /** Those that were changed since they were last sent. @type {WeakSet<ShownBallot>} */
  #changed = new WeakSet();
  /** @type {ShownBallot | undefined} */
  #shown;
  /** The poll on the screen, while its timer runs. @type {Poll | undefined} */
  #timed;
  #timeout = 0;
  /** Whose draft the ballot on the screen is, while its poll is open. */
  #owner = "";
  /** The draft from before a reload, until its ballot is on the screen. */
  #reloaded = takeDraft();
  #connection;

  /** @param {VotingConnection} connection */
  constructor(connection) {
    this.#connection = connection;
    const place = byId("place");
    place.addEventListener(
      "input",
      () => this.#shown?.inputs.draft && this.#changed.add(this.#shown),
    );
    place.addEventListener("submit", () => this.#shown && this.#noteSent(this.#shown));
    document.addEventListener("visibilitychange", () => {
      if (document.hidden) this.#prepareToLeave();
      else takeDraft(); // the page was not reloaded, so the stored copy would go stale
    });
    // Safari before 14.1 has no visibilitychange at a reload.
    addEventListener("pagehide", () => this.#prepareToLeave());
  }

  /**
   * Follows the ballot on the screen, and hands it in when its poll's time ends.
   * @param {ShownBallot | undefined} shown @param {Poll | undefined} poll
   */
  follow(shown, poll) {
    clearTimeout(this.#timeout);
    this.#shown = shown;
    const { state } = this.#connection;
    const open = poll?.status === "open" ? poll : undefined;
    this.#owner = state && open ? identifyDraft(state, open) : "";
    if (shown && this.#reloaded?.owner === this.#owner) {
      const { values } = this.#reloaded;
      this.#reloaded = null;
      restoreDraft(shown, values);
    }
    this.#timed = open?.ends && open.kind !== "questions" ? open : undefined;
    if (!this.#timed?.ends) return;
    const seconds = this.#timed.ends - this.#connection.time();
    this.#timeout = setTimeout(() => this.#handInTimed(), 1000 * seconds);
  }

  /** @param {ShownBallot} ballot */
  has(ballot) {
    return this.#changed.has(ballot);
  }

  /** Sends what was filled in, if that is an answer. @param {ShownBallot} shown */
  send(shown) {
    if (!this.has(shown)) return;
    if (isGiven(shown.inputs.draft?.()) && shown.ballot.element.checkValidity())
      shown.inputs.send?.();
    this.#noteSent(shown);
  }

  /** Sends what was filled in, unless the class has it already. @param {ShownBallot} shown @param {Poll} poll */
  handIn(shown, poll) {
    const { inputs, mine } = shown;
    const draft = inputs.draft?.();
    // Sending the same answer again would cost the points for speed.
    const isNew = isGiven(draft) && !same(draft, mine.sending ?? mine.recorded ?? poll.mine);
    if (!this.has(shown) || poll.status !== "open" || !isNew) return;
    this.send(shown);
    this.#changed.delete(shown);
  }

  /** A phone that goes to sleep runs no timer, and its browser may load the page again. */
  #prepareToLeave() {
    this.#handInTimed();
    const shown = this.#owner ? this.#shown : undefined;
    // What is sent as the page unloads may never leave it.
    const isUnsent = shown?.inputs.draft && (this.has(shown) || shown.mine.sending);
    storeDraft(this.#owner, isUnsent ? shown : undefined);
  }

  #handInTimed() {
    if (this.#shown && this.#timed) this.handIn(this.#shown, this.#timed);
  }

  /** @param {ShownBallot} shown */
  #noteSent(shown) {
    if (same(shown.mine.sending, shown.inputs.draft?.())) this.#changed.delete(shown);
  }
}
