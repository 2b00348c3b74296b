/** A page without a bridge follows the tab that hosts, and the host looks for a bridge. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { ReconnectingSocket } from "../../src/client/reconnecting-socket";
import { BridgeTargets, TAB, type Target } from "../../src/client/targets";
import { Failover, type FailoverDependencies } from "../../src/peers/failover";
import { OWN_TAB } from "../../src/peers/relay-channels";
import { SPREAD_MS } from "../../src/timing";
import { STATUS } from "../support/bridge";
import { ManualClock } from "../support/clock";
import { FakeSocket } from "../support/socket";

const HOME = "http://192.0.2.1:8765";
const [OLD, NEW] = [`${TAB}old`, `${TAB}new`];

/** A page that has lost its bridge, and is a guest of the tab OLD. */
class Guest {
  readonly clock = new ManualClock();
  readonly facts: { via?: string } = {};
  readonly failover: Failover;
  private readonly opened = new Map<string, FakeSocket>();
  private readonly channels: { target?: Target; latestHostTerm?: [number, number] } = {};

  constructor() {
    const bridges = new BridgeTargets(HOME, () => this.open(HOME), this.clock);
    const socket = new ReconnectingSocket(bridges, this.clock, {
      hello: () => ({ type: "hello", version: 1 }),
      welcomed: (_, target) => {
        this.failover.connectedTo(target);
        this.facts.via = target.name;
      },
      lost: () => this.failover.disconnected(),
      received: () => undefined,
      forNode: () => undefined,
      refused: () => undefined,
    });
    this.failover = new Failover({
      clock: this.clock,
      bridges,
      socket,
      relayChannels: this.channels,
      epochHold: { endConflict: () => undefined },
      status: { facts: this.facts },
    } as unknown as FailoverDependencies);
    socket.start();
    this.hearsOfHost(OLD);
    this.clock.pass(SPREAD_MS);
    this.socketTo(OLD).welcome();
    assert.equal(this.facts.via, OLD);
  }

  hearsOfHost(name: string): void {
    this.channels.target = { name, open: () => this.open(name) };
    this.channels.latestHostTerm = [1, (this.channels.latestHostTerm?.[1] ?? 0) + 1];
    this.failover.followHostingTab();
  }

  /** The latest one, which must not have been given up. */
  socketTo(name: string): FakeSocket {
    const socket = this.opened.get(name);
    assert.ok(socket !== undefined && !socket.closed, `no socket to ${name}`);
    return socket;
  }

  private open(name: string): FakeSocket {
    const socket = new FakeSocket();
    this.opened.set(name, socket);
    return socket;
  }
}

test("a guest moves to a new host while the old one still sends frames", () => {
  const page = new Guest();
  page.hearsOfHost(NEW);
  page.socketTo(OLD).say(STATUS);
  page.socketTo(NEW).welcome();
  assert.equal(page.facts.via, NEW);
});

test("a guest that is elected moves to its own relay, and finds a bridge from there", () => {
  const page = new Guest();
  page.hearsOfHost(OWN_TAB);
  page.socketTo(OLD).say(STATUS);
  page.socketTo(OWN_TAB).welcome();
  page.failover.lookForBetterRelay();
  page.socketTo(HOME).welcome();
  assert.equal(page.facts.via, HOME);
});

test("a guest that the new host has refused tries again", () => {
  const page = new Guest();
  page.hearsOfHost(NEW);
  page.socketTo(NEW).onclose?.();
  page.clock.pass(SPREAD_MS);
  page.socketTo(HOME).onclose?.();
  page.failover.lookForBetterRelay();
  page.socketTo(NEW).welcome();
  assert.equal(page.facts.via, NEW);
});

test("a guest whose new host does not answer takes a bridge", () => {
  const page = new Guest();
  page.hearsOfHost(NEW);
  page.clock.pass(SPREAD_MS);
  page.socketTo(HOME).welcome();
  assert.equal(page.facts.via, HOME);
});

test("a guest of the host leaves the search for a bridge to it", () => {
  const page = new Guest();
  page.failover.followHostingTab();
  page.failover.lookForBetterRelay();
  page.clock.pass(SPREAD_MS);
  assert.throws(() => page.socketTo(HOME), /no socket/);
  page.socketTo(OLD);
});

test("a host that hears of a later one opens a new socket to the bridge, as its guests do", () => {
  const page = new Guest();
  page.hearsOfHost(OWN_TAB);
  page.socketTo(OWN_TAB).welcome();
  page.failover.lookForBetterRelay();
  const unanswered = page.socketTo(HOME);
  page.hearsOfHost(NEW);
  page.socketTo(NEW).onclose?.();
  page.clock.pass(SPREAD_MS);
  assert.ok(unanswered.closed);
  page.socketTo(HOME).welcome();
  assert.equal(page.facts.via, HOME);
});
