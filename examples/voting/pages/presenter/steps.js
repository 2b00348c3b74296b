// What the presenter's buttons do. "Next" alone steps through a lesson: ask, reveal, ask, reveal, finale.

/** @typedef {{label: string, type: string, poll_id?: string | null, handle?: string}} Action */

/**
 * @param {VotingState} state
 * @param {Lesson} lesson
 * @returns {Record<string, Action | undefined>}
 */
export function actionsFor({ current, polls, run, _questions: questions }, { _order: order }) {
  const poll = polls[current ?? ""];
  const at = current === null ? order.length : order.indexOf(current);
  /** @param {string} label @param {string} type */
  const act = (label, type, poll_id = current) => ({ label, type, poll_id });
  /** @param {string} label @param {string} type */
  const toggle = (label, type) => ({ ...act(label, type), handle: type.replace("_", "-") });
  /** @param {string | undefined} id */
  const goTo = (id) => (id === undefined ? { label: "next", type: "show_finale" } : act("next", polls[id] ? "select_poll" : "open_poll", id));
  /** @param {string | undefined} id */
  const start = (id) => (id === undefined ? undefined : act(questions[id]?.kind === "slide" ? "showSlide" : "start", "open_poll", id));

  // Going back never gives away a question that has not been asked.
  const before = order.slice(0, at).filter((id) => polls[id]).pop() ?? null;
  const previous = before === current && !run.finale ? undefined : act("previous", "select_poll", before);
  // One press too many must not end the finale. A question that was added since can still be asked.
  if (run.finale) return { previous, next: start(order[order.indexOf(before ?? "") + 1]) };
  if (!poll) return { previous, next: start(current ?? order.find((id) => !polls[id])) ?? (order[0] ? goTo(order[0]) : undefined) };
  if (poll.kind === "slide") return { previous, next: goTo(order[at + 1]) };
  const open = poll.status === "open";
  const done = current === run.kept_open || (!open && (poll.commitment ? poll.right : poll.shown));
  return {
    previous,
    next: done ? goTo(order[at + 1]) : act("reveal", "reveal"),
    close: open ? toggle("closeVoting", "close_poll") : poll.right ? undefined : toggle("reopen", "reopen_poll"),
    show: poll.kind === "questions" ? undefined : poll.shown ? toggle("hidePhones", "hide_results") : toggle("showPhones", "show_results"),
  };
}
