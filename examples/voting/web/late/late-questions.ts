// Finds the questions that a remote asked and revealed while the laptop was away. Only a presenter's
// request counts, so no student can answer a question that the class never saw.

import type { SavedPoll } from "../rules/ballots";
import type { TimedQuestion } from "../rules/casting";
import { isSettled, opensForPractice } from "../rules/rounds";
import type { RoundStanding } from "../rules/rounds";
import { pickSettings, storeSettings } from "../rules/settings";
import { readText, roundTime } from "./late-requests";
import type { LateRequest } from "./late-requests";

/** A question as a request has asked it. A further round hides what the last one did. */
export type AskedQuestion = TimedQuestion &
  Pick<SavedPoll, "_hidden" | "_approved" | "_revealed_at">;

type Sources = Pick<VotingState, "_questions" | "lessons">;

const OPENING = new Set(["open_poll", "reopen_poll", "keep_open"]);
const WORDING = ["kind", "question", "options", "targets"];
const SEALED = ["commitment", "_sealed", "_explanation", "picture"];

const pick = (members: object, names: string[]): Partial<Question> =>
  Object.fromEntries(
    Object.entries(members).filter(([name, value]) => names.includes(name) && value !== null),
  );

function readCreatedQuestion({ message }: LateRequest): Question {
  const { commitment, sealed } = Object(message.key) as { commitment?: string; sealed?: string };
  const key = commitment && sealed ? { commitment, _sealed: sealed } : {};
  const wording: Question = {
    kind: "single",
    question: "",
    options: [],
    ...pick(message, WORDING),
  };
  return { ...wording, ...storeSettings({ ...message, kind: wording.kind }), ...key };
}

/** Starts a question's timer at a time, or stops it. Points count from the first start. */
function setTimer(given: AskedQuestion, at: number | undefined): AskedQuestion {
  const { ends: _, ...question } = given;
  if (!at || !question.seconds) return question;
  return { ...question, _asked: question._asked ?? at, ends: at + question.seconds };
}

/** Follows the presenters' requests, and knows at any time which questions have been asked. */
export class QuestionFinder {
  readonly #asked = new Map<string, AskedQuestion>();
  readonly #created = new Map<string, Question>();
  /** By poll, when the class first saw its right answer. */
  readonly #revealed = new Map<string, number>();
  /** The questions that the undecided requests have put before the class. */
  readonly given = new Set<string>();
  /** The time of the request that is being followed. */
  #now = 0;
  /** By poll, the devices that have a ballot. */
  readonly #voters = new Map<string, Set<string>>();
  readonly #run: ArchivedRun;
  readonly #sources: Sources;

  constructor(run: ArchivedRun, sources: Sources) {
    this.#run = run;
    this.#sources = sources;
    for (const [id, poll] of Object.entries(run.polls)) {
      this.#asked.set(id, poll);
      if (poll.right ?? poll._revealed_at) this.#revealed.set(id, poll._revealed_at ?? 0);
      this.#voters.set(id, new Set(Object.keys(poll._of ?? {})));
    }
  }

  /** Returns a question that the run has, or that has been asked since. */
  find(id: string): AskedQuestion | undefined {
    return this.#asked.get(id);
  }

