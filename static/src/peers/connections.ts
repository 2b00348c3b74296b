/**
 * Makes peer connections for the net worker, since browsers allow them only on a page. Loaded when
 * the first one is needed, after the page itself is ready.
 *
 * - Each connection has one data channel, agreed on beforehand (`negotiated`), so there is nothing
 *   to wait for. The channel is transferred to the worker as soon as it is made, since no browser
 *   allows that later. Firefox does not allow it at all, so there the page forwards the messages.
 * - No STUN and no server: this is one LAN. All candidates are known within milliseconds and
 *   travel inside the description, without trickling.
 * - The worker's heartbeats detect a dead connection sooner than the browser does. This module
 *   reports only a definite end. A listener's connection that fails before it was ever made has not
 *   ended: it has only met a probe (peers/sleeper.ts).
 */

import type { FromRtc, ToRtc } from "../protocol/workers";
import { CHANNEL_BACKLOG_BYTES, GATHER_MS } from "../timing";
import {
  applySavedOffer,
  createSavedOffer,
  NEEDS_SAVED_OFFERS,
  type SavedOffer,
} from "./saved-offer";

export type ToWorker = (message: FromRtc, transfer: Transferable[]) => void;

/**
 * Chromium allows a page 500 connections, and counts closed ones until it collects its garbage.
 * They are too small to cause that. A buffer of this size does, and is never given real memory.
 */
const COLLECT_EVERY = 50;
const COLLECT_BYTES = 2 ** 27;

const CHANNEL = { negotiated: true, id: 0 };

export class PeerConnections {
  private readonly all = new Map<string, RTCPeerConnection | undefined>();
  /** Offers that were created, and not applied. */
  private readonly prepared = new WeakMap<RTCPeerConnection, RTCSessionDescriptionInit>();
  /** Offers that have no connection yet, each with the port that will carry its channel. */
  private readonly saved = new Map<string, SavedOffer & { readonly port: MessagePort }>();
  private closed = 0;

  constructor(private readonly toWorker: ToWorker) {}

  execute(order: ToRtc): void {
    this.carryOut(order).catch((error: unknown) => {
      // A step fails if the connection was ended while it ran.
      if (!this.all.has(order.link)) return;
      console.warn(`ftweb: no direct connection: ${String(error)}`);
      this.end(order.link);
    });
  }

  /** Call when the page leaves: an open connection keeps it out of the back/forward cache. */
  endAll(): void {
    for (const link of this.all.keys()) this.end(link);
  }

  private async carryOut(order: ToRtc): Promise<void> {
    const { link } = order;
    const known = this.all.get(link);
    switch (order.order) {
      case "offer":
        return this.offer(link, this.makeWithChannel(link));
      case "prepare":
        if (NEEDS_SAVED_OFFERS) return this.saveOffer(link);
        return this.prepare(link, this.makeWithChannel(link));
      case "answer":
      case "listen":
        return this.answer(link, this.makeWithChannel(link, order.order === "listen"), order.sdp);
      case "probe":
        return this.probe(link, this.make(link), order.sdp);
      case "knock":
        if (NEEDS_SAVED_OFFERS) return this.useSavedOffer(link, order.sdp);
        await known?.setLocalDescription(this.prepared.get(known));
        return known?.setRemoteDescription({ type: "answer", sdp: order.sdp });
      case "accept":
        return known?.setRemoteDescription({ type: "answer", sdp: order.sdp });
      case "hangup":
        return this.end(link);
    }
  }

  private make(
    link: string,
    listens = false,
    certificates: RTCCertificate[] = [],
  ): RTCPeerConnection {
    this.all.set(link, undefined); // so that it is reported if the browser refuses one
    const made = new RTCPeerConnection({ iceServers: [], certificates });
    this.all.set(link, made);
    let waits = listens;
    made.onconnectionstatechange = () => {
      const state = made.connectionState;
      waits &&= state !== "connected";
      if (state === "closed" || (state === "failed" && !waits)) this.end(link);
    };
    return made;
  }

