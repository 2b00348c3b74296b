/**
 * Connects this page to another tab's relay, and guests to ours, over data channels.
 *
 * - A tab that hosts lets others use its node's relay (ftweb/tab/relay.py): `o` opens, `u` and
 *   `d` carry the frames, `x` ends it. Its own page joins the same way, with no channel between.
 *   A socket is open once `o` has been answered, by an empty `d`: until then the tab may be gone.
 * - Pages connect to the host with the highest known (epoch, term).
 * - A tab sees neither a guest's token nor its proof. The relay that passed on the signals has
 *   vouched for the page.
 * - A tab cannot check proofs of requests. So it ignores guests while a bridge serves, since the
 *   bridge would blame it for forged requests in the log.
 */

import type { Clock } from "../clock";
import type { Source } from "../protocol/frames";
import type { NetToNode } from "../protocol/workers";
import type { HostTerm, Letter, Peer } from "./peer";
import { isLaterTerm, type Peers } from "./peers";
import { TAB, type Socket, type Target } from "../client/targets";

const OWN = "own";
export const OWN_TAB = `${TAB}${OWN}`;
const GOING_AWAY = 1001;

export interface RelayChannelsEvents {
  toNode(message: NetToNode): void;
  /** A bridge is there, and passes requests to the host. */
  bridgeServes(): boolean;
}

export class RelayChannels {
  /** This page's sockets, by link id; `own` leads to the node in this tab. */
  private readonly sockets = new Map<string, Socket>();
  /** The link ids of our guests. */
  private readonly guests = new Set<string>();
  /** Our identity, from the welcome. */
  identity: Source | undefined;
  ownHostTerm: HostTerm = null;

  constructor(
    private readonly peers: Peers,
    private readonly clock: Clock,
    private readonly events: RelayChannelsEvents,
  ) {}

  /** The highest (epoch, term) in which a tab hosts, as far as we know. */
  get latestHostTerm(): HostTerm {
    const theirs = this.peers.hostingPeer?.hosts ?? null;
    return this.ownHostTerm !== null && isLaterTerm(this.ownHostTerm, theirs)
      ? this.ownHostTerm
      : theirs;
  }

  /** Where to join: the tab that hosts in the highest (epoch, term), which may be this one. */
  get target(): Target | undefined {
    const { hostingPeer: host } = this.peers;
    if (this.ownHostTerm !== null && this.latestHostTerm === this.ownHostTerm) {
      return this.identity === undefined
        ? undefined
        : { name: OWN_TAB, open: () => this.openOwn() };
    }
    return host && { name: `${TAB}${host.source.client_id}`, open: () => this.openToPeer(host) };
  }

  /** Our relay has at least one client. */
  get hasClients(): boolean {
    return this.guests.size > 0 || this.sockets.has(OWN);
  }

  /** A message that came over a channel. */
  receive(peer: Peer, letter: Letter, text: string): void {
    const { link } = peer;
    switch (letter) {
      case "o":
        if (this.ownHostTerm === null || this.events.bridgeServes()) {
          peer.send("x", String(GOING_AWAY));
          break;
        }
        this.guests.add(link);
        this.events.toNode(wireOpen(link, peer.source));
        peer.send("d", "");
        break;
      case "u":
        if (this.guests.has(link) && !this.events.bridgeServes()) {
          this.events.toNode({ kind: "wire_in", link, text });
        }
        break;
      case "d":
        if (text === "") this.sockets.get(link)?.onopen?.(undefined as never);
        else this.sockets.get(link)?.onmessage?.({ data: text } as never);
        break;
      case "x":
        if (this.guests.delete(link)) {
          this.events.toNode({ kind: "wire_closed", link, lost: false });
        } else this.closeSocket(link, Number(text));
        break;
      case "n":
      case "w":
        break;
    }
  }

  /** Deliver a frame from our relay to these clients. */
  sendToGuests(links: readonly string[], text: string): void {
    for (const link of links) {
      if (link === OWN) this.sockets.get(OWN)?.onmessage?.({ data: text } as never);
      else this.peers.onLink(link)?.send("d", text);
    }
  }

  /** Our relay has disconnected a client. */
  closeGuest(link: string, code: number): void {
    if (link === OWN) this.closeSocket(OWN, code);
    else if (this.guests.delete(link)) this.peers.onLink(link)?.send("x", String(code));
  }

  /** Channels have opened or ended. */
  dropClosedChannels(): void {
    for (const link of this.guests) {
      if (this.peers.onLink(link) !== undefined) continue;
      this.guests.delete(link);
      this.events.toNode({ kind: "wire_closed", link, lost: true });
    }
    for (const link of this.sockets.keys()) {
      if (link !== OWN && this.peers.onLink(link) === undefined) this.closeSocket(link, 1006);
    }
  }

  /** The node here has ended, and its relay with it. */
  nodeEnded(): void {
    for (const link of this.guests) this.peers.onLink(link)?.send("x", String(GOING_AWAY));
    this.guests.clear();
    this.closeSocket(OWN, GOING_AWAY);
  }

  private openToPeer(peer: Peer): Socket {
    const { link } = peer;
    peer.relaysForUs = true;
    const socket = this.addSocket(link, {
      send: (text) => peer.send("u", text),
      close: () => peer.send("x", "1000"),
      backlog: () => peer.backlog,
    });
    peer.send("o", "");
    return socket;
  }

  private openOwn(): Socket {
    const { identity } = this;
    if (identity === undefined) throw new Error("Nobody has told yet who this tab is.");
    const socket = this.addSocket(OWN, {
      send: (text) => this.events.toNode({ kind: "wire_in", link: OWN, text }),
      close: () => this.events.toNode({ kind: "wire_closed", link: OWN, lost: false }),
      backlog: () => 0,
    });
    this.events.toNode(wireOpen(OWN, identity));
    this.clock.after(0, () => socket.onopen?.(undefined as never));
    return socket;
  }

  private addSocket(link: string, transport: Transport): Socket {
    this.closeSocket(link, 1000);
    const socket: Socket = {
      onopen: null,
      onmessage: null,
      onclose: null,
      get bufferedAmount() {
        return transport.backlog();
      },
      send: (text) => transport.send(text),
      close: () => {
        if (this.sockets.get(link) === socket) this.sockets.delete(link);
        transport.close();
      },
    };
    this.sockets.set(link, socket);
    return socket;
  }

  private closeSocket(link: string, code: number): void {
    const socket = this.sockets.get(link);
    this.sockets.delete(link);
    socket?.onclose?.({ code } as never);
  }
}

function wireOpen(link: string, source: Source): NetToNode {
  return {
    kind: "wire_open",
    link,
    clientId: source.client_id,
    deviceId: source.device_id,
    presenter: source.presenter,
  };
}

interface Transport {
  send(text: string): void;
  close(): void;
  backlog(): number;
}
