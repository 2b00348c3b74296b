/** Elements of a page, as far as the runtime's own dialogs and panels use them. */

export class FakeElement extends EventTarget {
  childNodes: (FakeElement | string)[] = [];
  readonly style = { cssText: "" };
  private parent: FakeElement | undefined;
  private readonly attributes = new Map<string, string>();

  constructor(readonly tag: string) {
    super();
  }
  get textContent(): string {
    return this.childNodes
      .map((node) => (typeof node === "string" ? node : node.textContent))
      .join("");
  }
  set textContent(text: string) {
    this.childNodes = text === "" ? [] : [text];
  }
  querySelector(tags: string): FakeElement | undefined {
    return tags.split(",").flatMap((tag) => this.all(tag))[0];
  }
  /** Only for a selector such as `[name]`. */
  querySelectorAll(selector: string): FakeElement[] {
    const inside = this.childNodes.filter((node) => typeof node !== "string");
    return inside.flatMap((node) =>
      (node.hasAttribute(selector.slice(1, -1)) ? [node] : []).concat(
        node.querySelectorAll(selector),
      ),
    );
  }
  append(...nodes: readonly (FakeElement | string)[]): void {
    for (const node of nodes) if (typeof node !== "string") node.parent = this;
    this.childNodes.push(...nodes);
  }
  insertBefore(node: FakeElement): void {
    this.append(node);
  }
  attachShadow(): FakeElement {
    const root = new FakeElement("shadow root");
    this.append(root);
    return root;
  }
  hasAttribute(name: string): boolean {
    return this.attributes.has(name);
  }
  getAttribute(name: string): string | null {
    return this.attributes.get(name) ?? null;
  }
  setAttribute(name: string, value: string): void {
    this.attributes.set(name, value);
  }
  removeAttribute(name: string): void {
    this.attributes.delete(name);
  }
  remove(): void {
    if (this.parent) this.parent.childNodes = this.parent.childNodes.filter((one) => one !== this);
  }
  focus(): void {
    // There is no keyboard.
  }
  select(): void {
    // There is nobody to see it.
  }
  /** All descendants with this tag. */
  all(tag: string): FakeElement[] {
    const inside = this.childNodes.filter((node) => typeof node !== "string");
    return inside.flatMap((node) => (node.tag === tag ? [node] : []).concat(node.all(tag)));
  }
}

/** Install a fake document, and return its body. */
export function fakeDocument(): FakeElement {
  const body = new FakeElement("body");
  const value = {
    title: "",
    body,
    documentElement: { lang: "" },
    createElement: (tag: string) => new FakeElement(tag),
  };
  Object.defineProperty(globalThis, "document", { value, configurable: true });
  return body;
}
