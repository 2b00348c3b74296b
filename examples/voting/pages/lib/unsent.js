// Looks after what a student has filled in but not sent. It is saved for a reload, and handed in
// when the teacher collects it (asking/collecting.py) or the time ends. If that fails, she is told.

import { byId, h, setText } from "/ftweb/kit.js";
import {
  isWithinLimits,
  loadDrafts,
  readValues,
  restoreDraft,
  storeDrafts,
} from "./draft-storage.js";
import { listOf, same } from "./polls.js";
import { t } from "./words.js";

/** @param {Choice | undefined} choice */
export const isGiven = (choice) => listOf(choice).some(Boolean);

/** Returns who a phone is taken for, or nothing. @param {VotingState} state */
function identifyStudent({ lessons, lesson }) {
  const names = lessons[lesson]?.names;
  return names?.cards?.mine?.id ?? names?.mine ?? "";
}

export class UnsentBallots {
  /** The drafts from before a reload, until their kind of ballot has loaded. */
  #reloaded = loadDrafts();
  /** The ballots whose questions have closed without their drafts. @type {ShownBallot[]} */
  #missed = [];
  /** Says so, until the phone comes to another step. */
  note = h("p", { class: "missed", role: "status", "data-testid": "not-in-time" });
  #notedAt = "";
  /** The tags of the last collection that was heard of, and of the last that is finished. */
  #tags = { heard: "", finished: "" };
  /** @type {string | null} */
  #announced = null;
  #timeout = 0;
  #connection;
  #page;
  #restrict;

  /** @param {VotingConnection} connection @param {PhonePage} page @param {Restrict} restrict */
  constructor(connection, page, restrict) {
    this.#connection = connection;
    this.#page = page;
    this.#restrict = restrict;
    byId("place").addEventListener("input", () => {
      this.#withdrawEmptied();
      this.#record();
    });
    connection.onReceive((message) => {
      const { type, tag } = /** @type {{type: string, tag: string}} */ (message);
      if (type !== "collect") return;
      this.#handInAll();
      this.#tags.heard = tag;
      this.#record();
    });
    document.addEventListener("visibilitychange", () => document.hidden && this.#prepareToLeave());
    // Safari before 14.1 has no visibilitychange at a reload.
    addEventListener("pagehide", () => this.#prepareToLeave());
  }

  /** Call this after each drawing. @param {VotingState} state @param {string | null} step */
  follow(state, step) {
    this.#restore(state);
    this.#reportMissed(state.run.id, `${state.run.id} ${step}`);
    this.#record();
    clearTimeout(this.#timeout);
    const { ends, status } = state.polls[state.current ?? ""] ?? {};
    if (!ends || status !== "open") return;
    const seconds = ends - this.#connection.time();
    this.#timeout = setTimeout(() => this.#handInAll(), 1000 * seconds);
  }

  /** Whether a ballot holds something that the class has not confirmed. @param {ShownBallot} shown */
  has(shown) {
    const { mine, inputs, id } = shown;
    if (!mine.edited || !readValues(shown).some((value) => value.trim())) return false;
    const known = mine.sending ?? mine.recorded ?? this.#connection.state?.polls[id]?.mine;
    return !inputs.draft || !!mine.sending || !same(inputs.draft(), known);
  }

  /** Whether an answer of this run is filled in or on its way. @param {string} run */
  hasAny(run) {
    return this.#page
      .listBallots()
      .some((one) => one.run === run && !!one.inputs.draft && this.has(one));
  }

  /**
   * Sends what was filled in, if that is an answer. Text that is `unfinished` was not sent by the
   * student herself, so the teacher sees it before the class does.
   * @param {ShownBallot} shown
   */
  send(shown, unfinished = false) {
    const { mine, inputs } = shown;
    // Sending the same answer again would cost the points for speed.
    if (!this.#canSend(shown) || same(inputs.draft?.(), mine.sending)) return;
    // She may come back for the pairs that she has left open, also on another day.
    const isPartial = shown.poll.kind === "matching" && listOf(inputs.draft?.()).includes("-");
    mine.unfinished = unfinished || isPartial;
    inputs.send?.();
    mine.unfinished = false;
  }

  /** @param {ShownBallot} shown */
  #canSend(shown) {
    const isAnswer = isGiven(shown.inputs.draft?.()) && isWithinLimits(shown);
    return isAnswer && this.has(shown) && this.#isOpen(shown);
  }

  /** @param {ShownBallot} shown */
  #isOpen({ id, key }) {
    const { state } = this.#connection;
    const poll = state?.polls[id];
    if (!state || !poll || this.#page.identifyBallot(id) !== key) return false;
    return this.#restrict(state, id, poll).status === "open";
  }

  /** Takes back a draft that its student has deleted. She never sent it, and would not expect it to count. */
  #withdrawEmptied() {
    for (const shown of this.#page.listBallots()) {
      const isEmpty = !readValues(shown).some((value) => value.trim());
      if (shown.mine.isDraft && !shown.mine.sending && isEmpty && this.#isOpen(shown))
        shown.withdraw();
    }
  }

  #handInAll() {
    for (const shown of this.#page.listBallots()) this.send(shown, true);
  }

  /** A phone that goes to sleep runs no timer, and may not wake before a test ends. */
  #prepareToLeave() {
    const { run, polls, current } = this.#connection.state ?? {};
    if (run?.paced ?? polls?.[current ?? ""]?.ends) this.#handInAll();
    this.#record();
  }

  /** Saves the drafts, and lets the teacher's page know whether to wait for this phone. */
  #record() {
    const { state } = this.#connection;
    if (!state) return;
    const student = identifyStudent(state);
    const unsent = this.#page.listBallots().filter((one) => this.has(one));
    storeDrafts([
      ...this.#reloaded,
      ...unsent
        .filter(({ run }) => run === state.run.id)
        .map((one) => ({
          id: one.id,
          key: one.key,
          student,
          values: readValues(one),
          isTold: this.#missed.includes(one),
        })),
    ]);
    const due = unsent.filter((one) => this.#canSend(one));
    if (!due.some(({ mine }) => mine.sending)) this.#tags.finished = this.#tags.heard;
    const value = due.length > 0 ? this.#tags.finished : null;
    if (value !== this.#announced) this.#connection.live("unsent", value);
    this.#announced = value;
  }

  /** @param {VotingState} state */
  #restore(state) {
    const drafts = this.#reloaded.filter(
      ({ id, key, student }) =>
        key === this.#page.identifyBallot(id) && ["", identifyStudent(state)].includes(student),
    );
    this.#reloaded = drafts.filter(({ id }) => !this.#page.findBallot(id));
    for (const { id, values, isTold } of drafts) {
      const shown = this.#page.findBallot(id);
      if (!shown || shown.mine.edited) continue;
      if (isTold) this.#missed.push(shown);
      restoreDraft(shown, values);
    }
  }

  /** @param {string} run @param {string} step */
  #reportMissed(run, step) {
    const missed = this.#page.listBallots().filter((one) => {
      const { mine, inputs, id, key } = one;
      const isCurrent = one.run === run && (this.#page.identifyBallot(id) ?? key) === key;
      // The reply to a vote says what became of it.
      const isSilent = inputs.draft && !mine.sending && !mine.problem;
      return isCurrent && isSilent && this.has(one) && !this.#isOpen(one);
    });
    if (missed.some((one) => !this.#missed.includes(one))) this.#notedAt = step;
    else if (this.#notedAt !== step || missed.length < this.#missed.length) this.#notedAt = "";
    this.#missed = missed;
    setText(this.note, this.#notedAt ? t("notInTime") : "");
  }
}
