// Unties an anonymous poll's ballots from devices. rules/anonymity.py explains the rules.

import type { SavedPoll } from "./ballots";
import { listBallotKeys, mayCount, readBallots, storeBallots } from "./union";

const TICKETED = "?";
const NUMBERED = "#";
const TICKET = /^[a-z0-9]{8,16}\.[1-9]\d{0,5}$/;

declare global {
  interface Poll {
    /** By key, the ticket of its latest press in an anonymous poll. */
    _tickets?: Record<string, string>;
  }
}

type SavedRoll = Names & { _answered?: Record<string, string[]> };
/** A key, and its union as it shall be stored. */
type Held = [key: string, united: Ballot[]];

export const isTicket = (value: unknown): value is string =>
  typeof value === "string" && TICKET.test(value);

/** Whether a key is that of an untied ballot that had no ticket. */
export const isNumbered = (key: string): boolean => key.startsWith(NUMBERED);

/** Whether a key is that of an untied ballot. */
export const isUntied = (key: string): boolean => key.startsWith(TICKETED) || isNumbered(key);

/** Returns the key that a ticket's ballot has once it is untied, and the ticket's turn. */
export function readTicket(ticket: string): { key: string; turn: number } {
  const [id, turn] = ticket.split(".");
  return { key: TICKETED + id, turn: Number(turn) };
}

const sortBy = <Item>(items: Item[], describe: (item: Item) => string): Item[] =>
  items
    .map((item) => [describe(item), item] as const)
    .sort(([a], [b]) => (a < b ? -1 : Number(a > b)))
    .map(([, item]) => item);

/** Returns a union with turns in place of its times, in which the same ballot stands. */
function undate(poll: Poll, united: Ballot[], turn: number): Ballot[] {
  return united.map((ballot) => {
    const { choice, at, unfinished, version, ruling } = ballot;
    const counts = mayCount(ballot, poll._revealed_at);
    return {
      choice,
      at: at === united.at(-1)?.at ? turn : turn - 0.5,
      ...(unfinished && { unfinished }),
      ...(version && { version }),
      ...((ruling ?? !(counts || version)) && { ruling: { at: 0, counts } }),
    };
  });
}

/** Returns by untied key what a poll has, in an order that depends on nothing else. */
function placeUnions(poll: SavedPoll): [string, Held][] {
  const [ticketed, others] = [new Map<string, Held>(), [] as Held[]];
  const keys = listBallotKeys(poll);
  for (const key of keys.filter((one) => one.startsWith(TICKETED)))
    ticketed.set(key, [key, readBallots(poll, key)]);
  for (const key of keys.filter((one) => !one.startsWith(TICKETED))) {
    const [united, given] = [readBallots(poll, key), poll._tickets?.[key]];
    const ticket = isTicket(given) && readTicket(given);
    // Two students may have shared a tablet.
    if (ticket && !ticketed.has(ticket.key))
      ticketed.set(ticket.key, [key, undate(poll, united, ticket.turn)]);
    else if (united.some(({ choice }) => choice !== null))
      others.push([key, undate(poll, united, 1)]);
  }
  const numbered = sortBy(others, ([key, united]) => JSON.stringify([united, poll._held?.[key]]));
  return [
    ...sortBy([...ticketed], ([key]) => key),
    ...numbered.map((held, number): [string, Held] => [NUMBERED + number, held]),
  ];
}

function untiePoll(poll: SavedPoll): Poll {
  if (poll.named || listBallotKeys(poll).length === 0) return poll;
  const { _tickets, _voted_at, _left, _upvoted, _at, _history, _held, ...rest } = poll;
  const box: Record<string, Choice> = {};
  const untied: SavedPoll = { ...rest, _of: box };
  for (const [untiedKey, [key, united]] of placeUnions(poll)) {
    storeBallots(untied, untiedKey, united);
    const [choice, held] = [poll._of?.[key], _held?.[key]];
    if (choice !== undefined) box[untiedKey] = choice;
    if (held) (untied._held ??= {})[untiedKey] = held;
  }
  for (const member of ["counts", "_counts", "_all"] as const) {
    const counts = poll[member];
    if (counts) untied[member] = Object.fromEntries(sortBy(Object.entries(counts), ([one]) => one));
  }
  if (poll._approved) untied._approved = sortBy(poll._approved, String);
  return untied;
}

/** Returns a roll that says of nobody that she has answered an anonymous poll. */
function untieRoll(given: SavedRoll, polls: Run["polls"]): Names {
  const all = Object.values(polls);
  if (!all.some((poll) => !poll.named && listBallotKeys(poll).length > 0)) return given;
  const roll = JSON.parse(JSON.stringify(given)) as SavedRoll;
  const named = new Set(all.flatMap((poll) => (poll.named ? listBallotKeys(poll) : [])));
  const cards = (roll.cards as { _of?: Record<string, { canDisown?: true }> } | undefined)?._of;
  for (const [key, seat] of Object.entries(roll._seats ?? {})) {
    if (!seat.answered || named.has(key)) continue;
    delete seat.answered;
    if (cards?.[key]) cards[key].canDisown = true;
  }
  const { _answered = {} } = roll;
  for (const [key, ids] of Object.entries(_answered))
    _answered[key] = ids.filter((id) => polls[id]?.named);
  return roll;
}

/** Returns a run in which nothing ties an anonymous ballot to a device. Twice changes no more. */
export function untieRun<Saved extends Run>(run: Saved): Saved {
  const polls = Object.entries(run.polls).map(([id, poll]) => [id, untiePoll(poll)] as const);
  return { ...run, polls: Object.fromEntries(polls), names: untieRoll(run.names, run.polls) };
}
