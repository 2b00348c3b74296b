/**
 * This folder is the UI kit (entry/kit.ts). This file builds elements without HTML strings, so user
 * input always stays text.
 */

export type Value = string | number | boolean | null | undefined;

/** Declared as a method, so that a listener may take a subtype of Event. */
export type Listener = { hear(event: Event): void }["hear"];

/**
 * Make an element.
 *
 * @param attributes - `on…` adds a listener; true sets an attribute without a value; false, null and
 *   undefined leave it out; the rest is set as text.
 */
export function h<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  attributes: Readonly<Record<string, Value | Listener>> = {},
  ...children: readonly (Node | string | number | null | undefined)[]
): HTMLElementTagNameMap[Tag] {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") element.addEventListener(name.slice(2), value);
    else setAttribute(element, name, value);
  }
  for (const child of children) {
    if (child !== null && child !== undefined) {
      element.append(typeof child === "number" ? String(child) : child);
    }
  }
  return element;
}

/** Set or remove an attribute as `h` does, touching the DOM only if it changes. */
export function setAttribute(element: Element, name: string, value: Value): void {
  if (value === false || value === null || value === undefined) {
    if (element.hasAttribute(name)) element.removeAttribute(name);
    return;
  }
  const text = value === true ? "" : String(value);
  if (element.getAttribute(name) !== text) element.setAttribute(name, text);
}

/** Set an element's text only if it differs, so that a live region is not read out twice. */
export function setText(element: Element, text: string | number): void {
  if (element.textContent !== String(text)) element.textContent = String(text);
}

/**
 * Make `parent` hold exactly these children in this order. Those that stay are not moved, so that
 * they keep focus, selection and scroll position.
 */
export function setChildren(parent: Element, children: readonly Node[]): void {
  const keep = new Set(children);
  for (const node of Array.from(parent.childNodes)) if (!keep.has(node)) node.remove();
  children.forEach((child, index) => {
    const there = parent.childNodes[index] ?? null;
    if (there !== child) parent.insertBefore(child, there);
  });
}

/** The element with this id. Throws if there is none. */
export function byId(id: string): HTMLElement {
  const element = document.getElementById(id);
  if (element === null) throw new Error(`The page has no element with the id ${id}.`);
  return element;
}
