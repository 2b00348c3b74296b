// Lists the stored answers that count only if the teacher says so, and saves what she says. Her word
// is a ballot too, so it travels with the run and meets other copies by the union.

import { describe, same } from "/lib/polls.js";
import { t } from "/lib/words.js";
import { collectOwn } from "../merge/collect";
import { TICK } from "../model/amendments";
import { compareNames } from "../model/compare-names";
import { connection } from "../model/server";
import { getList } from "../results/marks";
import type { MarkedRun } from "../results/marks";
import { checkChoice } from "../rules/ballots";
import { isWritten } from "../rules/generated";
import { attendees } from "../rules/roll";
import {
  CLOCK_SECONDS,
  findStanding,
  mayCount,
  moveChoice,
  readBallots,
  readVersion,
} from "../rules/union";
import { LateAddition } from "./late-addition";
import { roundTime } from "./late-requests";

/**
 * It followed the reveal; an earlier sitting had shown her the key; the phone showed another version;
 * or another copy has it, and neither has a time (merge/join-ballots.ts).
 */
export type Reason = "afterReveal" | "told" | "version" | "rival";

export interface UncountedAnswer {
  runId: string;
  pollId: string;
  poll: Poll;
  key: string;
  /** Empty if it is nobody's, or anonymous. */
  name: string;
  ballot: Ballot;
  reasons: Reason[];
  /** The ballot by which it counts now, if it does. */
  counted: Ballot | undefined;
  /** The ballot that counts in its place. */
  instead: Ballot | undefined;
}

type Finding = Pick<UncountedAnswer, "ballot" | "reasons" | "counted" | "instead">;

const isAfterReveal = ({ at, undated }: Ballot, poll: Poll): boolean =>
  !mayCount({ choice: null, at, ...(undated && { undated }) }, poll._revealed_at);

/** Whether a ballot has the option that the teacher has picked for one to another version. */
const isPickFor = (one: Ballot, other: Ballot | undefined): boolean =>
  !!other && !!one.ruling && one.at >= other.at && one.at < other.at + CLOCK_SECONDS;

/** Returns a union's ballot to another version, unless she has answered again since. */
function findOtherVersion(poll: Poll, united: Ballot[]): Finding | undefined {
  const [ballot, standing] = [
    united.find(({ version }) => version),
    findStanding(united, poll._revealed_at),
  ];
  if (!ballot) return undefined;
  if (ballot.undated && standing?.undated) {
    const isSameVersion = same(ballot.version, readVersion(poll));
    if (isSameVersion && same(ballot.choice, standing.choice)) return undefined;
    const reasons: Reason[] = isSameVersion ? ["rival"] : ["rival", "version"];
    return { ballot, reasons, counted: undefined, instead: standing };
  }
  const last = united.findLast((one) => mayCount(one, poll._revealed_at));
  const counted = last && isPickFor(last, ballot) ? last : undefined;
  if (last && !counted && last.at >= ballot.at) return undefined;
  const reasons: Reason[] = isAfterReveal(ballot, poll) ? ["version", "afterReveal"] : ["version"];
  return { ballot, reasons, counted, instead: counted ? undefined : standing };
}

/** Returns a union's latest ballot that has a ruling, or that would change something with one. */
function findRuled(poll: Poll, united: Ballot[]): Finding | undefined {
  const [other, standing] = [
    united.find(({ version }) => version),
    findStanding(united, poll._revealed_at),
  ];
  const last = united.findLast((one) => mayCount(one, poll._revealed_at));
  const ballot = united.findLast((one) => {
    if (one.version || isPickFor(one, other) || one.at < (last?.at ?? 0)) return false;
    return one.ruling ?? (one !== last && one.choice && !same(one.choice, standing?.choice));
  });
  if (!ballot) return undefined;
  const reasons: Reason[] = [isAfterReveal(ballot, poll) ? "afterReveal" : "told"];
  if (ballot === last) return { ballot, reasons, counted: ballot, instead: undefined };
  // Her earlier answer in this sitting was told too.
  return {
    ballot,
    reasons,
    counted: undefined,
    instead: reasons[0] === "told" ? undefined : standing,
  };
}

function listInSitting(run: ArchivedRun, list: Record<string, Student>): UncountedAnswer[] {
  const names = new Map(
    attendees(run.names, list).flatMap(({ name, devices }) => devices.map((key) => [key, name])),
  );
  return run.order.flatMap((pollId) => {
    const poll = run.polls[pollId];
    if (!poll) return [];
    return Object.entries(poll._history ?? {}).flatMap(([key, united]) => {
      // The seat of a student who has been deleted is no attendee's.
      if (run.names._seats?.[key] && !names.has(key)) return [];
      const about = {
        runId: run.id,
        pollId,
        poll,
        key,
        name: (poll.named && names.get(key)) || "",
      };
      const found = [findOtherVersion(poll, united), findRuled(poll, united)];
      return found.flatMap((one) => (one ? Object.assign(one, about) : []));
    });
  });
}

