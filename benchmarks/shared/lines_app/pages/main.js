// The page joins when it is told to, as the paper's do. It takes its own times, so nothing polls it
// during a measurement. Moments are in ms on the clock that all processes of the machine share.
import { connect } from "/ftweb/client.js";

let connection;
let timer;
/** For each line sent since the last `clear`: a promise of when it was sent and acknowledged. */
let said = [];
/** Each host that this page has seen, and since when. */
const hosts = [];

/** The first moment at which a subscription reports a value that passes the test. */
async function when(subscription, passes) {
  const { promise, resolve } = Promise.withResolvers();
  const end = connection[subscription]((value) => passes(value) && resolve(Date.now()));
  return promise.finally(end);
}

const led = ({ quorum, successors, hostId }) => quorum && successors.includes(hostId);

globalThis.chat = {
  async join() {
    connection = await connect();
    connection.onStatus(({ hostId }) => {
      if (hostId !== null && hostId !== hosts.at(-1)?.id)
        hosts.push({ id: hostId, at: Date.now() });
    });
  },
  up: (members) => when("onStatus", (status) => led(status) && status.successors.length >= members),
  evicted: (dead) =>
    when("onStatus", (status) => led(status) && !dead.some((id) => status.successors.includes(id))),
  replaced: (host) => when("onStatus", ({ hostId }) => hostId !== null && hostId !== host),
  holds: (count) => when("onState", ({ lines }) => lines.length >= count),
  emptied: () => when("onState", ({ lines }) => lines.length === 0),
  handOvers: (since) => hosts.map(({ at }) => at).filter((at) => at >= since),
  lines: () => connection.state.lines,

  clear() {
    said = [];
    return connection.send({ type: "clear" });
  },
  say() {
    const sent = Date.now();
    const reply = connection.send({ type: "say", line: said.length });
    said.push(reply.then(() => [sent, Date.now()]));
    return said.at(-1);
  },
  /** Send each line when the one before is acknowledged. Returns the start time. */
  async sayInTurn(count) {
    const started = Date.now();
    for (let line = 0; line < count; line++) await this.say();
    return started;
  },
  /** Send lines at an interval, but stay below the limit on unanswered requests. */
  start(interval) {
    timer = setInterval(() => connection.status().pending < 40 && this.say(), interval);
  },
  stop() {
    clearInterval(timer);
    return Promise.all(said);
  },
};
