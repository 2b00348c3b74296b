// Works out what the presenter's buttons do. Next alone steps through a lesson: ask, reveal, ask,
// reveal, finale. The rounds of a question are one step, which shows the latest.

import { wasGiven } from "/lib/marks.js";
import { isSolved, ROUNDS } from "../rules/generated";
import { findPlaceToGoOn } from "./earlier-work";
import { listRounds } from "./rounds";

/**
 * A message that a step sends. Its sender adds what is sealed to a reveal, `keys` to the finale,
 * and `tag` to a new round.
 */
export interface Message {
  type: string;
  poll_id?: string | null;
}

export interface Action {
  label: string;
  messages: Message[];
}

export type Step = "previous" | "next" | "skip" | "close" | "show" | "again" | "undo";
export type Actions = { [step in Step]?: Action | undefined };

const makeAction = (label: string, poll_id: string | null, ...types: string[]): Action => ({
  label,
  messages: types.map((type) => ({ type, poll_id })),
});

const lacksKey = (poll: Poll): boolean => !!poll.commitment && !poll.right;
export const isUnrevealed = (poll: Poll): boolean =>
  lacksKey(poll) || (!!poll._explanation && !poll.explanation);
const awaitsVotes = (poll?: Poll): boolean => !poll || (!!poll._interrupted && !poll.right);
const isUnfinished = (poll?: Poll): boolean => !poll || awaitsVotes(poll) || isUnrevealed(poll);

/** Whether votes in a poll would earn marks for an answer that one of its rounds has shown. */
function isGivenAway(polls: VotingState["polls"], id: string): boolean {
  const poll = polls[id];
  if (!poll?.voters || poll.practice) return false;
  const rounds = listRounds(polls, id).map((one) => polls[one]);
  return rounds.slice(rounds.findIndex((one) => one?.voters)).some((one) => one?.right);
}

export const isPage = (state: VotingState, id?: string | null): boolean =>
  !!state._questions[id ?? ""]?.page;

/** Returns the ids of the polls whose keys the finale needs. */
export const listUnmarkedPolls = ({ polls }: VotingState): string[] =>
  Object.entries(polls).flatMap(([id, poll]) => (lacksKey(poll) && wasGiven(poll) ? [id] : []));

/** Returns the action of each button that can be pressed in this state. */
export function planActions(state: VotingState, lesson: Lesson): Actions {
  // A clicker must not take the lesson away from students who are working on it.
  if (state.run.paced) return {};
  const isFlagged = (id?: string | null): boolean => !!state._questions[id ?? ""]?._flag;
  const actions = planActionsForOrder(state, lesson, lesson._order);
  if (!isFlagged(actions.next?.messages[0]?.poll_id)) return actions;
  const { next } = planActionsForOrder(
    state,
    lesson,
    lesson._order.filter((id) => !isFlagged(id)),
  );
  return { ...actions, skip: next && { ...next, label: "skipFlagged" } };
}

function planActionsForOrder(state: VotingState, lesson: Lesson, all: string[]): Actions {
  const { current, polls, run } = state;
  const latest = (id: string): string => listRounds(polls, id).pop() ?? id;
  const order = all.filter((id) => isPage(state, id) || latest(id) === id);
  const at = current === null ? order.length : order.indexOf(latest(current));
  // The finale has marked these without a reveal, so phones would show their keys on arrival.
  const isSkipped = (id: string): boolean => !!polls[id]?._skipped;
  const [before = [], after = []] = [order.slice(0, at), order.slice(at + 1)].map((ids) =>
    ids.filter((id) => !isSkipped(id)),
  );
  before.reverse(); // the nearest first
  // Going back never gives away a question that has not been asked.
  const asked = before.find((id) => polls[id] ?? (current !== null && isPage(state, id))) ?? null;
  const previous = planBack(state, asked, order.slice(at + 1));
  const poll = polls[current ?? ""];

  if (current !== null && poll) {
    const next =
      planFinish(state, poll) ??
      planResume(state) ??
      planGoTo(state, "next", findNextQuestion(state, before, after));
    return { previous, next, ...planToggles(state, current, poll) };
  }
  if (isPage(state, current))
    return { previous, next: planGoTo(state, "next", findNextQuestion(state, before, after)) };
  // One press too many must not end the finale. A question that was added since can still be asked.
  if (run.finale) {
    const last = order.map((id) => id in polls).lastIndexOf(true);
    return { previous, next: planStart(state, order[last + 1]) };
  }
  const due = order
    .slice(findPlaceToGoOn(state, lesson, order))
    .find((id) => (id === asked ? isUnfinished(polls[id]) : !polls[id]));
  const first = current ?? due ?? order.find((id) => !isSkipped(id));
  const finale = order.length > 0 ? planGoTo(state, "next", undefined) : undefined;
  return { previous, next: planResume(state) ?? planStart(state, first) ?? finale };
}

