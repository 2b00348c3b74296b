/** What `<ftweb-status>` and the kit's `showStatus` have in common. */

import type { Condition, FtwebStatus } from "../protocol/page-status";

/**
 * The state that people are shown. Sleeping phones can keep a class provisional for a whole lesson,
 * and students can do nothing about it, so only presenters see that.
 */
export function shownState({ state, presenter }: FtwebStatus): Condition {
  return state === "provisional" && !presenter ? "connected" : state;
}

/** Going on without the missing devices does not help a laptop that cannot save. */
export function mayContinue({ state, presenter, error }: FtwebStatus): boolean {
  return presenter && state === "no-quorum" && error?.code !== "storage_failed";
}

/**
 * Show a text, and perhaps after it the button that ends `no-quorum`. An element that shows this
 * already is left alone, so that focus stays and nothing is read aloud twice.
 */
export function showLine(
  element: Element,
  text: string,
  withButton: boolean,
  label = "Continue without them",
): void {
  if (element.textContent === (withButton ? `${text} ${label}` : text)) return;
  element.textContent = text;
  if (withButton) element.append(" ", continueButton(label));
}

function continueButton(label: string): HTMLButtonElement {
  const button = document.createElement("button");
  button.type = "button";
  button.className = "plain";
  button.textContent = label;
  button.setAttribute("data-testid", "continue-without");
  button.addEventListener("click", () => void goOn());
  return button;
}

async function goOn(): Promise<void> {
  // The URL that pages import, so that this shares the page's own connection.
  // oxlint-disable-next-line import/no-absolute-path
  const { connect } = await import("/ftweb/client.js");
  const connection = await connect();
  connection.continueWithoutThem();
  connection.close();
}
