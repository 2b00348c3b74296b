/** Tabs that call one another, with a fake page and network. */

import { StatusTracker } from "../../src/client/status";
import { nothing } from "../../src/clock";
import { Seeker } from "../../src/failover/seeker";
import type { OwnSignal } from "../../src/peers/go-between";
import type { Letter } from "../../src/peers/peer";
import { Peers, type OwnState, type RtcAbility } from "../../src/peers/peers";
import { RelayChannels } from "../../src/peers/relay-channels";
import { isWay } from "../../src/peers/ways";
import type { Source, Welcome } from "../../src/protocol/frames";
import type { Channel, ToRtc } from "../../src/protocol/workers";
import type { StandbyDependencies } from "../../src/tab/dependencies";
import { ManualClock } from "./clock";

/** One end of a channel, as a port. Messages take a millisecond. */
class End {
  onmessage: ((event: { data: unknown }) => void) | null = null;
  other: End | undefined;
  closed = false;
  /** A prepared offer has none. */
  socket: "none" | "open" | "lost" = "open";

  constructor(
    private readonly clock: ManualClock,
    private readonly tab: Tab,
  ) {}

  postMessage(data: unknown): void {
    const { other } = this;
    this.tab.messages += 1;
    this.clock.after(1, () => {
      if (other === undefined || other.closed || this.tab.dead || other.tab.dead) return;
      if (this.socket === "lost" || other.socket === "lost") return;
      const deliver = (): void => other.onmessage?.({ data });
      const stalled = this.tab.stalled ?? other.tab.stalled;
      if (stalled === undefined) deliver();
      else stalled.push(deliver);
    });
  }

  close(): void {
    this.closed = true;
  }
}

function candidate(address: string): string {
  return `a=candidate:7 1 udp 99 ${address} 5000 typ host\r\n`;
}

export class Tab {
  readonly peers: Peers;
  readonly relayChannels: RelayChannels;
  readonly seeker: Seeker;
  readonly status: StatusTracker;
  readonly source: Source;
  readonly lost: string[] = [];
  readonly got: string[] = [];
  readonly heard: [Letter, string][] = [];
  readonly ends = new Map<string, End>();
  /** What its page was told to do. */
  readonly orders: ToRtc[] = [];
  /** Its seeker runs only once it has woken. */
  readonly socket = { running: false, connected: false, unansweredFor: 0 };
  /** Where the relay sees it. */
  address: string;
  /** Its browser has been killed. */
  dead = false;
  /** Its peer connections never open. */
  deaf = false;
  /** What waits in its channels while they stall. */
  stalled: (() => void)[] | undefined;
  /** How long it takes to send a probe, and then to hear the reply. */
  probeMs = 1;
  woken = 0;
  /** How often its node was told that somebody needs a host. */
  sought = 0;
  /** Sent over its channels. */
  messages = 0;

  /** A tab whose name begins with "remote" is a presenter's. */
  constructor(
    private readonly room: Room,
    readonly name: string,
    ability: RtcAbility,
  ) {
    const { clock } = room;
    this.source = { client_id: name, device_id: `d-${name}`, presenter: name.startsWith("remote") };
    this.address = `192.0.2.${room.tabs.length + 1}`;
    const peers = (this.peers = this.createPeers(ability));
    const relayChannels = (this.relayChannels = new RelayChannels(peers, clock, {
      toNode: nothing,
      servesGuests: () => true,
      guestsChanged: nothing,
    }));
    const status = (this.status = new StatusTracker(clock, nothing));
    status.update({ welcome: this.source as Welcome, via: "http://192.0.2.200" });
    const node = {
      get member() {
        return peers.isMember;
      },
      postIfUp: () => (this.sought += 1),
    };
    const socket = this.socket as StandbyDependencies["socket"];
    this.seeker = new Seeker({ clock, socket, status }, { peers, relayChannels, node });
    this.update({ presenter: this.source.presenter });
  }

  update(news: Partial<OwnState>): void {
    this.peers.update({
      nodeId: `node-${this.name}`,
      epoch: 1,
      successors: this.room.successors,
      connected: true,
      ...news,
    });
  }

  /** Come back from a sleep, and find no relay. */
  wake(): void {
    this.dead = false;
    this.socket.running = true;
    this.seeker.woke();
  }

  loseSockets(): void {
    for (const end of this.ends.values()) if (end.socket === "open") end.socket = "lost";
  }

  get open(): string[] {
    return this.peers.open.map(({ source }) => source.client_id).sort();
  }

