// Finds the questions that a remote asked while the laptop was away. Only a presenter's request
// counts, so no student can answer a question that the class never saw.

import { readText } from "./late-requests";
import type { LateRequest } from "./late-requests";

/** A question as a request has asked it. `_asked` is when its timer began. */
export type AskedQuestion = Question & { practice?: boolean; _asked?: number };

type Sources = Pick<VotingState, "_questions" | "lessons">;

const OPENING = new Set(["open_poll", "reopen_poll", "keep_open"]);
const WRITTEN_DOWN = new Set(
  "kind question options seconds targets unit shuffled weight partial strict".split(" "),
);
const SEALED = new Set(["commitment", "_sealed", "_explanation", "picture"]);

const pick = (members: object, names: Set<string>): Partial<Question> =>
  Object.fromEntries(
    Object.entries(members).filter(([name, value]) => names.has(name) && value !== null),
  );

function readCreatedQuestion({ message }: LateRequest): Question {
  const { commitment, sealed } = Object(message.key) as { commitment?: string; sealed?: string };
  const key = commitment && sealed ? { commitment, _sealed: sealed } : {};
  return { kind: "single", question: "", options: [], ...pick(message, WRITTEN_DOWN), ...key };
}

/** Follows the presenters' requests, and knows at any time which questions have been asked. */
export class QuestionFinder {
  readonly #asked = new Map<string, AskedQuestion>();
  readonly #created = new Map<string, Question>();
  /** The first rounds of the questions whose right answer the class has seen. */
  readonly #revealed = new Set<string>();
  readonly #run: ArchivedRun;
  readonly #sources: Sources;

  constructor(run: ArchivedRun, sources: Sources) {
    this.#run = run;
    this.#sources = sources;
    for (const [id, { first = id, right, voters }] of Object.entries(run.polls))
      if (right && voters) this.#revealed.add(first);
  }

  /** Returns a question that the run has, or that has been asked since. */
  find(id: string): AskedQuestion | undefined {
    return new Map(Object.entries(this.#run.polls)).get(id) ?? this.#asked.get(id);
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
    else if (type === "ask_again") this.#addRound(id, made);
    else if (type === "reveal") this.#revealed.add(this.find(id)?.first ?? id);
  }

  #listOrder(): string[] {
    return this.#sources.lessons[this.#run.lesson_id]?._order ?? [];
  }

  #ask(id: string, at?: number): void {
    const prepared = this.#listOrder().includes(id) ? this.#sources._questions[id] : undefined;
    const question = this.#created.get(id) ?? prepared;
    if (!question || this.#asked.has(id)) return;
    this.#asked.set(id, at && question.seconds ? { ...question, _asked: at } : question);
  }

  #addRound(id: string, made: string): void {
    const earlier = this.find(id);
    if (!earlier) return;
    const first = earlier.first ?? id;
    const known = Object.entries({ ...Object.fromEntries(this.#asked), ...this.#run.polls });
    const rounds = known.filter(([key, one]) => key !== made && one.first === first).length;
    this.#asked.set(made, {
      ...(pick(earlier, new Set([...WRITTEN_DOWN, ...SEALED])) as Question),
      quick: true,
      first,
      round: rounds + 2,
      practice: this.#revealed.has(first),
    });
  }
}