  follow(request: LateRequest): void {
    const { type, message, reply, at } = request;
    const [id, made] = [readText(message.poll_id), readText(reply.poll_id)];
    const known = new Set(this.#asked.keys());
    this.#now = at;
    if (type === "create_poll" || type === "quick_poll") {
      this.#created.set(made, { ...readCreatedQuestion(request), quick: true });
      if (message.open !== false) this.#ask(made, at);
    } else if (OPENING.has(type)) this.#ask(id, at);
    else if (type === "start_paced" || type === "fill_paced")
      for (const step of this.#listSteps()) this.#ask(step);
    else if (type === "ask_again") this.#addRound(id, made, at);
    else if (type === "reveal") this.#reveal(id);
    else if (type === "show_finale")
      for (const one of Object.keys(Object(message.keys) as object)) this.#reveal(one);
    else if (type === "take_back" || type === "delete_poll") this.given.delete(id);
    if (request.isDecided) return;
    for (const one of this.#asked.keys()) if (!known.has(one)) this.given.add(one);
    if (OPENING.has(type) && this.find(id)) this.given.add(id);
  }

  /** Dates the reveal in all rounds of a question, as asking/casting.py does. */
  #reveal(id: string): void {
    const [question, at] = [this.find(id), roundTime(this.#now)];
    if (!question?.commitment) return;
    this.#revealed.set(id, Math.min(at, this.#revealed.get(id) ?? at));
    for (const one of this.#listRounds(question.first ?? id)) {
      const round = this.find(one) as AskedQuestion;
      if (!round.practice && (round._revealed_at ?? Infinity) > at)
        this.#asked.set(one, { ...round, _revealed_at: at });
    }
  }

  noteVote(id: string, device: string, hasBallot: boolean): void {
    const voters = this.#voters.get(id) ?? new Set();
    this.#voters.set(id, voters);
    voters[hasBallot ? "add" : "delete"](device);
  }

  #listOrder(): string[] {
    return this.#sources.lessons[this.#run.lesson_id]?._order ?? [];
  }

  /** Returns the prepared questions that a self-paced lesson gives. */
  #listSteps(): string[] {
    const { _questions } = this.#sources;
    return this.#listOrder().filter((id) => !_questions[id]?._flag && !_questions[id]?.quick);
  }

  #ask(id: string, at?: number): void {
    const prepared = this.#listOrder().includes(id) ? this.#sources._questions[id] : undefined;
    const question = this.find(id) ?? this.#created.get(id) ?? prepared;
    if (!question) return;
    const rounds = this.#listRounds(question.first ?? id).map((one) => this.#describe(one));
    const practice = !!question.commitment && opensForPractice(rounds, this.#describe(id));
    const opened = { ...setTimer(question, at), ...(practice && { practice }) };
    // A round that nobody has answered takes votes again after its reveal (rules/rounds.py).
    if (at && !this.#describe(id).isAnswered && (opened._revealed_at ?? at) <= at)
      delete opened._revealed_at;
    this.#asked.set(id, opened);
  }

  #listRounds(first: string): string[] {
    const getRound = (id: string): number => this.find(id)?.round ?? 1;
    const ids = [...this.#asked.keys()].filter((id) => (this.find(id)?.first ?? id) === first);
    return ids.sort((a, b) => getRound(a) - getRound(b));
  }

  #describe(id: string): RoundStanding {
    const isAnswered = !!this.#voters.get(id)?.size;
    const isRevealed = (this.#revealed.get(id) ?? Infinity) <= this.#now;
    return { isAnswered, isRevealed, practice: this.find(id)?.practice };
  }

  #addRound(id: string, made: string, at: number): void {
    const earlier = this.find(id);
    if (!earlier || this.#asked.has(made)) return;
    const first = earlier.first ?? id;
    const rounds = this.#listRounds(first);
    const { round = 1, _hidden = [] } = this.find(rounds[rounds.length - 1] ?? id) ?? earlier;
    const practice = isSettled(rounds.map((one) => this.#describe(one)));
    const { _revealed_at = 0 } = earlier;
    const question: AskedQuestion = {
      ...(pick(earlier, [...WORDING, ...SEALED]) as Question),
      ...pickSettings(earlier),
      ...(_hidden.length > 0 && { _hidden, _approved: [] }),
      quick: true,
      first,
      round: round + 1,
      practice,
      // The laptop has shown the key while this round was open on the other side.
      ...(!practice && _revealed_at > at && { _revealed_at }),
    };
    this.#asked.set(made, setTimer(question, at));
  }
}