  private makeWithChannel(link: string, listens = false): RTCPeerConnection {
    const made = this.make(link, listens);
    const channel = made.createDataChannel("ftweb", CHANNEL);
    try {
      this.toWorker({ kind: "channel", link, channel }, [channel]);
    } catch {
      this.forwardThroughPort(link, channel, this.createPort(link));
    }
    return made;
  }

  /** Give the worker a port instead of a channel. Returns the page's end. */
  private createPort(link: string): MessagePort {
    const { port1, port2 } = new MessageChannel();
    this.toWorker({ kind: "channel", link, channel: port2 }, [port2]);
    return port1;
  }

  /** Forward the channel's messages through a port. */
  private forwardThroughPort(link: string, channel: RTCDataChannel, port: MessagePort): void {
    channel.onmessage = (event: MessageEvent<unknown>) => port.postMessage(event.data);
    channel.onclose = () => this.end(link);
    port.onmessage = (event: MessageEvent<string>) => {
      if (channel.readyState !== "open") return;
      if (channel.bufferedAmount > CHANNEL_BACKLOG_BYTES) this.end(link);
      else channel.send(event.data);
    };
  }

  private async offer(link: string, made: RTCPeerConnection): Promise<void> {
    await made.setLocalDescription(await made.createOffer());
    await this.describe(link, made);
  }

  private async prepare(link: string, made: RTCPeerConnection): Promise<void> {
    const offer = await made.createOffer();
    this.prepared.set(made, offer);
    this.toWorker({ kind: "described", link, sdp: offer.sdp ?? "" }, []);
  }

  private async saveOffer(link: string): Promise<void> {
    this.all.set(link, undefined);
    const offer = await createSavedOffer();
    if (!this.all.has(link)) return;
    this.saved.set(link, { ...offer, port: this.createPort(link) });
    this.toWorker({ kind: "described", link, sdp: offer.sdp }, []);
  }

  private async useSavedOffer(link: string, sdp: string): Promise<void> {
    const saved = this.saved.get(link);
    if (saved === undefined) return;
    this.saved.delete(link);
    const made = this.make(link, false, saved.certificates);
    this.forwardThroughPort(link, made.createDataChannel("ftweb", CHANNEL), saved.port);
    await applySavedOffer(made, saved);
    await made.setRemoteDescription({ type: "answer", sdp });
  }

  private async probe(link: string, made: RTCPeerConnection, sdp: string): Promise<void> {
    made.createDataChannel("ftweb", CHANNEL);
    made.oniceconnectionstatechange = () => {
      if (made.iceConnectionState === "connected") this.toWorker({ kind: "reached", link }, []);
    };
    await made.setLocalDescription(await made.createOffer());
    await made.setRemoteDescription({ type: "answer", sdp });
    this.toWorker({ kind: "described", link, sdp: "" }, []);
  }

  private async answer(link: string, made: RTCPeerConnection, sdp: string): Promise<void> {
    await made.setRemoteDescription({ type: "offer", sdp });
    await made.setLocalDescription(await made.createAnswer());
    await this.describe(link, made);
  }

  /** Report our description once it has all candidates. */
  private async describe(link: string, made: RTCPeerConnection): Promise<void> {
    await new Promise<void>((resolve) => {
      const look = (): void => {
        if (made.iceGatheringState === "complete") resolve();
      };
      made.onicegatheringstatechange = look;
      setTimeout(resolve, GATHER_MS);
      look();
    });
    const sdp = made.localDescription?.sdp;
    if (sdp !== undefined) this.toWorker({ kind: "described", link, sdp }, []);
  }

  private end(link: string): void {
    const made = this.all.get(link);
    if (!this.all.delete(link)) return;
    this.saved.delete(link);
    this.toWorker({ kind: "undone", link }, []);
    if (made === undefined) return;
    made.onconnectionstatechange = made.oniceconnectionstatechange = null;
    made.onicegatheringstatechange = null;
    made.close();
    if (++this.closed % COLLECT_EVERY === 0) promptCollection();
  }
}

/** Make Chromium collect its garbage. */
function promptCollection(): void {
  try {
    void new ArrayBuffer(COLLECT_BYTES);
  } catch {
    // It has collected its garbage before it refused.
  }
}
