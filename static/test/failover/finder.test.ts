/** Looking for a bridge, among servers and pages that lie. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { ed25519 } from "@noble/curves/ed25519.js";
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";

import { isOutOfBounds, originOf, ToldAddresses } from "../../src/failover/addresses";
import { Finder } from "../../src/failover/finder";
import type { Peer } from "../../src/peers/peer";
import type { StandbyDependencies } from "../../src/tab/dependencies";
import { ALIAS_MS, GROUP_WORKS_MS, TICK_MS, TOLD_AT_ONCE } from "../../src/timing";
import { FakeBrowser } from "../support/browser";
import { ManualClock } from "../support/clock";

const [HOME, REAL, FALSE] = ["http://192.0.2.1:8765", "http://192.0.2.9:80", "http://192.0.2.66:1"];
const NAME = "http://vote.local:8765";
const SECRET = new Uint8Array(32).fill(1);

function proof(nonce: string, origin = REAL, secret = SECRET, collects = ""): object {
  const words = utf8ToBytes(["ftweb bridge", nonce, origin, collects].join("\0"));
  return { origin, collects, signature: bytesToHex(ed25519.sign(words, secret)) };
}

class Page {
  readonly clock = new ManualClock();
  readonly browser = new FakeBrowser();
  readonly socket = { unansweredFor: 0 };
  readonly found: string[] = [];
  readonly passedOn: string[] = [];
  readonly results: (string | undefined)[] = [];
  readonly peer = {
    source: { device_id: "other" },
    send: (_: string, text: string) => this.passedOn.push(text),
  } as unknown as Peer;
  readonly finder: Finder;

  constructor(participants = 5, isMember = true) {
    const key = bytesToHex(ed25519.getPublicKey(SECRET));
    const welcome = {
      sealing_key: key,
      voucher: "sealed",
      names: [NAME, "http://alias-0", "http://alias-1"],
    };
    const deps = {
      clock: this.clock,
      runtime: HOME,
      socket: this.socket,
      status: { facts: { via: HOME, welcome, status: { participants } } },
      credentials: () => ({ proof: "signed" }),
      toPage: ({ error }: { error?: { code: string } }) => this.results.push(error?.code),
    };
    this.finder = new Finder(
      deps as unknown as StandbyDependencies,
      {
        browser: this.browser,
        peers: { open: [this.peer], tellMembers: () => undefined, isMember },
        node: { copy: (done) => done("replica") },
      },
      (origin) => this.found.push(origin),
    );
  }

  answer(status: number, make: (nonce: string) => unknown = () => ""): void {
    const { url = "", answer } = this.browser.requests.slice(-1)[0] ?? {};
    answer?.(status, JSON.stringify(make(url.slice(-32))));
  }

  get asked(): string[] {
    return this.browser.requests.map(({ url }) => url.replace(/\?key=\w{16}&nonce=\w{32}$/, ""));
  }
}

test("a false bridge gets nothing, and is not passed on", () => {
  for (const make of [
    (nonce: string) => proof(nonce, FALSE, new Uint8Array(32)),
    (nonce: string) => ({ ...proof(nonce), origin: FALSE }),
    () => proof("0".repeat(32), FALSE),
    () => ({ origin: FALSE, signature: "?" }),
    () => null,
  ]) {
    const page = new Page();
    page.finder.find(1, FALSE);
    page.answer(200, make);
    page.finder.hear(page.peer, "", false);
    assert.deepEqual(page.asked, [`${FALSE}/ftweb/proof`]);
    assert.deepEqual([page.found, page.passedOn, page.results], [[], [], ["wrong_bridge"]]);
  }
});

test("a relayed proof leads to the real bridge", () => {
  const page = new Page();
  page.finder.hear(page.peer, FALSE, false);
  page.answer(200, proof);
  page.answer(204);
  assert.deepEqual(page.asked, [`${FALSE}/ftweb/proof`, `${REAL}/ftweb/voucher?voucher=sealed`]);
  assert.deepEqual([page.found, page.passedOn], [[REAL], [REAL]]);
});

test("a rescuer gets the replica once, and no socket before it is ready", () => {
  const page = new Page();
  for (const status of [429, 202, 202]) {
    page.finder.find(1, REAL);
    page.answer(200, (nonce) => proof(nonce, REAL, SECRET, "nonce"));
    page.answer(status);
  }
  const bodies = page.browser.requests.flatMap(({ body }) => body ?? []);
  assert.deepEqual([bodies, page.found], [["replica", "replica", ""], []]);
});

test("a typed address is tried again, and names less often in a large class", () => {
  const page = new Page(100);
  page.finder.find(1, REAL);
  page.answer(0);
  for (let second = 0; second < 8; second++) {
    page.clock.pass(TICK_MS);
    page.finder.search();
  }
  const times = [REAL, NAME].map((one) => page.asked.filter((url) => url.startsWith(one)).length);
  assert.deepEqual([page.results, times], [["server_not_found"], [9, 2]]);
});

test("a page from a public address blames the browser if a private one is silent", () => {
  const page = new Page();
  page.finder.find(1, "192.168.1.7:8765");
  page.answer(0);
  page.finder.find(2, "192.168.1.7:8765");
  page.answer(200, (nonce) => proof(nonce, "http://192.168.1.7:8765")); // other browsers allow it
  assert.deepEqual(page.results, ["address_blocked", undefined]);

  const inside = ["10.0.0.1", "172.31.0.1", "100.64.0.1", "169.254.0.1", "127.0.0.1", "[fd00::1]"];
  const others = ["172.32.0.1", "100.128.0.1", "110.0.0.1", "[2a00::1]", "10.example.org"];
  const blocked = (home: string): string[] =>
    [...inside, ...others].filter((host) => isOutOfBounds(home, `http://${host}:8765`));
  for (const home of [HOME, "http://[2a00::2]"]) assert.deepEqual(blocked(home), inside);
  for (const home of ["http://10.0.0.2", NAME, "https://192.0.2.1"]) {
    assert.deepEqual(blocked(home), []);
  }
});

test("a page that members would tell waits for their election, and then looks too", () => {
  const page = new Page(30, false);
  const look = (milliseconds: number): number[] => {
    for (let passed = 0; passed < milliseconds; passed += TICK_MS) {
      page.finder.knock();
      page.finder.search();
      page.clock.pass(TICK_MS);
    }
    return [HOME, NAME].map((one) => page.asked.filter((url) => url.startsWith(one)).length);
  };
  assert.deepEqual(look(GROUP_WORKS_MS), [0, 0]);
  assert.deepEqual(look(32 * TICK_MS), [32, 16]);
  page.finder.endSearch();
  assert.deepEqual(look(GROUP_WORKS_MS), [32, 16]);
});

test("the wait for an election counts from the ping that the bridge left unanswered", () => {
  const page = new Page(30, false);
  page.socket.unansweredFor = GROUP_WORKS_MS - TICK_MS;
  page.finder.knock();
  assert.deepEqual(page.asked, []);
  page.clock.pass(TICK_MS);
  page.finder.knock();
  assert.deepEqual(page.asked, [`${HOME}/ftweb/proof`]);
});

test("an alias that may have led to a former address is not asked next", () => {
  const page = new Page();
  const aliases = [TICK_MS, TICK_MS, ALIAS_MS, TICK_MS].map((pause, round) => {
    if (round === 3) page.finder.followWelcome();
    page.clock.pass(pause);
    page.finder.search();
    return /alias-(\d)/.exec(page.asked.pop() ?? "")?.[1];
  });
  assert.deepEqual(aliases, ["0", "0", "1", "0"]);
});

test("another page cannot make this one scan, ask for a path, or leave its bridge", () => {
  const page = new Page();
  page.finder.hear(page.peer, REAL, true);
  page.finder.hear(page.peer, `${REAL}/reboot?`, false);
  for (let port = 1; port < 99; port++) page.finder.hear(page.peer, `http://a:${port}`, false);
  assert.deepEqual(page.asked, ["http://a:1/ftweb/proof"]);
});

test("pranksters delay an honest address only by their number", () => {
  const told = new ToldAddresses();
  const taken = [0, TICK_MS].map((now) => {
    for (let one = 0; one < TOLD_AT_ONCE; one++) told.add(`prankster ${one}`, `${one}`, now);
    told.add("honest", REAL, now);
    return told.take(now).concat(told.take(now + 1));
  });
  assert.deepEqual([taken[0]?.length, taken[1]?.[0]], [TOLD_AT_ONCE, REAL]);
});

test("addresses are read as people type them", () => {
  for (const text of [
    " 192.0.2.1 : 8765",
    "HTTP://192.0.2.1:8765/#join=x",
    "١٩٢.٠.٢.١:٨٧٦٥",
    "１９２.０.２.１：８７６５",
    "192.000.002.001:8765",
  ]) {
    assert.equal(originOf(text, "http:"), HOME, text);
  }
  for (const text of [
    "",
    "8765",
    "192.0.2:8765",
    "192.0.2.1.8765",
    "192.0..1",
    "1.2.3.256",
    "a:0",
    "a:65536",
    "a@b",
    "javascript:x",
  ]) {
    assert.equal(originOf(text, "http:"), undefined, text);
  }
});
