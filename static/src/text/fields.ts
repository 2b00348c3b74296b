/** Fields that take text as people type and paste it. */

import { h, setAttribute, setText } from "../kit/dom";

/** Safari ends a composition before the key that confirms it, and marks that key only by this. */
const IME_KEY = 229;

/** Whether a key belongs to an input method, as the Enter that confirms a Japanese word does. */
export function isComposing(event: KeyboardEvent): boolean {
  return event.isComposing || event.keyCode === IME_KEY;
}

const notes = new WeakMap<Element, HTMLElement>();

/**
 * Limit a field's length. Unlike `maxlength` it cuts nothing: a note after the field says how much
 * is too much, and the form cannot be submitted. It counts code points, as Python does.
 */
export function limitLength(
  field: HTMLInputElement | HTMLTextAreaElement,
  most: number,
  words = (length: number): string => `Too long: ${length} of ${most} characters.`,
): void {
  const check = (): void => checkLength(field, most, words);
  field.addEventListener("input", check);
  // The fields are reset only after the event.
  field.form?.addEventListener("reset", () => setTimeout(check));
}

function checkLength(
  field: HTMLInputElement | HTMLTextAreaElement,
  most: number,
  words: (length: number) => string,
): void {
  const { length } = Array.from(field.value.trim());
  const problem = length > most ? words(length) : "";
  const note = notes.get(field) ?? h("p", { class: "problem too-long", role: "alert" });
  notes.set(field, note);
  field.setCustomValidity(problem);
  setAttribute(field, "aria-invalid", problem !== "" && "true");
  if (problem === "") note.remove();
  else if (!note.isConnected) (field.closest("label") ?? field).after(note);
  setText(note, problem);
}
