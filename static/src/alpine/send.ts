/**
 * `x-send="bid"`: a form or button sends a message of this type.
 *
 * - Its members are the form's fields, the pressed button's value, and the object in `x-with`.
 * - Until the reply the button is busy, and presses are ignored. So is the second click of a double
 *   click, since a reply can be faster than a finger.
 * - A field's `maxlength` cuts nothing. A text that is too long is named, and is not sent.
 * - A reply resets the form, unless somebody has typed meanwhile. An error is shown, and keeps it.
 * - A handler's exception may quote hidden state, and a projector may show the presenter's page. So
 *   what presenters are told of it goes only to the console.
 */

import type { Directive } from "@alpinejs/csp";

import type { Connection } from "../client/connection";
import type { RequestError } from "../protocol/errors";
import { guardClicks } from "../kit/clicks";
import { h, setAttribute, setText } from "../kit/dom";
import { errorInWords } from "../kit/words";
import { limitLength } from "../text/fields";
import { forgetEdits, noteEdit } from "./edits";
import { fieldsOf, membersOf, type Field } from "./fields";
import { allowMissing } from "./missing";
import { report } from "./mistakes";

/** Also before the first state, when the browser would load another page. */
export function guardPresses(): void {
  document.addEventListener("submit", (event) => {
    if ((event.target as Element).matches("[x-send]")) event.preventDefault();
  });
}

function keepWhole({ target }: Event): void {
  const typed = target instanceof HTMLInputElement || target instanceof HTMLTextAreaElement;
  if (typed && target.maxLength >= 0) limitLength(target, target.maxLength);
}

export function sendDirective(connection: Connection, replies: Record<string, unknown>): Directive {
  return (element, { expression: type }, { cleanup, evaluateLater }) => {
    const form = element instanceof HTMLFormElement ? element : undefined;
    const written = `x-send="${type}"`;
    if (form === undefined && !(element instanceof HTMLButtonElement)) {
      report(element, written, "Only a <form> or a <button> can send.");
      return;
    }
    guardClicks(element);
    const more = evaluateLater(allowMissing(element.getAttribute("x-with") ?? "{}"));
    const problem = h("p", { class: "problem", role: "alert" });
    let busy = false;
    let edits = 0;

    /** Undefined after a mistake in the page, which has been reported. */
    function compose(pressed: Element | null): object | undefined {
      let message: object | undefined;
      more((given) => {
        if (typeof given !== "object" || given === null || Array.isArray(given)) {
          throw new Error("x-with needs names and values in braces, like { amount: 5 }.");
        }
        const fields = form === undefined ? [element as Field] : fieldsOf(form);
        const members = { ...membersOf(fields, pressed), ...given };
        if ("type" in members) throw new Error("No member can be named type: x-send sets it.");
        message = { ...members, type };
      });
      return message;
    }

    async function send(pressed: Element | null): Promise<void> {
      const message = busy ? undefined : compose(pressed);
      if (message === undefined) return;
      const button = pressed ?? element.querySelector("button") ?? element;
      const before = edits;
      busy = true;
      setAttribute(button, "aria-busy", "true");
      problem.remove();
      try {
        replies[type] = await connection.send(message);
        if (form !== undefined && edits === before) HTMLFormElement.prototype.reset.call(form);
      } catch (error) {
        if (form === undefined) element.after(problem);
        else form.appendChild(problem);
        setText(problem, errorInWords(error));
        // Not console.error, which fails a test of the page.
        const { code, message: cause } = (error ?? {}) as Partial<RequestError>;
        if (code === "handler_failed") console.warn(`${written}: ${cause}`);
      } finally {
        busy = false;
        setAttribute(button, "aria-busy", null);
      }
    }

    const ended = new AbortController();
    const listen = (name: string, listener: (event: Event) => void): void =>
      element.addEventListener(name, listener, { signal: ended.signal });
    listen(form === undefined ? "click" : "submit", (event) => {
      event.preventDefault();
      // Safari before 15.4 does not say which button has submitted a form.
      void send(form === undefined ? element : ((event as SubmitEvent).submitter ?? null));
    });
    if (form !== undefined) {
      listen("beforeinput", keepWhole);
      listen("focusin", keepWhole);
      listen("input", ({ target }) => {
        edits += 1;
        noteEdit(form, target as Field);
      });
      // The fields are reset only after the event.
      listen("reset", () => setTimeout(() => forgetEdits(form)));
    }
    cleanup(() => {
      ended.abort();
      problem.remove();
    });
  };
}
