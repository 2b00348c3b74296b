// Gives one copy of a run, the *base*, the polls, ballots and seats of another.
//
// 1. A ballot is of the student whom its copy has on that phone. If the base has the same press under
//    another name, the name was corrected, and the base's holds.
// 2. It is carried over to the base's wording, or else keeps its version and does not stand.
// 3. The earlier of two reveals holds.
// 4. ftweb 1.4 stored only the time of a poll's last vote. Of two such ballots that differ, that of the
//    poll with the later vote stands. The other is kept as its *rival*, for the teacher to decide.
// 5. Both copies are untied, so an anonymous ballot goes by its ticket (rules/anonymity.py). Those
//    without one cannot be told apart: the copy that has more of them holds.

import { listRounds } from "/lib/marks.js";
import { same } from "/lib/polls.js";
import { canShareBallots } from "../classes/column-sharing";
import { copyJson } from "../model/copy";
import { isNumbered, isUntied } from "../rules/anonymity";
import { checkChoice, recount } from "../rules/ballots";
import type { SavedPoll } from "../rules/ballots";
import { dateReveal, putBallots } from "../rules/casting";
import { carryOver, findDecisive, listBallotKeys, readBallots, readVersion } from "../rules/union";
import { groupBy, toCanonicalJson } from "./ids";
import { getDevice, listHeldKeys, listStudentKeys, placeBallots, takeSeat } from "./place-ballots";
import type { BallotOrigin } from "./place-ballots";

type SavedRoll = Names & { _disowned?: Record<string, number> };

const listKeys = ({ polls }: ArchivedRun): string[] => [
  ...new Set(Object.values(polls).flatMap(listBallotKeys)),
];

/** Whether two copies have a press in common under these keys. */
function sharePress(base: ArchivedRun, key: string, other: ArchivedRun, theirKey: string): boolean {
  return Object.entries(other.polls).some(([id, poll]) => {
    const known = base.polls[id] ? readBallots(base.polls[id], key) : [];
    return readBallots(poll, theirKey).some((one) =>
      known.some(({ at, undated, choice }) =>
        undated ? one.undated && same(one.choice, choice) : one.at === at,
      ),
    );
  });
}

/** Returns by each key of `other` where its ballots go. One that is missing is left out. */
function findOrigins(
  base: ArchivedRun,
  other: ArchivedRun,
  needsSeat: boolean,
): Map<string, BallotOrigin> {
  const [{ _seats = {}, _former = {} }, byDevice] = [
    base.names,
    groupBy(listKeys(base), getDevice),
  ];
  const origins = new Map<string, BallotOrigin>();
  for (const key of listKeys(other)) {
    if (isUntied(key)) {
      origins.set(key, { device: key });
      continue;
    }
    const theirs = other.names._seats?.[key];
    const twins = byDevice.get(getDevice(key))?.filter((one) => sharePress(base, one, other, key));
    const twin = twins?.find((one) => _seats[one]?.student === theirs?.student) ?? twins?.[0];
    const device = twin ?? key;
    const seat = twin || !theirs ? (_seats[device] ?? theirs) : theirs;
    if (needsSeat && !seat) continue;
    origins.set(key, { device, seat: _former[device] && !_seats[device] ? undefined : seat });
  }
  return origins;
}

/** Returns the ballots of another copy's poll as `poll` takes them. It has the `known` ones. */
function carryBallots(poll: Poll, theirs: Poll, ballots: Ballot[], known: Ballot[]): Ballot[] {
  const own = readVersion(poll);
  const isCorrected = theirs._versions?.some((one) => same(readVersion(one), own));
  return ballots.flatMap((ballot): Ballot | Ballot[] => {
    const { version = readVersion(theirs), ...plain } = ballot;
    const natives = [...known, ...(ballot.version ? ballots : [])].filter((one) => !one.version);
    const isSettled = ballot.undated || natives.some(({ at }) => at >= ballot.at);
    if (ballot.choice === null || (ballot.version && isSettled)) return ballot;
    const carried =
      isCorrected && !ballot.version ? ballot.choice : carryOver(ballot.choice, version, poll);
    const choice = same(carried, ballot.choice) ? carried : checkChoice(poll, carried);
    if (choice !== undefined) return { ...plain, choice };
    // The base has this press already, under a wording that the teacher has corrected since.
    const isKnown = natives.some(({ at, undated, choice: chosen }) =>
      undated ? canShareBallots(poll, theirs) && same(chosen, ballot.choice) : at === ballot.at,
    );
    return isKnown ? [] : { ...plain, version };
  });
}

/** Returns what an undated ballot adds to the `known` ones, by rule 4. */
function addRival(poll: Poll, ballot: Ballot, known: Ballot[]): Ballot[] {
  const held = known.findLast(({ undated, version }) => undated && !version);
  if (!ballot.undated || ballot.version || !held) return [ballot];
  if (same(held.choice, ballot.choice)) return ballot.at > held.at ? [ballot] : [];
  const version = readVersion(poll);
  return ballot.at > held.at ? [ballot, { ...held, version }] : [{ ...ballot, version }];
}

