// Finds the questions that a remote asked while the laptop was away. Only a presenter's request
// counts, so no student can answer a question that the class never saw.

import type { SavedPoll } from "../rules/ballots";
import type { TimedQuestion } from "../rules/casting";
import { isSettled, opensForPractice } from "../rules/rounds";
import type { RoundStanding } from "../rules/rounds";
import { pickSettings, storeSettings } from "../rules/settings";
import { readText } from "./late-requests";
import type { LateRequest } from "./late-requests";

/** A question as a request has asked it. A further round hides what the last one did. */
export type AskedQuestion = TimedQuestion & Pick<SavedPoll, "_hidden" | "_approved">;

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
  /** The polls whose right answer the class has seen. */
  readonly #revealed = new Set<string>();
  /** By poll, the devices that have a ballot. */
  readonly #voters = new Map<string, Set<string>>();
  readonly #run: ArchivedRun;
  readonly #sources: Sources;

  constructor(run: ArchivedRun, sources: Sources) {
    this.#run = run;
    this.#sources = sources;
    for (const [id, poll] of Object.entries(run.polls)) {
      this.#asked.set(id, poll);
      if (poll.right) this.#revealed.add(id);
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
    if (type === "create_poll" || type === "quick_poll") {
      this.#created.set(made, { ...readCreatedQuestion(request), quick: true });
      if (message.open !== false) this.#ask(made, at);
    } else if (OPENING.has(type)) this.#ask(id, at);
    else if (type === "start_paced" || type === "fill_paced")
      for (const step of this.#listOrder()) this.#ask(step);
    else if (type === "ask_again") this.#addRound(id, made, at);
    else if (type === "reveal" && this.find(id)?.commitment) this.#revealed.add(id);
  }

  noteVote(id: string, device: string, hasBallot: boolean): void {
    const voters = this.#voters.get(id) ?? new Set();
    this.#voters.set(id, voters);
    voters[hasBallot ? "add" : "delete"](device);
  }

  #listOrder(): string[] {
    return this.#sources.lessons[this.#run.lesson_id]?._order ?? [];
  }

  #ask(id: string, at?: number): void {
    const prepared = this.#listOrder().includes(id) ? this.#sources._questions[id] : undefined;
    const question = this.find(id) ?? this.#created.get(id) ?? prepared;
    if (!question) return;
    const rounds = this.#listRounds(question.first ?? id).map((one) => this.#describe(one));
    const practice = !!question.commitment && opensForPractice(rounds, this.#describe(id));
    this.#asked.set(id, { ...setTimer(question, at), ...(practice && { practice }) });
  }

  #listRounds(first: string): string[] {
    const getRound = (id: string): number => this.find(id)?.round ?? 1;
    const ids = [...this.#asked.keys()].filter((id) => (this.find(id)?.first ?? id) === first);
    return ids.sort((a, b) => getRound(a) - getRound(b));
  }

  #describe(id: string): RoundStanding {
    const isAnswered = !!this.#voters.get(id)?.size;
    return { isAnswered, isRevealed: this.#revealed.has(id), practice: this.find(id)?.practice };
  }

  #addRound(id: string, made: string, at: number): void {
    const earlier = this.find(id);
    if (!earlier || this.#asked.has(made)) return;
    const first = earlier.first ?? id;
    const rounds = this.#listRounds(first);
    const { round = 1, _hidden = [] } = this.find(rounds[rounds.length - 1] ?? id) ?? earlier;
    const question: AskedQuestion = {
      ...(pick(earlier, [...WORDING, ...SEALED]) as Question),
      ...pickSettings(earlier),
      ...(_hidden.length > 0 && { _hidden, _approved: [] }),
      quick: true,
      first,
      round: round + 1,
      practice: isSettled(rounds.map((one) => this.#describe(one))),
    };
    this.#asked.set(made, setTimer(question, at));
  }
}
