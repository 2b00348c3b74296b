/** Which fields of a form somebody has changed and not yet sent. Bindings leave those alone. */

import { Alpine } from "@alpinejs/csp";

import { fieldsOf, type Field } from "./fields";

const edited = new WeakSet<Element>();
const forms = Alpine.reactive({ resets: 0 });

export function noteEdit(form: HTMLFormElement, field: Field): void {
  edited.add(field);
  if (field.type !== "radio") return;
  for (const other of fieldsOf(form)) if (other.name === field.name) edited.add(other);
}

/** After a reset, which has put the attributes' values back, the bound values must follow. */
export function forgetEdits(form: HTMLFormElement): void {
  for (const field of fieldsOf(form)) edited.delete(field);
  forms.resets += 1;
}

export function isEdited(field: Element): boolean {
  void forms.resets; // makes the calling binding run again after each reset
  return edited.has(field);
}
