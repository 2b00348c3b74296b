/** Keeping the screen on where there is Wake Lock. The browser tests have the video. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { createStayAwake } from "../../src/kit/awake";
import { keepScreenOn } from "../../src/kit/presenter-screen";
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
  hasTouchScreen = true;
  readonly documentElement = { lang: "de" };
  readonly body = new FakeElement("body");
  readonly locks: Lock[] = [];
  readonly offer: ReturnType<typeof createStayAwake>;
  readonly box = Object.assign(new FakeElement("input"), { checked: false });

  constructor() {
    super();
    Object.defineProperty(globalThis, "document", { value: this, configurable: true });
    const value = { wakeLock: { request: () => this.request() } };
    Object.defineProperty(globalThis, "navigator", { value, configurable: true });
    const matchMedia = (): object => ({ matches: this.hasTouchScreen });
    Object.assign(globalThis, { matchMedia });
    this.offer = createStayAwake();
  }
  querySelector(): null {
    return null;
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

test("a presenter's phone is not offered a second way to stay on", () => {
  const { offer } = new Phone();
  offer.update(true, true);
  assert.equal(offer.element.hasAttribute("hidden"), true);
});

test("a presenter's screen is held whenever the page is in view, until it leaves", async () => {
  const phone = new Phone();
  const lifetime = new AbortController();
  keepScreenOn(lifetime.signal);
  await until(() => phone.held === 1, "the lock");
  phone.become("hidden");
  phone.become("visible");
  await until(() => phone.locks.length === 2, "the next lock");
  assert.equal(phone.body.textContent, "");
  lifetime.abort();
  await until(() => phone.held === 0, "the release");
});

test("a presenter's phone asks for a tap, and then says that it refuses", async () => {
  const phone = new Phone();
  phone.refuses = true;
  keepScreenOn(new AbortController().signal, { screenRefused: "Nein." });
  await until(() => phone.body.textContent.startsWith("Tippe hier"), "the request");
  phone.dispatchEvent(new Event("click"));
  await until(() => phone.body.textContent.startsWith("Nein."), "the refusal");
});

test("a laptop that refuses puts no note on the projector", async () => {
  const laptop = new Phone();
  laptop.hasTouchScreen = false;
  laptop.refuses = true;
  keepScreenOn(new AbortController().signal);
  await new Promise((resolve) => setImmediate(resolve));
  assert.equal(laptop.body.textContent, "");
  laptop.refuses = false;
  laptop.become("visible");
  await until(() => laptop.held === 1, "the lock");
});
