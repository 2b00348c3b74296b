// The rules that mark a ballot, and that say which rounds count. rules/marking.py, scores.py and
// rules/rounds.py have the same.

import { foldAnswer, isSpellingOf } from "/ftweb/answers.js";
import { isArranged } from "./generated.js";
import { getNumeral, hasFormOf, isNear, isSameNumeral, readValue, showRange } from "./numbers.js";
import { describe, fold } from "./polls.js";

/**
 * The rules for polls that are asked today, as in rules/marking.py.
 */
export const RULES = 3;

/** The prefix of a key's entry that counts, but that students are not shown. */
export const TOLERATED = "~~ ";

/** The prefix of an answer that earns nothing, although leniency would take it. */
export const REFUSED = `${TOLERATED}✗ `;

/** @param {string} entry */
export const isRefusal = (entry) => entry.startsWith(REFUSED);

/** Returns a key's entry without `TOLERATED`. A refused one keeps its cross. @param {string} entry */
export const readEntry = (entry) =>
  entry.startsWith(TOLERATED) ? entry.slice(TOLERATED.length) : entry;

/** Returns an entry's prefix and the rest. @param {string} entry @returns {[string, string]} */
export function splitEntry(entry) {
  const prefix = [REFUSED, TOLERATED].find((one) => entry.startsWith(one)) ?? "";
  return [prefix, entry.slice(prefix.length)];
}

/** Returns all that a key accepts, without prefixes. @param {string[]} right */
export const listAccepted = (right) => right.filter((one) => !isRefusal(one)).map(readEntry);

/** Returns the teacher's own answers. A key without any shows its first. @param {string[]} right */
export function listOwnAnswers(right) {
  const own = right.filter((one) => !one.startsWith(TOLERATED));
  return own.length > 0 ? own : listAccepted(right).slice(0, 1);
}

/** The key in words, as students see it. @param {Poll} poll */
export function rightAnswer(poll) {
  const { kind, right = [], unit = "" } = poll;
  const own = listOwnAnswers(right);
  if (kind === "number") return `\u2066${`${own.map(showRange).join(" / ")} ${unit}`.trim()}\u2069`;
  return kind === "short" ? own.join(" / ") : describe(poll, right);
}

/** Returns what counts of a short answer, by its poll's rules. @param {Poll} poll @param {string} text */
function spelling(poll, text) {
  if (poll.rules) return foldAnswer(text, { strict: !!poll.strict });
  return poll.strict ? text.replace(/[‘’]/g, "'") : fold(text, poll);
}

/** Whether a number's ballots say how they were typed. @param {Pick<Poll, "rules">} poll */
export const hasForms = ({ rules = 0 }) => rules >= 3;

/** @param {Poll} poll @param {string} answer @param {string} accepted */
function isAccepted(poll, answer, accepted) {
  const { kind, rules = 0, strict = false } = poll;
  if (kind === "number") {
    if (strict && hasForms(poll) && !hasFormOf(answer, getNumeral(accepted))) return false;
    return isNear(readValue(answer), accepted);
  }
  if (kind !== "short") return answer === accepted;
  if (rules >= 3) return isSpellingOf(answer, accepted, { strict });
  return spelling(poll, answer) === spelling(poll, accepted);
}

/**
 * Whether an answer is just this entry, without any leniency.
 * @param {Poll} poll @param {string} answer @param {string} entry
 */
export const isWrittenAs = (poll, answer, entry) =>
  poll.kind === "number"
    ? hasForms(poll) && isSameNumeral(answer, getNumeral(entry))
    : isAccepted({ ...poll, strict: true }, answer, entry);

/** Whether a key's entry refuses an answer. @param {Poll} poll @param {string} answer @param {string} entry */
export const isRefusedBy = (poll, answer, entry) =>
  isRefusal(entry) && isWrittenAs(poll, answer, entry.slice(REFUSED.length));

/**
 * Whether the key takes an answer. A refusal never hits one that the key itself lists.
 * @param {Poll} poll @param {string} answer
 */
function isRight(poll, answer) {
  const { right = [] } = poll;
  const fits = right.some((one) => isRefusedBy(poll, answer, one)) ? isWrittenAs : isAccepted;
  return listAccepted(right).some((one) => fits(poll, answer, one));
}

/**
 * Returns what the typed answers share that are counted as one. They have the same mark, and
 * accepting one accepts all. So from rules 3 on they have the same accents.
 * @param {Poll} poll @param {string} answer
 */
