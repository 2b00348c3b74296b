/**
 * Helps text fields cope with what people type and paste: input methods, and text that is too long.
 */

import { h, setAttribute, setText } from "../kit/dom";

type Field = HTMLInputElement | HTMLTextAreaElement;

/** Safari ends a composition before the key that confirms it, and marks that key only by this. */
const IME_KEY = 229;

/** Whether a key belongs to an input method, as the Enter that confirms a Japanese word does. */
export function isComposing(event: KeyboardEvent): boolean {
  return event.isComposing || event.keyCode === IME_KEY;
}

const limited = new WeakSet<Field>();

/**
 * Limit a field's length. Unlike `maxlength` it cuts nothing: a note after the field says how much
 * is too much, and the form cannot be submitted. It counts code points, as Python does.
 *
 * A field keeps its first limit, so a framework may call this each time that it draws.
 */
export function limitLength(
  field: Field,
  most: number,
  words = (length: number): string => `Too long: ${length} of ${most} characters.`,
): void {
  if (limited.has(field)) return;
  limited.add(field);
  field.removeAttribute("maxlength");
  const note = h("p", { class: "problem too-long", role: "alert" });
  const check = (): void => {
    const { length } = Array.from(field.value);
    const problem = length > most ? words(length) : "";
    field.setCustomValidity(problem);
    setAttribute(field, "aria-invalid", problem !== "" && "true");
    if (problem === "") note.remove();
    else if (!note.isConnected) (field.closest("label") ?? field).after(note);
    setText(note, problem);
  };
  field.addEventListener("input", check);
  // The fields are reset only after the event.
  field.form?.addEventListener("reset", () => setTimeout(check));
}