/** Adds a poll that only `other` has, without its ballots, at the place that it has there. */
function addPoll(base: ArchivedRun, other: ArchivedRun, id: string): Poll {
  const saved: SavedPoll = copyJson(other.polls[id] as Poll);
  const { _left, _upvoted, _bytes, _at, _history, _held, _all, _counts, ...rest } = saved;
  const boxes = { ...(_all && { _all: {} }), ...(_counts && { _counts: {} }) };
  const previous = other.order[other.order.indexOf(id) - 1] ?? "";
  base.order.splice(base.order.indexOf(previous) + 1, 0, id);
  if (other.numbers?.[id] && base.numbers) base.numbers[id] = other.numbers[id];
  return (base.polls[id] = { ...rest, ...boxes, counts: {}, voters: 0, _of: {} });
}

/** Returns when a copy has shown the key of a round, which it or only the `other` copy may have. */
function findReveal(run: ArchivedRun, other: ArchivedRun, id: string): number {
  const own = run.polls[id];
  const first = (own ?? other.polls[id])?.first ?? id;
  const rounds = listRounds(run.polls, first).flatMap((one) => run.polls[one] ?? []);
  const at = Math.min(...(own ? [own] : rounds).map(({ _revealed_at = Infinity }) => _revealed_at));
  // Before anybody had answered, the teacher may have taken the reveal back or opened another round.
  const isTakenBack = (other.names._changed?.[`unasked ${id}`] ?? 0) >= at;
  const isUnanswered = !rounds.some((one) => listBallotKeys(one).length > 0);
  return isTakenBack || (isUnanswered && !own?.right && other.polls[id]?.voters) ? Infinity : at;
}

/** Joins what two copies know of a poll apart from its ballots. Returns whether counts may differ. */
function joinPoll(poll: Poll, theirs: Poll | undefined, revealedAt: number): boolean {
  if (theirs?.given) poll.given = true;
  if (theirs?.practice && !poll.voters) poll.practice = true;
  if (theirs?.voters && !poll.voters) delete poll._revealed_at;
  const before = poll._revealed_at;
  dateReveal(poll, revealedAt);
  return poll._revealed_at !== before;
}

/** Returns the keys whose ballots a poll takes from another copy, and makes room by rule 5. */
function chooseKeys(poll: SavedPoll, theirs: Poll): string[] {
  const [own, keys] = [listBallotKeys(poll).filter(isNumbered), listBallotKeys(theirs)];
  if (keys.filter(isNumbered).length <= own.length) return keys.filter((key) => !isNumbered(key));
  for (const key of own) {
    putBallots(poll, key, []);
    delete poll._held?.[key];
  }
  return keys;
}

/** Adds to `base` what `other` has. With `needsSeat`, named ballots without a student are left out. */
export function joinBallots(base: ArchivedRun, other: ArchivedRun, needsSeat: boolean): void {
  const [roll, origins] = [base.names as SavedRoll, findOrigins(base, other, needsSeat)];
  const ids = [
    ...new Set([...other.order.filter((id) => other.polls[id]), ...Object.keys(base.polls)]),
  ];
  const reveals = ids.map((id) =>
    Math.min(findReveal(base, other, id), findReveal(other, base, id)),
  );
  for (const [place, id] of ids.entries()) {
    const theirs: SavedPoll | undefined = other.polls[id];
    const poll: SavedPoll = base.polls[id] ?? addPoll(base, other, id);
    let isChanged = joinPoll(poll, theirs, reveals[place] ?? Infinity);
    for (const key of theirs ? chooseKeys(poll, theirs) : []) {
      const origin = origins.get(key);
      if (!origin || !theirs) continue;
      const known = listHeldKeys(roll, poll, origin).flatMap((one) => readBallots(poll, one));
      const carried = carryBallots(poll, theirs, readBallots(theirs, key), known);
      const placed = placeBallots(
        roll,
        poll,
        origin,
        carried.flatMap((one) => addRival(poll, one, known)),
      );
      if (!placed) continue;
      isChanged = true;
      if (known.length === 0) copyRemarks(theirs, key, poll, placed.key);
    }
    if (isChanged) recount(poll);
  }
  for (const [device, seat] of Object.entries(other.names._seats ?? {})) {
    const isCorrected = origins.has(device) && origins.get(device)?.seat?.student !== seat.student;
    const isGone = roll._seats?.[device] ?? roll._disowned?.[device] ?? roll._former?.[device];
    if (seat.late || isCorrected || isGone) continue;
    if (listStudentKeys(roll, seat.student).length === 0) takeSeat(roll, { device, seat });
  }
}

/** Copies whether a ballot waits for approval, and which of its questions others had asked. */
function copyRemarks(from: SavedPoll, theirKey: string, to: SavedPoll, key: string): void {
  const [held, upvoted] = [from._held?.[theirKey], from._upvoted?.[theirKey]];
  if (held) (to._held ??= {})[key] = held;
  if (upvoted) (to._upvoted ??= {})[key] = upvoted;
  else delete to._upvoted?.[key];
}

/** Returns by student what stands in a poll and what waits for the teacher, to compare two copies. */
export function describeBallots({ _seats }: Names, poll: Poll): unknown {
  const described = listBallotKeys(poll).map((key) => {
    const united = readBallots(poll, key);
    const last = united.indexOf(findDecisive(united, poll._revealed_at) as Ballot);
    const telling = united.filter(({ version, ruling }, at) => at >= last || version || ruling);
    const ballots = telling.map((one) => Object.assign({}, one, one.undated && { at: 0 }));
    return toCanonicalJson([_seats?.[key]?.student ?? key, ballots]);
  });
  return [described.sort(), poll._revealed_at, poll.given];
}