export function findRow(poll, answer) {
  const { kind, rules = 0, strict, right = [] } = poll;
  let row = [strict ? answer : fold(answer, poll)];
  if (kind === "short" && rules && !strict) {
    if (rules >= 3)
      row = [foldAnswer(answer.toLowerCase(), { strict: true }).replace(/[ !,.?¡¿\d]/g, "")];
    row.push(foldAnswer(answer));
  }
  const fits = right.map((one) =>
    isRefusal(one) ? isRefusedBy(poll, answer, one) : isAccepted(poll, answer, readEntry(one)),
  );
  return JSON.stringify([row, fits]);
}

/**
 * Whether an answer is wrong only for the way in which it is written.
 * @param {Poll} poll @param {Choice | undefined} answer
 */
export const hasWrongForm = (poll, answer) =>
  typeof answer === "string" &&
  !isRight(poll, answer) &&
  listAccepted(poll.right ?? []).some((one) => isAccepted({ ...poll, strict: false }, answer, one));

/**
 * Returns the places in `given` of a longest common subsequence.
 * @param {unknown[]} given @param {unknown[]} right
 */
function findItemsInOrder(given, right) {
  /** For each beginning of `right`, the best places so far. @type {number[][]} */
  let best = [];
  given.forEach((item, place) => {
    const before = best;
    best = [];
    right.forEach((other, at) => {
      const [above = [], left = []] = [before[at + 1], best[at]];
      const longer = left.length > above.length ? left : above;
      best[at + 1] = item === other ? [...(before[at] ?? []), place] : longer;
    });
  });
  return best[right.length] ?? [];
}

/**
 * Returns the places of a ballot's right parts: its right pairs, or the items of an ordering that
 * need not move. Equal items are interchangeable.
 *
 * @param {Poll} poll
 * @param {string[]} choice
 */
export function listRightParts({ kind, options, right = [], rules }, choice) {
  const [given = [], wanted = []] = [choice, right].map((ids) =>
    kind === "ordering" ? ids.map((id) => options[Number(id)]) : ids,
  );
  if (kind === "ordering" && rules) return findItemsInOrder(given, wanted);
  return given.flatMap((one, at) => (one === wanted[at] ? at : []));
}

/** @param {Poll} poll @param {string[]} choice */
function computeShare(poll, choice) {
  const { kind, right = [], options, rules } = poll;
  if (isArranged(poll)) {
    // One item of an ordering is in order whatever the student does.
    const free = kind === "ordering" && rules ? 1 : 0;
    return Math.max(0, listRightParts(poll, choice).length - free) / (choice.length - free);
  }
  const hits = choice.filter((one) => right.includes(one)).length;
  const wrong = options.length - right.length;
  return Math.max(0, hits / (right.length || 1) - (choice.length - hits) / (wrong || 1));
}

/**
 * How right a choice is, from 0 to 1. Choosing every option earns no partial credit.
 *
 * @param {Poll} poll
 * @param {Choice} choice
 */
export function credit(poll, choice) {
  if (typeof choice === "string") return Number(isRight(poll, choice));
  const share = computeShare(poll, choice);
  return poll.partial ? share : Number(share === 1);
}

/** Returns a device's ballot. @param {Poll} poll @param {string} device */
export const getBallot = (poll, device) => poll._of?.[device];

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
 * Whether a round is the only one to be marked from its first vote on, as those of ftweb 1.2 are.
 *
 * @param {Poll | undefined} poll
 */
export const replacesEarlierRounds = (poll) => !!poll?.first && poll.practice === undefined;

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
  // A choice is about one sitting's rounds. A variant has the answers of another.
  if (choice && all.includes(choice))
    return all.filter((one) => one === choice || polls[one]?.variant !== undefined);
  /** @type {string[]} */
  let marked = [];
  for (const one of all) {
    const { practice, voters } = polls[one] ?? {};
    if (replacesEarlierRounds(polls[one])) marked = voters ? [one] : marked;
    else if (!practice) marked.push(one);
  }
  return marked;
}

/**
 * Whether a question was put to the class, and so counts even if all left it blank. Polls from before
 * ftweb 2.0 lack `given`, and their lessons keep their marks: there only a vote tells.
 *
 * @param {Poll | undefined} poll
 */
export const wasGiven = (poll) => !!poll?.given || !!poll?.voters;

/**
 * Rounds a half up, as on paper. Binary sums and quotients miss a half by a hair: 100 × 4.6 / 8 is
 * 57.49999999999999. Twelve digits drop that error, and keep all that real marks can differ by.
 *
 * @param {number} value
 */
const roundExactly = (value) => Math.round(Number(value.toPrecision(12)));

/** @param {number} value */
export const roundToHundredths = (value) => roundExactly(100 * value) / 100;

/** Returns a share as a whole percentage. @param {number} share */
export const roundToPercent = (share) => roundExactly(100 * share);
