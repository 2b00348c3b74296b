/**
 * Connects this page to another tab's relay, and guests to ours, over data channels.
 *
 * - A tab that hosts lets others use its node's relay (ftweb/tab/relay.py): `o` opens, `u` and
 *   `d` carry the frames, `x` ends it. Its own page joins the same way, with no channel between.
 *   A socket is open once `o` has been answered, by an empty `d`: until then the tab may be gone.
 * - Pages connect to the best host that they know (failover/hosts.ts).
 * - A tab sees neither a guest's token nor its proof. The relay that passed on the signals has
 *   vouched for the page.
 * - A tab cannot check proofs of requests. So it ignores guests while a bridge serves, since the
 *   bridge would blame it for forged requests in the log. Live values pass, since nobody would
 *   repeat them. A hello is refused, or its guest would wait for a welcome without any relay.
 */

import { isLive } from "../client/live";
import type { Clock } from "../clock";
import type { Source } from "../protocol/frames";
import type { NetToNode } from "../protocol/workers";
import { bestHost, type Host } from "../failover/hosts";
import type { Beat, Letter, Peer } from "./peer";
import type { Peers } from "./peers";
import { TAB, type Socket, type Target } from "../client/targets";

const OWN = "own";
export const OWN_TAB = `${TAB}${OWN}`;
const GOING_AWAY = 1001;
const HELLO = '{"type":"hello"';

type HostingTab = Host & Target & { readonly own: boolean; readonly peer?: Peer | undefined };

export interface RelayChannelsEvents {
  toNode(message: NetToNode): void;
  servesGuests(): boolean;
  guestsChanged(): void;
}

export class RelayChannels {
  /** This page's sockets, by link id; `own` leads to the node in this tab. */
  private readonly sockets = new Map<string, Socket>();
  /** The link ids of our guests. */
  private readonly guests = new Set<string>();
  /** Our identity, from the welcome. */
  identity: Source | undefined;
  own: Pick<Beat, "hosts" | "branch"> = { hosts: null };

  constructor(
    private readonly peers: Peers,
    private readonly clock: Clock,
    private readonly events: RelayChannelsEvents,
  ) {}

  /** Where to join, which may be this tab. */
  get host(): HostingTab | undefined {
    const tabs: HostingTab[] = [];
    for (const peer of [undefined, ...this.peers.open]) {
      const { hosts, branch } = peer ?? this.own;
      if (hosts === null || branch === undefined) continue;
      tabs.push({
        name: peer ? `${TAB}${peer.source.client_id}` : OWN_TAB,
        open: () => (peer ? this.openToPeer(peer.source) : this.openOwn()),
        own: peer === undefined,
        peer,
        doubted: peer?.doubted === true,
        epoch: hosts[0],
        term: hosts[1],
        branch,
      });
    }
    return bestHost(tabs);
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
        if (this.own.hosts === null || !this.events.servesGuests()) {
          peer.send("x", String(GOING_AWAY));
          break;
        }
        this.guests.add(link);
        this.events.toNode(wireOpen(link, peer.source, peer.partner.addresses));
        peer.send("d", "");
        this.events.guestsChanged();
        break;
      case "u":
        if (!this.guests.has(link)) peer.send("x", String(GOING_AWAY));
        else if (this.events.servesGuests() || isLive(text)) {
          this.events.toNode({ kind: "wire_in", link, text });
        } else if (text.startsWith(HELLO)) {
          this.events.toNode({ kind: "wire_closed", link, lost: false });
          this.closeGuest(link, GOING_AWAY);
        }
        break;
      case "d":
        if (text === "") this.sockets.get(link)?.onopen?.(undefined as never);
        else this.sockets.get(link)?.onmessage?.({ data: text } as never);
        break;
      case "x":
        if (this.guests.delete(link)) {
          this.events.toNode({ kind: "wire_closed", link, lost: false });
          this.events.guestsChanged();
        } else this.closeSocket(link, Number(text));
        break;
      default:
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
    this.events.guestsChanged();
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

  private openToPeer({ client_id }: Source): Socket {
    // The channel may have been replaced or lost since the dialer was given this target.
    const peer = this.peers.ofClient(client_id);
    if (peer === undefined) throw new Error("The channel to the host has ended.");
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
    this.events.toNode(wireOpen(OWN, identity, []));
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

function wireOpen(link: string, source: Source, addresses: readonly string[]): NetToNode {
  return {
    kind: "wire_open",
    link,
    clientId: source.client_id,
    deviceId: source.device_id,
    presenter: source.presenter,
    addresses,
  };
}

interface Transport {
  send(text: string): void;
  close(): void;
  backlog(): number;
}