/** Returns the answers of a column that count only by a ruling, whether or not they have one. */
export function listUncountedAnswers(run: MarkedRun): UncountedAnswer[] {
  const list = getList(run);
  const ruled = (run.sittings ?? [run]).flatMap((one) => listInSitting(one, list));
  const told = (run.forewarned ?? []).flatMap((answer): UncountedAnswer | never[] => {
    const { run: runId, pollId, poll, key, student, ballot, counts } = answer;
    if (ruled.some((one) => one.runId === runId && one.pollId === pollId && one.key === key))
      return [];
    const [name, counted] = [list[student]?.name ?? "", counts ? ballot : undefined];
    return {
      runId,
      pollId,
      poll,
      key,
      name,
      ballot,
      reasons: ["told"],
      counted,
      instead: undefined,
    };
  });
  // A line keeps its place when it is counted, or the next press would count another.
  const getPlace = (one: UncountedAnswer): number =>
    run.order.indexOf(one.poll.first ?? one.pollId);
  return [...ruled, ...told].sort(
    (a, b) =>
      getPlace(a) - getPlace(b) || compareNames(a.name, b.name) || a.ballot.at - b.ballot.at,
  );
}

/** Returns a ballot in the words that its phone showed. Of an unknown version, only letters are known. */
export function describeBallot(poll: Poll, { choice, version }: Ballot): string {
  if (choice === null) return "–";
  const { kind = poll.kind, options = poll.options.map(() => ""), targets } = version ?? poll;
  return describe({ kind, options, ...(targets && { targets }), counts: {} } as Poll, choice);
}

/** Returns the choice that an answer most likely means in its poll, if there is one. */
export function suggestChoice({
  poll,
  ballot: { choice, version },
}: UncountedAnswer): Choice | undefined {
  if (choice === null || !version) return choice ?? undefined;
  const hasPlaces = !isWritten(poll) && poll.kind !== "rating" && poll.options.length > 0;
  if (!hasPlaces) return checkChoice(poll, choice);
  if (version.kind !== poll.kind) return undefined;
  return checkChoice(poll, moveChoice(choice, version, readVersion(poll)));
}

async function saveBallots(
  { runId, pollId, key }: UncountedAnswer,
  ballots: Ballot[],
): Promise<void> {
  const collection = await collectOwn({ runIds: [runId] });
  const [stored] = collection.runs;
  if (!stored) throw new Error(collection.problems.join(" ") || t("lateNotAdded"));
  const addition = new LateAddition(stored.run);
  const poll = stored.run.polls[pollId];
  // Her ballots may have moved to another phone since the list was drawn.
  if (
    !poll ||
    readBallots(poll, key).length === 0 ||
    !addition.place(pollId, { device: key }, ballots)
  )
    throw new Error(t("lateNotAdded"));
  await addition.save(collection);
}

/** Returns a ballot with a ruling that is later than its last. */
const rule = (ballot: Ballot, counts: boolean): Ballot => ({
  ...ballot,
  ruling: { at: Math.max(connection.time(), (ballot.ruling?.at ?? 0) + TICK), counts },
});

/** Makes an answer count. One to another version counts as `picked`. */
export function countAnswer(
  answer: UncountedAnswer,
  picked = suggestChoice(answer),
): Promise<void> {
  const { poll, key, ballot, instead } = answer;
  if (!ballot.version) return saveBallots(answer, [rule(ballot, true)]);
  const { version: _, undated, ...plain } = ballot;
  const choice = checkChoice(poll, picked);
  if (choice === undefined) throw new Error(t("uncountedPickOne"));
  if (undated && instead?.undated) {
    const at = roundTime(Math.max(ballot.at, instead.at) + TICK);
    const rival = { ...instead, at, version: readVersion(poll) };
    return saveBallots(answer, [{ ...plain, choice, at, undated }, rival]);
  }
  // A pick that was undone keeps its instant, so the next one follows it.
  const earlier = readBallots(poll, key).findLast((one) => isPickFor(one, ballot));
  const at = earlier ? roundTime(earlier.at + TICK) : ballot.at;
  return saveBallots(answer, [rule({ ...plain, choice, at }, true)]);
}

/** Stops an answer from counting. */
export async function uncountAnswer(answer: UncountedAnswer): Promise<void> {
  if (answer.counted) await saveBallots(answer, [rule(answer.counted, false)]);
}
