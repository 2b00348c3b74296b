// Shows who this phone is taken for, or asks for a name. Nobody has to give one before voting.
//
// A tablet changes hands. So the name is on the page whatever else is, and when the phone stops
// being somebody's, nothing of that student stays behind. voter.js drops the drafts.

import { h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { createBadge } from "./name-badge.js";
import { NameForm } from "./name-form.js";
import { watchOwnCode } from "./own-code.js";
import { STORED as STORED_STEP } from "./paced.js";
import { t } from "./words.js";

/** @typedef {Partial<Record<"run" | "current" | "name" | "card" | "claimed", string | null | undefined> & Record<"isListed" | "wasAsked", boolean>>} Seen */

/** @param {VotingConnection} connection */
export function createName(connection) {
  /** @param {object} message */
  const send = (message) => connection.send({ ...message, run: connection.state?.run.id });
  const news = h("p", { class: "claim", role: "status", "data-testid": "claim-state" });
  const badge = createBadge(send, (text) => setText(news, text));
  const title = h("h1", { class: "ask-name" }, t("whoAreYou"));
  const element = h("div");
  let form = new NameForm(send);
  /** @type {Seen} */
  let before = {};
  /** Whoever has lost a name is asked for one even during an anonymous question. */
  let hasGivenUp = false;
  /** Between two classes, a name would go to the next one. */
  let isOver = false;

  watchOwnCode(connection);
  connection.onState((state) => {
    const { lessons, lesson, polls, run } = state;
    const [names, now] = [lessons[lesson]?.names, readSeen(state)];
    const { name, card } = now;
    const isNewRun = before.run !== run.id;
    const isKnown = !!(name || card);
    const isGivenUp = !isNewRun && !isKnown && !!(before.name || before.card);
    isOver = isBetweenClasses(before, now, isOver);
    // A new form has no text, no complaint, and no history for Undo to bring a code back from.
    if (isNewRun || isGivenUp || (isKnown && form.element.isConnected))
      form = new NameForm(send, findCarriedName(before, now, form.carried));
    if (isGivenUp) forgetStep();
    hasGivenUp = isGivenUp || (hasGivenUp && !isNewRun);

    const hasAnswered = Object.values(polls).some((poll) => poll.named && poll.mine);
    if (card && !name && !now.claimed && (isNewRun || before.card !== card))
      void badge.answerCard(names);
    badge.update(names, hasAnswered);
    if (!isKnown) form.update(names, hasAnswered);
    const told = isNewRun || isGivenUp ? describeClaim({}, now) : describeClaim(before, now);
    if (told !== undefined) setText(news, told);
    before = now;

    const isAsked = !isOver && (hasGivenUp || wantsName(state));
    const parts = isKnown ? [badge.element] : isAsked ? [title, form.element] : [];
    setChildren(element, [...parts, news]);
    setAttribute(document.body, "data-nameless", !isKnown && isAsked);
  });
  return element;
}

/** Returns what a state says about this phone. @param {VotingState} state @returns {Seen} */
function readSeen({ lessons, lesson, current, run, polls }) {
  const { mine, cards, claims } = lessons[lesson]?.names ?? {};
  const [isListed, wasAsked] = [!!cards, Object.keys(polls).length > 0];
  const [card, claimed] = [cards?.mine?.id, claims?.mine];
  return { run: run.id, current, name: mine, card, claimed, isListed, wasAsked };
}

/**
 * Whether this phone's class has ended, and no other has begun.
 * @param {Seen} before @param {Seen} now @param {boolean} wasBetween
 */
function isBetweenClasses(before, now, wasBetween) {
  if (now.name || now.isListed || now.wasAsked) return false;
  return wasBetween || (before.run !== now.run && !!(before.isListed || before.wasAsked));
}

/**
 * Returns the name that goes on to a new run. That of a class with a list stays behind.
 * @param {Seen} before @param {Seen} now @param {string} carried
 */
const findCarriedName = (before, now, carried) =>
  before.run === now.run || before.isListed ? "" : (before.name ?? carried);

/** Whether the question, or between questions the lesson, goes by names. @param {VotingState} state */
function wantsName({ lessons, lesson, polls, current, settings }) {
  const { names, quiz } = lessons[lesson] ?? {};
  return polls[current ?? ""]?.named ?? (settings.names || quiz || !!names?.cards);
}

/**
 * Returns what to say about a request to the teacher, or nothing if the last news still holds.
 * @param {Seen} before @param {Seen} now
 */
function describeClaim(before, { claimed, name, current }) {
  if (claimed) return t("claimWaits", claimed);
  if (before.claimed && !name) return t("claimRefused");
  if (before.claimed && name === before.claimed) return t("claimAllowed");
  return before.current !== current || before.name !== name ? "" : undefined;
}

function forgetStep() {
  try {
    localStorage.removeItem(STORED_STEP);
  } catch {
    // Storage is blocked, so it holds no step.
  }
}
