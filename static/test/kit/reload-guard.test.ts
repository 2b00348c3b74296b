/** When a page is guarded against a reload. tests/e2e/test_voting_phone.py has the real prompt. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { NOTHING_KNOWN, toStatus } from "../../src/client/status";
import { helpWithoutBridge } from "../../src/kit/no-bridge";
import type { Condition, FtwebStatus } from "../../src/protocol/page-status";
import { FakeElement } from "../support/elements";

const BRIDGE = "http://192.0.2.1:8765";

class Style {
  constructor(public value = "") {}
  getPropertyValue(): string {
    return this.value;
  }
  setProperty(_name: string, value: string): void {
    this.value = value;
  }
}

class Part extends FakeElement {
  override attachShadow(): FakeElement {
    return new Part("shadow root");
  }
  override querySelectorAll(): Part[] {
    return [];
  }
}

/** A page that has no place for the panel, and whose app has set an overscroll of its own. */
function openPage(overflowY = "visible") {
  const window = new EventTarget();
  const styles = [new Style("contain"), new Style()];
  const globals = {
    document: {
      documentElement: { lang: "en", style: styles[0] },
      body: { style: styles[1] },
      createElement: (tag: string) => new Part(tag),
      querySelector: () => null,
    },
    getComputedStyle: () => ({ overflowY }),
    addEventListener: window.addEventListener.bind(window),
    removeEventListener: window.removeEventListener.bind(window),
  };
  for (const [name, value] of Object.entries(globals)) {
    Object.defineProperty(globalThis, name, { value, configurable: true });
  }
  const watchers = new Set<(status: FtwebStatus) => void>();
  const lifetime = new AbortController();
  helpWithoutBridge(
    (watcher) => {
      watchers.add(watcher);
      return () => void watchers.delete(watcher);
    },
    () => Promise.reject(new Error("Only a presenter's page connects.")),
    lifetime.signal,
  );
  return {
    leave: () => lifetime.abort(),
    /** Set the status, and return whether a reload asks, and the overscroll of root and body. */
    become(state: Condition, bridge: string | null = null) {
      for (const watcher of watchers) watcher({ ...toStatus(NOTHING_KNOWN, state), bridge });
      const event = new Event("beforeunload", { cancelable: true });
      Object.defineProperty(event, "returnValue", { writable: true });
      return [!window.dispatchEvent(event), ...styles.map(({ value }) => value)];
    },
  };
}

const GUARDED = [true, "none", "none"];
const UNGUARDED = [false, "contain", ""];

test("the guard lasts from the loss of the bridge until one is back", () => {
  const page = openPage();
  assert.deepEqual(page.become("connected", BRIDGE), UNGUARDED);
  for (const state of ["offline", "taking-over", "no-bridge"] as const) {
    assert.deepEqual(page.become(state), GUARDED, state);
  }
  assert.deepEqual(page.become("offline", BRIDGE), UNGUARDED);
  assert.deepEqual(page.become("no-bridge"), GUARDED);
});

test("a page that has left, or was sent out, is not guarded", () => {
  const page = openPage();
  page.become("offline");
  page.leave();
  assert.deepEqual(page.become("offline"), UNGUARDED);
});

test("a body that may be a scroller is left alone", () => {
  assert.deepEqual(openPage("auto").become("offline"), [true, "none", ""]);
});
