/** The failover's decisions, carried out on a page's sockets. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { ReconnectingSocket } from "../../src/client/reconnecting-socket";
import { StatusTracker } from "../../src/client/status";
import { BridgeTargets, TAB } from "../../src/client/targets";
import { nothing } from "../../src/clock";
import { Failover, type FailoverParts } from "../../src/failover/driver";
import { OWN_TAB, type RelayChannels } from "../../src/peers/relay-channels";
import type { Browser, StandbyDependencies } from "../../src/tab/dependencies";
import { DIAL_MS, PROBE_MS, SPREAD_MS, TICK_MS } from "../../src/timing";
import { STATUS } from "../support/bridge";
import { ManualClock } from "../support/clock";
import { FakeSocket } from "../support/socket";

const HOME = "http://192.0.2.1:8765";
const [OLD, NEW] = [`${TAB}old`, `${TAB}new`];

/** A page that has lost its bridge, and has joined a tab. */
class Page {
  readonly clock = new ManualClock();
  readonly status = new StatusTracker(this.clock, nothing);
  /** The types of the frames that have reached the runtime. */
  readonly handled: string[] = [];
  bridgeIsBack = false;
  readonly rest = { silentFor: 0 };
  readonly failover: Failover;
  private readonly opened = new Map<string, FakeSocket>();
  private readonly relayChannels = { host: undefined as RelayChannels["host"], hasClients: false };

  constructor(tab: string) {
    const { clock, status, relayChannels } = this;
    const bridges = new BridgeTargets(HOME, () => this.open(HOME), clock);
    const socket = new ReconnectingSocket(bridges, clock, {
      hello: () => ({ type: "hello", version: 1 }),
      welcomed: (_, target) => {
        status.update({ connected: true, via: target.name });
        this.failover.review();
      },
      lost: () => {
        status.update({ connected: false });
        this.failover.disconnected();
      },
      received: (frame) => this.failover.receive(frame),
      forNode: nothing,
      refused: nothing,
    });
    const deps: Partial<StandbyDependencies> = {
      clock,
      bridges,
      socket,
      status,
      answered: new Map(),
      followHost: nothing,
      handleFrame: ({ type }) => this.handled.push(type),
      runtime: HOME,
    };
    const fetch: Browser["fetch"] = (_, done) => done(this.bridgeIsBack ? 404 : 0, "");
    const node = { epoch: 1, hasQuorum: true, announceAgain: nothing, deliverFrame: nothing };
    const parts = {
      node,
      relayChannels,
      peers: {
        update: nothing,
        isMember: true,
        open: [],
        sleeper: { listeners: [], endProbes: nothing },
      },
      rest: this.rest,
      browser: { fetch },
      kept: { setBridged: nothing },
    };
    this.failover = new Failover(deps as StandbyDependencies, parts as unknown as FailoverParts);
    socket.start();
    this.hearsOfHost(tab);
    clock.pass(SPREAD_MS);
    this.join(tab).say(STATUS);
  }

  hearsOfHost(name: string): void {
    const term = (this.relayChannels.host?.term ?? 0) + 1;
    const host = {
      name,
      own: name === OWN_TAB,
      epoch: 1,
      term,
      branch: { since: 0, forks: [] },
      doubted: false,
    };
    this.relayChannels.host = { ...host, open: () => this.open(name) };
    this.failover.review();
  }

  /** The latest one, which must not have been given up. */
  socketTo(name: string): FakeSocket {
    const socket = this.opened.get(name);
    assert.ok(socket !== undefined && !socket.closed, `no socket to ${name}`);
    return socket;
  }

  join(name: string): FakeSocket {
    this.socketTo(name).welcome();
    assert.equal(this.status.facts.via, name);
    return this.socketTo(name);
  }

  private open(name: string): FakeSocket {
    const socket = new FakeSocket();
    this.opened.set(name, socket);
    return socket;
  }
}

test("a guest gets to a new host that has refused it once, while the old one still sends", () => {
  const page = new Page(OLD);
  page.hearsOfHost(NEW);
  page.socketTo(NEW).onclose?.();
  page.clock.pass(TICK_MS);
  page.socketTo(OLD).say(STATUS);
  page.join(NEW);
});

test("a guest that leaves for a better host tells the lesser ones", (context) => {
  const page = new Page(OLD);
  const { mock } = context.mock.method(page.failover.seeker, "tellLesserHosts");
  page.clock.pass(TICK_MS);
  assert.equal(mock.callCount(), 0);
  page.hearsOfHost(NEW);
  assert.equal(mock.callCount(), 1);
});

test("a guest whose new host does not answer takes a bridge", () => {
  const page = new Page(OLD);
  page.hearsOfHost(NEW);
  page.socketTo(OLD).say({ ...STATUS, host: null });
  page.clock.pass(TICK_MS);
  page.join(HOME);
});

test("an idle page searches for its bridge only once a ping goes unanswered", (context) => {
  const page = new Page(OLD);
  page.hearsOfHost(NEW);
  page.socketTo(OLD).say({ ...STATUS, host: null });
  page.clock.pass(TICK_MS);
  page.join(HOME).say(STATUS);
  const search = context.mock.method(page.failover.finder, "search", nothing);
  page.rest.silentFor = TICK_MS;
  for (let ticks = 0; ticks < 20; ticks++) {
    page.failover.review();
    page.clock.pass(TICK_MS / 5);
    page.socketTo(HOME).say(STATUS);
  }
  assert.equal(search.mock.callCount(), 0);
  page.clock.pass(8 * TICK_MS);
  assert.ok(search.mock.callCount() > 0);
});

test("a bridge that answers a knock gets a fresh socket, but only one", () => {
  const page = new Page(OWN_TAB);
  const hostFor = (milliseconds: number): void => {
    for (let left = milliseconds; left > 0; left -= TICK_MS) {
      page.clock.pass(TICK_MS);
      page.socketTo(OWN_TAB).say(STATUS);
    }
  };
  hostFor(DIAL_MS + TICK_MS);
  const stale = page.socketTo(HOME);
  page.bridgeIsBack = true;
  hostFor(TICK_MS);
  const fresh = page.socketTo(HOME);
  hostFor(2 * TICK_MS);
  assert.deepEqual([stale.closed, fresh.closed], [true, false]);
});

test("a page that is elected while it dials the returned bridge soon dials it again", () => {
  const page = new Page(OLD);
  page.bridgeIsBack = true;
  page.socketTo(OLD).onclose?.();
  page.clock.pass(TICK_MS + SPREAD_MS);
  const overtaken = page.socketTo(HOME);
  page.hearsOfHost(OWN_TAB);
  page.clock.pass(SPREAD_MS);
  page.join(OWN_TAB).say(STATUS);
  assert.ok(overtaken.closed);
  page.clock.pass(PROBE_MS + TICK_MS);
  page.join(HOME);
});

test("what a bridge says of another epoch counts only if that epoch survives", () => {
  for (const survives of [true, false]) {
    const page = new Page(OWN_TAB);
    page.clock.pass(DIAL_MS);
    const bridge = page.join(HOME);
    page.handled.length = 0;
    bridge.say({ type: "state", epoch: 2, index: 9, value: {} });
    bridge.say({ type: "session", session: 8 });
    bridge.say({ type: "invite" });
    assert.deepEqual([page.handled.splice(0), page.status.facts.merging], [["invite"], true]);
    bridge.say(survives ? { ...STATUS, epoch: 2, overruled: [1] } : STATUS);
    assert.deepEqual(page.handled, survives ? ["state", "session", "status"] : ["status"]);
    assert.equal(page.status.facts.merging, false);
  }
});
