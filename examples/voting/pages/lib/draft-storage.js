// Keeps one ballot that is filled in but not sent through a reload. It goes when the tab is closed.

const STORED = "voting-draft";

/** @param {ShownBallot} shown */
const listControls = ({ ballot }) =>
  /** @type {HTMLInputElement[]} */ ([...ballot.element.querySelectorAll("input, select")]);

/**
 * Returns what a draft belongs to. Ids alone would not do: the next student may get the same tablet,
 * and the teacher may edit the question.
 * @param {VotingState} state @param {Poll} poll
 */
export function identifyDraft({ run, lessons, lesson }, poll) {
  const { kind, question, options, targets, round } = poll;
  const student = lessons[lesson]?.names.mine;
  return JSON.stringify([run.id, student, kind, question, options, targets, round]);
}

/** Stores a ballot's draft, or removes the stored one. @param {string} owner @param {ShownBallot | undefined} shown */
export function storeDraft(owner, shown) {
  const filled =
    shown && listControls(shown).filter((one) => one.type !== "checkbox" || one.checked);
  const values = filled?.map(({ value }) => value);
  try {
    if (values) sessionStorage.setItem(STORED, JSON.stringify({ owner, values }));
    else sessionStorage.removeItem(STORED);
  } catch {
    // Storage is blocked.
  }
}

/** Removes the stored draft, and returns it. */
export function takeDraft() {
  try {
    /** @type {unknown} */
    const draft = JSON.parse(sessionStorage.getItem(STORED) ?? "null");
    sessionStorage.removeItem(STORED);
    return /** @type {{owner: string, values: string[]} | null} */ (draft);
  } catch {
    return null;
  }
}

/** Fills a ballot in, as its student did. @param {ShownBallot} shown @param {string[]} values */
export function restoreDraft(shown, values) {
  const controls = listControls(shown);
  controls.forEach((control, at) => {
    // Shuffled options come in another order at each load.
    if (control.type === "checkbox") control.checked = values.includes(control.value);
    else control.value = values[at] ?? "";
  });
  for (const control of controls) control.dispatchEvent(new Event("input", { bubbles: true }));
}
