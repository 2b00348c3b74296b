/** Buttons that ask the server for something. */

import { guardClicks } from "./clicks";
import { h, setAttribute, setText } from "./dom";
import { errorInWords } from "./words";

/**
 * Run `act` when a button is pressed or a form is submitted. The button is busy and ignores presses
 * until `act` finishes, and a double click acts once. An error is shown next to it.
 *
 * @param act - receives the form's data.
 */
export function onPress(target: HTMLElement, act: (data: FormData) => unknown): void {
  const form = target instanceof HTMLFormElement ? target : undefined;
  const problem = h("p", { class: "problem", role: "alert" });
  if (form === undefined) target.after(problem);
  else form.append(problem);
  guardClicks(target);
  target.addEventListener(form === undefined ? "click" : "submit", (event) => {
    event.preventDefault();
    const button = form?.querySelector("button") ?? target;
    void attempt(button, problem, () => act(new FormData(form)));
  });
}

/** Run a button's action, unless it is already running. */
export async function attempt(
  button: HTMLElement,
  problem: HTMLElement,
  act: () => unknown,
): Promise<void> {
  if (button.hasAttribute("aria-busy")) return;
  setAttribute(button, "aria-busy", "true");
  setText(problem, "");
  try {
    await act();
  } catch (error) {
    setText(problem, errorInWords(error));
  } finally {
    setAttribute(button, "aria-busy", null);
  }
}
