/** A fake browser page for client/page.ts and files/page.ts. */

import type { Store } from "../../src/client/storage";

export class Memory implements Store {
  readonly held = new Map<string, string>();
  getItem(key: string): string | null {
    return this.held.get(key) ?? null;
  }
  setItem(key: string, value: string): void {
    this.held.set(key, value);
  }
  removeItem(key: string): void {
    this.held.delete(key);
  }
}

/** Counts its listeners. */
class Target extends EventTarget {
  visibilityState = "visible";
  private readonly added: { listener: EventListener; signal: AbortSignal | undefined }[] = [];

  get listeners(): number {
    return this.added.filter(({ signal }) => signal?.aborted !== true).length;
  }

  override addEventListener(
    type: string,
    listener: EventListener,
    options?: AddEventListenerOptions,
  ): void {
    super.addEventListener(type, listener, options);
    this.added.push({ listener, signal: options?.signal });
  }

  override removeEventListener(type: string, listener: EventListener): void {
    super.removeEventListener(type, listener);
    const index = this.added.findIndex((one) => one.listener === listener);
    if (index >= 0) this.added.splice(index, 1);
  }
}

/** A worker whose script is the test. */
export class FakeWorker<From extends { kind: string }, To> {
  onmessage: ((event: { data: To }) => void) | null = null;
  onerror: (() => void) | null = null;
  readonly heard: From[] = [];
  terminated = false;

  postMessage(message: From): void {
    this.heard.push(message);
  }
  terminate(): void {
    this.terminated = true;
  }
  say(message: To): void {
    if (!this.terminated) this.onmessage?.({ data: message });
  }
  /** The kinds of the messages received. */
  get kinds(): string[] {
    return this.heard.map(({ kind }) => kind);
  }
}

export interface Page<From extends { kind: string }, To> {
  readonly window: Target;
  readonly document: Target;
  readonly sessionStorage: Memory;
  readonly localStorage: Memory;
  /** The workers that the page has started. */
  readonly workers: FakeWorker<From, To>[];
}

/** Make this process look like a page. To be called before the module under test is imported. */
export function page<From extends { kind: string }, To>(): Page<From, To> {
  const workers: FakeWorker<From, To>[] = [];
  const made = {
    window: new Target(),
    document: new Target(),
    sessionStorage: new Memory(),
    localStorage: new Memory(),
    workers,
  };
  const globals = {
    navigator: { platform: "Linux", maxTouchPoints: 0 },
    ...made,
    FTWEB_BUILD: "0",
    location: { hash: "", pathname: "/", search: "" },
    requestAnimationFrame: (run: () => void) => setTimeout(run),
    customElements: { get: () => Object },
    Worker: class extends FakeWorker<From, To> {
      constructor() {
        super();
        workers.push(this);
      }
    },
  };
  for (const [name, value] of Object.entries(globals)) {
    Object.defineProperty(globalThis, name, { value, configurable: true });
  }
  return made;
}