/**
 * Goes to a question, and opens it if it is new or was interrupted. After the last is the finale.
 */
function planGoTo({ polls }: VotingState, label: string, id: string | undefined): Action {
  if (id === undefined) return { label, messages: [{ type: "show_finale" }] };
  const opens = awaitsVotes(polls[id]) && !isGivenAway(polls, id);
  return makeAction(label, id, opens ? "open_poll" : "select_poll");
}

function planStart(state: VotingState, id: string | undefined): Action | undefined {
  if (id === undefined) return undefined;
  const label = state._questions[id]?.kind === "slide" ? "showSlide" : "start";
  return planGoTo(state, state.polls[id] ? "next" : label, id);
}

/** Returns what is left to do with the poll on the screen. */
function planFinish({ current, run }: VotingState, poll: Poll): Action | undefined {
  if (poll.kind === "slide" || current === run.kept_open) return undefined;
  if (awaitsVotes(poll) && !poll.voters) return makeAction("start", current, "open_poll");
  const done = poll.status === "closed" && !isUnrevealed(poll) && (poll.right ?? poll.shown);
  return done ? undefined : makeAction("reveal", current, "reveal");
}

/**
 * Whether a poll is a quick poll. That leads back to the question that it cut short, and is not
 * repeated.
 */
function isDetour({ polls, _questions: questions }: VotingState, id = ""): boolean {
  const poll = polls[id];
  return !!poll && !poll.commitment && !!questions[poll.first ?? id]?.quick;
}

/**
 * Leads back to a self-paced lesson that was interrupted, unless the teacher has gone on with it.
 */
function planResume(state: VotingState): Action | undefined {
  if (state.current !== null && !isDetour(state, state.current)) return undefined;
  const left = Object.values(state.polls).filter((poll) => poll._paced);
  const waits =
    left.some((poll) => poll.voters) && !left.some((poll) => poll.shown || poll._interrupted);
  return waits ? { label: "pacedResume", messages: [{ type: "start_paced" }] } : undefined;
}

function findNextQuestion(
  state: VotingState,
  before: string[],
  after: string[],
): string | undefined {
  const { current, polls } = state;
  if (isDetour(state, current ?? "")) {
    const left = before.find((id) => !isDetour(state, id));
    return left !== undefined && isUnfinished(polls[left]) ? left : after[0];
  }
  return after.find(
    (id, at) => !isDetour(state, id) || (awaitsVotes(polls[id]) && !isDetour(state, after[at + 1])),
  );
}

/**
 * Returns the action of Back. A step that nobody has voted in is taken back, as if it had not been
 * made.
 */
function planBack(state: VotingState, asked: string | null, after: string[]): Action | undefined {
  const { current, polls, run } = state;
  const plain = makeAction(
    "previous",
    asked,
    asked === null || polls[asked] ? "select_poll" : "open_poll",
  );
  if (current === null) return asked !== null || run.finale ? plain : undefined;
  const poll = polls[current];
  if (!poll || poll.voters > 0 || current === run.kept_open) return plain;

  const rounds = listRounds(polls, current);
  if (rounds[rounds.length - 1] !== current) return plain;
  const round = rounds[rounds.length - 2];
  const isFurthest = after.every((id) => !polls[id] || id === run.kept_open);
  if (round === undefined && poll.status !== "open" && !isFurthest) return plain;
  const to = round ?? asked;
  const { label, messages } = to === null ? plain : planGoTo(state, "previous", to);
  return { label, messages: [...messages, { type: "take_back", poll_id: current }] };
}

function planToggles({ polls }: VotingState, id: string, poll: Poll): Actions {
  if (poll.kind === "slide") return {};
  const open = poll.status === "open";
  const isShownElsewhere =
    !!poll._revealed_at && !listRounds(polls, id).some((one) => polls[one]?.right);
  const isOver = poll.right ?? (isShownElsewhere || isGivenAway(polls, id));
  const reopen = isOver ? undefined : makeAction("reopen", id, "reopen_poll");
  const close = open ? makeAction("closeVoting", id, "close_poll") : reopen;
  if (poll.kind === "questions") return { close };
  // A right answer cannot be unseen, so a revealed quiz question can only be asked again.
  const canUndo = !open && poll.shown && !poll.commitment;
  const canRepeat = (poll.voters > 0 || !!isOver) && listRounds(polls, id).length < ROUNDS;
  const show = poll.shown
    ? makeAction("hidePhones", id, "hide_results")
    : makeAction("showPhones", id, "show_results");
  return {
    close,
    show: isSolved(poll) ? undefined : show,
    again: canRepeat ? makeAction("askAgain", id, "ask_again") : undefined,
    undo: canUndo ? makeAction("undoReveal", id, "hide_results", "reopen_poll") : undefined,
  };
}
