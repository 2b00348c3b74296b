/** A form's fields as the members of a message, with the types that handlers ask for. */

export type Field = HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement | HTMLButtonElement;

const BUTTONS = new Set(["submit", "button", "reset", "image"]);

/** Left empty, these have no value of their type. */
const PICKED = new Set(["date", "time", "datetime-local", "month", "week"]);

export function fieldsOf(form: HTMLFormElement): Field[] {
  // A field named "elements" would hide `form.elements`.
  const all = Reflect.get(HTMLFormElement.prototype, "elements", form);
  return Array.from(all).filter((one): one is Field => !one.matches("fieldset, output, object"));
}

/**
 * @param pressed - the only button whose name and value count.
 * @throws Error - a field cannot be part of a message.
 */
export function membersOf(fields: readonly Field[], pressed: Element | null): object {
  const members = new Map<string, unknown>();
  for (const field of fields) {
    const { name, type } = field;
    if (name === "" || field.matches(":disabled")) continue;
    if (BUTTONS.has(type) && field !== pressed) continue;
    if (type === "file") throw new Error("A message cannot hold a file. Use /ftweb/files.js.");
    const numeric = type === "number" || type === "range" || field.hasAttribute("data-number");
    const read = ({ value }: { value: string }): unknown => (numeric ? toNumber(value) : value);
    const checked = field.matches(":checked");
    if (field instanceof HTMLSelectElement && field.multiple) {
      members.set(name, Array.from(field.selectedOptions, read));
    } else if (type === "checkbox" && field.hasAttribute("value")) {
      const before = members.get(name);
      const list: unknown[] = Array.isArray(before) ? before : [];
      members.set(name, checked ? [...list, read(field)] : list);
    } else if (type === "checkbox") {
      members.set(name, checked);
    } else if (type === "radio" ? checked : field.value !== "" || !(numeric || PICKED.has(type))) {
      members.set(name, read(field));
    }
  }
  return Object.fromEntries(members);
}

/** What is no number stays text, so that the server says which member is wrong. */
function toNumber(text: string): number | string {
  return text.trim() !== "" && Number.isFinite(Number(text)) ? Number(text) : text;
}