  get listeners(): string[] {
    return this.peers.sleeper.listeners.map(({ client_id }) => client_id);
  }

  get calls(): number {
    return this.count("offer");
  }

  /** How many connections its page holds for ways back that are not in use, in both roles. */
  get ways(): number {
    const unused = [...this.ends].filter(([, end]) => !end.closed && end.other === undefined);
    return unused.filter(([link]) => isWay(link)).length;
  }

  count(kind: ToRtc["order"]): number {
    return this.orders.filter(({ order }) => order === kind).length;
  }

  private createPeers(ability: RtcAbility): Peers {
    return new Peers(this.room.clock, ability, {
      toPage: (order) => this.execute(order),
      signal: (frame) => this.room.clock.after(1, () => this.passSignal(frame)),
      sign: (words) => `${this.name} ${words}`,
      admits: ({ client_id }, _, words, proof) => proof === `${client_id} ${words}`,
      forNode: (text) => this.got.push(text),
      nodeLost: (node) => this.lost.push(node),
      woken: () => (this.woken += 1),
      channelsChanged: () => this.socket.running && this.seeker.review(),
      waysChanged: nothing,
      returned: (peer) => this.seeker.returned(peer),
      relayMessage: (peer, letter, text) => {
        if (letter === "h") return this.seeker.hear(peer, text);
        this.heard.push([letter, text]);
        this.relayChannels.receive(peer, letter, text);
      },
    });
  }

  /** The relay. */
  private passSignal(frame: OwnSignal): void {
    const { name, source } = this;
    const to = this.room.tabs.find((tab) => tab.name === frame.to.replace(/^node-/, ""));
    if (this.dead) return;
    if (to?.dead === false) {
      const sdp = `${frame.sdp ?? ""}${candidate(this.address)}`;
      to.peers.handleSignal({ ...frame, sdp, source, node_id: `node-${name}` });
    } else if (frame.kind === "offer") {
      const refusal = { to: name, kind: "refuse", sdp: "", source: null, node_id: null } as const;
      this.peers.handleSignal({ ...frame, ...refusal });
    }
  }

  /** The page. A connection is made as soon as one side has the other's candidates. */
  private execute(order: ToRtc): void {
    const { link } = order;
    const { clock } = this.room;
    this.orders.push(order);
    if (order.order === "hangup") this.ends.get(link)?.close();
    else if (order.order === "probe") {
      clock.after(this.probeMs, () => this.sendProbe(link, order.sdp));
    } else {
      if (order.order !== "accept" && order.order !== "knock") {
        const end = new End(clock, this);
        if (order.order === "prepare") end.socket = "none";
        this.ends.set(link, end);
        this.peers.handleRtcReport({ kind: "channel", link, channel: end as unknown as Channel });
        const sdp = `o=${link}\r\n${candidate(`${this.name}.local`)}`;
        this.peers.handleRtcReport({ kind: "described", link, sdp });
      }
      const [end, far] = [this.ends.get(link), this.findFarEnd(link)];
      if (!end || !far || !("sdp" in order) || !order.sdp.includes("a=candidate:")) return;
      [end.other, far.other, end.socket] = [far, end, "open"];
    }
  }

  private sendProbe(link: string, sdp: string): void {
    this.peers.handleRtcReport({ kind: "described", link, sdp: "" });
    if (this.findFarEnd(/^o=(\S+)/.exec(sdp)?.[1] ?? "") === undefined) return;
    this.room.clock.after(this.probeMs, () =>
      this.peers.handleRtcReport({ kind: "reached", link }),
    );
  }

  private findFarEnd(link: string): End | undefined {
    const other = this.room.tabs.find((tab) => tab !== this && tab.ends.has(link));
    if ([this, other].some((tab) => tab?.deaf === true || tab?.dead === true)) return undefined;
    const far = other?.ends.get(link);
    return far?.socket === "open" && !far.closed ? far : undefined;
  }
}

export class Room {
  readonly clock = new ManualClock();
  readonly tabs: Tab[] = [];

  constructor(readonly successors: string[]) {}

  /** Start any new tabs, and let time pass. */
  pass(milliseconds: number): void {
    for (const tab of this.tabs) tab.peers.start();
    this.clock.pass(milliseconds);
  }

  add(name: string, ability: RtcAbility = "calls and listens"): Tab {
    const tab = new Tab(this, name, ability);
    this.tabs.push(tab);
    return tab;
  }
}

export function raft(sender: string, to: string, epoch = 1): string {
  return JSON.stringify({ type: "raft", epoch, sender, to, kind: "x", body: {} });
}
