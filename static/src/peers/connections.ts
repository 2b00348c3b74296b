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
 *   reports only a definite end. A connection that fails before it was ever made has not ended: a
 *   spare one still connects when the other phone wakes (peers/spares.ts).
 */

import type { FromRtc, ToRtc } from "../protocol/workers";
import { CHANNEL_BACKLOG_BYTES, GATHER_MS } from "../timing";

export type ToWorker = (message: FromRtc, transfer: Transferable[]) => void;

/** Firefox ends a connection that has no candidates after 5 s, and logs an error. */
const KEEPS_SPARES = !navigator.userAgent.includes("Firefox/");

export class PeerConnections {
  private readonly all = new Map<string, RTCPeerConnection>();

  constructor(private readonly toWorker: ToWorker) {}

  execute(order: ToRtc): void {
    const { link } = order;
    if ("spare" in order && !KEEPS_SPARES) {
      this.toWorker({ kind: "undone", link }, []);
      return;
    }
    switch (order.order) {
      case "offer":
        void this.attempt(link, (made) => this.offer(link, made));
        break;
      case "answer":
        void this.attempt(link, (made) => this.answer(link, made, order.sdp));
        break;
      case "accept":
        void this.attempt(link, (made) =>
          made.setRemoteDescription({ type: "answer", sdp: order.sdp }),
        );
        break;
      case "knock":
        for (const candidate of order.candidates) {
          // If the browser rejects one candidate, another may still work.
          const added = this.all.get(link)?.addIceCandidate({ candidate, sdpMLineIndex: 0 });
          added?.catch(() => undefined);
        }
        break;
      case "hangup":
        this.end(link);
        break;
    }
  }

  /** Call when the page leaves: an open connection keeps it out of the back/forward cache. */
  endAll(): void {
    for (const link of this.all.keys()) this.end(link);
  }

  private async attempt(
    link: string,
    act: (made: RTCPeerConnection) => Promise<void>,
  ): Promise<void> {
    try {
      await act(this.all.get(link) ?? this.make(link));
    } catch (error) {
      console.warn(`ftweb: no direct connection: ${String(error)}`);
      this.end(link);
    }
  }

  private make(link: string): RTCPeerConnection {
    const made = new RTCPeerConnection({ iceServers: [] });
    this.all.set(link, made);
    let wasConnected = false;
    made.onconnectionstatechange = () => {
      const state = made.connectionState;
      wasConnected ||= state === "connected";
      if (state === "closed" || (state === "failed" && wasConnected)) this.end(link);
    };
    const channel = made.createDataChannel("ftweb", { negotiated: true, id: 0 });
    try {
      this.toWorker({ kind: "channel", link, channel }, [channel]);
    } catch {
      const port = this.forwardThroughPort(link, channel);
      this.toWorker({ kind: "channel", link, channel: port }, [port]);
    }
    return made;
  }

  /** Forward the channel's messages through a port. */
  private forwardThroughPort(link: string, channel: RTCDataChannel): MessagePort {
    const { port1, port2 } = new MessageChannel();
    channel.onmessage = (event: MessageEvent<unknown>) => port1.postMessage(event.data);
    channel.onclose = () => this.end(link);
    port1.onmessage = (event: MessageEvent<string>) => {
      if (channel.readyState !== "open") return;
      if (channel.bufferedAmount > CHANNEL_BACKLOG_BYTES) this.end(link);
      else channel.send(event.data);
    };
    return port2;
  }

  private async offer(link: string, made: RTCPeerConnection): Promise<void> {
    await made.setLocalDescription(await made.createOffer());
    await this.describe(link, made);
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
    if (made === undefined) return;
    this.all.delete(link);
    made.onconnectionstatechange = made.onicegatheringstatechange = null;
    made.close();
    this.toWorker({ kind: "undone", link }, []);
  }
}
