/**
 * Looks for a bridge over HTTP: where it was, under its `.local` names, and where a person or another
 * page says that it is. ftweb/bridge/finding/endpoint.py answers. A page never scans the network.
 *
 * Until the proof has been checked, an address gets only a nonce and the start of a public key. The
 * voucher, the node's replica, the socket and the other pages all go to the origin that was signed.
 * Only the page's own origin needs no proof for a socket, since its scripts come from there.
 *
 * Members look at once, and tell the others. A page that has channels but is no member first waits
 * for their election. Then it looks too, since its browser may resolve names that theirs do not.
 */

import * as v from "valibot";

import { randomKey } from "../client/keys";
import { isTab } from "../client/targets";
import { nothing } from "../clock";
import type { Peer } from "../peers/peer";
import type { Peers } from "../peers/peers";
import type { Failure, Welcome } from "../protocol/frames";
import { tryParse } from "../protocol/json";
import { fingerprint } from "../protocol/tokens";
import { isGenuine, type AddressProof } from "../protocol/whereabouts";
import type { Browser, StandbyDependencies } from "../tab/dependencies";
import type { NodeSupervisor } from "../tab/node";
import {
  ALIAS_MS,
  COPY_MS,
  GROUP_WORKS_MS,
  KNOCKING_MS,
  PROOF_MS,
  SEARCH_MS,
  SEARCH_SHARE_MS,
  TICK_MS,
} from "../timing";
import { isOutOfBounds, originOf, ToldAddresses } from "./addresses";

const KEY_CHARS = 16;
const MAY_JOIN = 204;
const MUST_WAIT = 202;

const Proof = v.object({
  origin: v.string(),
  signature: v.string(),
  collects: v.optional(v.string(), ""),
});

const BAD_ADDRESS = {
  code: "bad_address",
  message: "That is not an address. Type it as the laptop shows it, such as 192.168.1.7:8765.",
};
const NOT_FOUND = { code: "server_not_found", message: "No laptop answers at that address yet." };
const BLOCKED = {
  code: "address_blocked",
  message:
    "Browsers such as Chrome do not let this page follow the laptop to that address. " +
    "Leave it open, and scan the laptop's QR code again.",
};
const WRONG_BRIDGE = {
  code: "wrong_bridge",
  message: "What answers at that address is not this class's laptop.",
};

export interface FinderParts {
  readonly browser: Pick<Browser, "fetch">;
  readonly peers: Pick<Peers, "open" | "tellMembers" | "isMember">;
  readonly node: Pick<NodeSupervisor, "copy">;
}

export class Finder {
  private readonly home: URL;
  /** Of the last bridge. A tab's is anybody's word. */
  private welcome: Welcome | undefined;
  /** Where a bridge was last, by its welcome or its proof. */
  private last: string;
  private provedAt = -Infinity;
  private typed: string | undefined;
  private told = new ToldAddresses();
  private readonly askedAt = new Map<string, number>();
  private lostAt: number | undefined;
  private searchedAt = -Infinity;
  private alias = -1;
  private nextAliasAt = -Infinity;
  /** The nonce of the bridge that has this node's replica. */
  private collected = "";
  private copyingUntil = 0;

  constructor(
    private readonly deps: StandbyDependencies,
    private readonly parts: FinderParts,
    /** Called each time that a bridge answers, and would let the page in. */
    private readonly found: (origin: string) => void,
  ) {
    this.home = new URL(deps.runtime);
    this.last = this.home.origin;
    this.followWelcome();
  }

  followWelcome(): void {
    const { welcome, via } = this.deps.status.facts;
    if (via === undefined || isTab(via)) return;
    [this.welcome, this.last] = [welcome, via];
    this.typed = this.lostAt = undefined;
    this.provedAt = this.nextAliasAt = -Infinity;
    this.told = new ToldAddresses();
  }

  /** The bridge is heard again. */
  endSearch(): void {
    this.lostAt = undefined;
  }

  /** Return when the bridge was lost. The members do not wait until this page gives up its socket. */
  private recordLoss(now: number): number {
    return (this.lostAt ??= now - this.deps.socket.unansweredFor);
  }

  /** Whether the members may be holding an election, which a class's requests would slow. */
  private mustWait(now: number): boolean {
    const { peers } = this.parts;
    const { connected, via } = this.deps.status.facts;
    const lostAt = this.recordLoss(now);
    if (peers.isMember || peers.open.length === 0 || (connected && isTab(via))) return false;
    return now - lostAt < GROUP_WORKS_MS;
  }

  /** Ask where the bridge has been. */
  knock(): void {
    if (this.mustWait(this.deps.clock.now())) return;
    this.askUnlessAsked([this.home.origin, this.last], TICK_MS);
  }

