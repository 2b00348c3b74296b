import assert from "node:assert/strict";
import { test } from "node:test";

import type { StandbyDependencies } from "../../src/tab/dependencies";
import { KeptRequests } from "../../src/tab/kept-requests";
import { JOURNAL_CHARS, KEPT_MS, RECALL_CHARS, REPEAT_MS } from "../../src/timing";
import { FakeBrowser } from "../support/browser";
import { ManualClock } from "../support/clock";

class Phone {
  readonly clock = new ManualClock();
  readonly browser = new FakeBrowser();
  readonly sent: { receipt: string; items: unknown[]; key?: string }[] = [];

  /** A page that has logged these requests without a bridge, and was closed. */
  constructor(...items: unknown[]) {
    const page = this.open();
    for (const [index, item] of items.entries()) {
      page.add({ node: "kept", epoch: 1, term: 1, index, voters: [] }, [item]);
    }
  }

  /** The same on a page whose node has started at a bridge with this key. */
  logSealed(sealingKey: string, items: unknown[]): void {
    this.clock.pass(1);
    const page = this.open({ guid: "ours", sealing_key: sealingKey });
    page.prepareSealer();
    page.add({ node: "kept", epoch: 1, term: 1, index: 99, voters: [] }, items);
  }

  meetBridge(welcome?: object): KeptRequests {
    const page = this.open(welcome);
    page.setBridged(true);
    this.clock.pass(1);
    return page;
  }

  private open(welcome: object = { guid: "ours", voucher: "v" }): KeptRequests {
    const socket = { send: (frame: never) => this.sent.push(frame) };
    const deps = { clock: this.clock, socket, status: { facts: { welcome } } };
    return new KeptRequests(deps as unknown as StandbyDependencies, this.browser);
  }
}

test("the next page hands them in, in order, until each piece has its receipt", () => {
  const [small, large] = [Array.from({ length: 12 }, (_, n) => n), "x".repeat(RECALL_CHARS)];
  const phone = new Phone(...small, large);
  const page = phone.meetBridge();
  page.handleReceipt("another");
  for (const left of [1, 0]) {
    phone.clock.pass(REPEAT_MS);
    page.handleReceipt(phone.sent.slice(-1)[0]?.receipt ?? "");
    assert.equal(phone.browser.values.size, left);
  }
  assert.deepEqual(
    phone.sent.map(({ items }) => items),
    [small, small, [large]],
  );
});

test("they are stored encrypted, and each piece has one key or, as from 1.2, none", () => {
  const [phone, long] = [new Phone("plain"), "x".repeat(RECALL_CHARS / 4)];
  phone.logSealed("a", ["Ada"]);
  phone.logSealed("b", [long, long]);
  assert.doesNotMatch(JSON.stringify([...phone.browser.values]), /Ada|xxx/);
  const page = phone.meetBridge();
  for (let piece = 0; piece < 4; piece++) {
    page.handleReceipt(phone.sent[piece]?.receipt ?? "");
    phone.clock.pass(REPEAT_MS / 2);
  }
  const half = ["for b", [btoa(`["${long}"]`)]];
  assert.deepEqual(
    phone.sent.map(({ key, items }) => [key, items]),
    [[undefined, ["plain"]], ["for a", [btoa('["Ada"]')]], half, half],
  );
  assert.equal(phone.browser.values.size, 0);
});

test("another server gets none", () => {
  const phone = new Phone(1);
  phone.meetBridge({ guid: "theirs", voucher: "v" });
  assert.deepEqual([phone.sent, phone.browser.values.size], [[], 1]);
});

test("they are limited in size and time", () => {
  const phone = new Phone("x".repeat(JOURNAL_CHARS), 2);
  assert.equal(phone.browser.values.size, 1);
  phone.clock.pass(KEPT_MS + 1);
  phone.meetBridge();
  assert.deepEqual([phone.sent, phone.browser.values.size], [[], 0]);
});
