/** What a phone notes about its own sleep, while the laptop is not there to see it. */

/** Channels die within 30 s. The teacher is asked to wait for ASLEEP_SECONDS (steps.py). */
const SLEPT_MS = 40_000;

/** A call within one page takes some milliseconds. */
const CALL_MS = 5000;

/** Firefox gives up on a connection that nobody calls. On an iPhone it is Safari's engine. */
export const CAN_LISTEN =
  "RTCPeerConnection" in window && !navigator.userAgent.includes("Firefox/");

/** The fields are those of `Facts` in record.py. */
export class SleepWatch {
  hidden = false;
  slept = false;
  searched = 0;
  /** @type {boolean | null} */
  keptSockets = null;

  #watching = false;
  #hiddenAt = Infinity;
  #seconds = 0;
  /** @type {Promise<Call | undefined> | undefined} */
  #call;

  constructor() {
    document.addEventListener("visibilitychange", () => this.#onVisibility());
  }

  start() {
    this.#watching = true;
    this.#call ??= prepareCall();
  }

  stop() {
    this.#watching = false;
  }

  /**
   * Counts a second in view.
   * @param {boolean} withoutBridge
   */
  tick(withoutBridge) {
    this.#seconds = this.#watching && withoutBridge ? this.#seconds + 1 : 0;
    this.searched = Math.max(this.searched, this.#seconds);
  }

  report() {
    const { hidden, slept, searched } = this;
    return { hidden, slept, searched, kept_sockets: this.keptSockets };
  }

  #onVisibility() {
    if (!this.#watching) return;
    this.hidden = true;
    this.#seconds = 0;
    // The wall clock goes on while the phone sleeps.
    if (document.hidden) this.#hiddenAt = Date.now();
    else if (!this.slept && Date.now() - this.#hiddenAt >= SLEPT_MS) {
      this.slept = true;
      this.searched = 0;
      void this.#trySockets();
    }
  }

  /** A call that fails proves nothing unless a new one works: the Wi-Fi may forbid both. */
  async #trySockets() {
    // The Wi-Fi may need a moment after waking.
    await pause(CALL_MS);
    const old = await this.#call;
    if (old === undefined) return;
    const works = await (await prepareCall())?.();
    if (await old()) this.keptSockets = true;
    else if (works) this.keptSockets = false;
  }
}

/** @typedef {() => Promise<boolean>} Call */

/**
 * Makes a way back from this page to itself. Returns a function that tries it, once.
 * @returns {Promise<Call | undefined>}
 */
async function prepareCall() {
  if (!CAN_LISTEN) return undefined;
  try {
    const [caller, listener] = [new RTCPeerConnection(), new RTCPeerConnection()];
    const channel = caller.createDataChannel("rehearsal");
    const offer = await caller.createOffer();
    await listener.setRemoteDescription(offer);
    await listener.setLocalDescription(await listener.createAnswer());
    return async () => {
      const opened = new Promise((resolve) => (channel.onopen = resolve));
      try {
        await caller.setLocalDescription(offer);
        await waitForCandidates(listener);
        await caller.setRemoteDescription({
          type: "answer",
          sdp: listener.localDescription?.sdp ?? "",
        });
        await Promise.race([opened, pause(CALL_MS)]);
        return channel.readyState === "open";
      } catch {
        return false;
      } finally {
        caller.close();
        listener.close();
      }
    };
  } catch {
    return undefined;
  }
}

/** @param {RTCPeerConnection} connection */
function waitForCandidates(connection) {
  const gathered = new Promise((resolve) => {
    const look = () => connection.iceGatheringState === "complete" && resolve(undefined);
    connection.onicegatheringstatechange = look;
    look();
  });
  return Promise.race([gathered, pause(CALL_MS)]);
}

/** @param {number} milliseconds */
function pause(milliseconds) {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}
