// Adds questions, seats and ballots to a copy of a run, and saves that. A run that is in progress or
// paused gets the same additions as messages (records/late_votes.py). A finished one gets a new sealed
// file, so no phone of the class in progress learns anything of it.

/* oxlint-disable no-await-in-loop -- each message builds on those before */

import { t } from "/lib/words.js";
import type { Collection, RunDocument } from "../formats/collection";
import { addOffers } from "../merge/add";
import { compareCollection } from "../merge/compare";
import { getRunKey } from "../merge/ids";
import { listStudentKeys, placeBallots, takeSeat } from "../merge/place-ballots";
import type { BallotOrigin, Placement } from "../merge/place-ballots";
import { copyJson } from "../model/copy";
import { numberQuestions } from "../model/rounds";
import { connection, send, state } from "../model/server";
import { recount } from "../rules/ballots";
import { dateReveal } from "../rules/casting";
import { createPoll } from "../rules/serving";
import type { AskedQuestion } from "./late-questions";

/** A character may take three bytes of a request's 64 KiB. */
const MESSAGE_CHARS = 20_000;
const SEATS_PER_MESSAGE = 50;

/** The members of one `add_late_ballots`. */
interface BallotMessage {
  cast: Record<string, Ballot[]>;
  moved: Record<string, string[]>;
  tickets?: Record<string, string>;
}

function insertPoll(run: ArchivedRun, id: string, question: AskedQuestion, now: VotingState): void {
  run.polls[id] = createPoll(now, run, id, question);
  const prepared = now.lessons[run.lesson_id]?._order ?? [];
  const getPlace = (one: string): number => prepared.indexOf(run.polls[one]?.first ?? one);
  const next = getPlace(id) < 0 ? -1 : run.order.findIndex((one) => getPlace(one) > getPlace(id));
  run.order.splice(next < 0 ? run.order.length : next, 0, id);
  const number = numberQuestions(prepared, now._questions)[question.first ?? id];
  if (run.numbers) run.numbers[id] = number ?? Math.max(0, ...Object.values(run.numbers)) + 1;
}

export class LateAddition {
  /** The run with all that has been added. Its counts are right only once it is saved. */
  readonly run: ArchivedRun;
  readonly #stored: Names;
  readonly #describeStudent: (id: string) => Student;
  /** By poll, a new one's question, or what a stored one has learnt. */
  readonly #questions = new Map<string, Partial<AskedQuestion> & { given?: boolean }>();
  readonly #ballots = new Map<string, BallotMessage[]>();

  /** `describeStudent` gives the entry of a student whom the run lacks. */
  constructor(run: ArchivedRun, describeStudent: (id: string) => Student = () => ({ name: "" })) {
    this.run = copyJson(run);
    this.#stored = run.names;
    this.#describeStudent = describeStudent;
  }

  /**
   * Adds a question that a remote has asked, or what it has revealed of one that the run has. A new
   * one that is not `given` stays out of the marks while it has no answer.
   */
  ask(id: string, question: AskedQuestion, now: VotingState, given = true): void {
    const [poll, { practice, _revealed_at }] = [this.run.polls[id], question];
    if (!poll) {
      insertPoll(this.run, id, question, now);
      if (!given) delete this.run.polls[id]?.given;
      this.#questions.set(id, given ? question : { ...question, given });
    } else if (practice && !poll.practice && !poll.voters) {
      poll.practice = true;
      delete poll._revealed_at;
      this.#questions.set(id, { practice });
    } else if (_revealed_at && _revealed_at < (poll._revealed_at ?? Infinity)) {
      dateReveal(poll, _revealed_at);
      this.#questions.set(id, { _revealed_at });
    }
  }

  /** Whether a question was added, or has learnt something. */
  hasQuestions(): boolean {
    return this.#questions.size > 0;
  }

  /** Makes an origin's student present, unless she is. */
  attend(origin: BallotOrigin): void {
    const { names } = this.run;
    if (!origin.seat || listStudentKeys(names, origin.seat.student).length > 0) return;
    this.#withStudent(origin, () => takeSeat(names, origin));
  }

