// Saves what is filled in but not sent, for a reload. It goes when the tab is closed.

const STORED = "voting-drafts";

/**
 * @typedef {object} StoredDraft
 * @property {string} id The poll.
 * @property {string} key Its ballot's, which changes with the class and with the question.
 * @property {string} student Empty if the phone had no name.
 * @property {string[]} values
 * @property {boolean} isTold She knows that its question has closed without it.
 */

/** @param {ShownBallot} shown */
const listControls = ({ ballot }) =>
  /** @type {HTMLInputElement[]} */ ([...ballot.element.querySelectorAll("input, select")]);

/** Returns what a ballot's fields hold. A tapped option is sent at once. @param {ShownBallot} shown */
export const readValues = (shown) =>
  listControls(shown)
    .filter(({ type, checked }) => type !== "radio" && (type !== "checkbox" || checked))
    .map(({ value }) => value);

/** Whether no field says that its text is too long. @param {ShownBallot} shown */
export const isWithinLimits = (shown) =>
  listControls(shown).every(({ validity }) => !validity.customError);

/** @param {StoredDraft[]} drafts */
export function storeDrafts(drafts) {
  try {
    if (drafts.length > 0) sessionStorage.setItem(STORED, JSON.stringify(drafts));
    else sessionStorage.removeItem(STORED);
  } catch {
    // Storage is blocked.
  }
}

/** @returns {StoredDraft[]} */
export function loadDrafts() {
  try {
    /** @type {unknown} */
    const drafts = JSON.parse(sessionStorage.getItem(STORED) ?? "[]");
    return /** @type {StoredDraft[]} */ (drafts);
  } catch {
    return [];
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