  /** Ask everywhere. Each name costs a multicast, so the pages of a large class ask less often. */
  search(): void {
    const { clock } = this.deps;
    const now = clock.now();
    const lostAt = this.recordLoss(now);
    this.askUnlessAsked([...this.told.take(now), ...(this.typed ? [this.typed] : [])]);
    const { status, connected } = this.deps.status.facts;
    const hasLeft = !connected && now - lostAt > KNOCKING_MS;
    const share = hasLeft ? Infinity : SEARCH_SHARE_MS * (status?.participants ?? 0);
    const pause = Math.min(share, SEARCH_MS);
    // All pages lose the bridge at the same moment, and must not stay in step.
    if (this.mustWait(now)) this.searchedAt = now - clock.random() * pause;
    if (this.welcome === undefined || this.mustWait(now) || now - this.searchedAt < pause) return;
    this.searchedAt = now;
    this.askUnlessAsked([this.last, ...this.names(now)]);
    this.parts.peers.tellMembers("f");
  }

  /** Try a typed address, and go on trying it. The page's promise has this id. */
  find(id: number, address: string): void {
    const done = (error: Failure | null): void =>
      this.deps.toPage({ kind: "result", id, payload: null, error });
    this.typed = originOf(address, this.home.protocol);
    if (this.typed === undefined) done(BAD_ADDRESS);
    else this.ask(this.typed, PROOF_MS, done);
  }

  /** Another page says where the bridge is, or asks for that with an empty text. */
  hear(peer: Peer, text: string, hasBridge: boolean): void {
    const now = this.deps.clock.now();
    if (text === "") {
      const isLocal = hasBridge && this.welcome?.local === true;
      const [origin = this.last] = isLocal ? this.deps.bridges.publicAddresses : [];
      if (hasBridge || now - this.provedAt < SEARCH_MS) peer.send("f", origin);
    } else if (!hasBridge && text === originOf(text, this.home.protocol)) {
      this.told.add(peer.source.device_id, text, now);
      this.askUnlessAsked(this.told.take(now));
    }
  }

  /** The usual name, and an alias for which the browser has no former address cached. */
  private names(now: number): string[] {
    const all = this.welcome?.names?.filter((name) => name.startsWith(this.home.protocol)) ?? [];
    if (now >= this.nextAliasAt) [this.alias, this.nextAliasAt] = [this.alias + 1, now + ALIAS_MS];
    return all.filter((_, place) => place === 0 || place - 1 === this.alias % (all.length - 1));
  }

  private askUnlessAsked(origins: readonly string[], patience = PROOF_MS): void {
    const now = this.deps.clock.now();
    for (const [origin, at] of this.askedAt)
      if (now - at > TICK_MS / 2) this.askedAt.delete(origin);
    for (const origin of origins) if (!this.askedAt.has(origin)) this.ask(origin, patience);
  }

  private ask(origin: string, patience: number, done?: (error: Failure | null) => void): void {
    const [key, nonce] = [this.welcome?.sealing_key ?? "", randomKey()];
    const url = `${origin}/ftweb/proof?key=${key.slice(0, KEY_CHARS)}&nonce=${nonce}`;
    this.askedAt.set(origin, this.deps.clock.now());
    this.parts.browser.fetch({ url, patience }, (status, text) => {
      const { success, output: proof } = v.safeParse(Proof, tryParse(text));
      if (status === 0 && isOutOfBounds(this.home.origin, origin)) done?.(BLOCKED);
      // A proxy without its bridge says 502.
      else if (status === 0 || status >= 500) done?.(NOT_FOUND);
      else if (origin === this.home.origin && !done && !(success && proof.collects)) {
        this.found(origin);
      } else if (success && isGenuine(proof, key, nonce)) {
        done?.(null);
        this.follow(proof);
      } else done?.(WRONG_BRIDGE);
    });
  }

  private follow({ origin, collects }: AddressProof): void {
    const now = this.deps.clock.now();
    if (now - this.provedAt >= SEARCH_MS) {
      for (const peer of this.parts.peers.open) peer.send("f", origin);
    }
    [this.last, this.provedAt] = [origin, now];
    if (collects === "" || collects === this.collected) this.showVoucher(origin);
    else if (now >= this.copyingUntil) {
      this.copyingUntil = now + COPY_MS;
      this.parts.node.copy((copy) => {
        const { proof } = this.deps.credentials(origin, fingerprint(copy, collects));
        this.showVoucher(origin, `&proof=${proof}`, copy, (status) => {
          this.copyingUntil = 0;
          if (copy !== "" && status !== 0 && status !== 429) this.collected = collects;
        });
      });
    }
  }

  private showVoucher(
    origin: string,
    query = "",
    body = "",
    done: (status: number) => void = nothing,
  ): void {
    const url = `${origin}/ftweb/voucher?voucher=${this.welcome?.voucher ?? ""}${query}`;
    this.parts.browser.fetch({ url, body, patience: body ? COPY_MS : PROOF_MS }, (status) => {
      done(status);
      if (status === MAY_JOIN) this.found(origin);
      else if (status === MUST_WAIT) this.searchedAt = -Infinity;
    });
  }
}
