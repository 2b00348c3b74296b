// A vote names its options by their places, and the question may have been edited on one side of an
// outage only. This finds out what a late vote meant. The server refuses a replayed vote if there is
// any doubt (editing/corrections.py), and so leaves it to this.

import type { LessonEdit } from "../formats/collection";
import { getStem } from "../merge/ids";
import { isAnyMoved } from "../rules/corrections";
import { readText } from "./late-requests";
import type { DatedPoll, LateRequest } from "./late-requests";

/** What gives a choice its meaning. */
type Layout = Pick<Question, "kind" | "options" | "targets">;

const LAYOUT = ["kind", "options", "targets"] as const;
/** Outside a quiz, `_voted_at` may be this much before the last vote (rules/rounds.py). */
const NOTED_SECONDS = 60;

const keepsPlaces = (old: string[] = [], now: string[] = []): boolean =>
  now.length >= old.length && !isAnyMoved(old, now);

const isSameLayout = (one: Layout, other: Layout): boolean =>
  LAYOUT.every((member) => JSON.stringify(one[member]) === JSON.stringify(other[member]));

/** Returns the place that an option has now, if exactly one has its text. */
function findPlace(id: unknown, old: string[], now: string[]): string | undefined {
  const text = old[Number(readText(id) || NaN)];
  const places = now.flatMap((one, at) => (one === text ? String(at) : []));
  return places.length === 1 ? places[0] : undefined;
}

/** Returns the choice that means in `now` what this one meant in `seen`, if there is one. */
function translateChoice(choice: unknown, seen: Layout, now: Layout): unknown {
  if (seen.kind !== now.kind) return undefined;
  if (keepsPlaces(seen.options, now.options) && keepsPlaces(seen.targets, now.targets))
    return choice;
  if (now.kind === "single") return findPlace(choice, seen.options, now.options);
  if (now.kind === "matching" || !Array.isArray(choice)) return undefined;
  const places = choice.map((id) => findPlace(id, seen.options, now.options));
  return places.includes(undefined) ? undefined : places;
}

/** Follows the remote's edits, and knows the laptop's. */
export class EditFinder {
  /** By question, what a remote has made of it. */
  readonly #edited = new Map<string, Layout>();
  readonly #edits: LessonEdit[];
  readonly #run: ArchivedRun;
  readonly #questions: VotingState["_questions"];

  constructor(run: ArchivedRun, { lessons, _questions }: VotingState) {
    this.#edits = Object.values(lessons[run.lesson_id]?._edits ?? {}).sort((a, b) => a.at - b.at);
    this.#run = run;
    this.#questions = _questions;
  }

  follow({ type, message, at }: LateRequest): void {
    // An edit from before the run may be of an earlier outage, and long overtaken.
    if (type !== "edit_poll" || at < (this.#run.date ?? 0)) return;
    const { kind, options, targets } = message as unknown as Layout;
    const layout = { kind, options: options ?? [], targets: targets ?? [] };
    this.#edited.set(readText(message.poll_id), layout);
  }

  /** Whether the lesson had a question that it lacks now. */
  isDeleted(id: string): boolean {
    return !this.#questions[id] && this.#edits.some(({ parts }) => parts.includes(getStem(id)));
  }

  /** Returns a vote's choice for the question as it is now, or undefined if that is not known. */
  readChoice({ message, at }: LateRequest, id: string, question: Question): unknown {
    const seen = this.#findSeen(id, question, at);
    return seen && translateChoice(message.choice ?? null, seen, question);
  }

  /** Returns the options that the phones showed at a time, or others with the same places. */
  #findSeen(id: string, question: Question, at: number): Layout | undefined {
    const first = question.first ?? id;
    const own = this.#edited.get(id) ?? this.#edited.get(first);
    if (own) return own;
    const parts = new Set(LAYOUT.map((member) => `${getStem(first)} ${member}`));
    const [edit, further] = this.#edits.filter(
      (one) => one.at > at && one.parts.some((part) => parts.has(part)),
    );
    if (!edit) return question;
    if (edit.correction) return edit.correction.before;
    const poll: DatedPoll | undefined = this.#run.polls[id] ?? this.#run.polls[first];
    if (!poll) return undefined;
    // No edit can move the options of a poll that has ballots, or reach one that is archived.
    const lastVote = (poll._voted_at ?? Infinity) + (poll.commitment ? 0 : NOTED_SECONDS);
    const isUnreached = !further && !isSameLayout(poll, this.#questions[first] ?? poll);
    return (poll.voters > 0 && lastVote < edit.at) || isUnreached ? question : undefined;
  }
}
