// The rules that mark a ballot, and that say which rounds count. scores.py and rounds.py have the
// same.

import { isNear, showRange } from "./numbers.js";
import { describe, fold, same } from "./polls.js";

/** A ballot has an item for each option, and each is right or wrong. @param {{kind: Kind}} poll */
export const isArranged = ({ kind }) => kind === "matching" || kind === "ordering";

/** Its key lists what may be typed. @param {{kind: Kind}} poll */
export const isTyped = ({ kind }) => kind === "short" || kind === "number";

/** @param {Poll} poll @param {string} text */
const spelling = (poll, text) => (poll.strict ? text.replace(/[‘’]/g, "'") : fold(text, poll));

/** The key in words. @param {Poll} poll */
export function rightAnswer(poll) {
  const { kind, right = [], unit = "" } = poll;
  if (kind === "number")
    return `\u2066${`${right.map(showRange).join(" / ")} ${unit}`.trim()}\u2069`;
  return kind === "short" ? right.join(" / ") : describe(poll, right);
}

/**
 * How right a choice is, from 0 to 1. Choosing every option earns no partial credit.
 *
 * @param {Poll} poll
 * @param {Choice} choice
 */
export function credit(poll, choice) {
  const { kind, right = [], partial, options } = poll;
  if (typeof choice === "string") {
    if (kind === "number") return Number(right.some((one) => isNear(Number(choice), one)));
    if (kind !== "short") return Number(right.includes(choice));
    return Number(right.some((one) => spelling(poll, one) === spelling(poll, choice)));
  }
  if (!partial) return Number(same(choice, right));
  if (isArranged(poll)) return right.filter((one, at) => one === choice[at]).length / choice.length;
  const hits = choice.filter((one) => right.includes(one)).length;
  const wrong = options.length - right.length;
  return Math.max(0, hits / (right.length || 1) - (choice.length - hits) / (wrong || 1));
}

/** Returns a device's ballot, also one from a catch-up. @param {Poll} poll @param {string} device */
export const getBallot = (poll, device) => poll._of?.[device] ?? poll.caughtUp?.[device];

/**
 * A student's ballot is that of the first of their devices that has voted.
 *
 * @param {Poll} poll
 * @param {string[]} devices
 * @returns {{device: string, credit: number | undefined, points: number}}
 */
export function mark(poll, devices) {
  const device = devices.find((one) => getBallot(poll, one) !== undefined) ?? "";
  const choice = getBallot(poll, device);
  if (choice === undefined || !poll.right) return { device, credit: undefined, points: 0 };
  const share = credit(poll, choice);
  const exact = ((1000 * (1 + (poll._left?.[device] ?? 1))) / 2) * share * (poll.weight ?? 1);
  // Python rounds a half to the even number.
  const points = exact % 1 === 0.5 ? 2 * Math.round(exact / 2) : Math.round(exact);
  return { device, credit: share, points };
}

/**
 * Returns the ids of all rounds of a question, given any of them.
 *
 * @param {Record<string, Question>} polls
 * @param {string} id
 */
export function listRounds(polls, id) {
  const first = polls[id]?.first ?? id;
  const further = Object.keys(polls).filter((other) => polls[other]?.first === first);
  return [first, ...further.sort((a, b) => (polls[a]?.round ?? 0) - (polls[b]?.round ?? 0))];
}

/**
 * Returns the ids of the rounds whose answers count, the earliest first. Of these, a student's last
 * answer is marked.
 *
 * @param {Record<string, Poll>} polls
 * @param {string} id
 * @param {Record<string, string | null>} chosen The teacher's choices, by the first round's id.
 */
export function listMarkedRounds(polls, id, chosen) {
  const all = listRounds(polls, id);
  const choice = chosen[polls[id]?.first ?? id];
  if (choice && all.includes(choice)) return [choice];
  /** @type {string[]} */
  let marked = [];
  for (const one of all) {
    const { first, practice, voters } = polls[one] ?? {};
    // ftweb 1.2 made this round.
    if (first && practice === undefined) marked = voters ? [one] : marked;
    else if (!practice) marked.push(one);
  }
  return marked;
}
