/** What `<ftweb-status>` and the kit's `showStatus` have in common. */

import type { Condition, FtwebStatus } from "../protocol/page-status";
import type { Connection } from "./connection";

/** The page's `connect`, so that the button shares the page's own connection. */
export type Connect = () => Promise<Connection>;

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
  connect: Connect,
  label = "Continue without them",
): void {
  if (element.textContent === (withButton ? `${text} ${label}` : text)) return;
  element.textContent = text;
  if (withButton) element.append(" ", continueButton(label, connect));
}

function continueButton(label: string, connect: Connect): HTMLButtonElement {
  const button = document.createElement("button");
  button.type = "button";
  button.className = "plain";
  button.textContent = label;
  button.setAttribute("data-testid", "continue-without");
  button.addEventListener("click", () => void continueWithoutThem(connect));
  return button;
}

async function continueWithoutThem(connect: Connect): Promise<void> {
  const connection = await connect();
  connection.continueWithoutThem();
  connection.close();
}
