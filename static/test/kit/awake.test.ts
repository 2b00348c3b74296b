/** The stay-awake checkbox where there is Wake Lock. tests/e2e/test_voting.py has the video. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { createStayAwake } from "../../src/kit/awake";
import { FakeElement } from "../support/elements";
import { until } from "../support/until";

class Lock extends EventTarget {
  released = false;

  release(): void {
    this.released = true;
    this.dispatchEvent(new Event("release"));
  }
}

class Phone extends EventTarget {
  visibilityState = "visible";
  refuses = false;
  readonly locks: Lock[] = [];
  readonly offer: ReturnType<typeof createStayAwake>;
  readonly box = Object.assign(new FakeElement("input"), { checked: false });

  constructor() {
    super();
    Object.defineProperty(globalThis, "document", { value: this, configurable: true });
    const value = { wakeLock: { request: () => this.request() } };
    Object.defineProperty(globalThis, "navigator", { value, configurable: true });
    this.offer = createStayAwake();
  }
  get held(): number {
    return this.locks.filter((lock) => !lock.released).length;
  }
  createElement(tag: string): FakeElement {
    return tag === "input" ? this.box : new FakeElement(tag);
  }
  tap(): void {
    this.box.checked = !this.box.checked;
    this.box.dispatchEvent(new Event("change"));
  }
  become(visibilityState: string): void {
    this.visibilityState = visibilityState;
    if (visibilityState === "hidden") this.locks.at(-1)?.release();
    this.dispatchEvent(new Event("visibilitychange"));
  }
  private request(): Promise<Lock> {
    if (this.refuses) return Promise.reject(new Error("The battery is low."));
    const lock = new Lock();
    this.locks.push(lock);
    return Promise.resolve(lock);
  }
}

test("the lock is taken again when the page is shown, and released with the tick", async () => {
  const phone = new Phone();
  phone.tap();
  await until(() => phone.held === 1, "the lock");
  phone.become("hidden");
  assert.equal(phone.held, 0);
  phone.become("visible");
  await until(() => phone.held === 1, "the next lock");
  assert.equal(phone.box.checked, true);
  phone.tap();
  await until(() => phone.held === 0, "the release");
});

test("a refusal takes the tick away, and says so", async () => {
  const phone = new Phone();
  phone.refuses = true;
  phone.tap();
  await until(() => !phone.box.checked, "the refusal");
  assert.match(phone.offer.element.textContent, /did not allow it/);
});

test("it is offered while the page stands by, and for as long as it is on", () => {
  const { offer, box } = new Phone();
  const hidden = (ready: boolean): boolean => {
    offer.update(ready);
    return offer.element.hasAttribute("hidden");
  };
  assert.deepEqual([hidden(true), hidden(false)], [false, true]);
  box.checked = true;
  assert.equal(hidden(false), false);
});
