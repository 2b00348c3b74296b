// Tests drive the connection themselves, and have it send a stream of numbered votes.
import { connect } from "/ftweb/client.js";

const connection = await connect();
globalThis.connection = connection;

/** Send a vote every `interval` ms until stopped; all times are this machine's clock in ms. */
globalThis.votes = {
  next: 1,
  acknowledged: [], // [number, sent, acknowledged, the page's term at that time]
  refused: [], // [number, code, message]
  waiting: new Set(), // numbers, the oldest first
  timer: null,

  cast() {
    // Stay well below the limit on how far a page may run ahead of its oldest open request.
    const [oldest = this.next] = this.waiting;
    if (this.next - oldest >= 40) return;
    const number = this.next++;
    this.waiting.add(number);
    const sent = performance.timeOrigin + performance.now();
    connection.send({ type: "vote", n: number }).then(
      () => {
        this.waiting.delete(number);
        const now = performance.timeOrigin + performance.now();
        this.acknowledged.push([number, sent, now, connection.status().term]);
      },
      (error) => {
        this.waiting.delete(number);
        this.refused.push([number, error.code ?? "?", String(error.message)]);
      },
    );
  },
  start(interval) {
    this.stop();
    this.timer = setInterval(() => this.cast(), interval);
  },
  stop() {
    clearInterval(this.timer);
    this.timer = null;
  },
  /** Resolves once every vote has been answered. */
  async settled() {
    while (this.waiting.size > 0) {
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
  },
  report() {
    const { acknowledged, refused, next } = this;
    return { clientId: connection.clientId, cast: next - 1, acknowledged, refused };
  },
};
