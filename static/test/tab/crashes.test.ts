/** What a tab remembers of its crashes, and when it goes without a replica. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { CrashTracker, CRASHES_KEPT_MS } from "../../src/tab/crashes";
import { safeStorage, type Store } from "../../src/client/storage";
import { Memory } from "../support/page";

/** A tab in a browser; `load` is a page load in it. */
class Tab {
  session: Memory = new Memory();
  readonly living = new Set<string>();
  time = 1_800_000_000_000;
  ios = false;
  private loads = 0;

  constructor(readonly local: Store) {}

  load(): CrashTracker {
    this.loads += 1;
    return new CrashTracker(
      {
        session: this.session,
        local: this.local,
        ios: this.ios,
        now: () => this.time,
        isAlive: (id) => Promise.resolve(this.living.has(id)),
      },
      `page${this.loads}`,
    );
  }

  /** Load a visible page and crash it. Returns whether it ran a replica. */
  async crash(): Promise<boolean> {
    const page = this.load();
    const may = await page.mayRunReplica();
    page.setVisible(true);
    page.setRunning(may);
    return may;
  }
}

test("one crash is forgiven, two are not, an hour later all is forgotten", async () => {
  const tab = new Tab(new Memory());
  assert.equal(await tab.crash(), true);
  assert.equal(await tab.crash(), true);
  assert.equal(await tab.crash(), false);
  assert.equal(await tab.load().mayRunReplica(), false, "reloading does not help");
  tab.time += CRASHES_KEPT_MS;
  assert.equal(await tab.load().mayRunReplica(), true);
});

test("a page without a replica sets no crash marker", async () => {
  const tab = new Tab(new Memory());
  for (let count = 0; count < 3; count += 1) await tab.crash();
  assert.equal(tab.session.held.size, 0);
});

test("the crash marker is set only while a replica runs", async () => {
  const tab = new Tab(new Memory());
  for (let count = 0; count < 5; count += 1) {
    const page = tab.load();
    page.setVisible(true); // the page before may have left a mark, which is not judged yet
    assert.equal(await page.mayRunReplica(), true);
    assert.equal(tab.session.held.size, 0);
    page.setRunning(true);
    assert.equal(tab.session.held.size, 1);
    page.setRunning(false);
  }
});

test("leaving properly, or ending while hidden, is not a crash", async () => {
  const tab = new Tab(new Memory());
  for (let count = 0; count < 5; count += 1) {
    const page = tab.load();
    assert.equal(await page.mayRunReplica(), true);
    page.setRunning(true);
    page.setVisible(true);
    page.setVisible(false);
  }
});

test("crashes count for the device's other tabs too", async () => {
  const tab = new Tab(new Memory());
  await tab.crash();
  await tab.crash();
  await tab.load().mayRunReplica();
  const other = new Tab(tab.local);
  assert.equal(await other.load().mayRunReplica(), false);
});

test("a marker copied to a duplicated tab is not a crash", async () => {
  const tab = new Tab(new Memory());
  for (let count = 0; count < 5; count += 1) {
    const page = tab.load();
    assert.equal(await page.mayRunReplica(), true);
    page.setVisible(true);
    page.setRunning(true);
    tab.living.add(`page${count + 1}`);
  }
});

test("a replica that cannot be kept running is not tried again by the next page", async () => {
  const tab = new Tab(new Memory());
  const page = tab.load();
  assert.equal(await page.mayRunReplica(), true);
  page.barDevice();
  assert.equal(await tab.load().mayRunReplica(), false);
});

test("with missing or corrupt storage, every page tries", async () => {
  const without = new Tab(safeStorage(() => assert.fail("It is switched off.")));
  for (let count = 0; count < 3; count += 1) assert.equal(await without.crash(), true);
  const nonsense = new Memory();
  nonsense.setItem("ftweb.crashes", "x -1 9e99 NaN");
  assert.equal(await new Tab(nonsense).load().mayRunReplica(), true);
});

test("a clock that was set back does not bar for ever", async () => {
  const tab = new Tab(new Memory());
  await tab.crash();
  await tab.crash();
  assert.equal(await tab.load().mayRunReplica(), false);
  tab.time -= 10 * CRASHES_KEPT_MS;
  assert.equal(await tab.load().mayRunReplica(), true);
});

test("on iOS one crash is enough: a second would leave an error page", async () => {
  const tab = new Tab(new Memory());
  tab.ios = true;
  assert.equal(await tab.crash(), true);
  assert.equal(await tab.crash(), false);
});