  /** Unites ballots with those of their student, as `placeBallots` does. */
  place(
    pollId: string,
    origin: BallotOrigin,
    ballots: Ballot[],
    nameless?: string,
  ): Placement | undefined {
    const poll = this.run.polls[pollId];
    if (!poll) throw new Error(t("lateNotAdded"));
    const placed = this.#withStudent(origin, () =>
      placeBallots(this.run.names, poll, origin, ballots, nameless),
    );
    if (placed) this.#noteBallots(pollId, placed, ballots);
    return placed;
  }

  /** Notes the ticket of the anonymous ballot that was placed last. */
  noteTicket(pollId: string, key: string, ticket: string): void {
    const [poll, message] = [this.run.polls[pollId], this.#ballots.get(pollId)?.at(-1)];
    if (poll) (poll._tickets ??= {})[key] = ticket;
    if (message) (message.tickets ??= {})[key] = ticket;
  }

  /** Does something that may seat an origin. The roll has its student only if it does. */
  #withStudent<Result>({ seat }: BallotOrigin, work: () => Result): Result {
    const list = (this.run.names._students ??= {});
    if (!seat || list[seat.student]) return work();
    list[seat.student] = this.#describeStudent(seat.student);
    const result = work();
    if (listStudentKeys(this.run.names, seat.student).length === 0) delete list[seat.student];
    return result;
  }

  /** The order says who has asked a question first, so a key's next ballot begins a new message. */
  #noteBallots(pollId: string, { key, moved }: Placement, ballots: Ballot[]): void {
    const messages = this.#ballots.get(pollId) ?? [];
    this.#ballots.set(pollId, messages);
    const last = messages.at(-1);
    const fits = last && !last.cast[key] && JSON.stringify([last, ballots]).length < MESSAGE_CHARS;
    const message: BallotMessage = fits ? last : { cast: {}, moved: {} };
    if (!fits) messages.push(message);
    message.cast[key] = ballots;
    if (moved.length > 0) message.moved[key] = moved;
  }

  /** Saves it all. `collection` has the run as it was, and its class. Doing it again changes nothing. */
  async save(collection: Collection): Promise<void> {
    const now = state.peek();
    const unfinished = [{ id: now.run.id, date: now.run._date }, ...Object.values(now._paused)];
    const isUnfinished = unfinished.map(getRunKey).includes(getRunKey(this.run));
    await (isUnfinished ? this.#sendMessages() : this.#rewriteFile(collection));
  }

  #listNewStudents(): [string, Student][] {
    const all = Object.entries(this.run.names._students ?? {});
    return all.filter(([id]) => !this.#stored._students?.[id]);
  }

  async #sendMessages(): Promise<void> {
    const run_id = this.run.id;
    const added = Object.entries(this.run.names._seats ?? {}).filter(
      ([key]) => !this.#stored._seats?.[key],
    );
    for (let start = 0; start < added.length; start += SEATS_PER_MESSAGE) {
      const seats = added.slice(start, start + SEATS_PER_MESSAGE);
      const needed = new Set(seats.map(([, { student }]) => student));
      const students = Object.fromEntries(this.#listNewStudents().filter(([id]) => needed.has(id)));
      await send("add_late_seats", { run_id, seats: Object.fromEntries(seats), students });
    }
    for (const [poll_id, question] of this.#questions)
      await send("add_late_poll", { run_id, poll_id, question });
    for (const [poll_id, messages] of this.#ballots)
      for (const message of messages)
        await send("add_late_ballots", { run_id, poll_id, ...message });
  }

  async #rewriteFile(collection: Collection): Promise<void> {
    for (const id of [...this.#questions.keys(), ...this.#ballots.keys()])
      recount(this.run.polls[id] as Poll);
    const enrolled = this.#listNewStudents().map(
      ([id, one]) =>
        [id, Object.assign({}, one, { changed: { name: connection.time() } })] as const,
    );
    const classes = collection.classes.map((one) =>
      Object.assign({}, one, { list: { ...Object.fromEntries(enrolled), ...one.list } }),
    );
    const runs = [{ ...collection.runs[0], run: this.run, isRewritten: true } as RunDocument];
    const comparison = await compareCollection({ ...collection, classes, runs });
    const keys = comparison.offers.flatMap(({ kind, key }) => (kind === "run" ? key : []));
    // She is not shown the corrections, so leaving them out must not count as her decision.
    const onlyRuns = { ...comparison, corrections: new Map() };
    const { added, problems } = await addOffers(onlyRuns, new Set(keys));
    if (problems.length || !added)
      throw new Error([...comparison.problems, ...problems].join(" ") || t("lateNotAdded"));
  }
}
