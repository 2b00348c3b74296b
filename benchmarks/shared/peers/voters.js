// The voters of Socket.IO and y-websocket. Arguments: system, address, voters, interval in ms.
// The class Peer in peers.py describes the output.
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { io } from "socket.io-client";
import WebSocket from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";

const [name, address, voters, interval] = process.argv.slice(2);
const now = () => performance.timeOrigin + performance.now();

function socketIo(options) {
  const connect = () => io(`http://${address}`, { forceNew: true, ...options });
  return {
    voter() {
      const socket = connect();
      return (vote) => socket.emitWithAck("vote", vote);
    },
    ledger: () => connect().emitWithAck("ledger"),
  };
}

/** Yjs acknowledges nothing, so a vote is done when another client sees it. */
function yWebsocket() {
  // Without disableBc, clients in one process would bypass the server.
  const options = { WebSocketPolyfill: WebSocket, disableBc: true };
  const connect = () => new WebsocketProvider(`ws://${address}`, "class", new Y.Doc(), options);
  const votesOf = (provider) => provider.doc.getArray("votes");
  const unseen = new Map();
  votesOf(connect()).observe(({ delta }) => {
    for (const vote of delta.flatMap(({ insert }) => insert ?? [])) unseen.get(String(vote))();
  });
  return {
    voter() {
      const votes = votesOf(connect());
      return (vote) =>
        new Promise((seen) => {
          unseen.set(String(vote), seen);
          votes.push([vote]);
        });
    },
    async ledger() {
      const newcomer = connect();
      await new Promise((synced) => newcomer.once("sync", synced));
      return votesOf(newcomer).toArray();
    },
  };
}

const system = {
  socketio: () => socketIo({}),
  // The values of Socket.IO's guide "Delivery guarantees".
  "socketio-retries": () => socketIo({ retries: 3, ackTimeout: 10_000 }),
  "y-websocket": yWebsocket,
}[name]();

const cast = [];
const answers = [];
const timers = [];
for (let voter = 0; voter < voters; voter++) {
  const send = system.voter();
  cast.push(0);
  const vote = () => {
    const [number, sent] = [++cast[voter], now()];
    const report = () => console.log(JSON.stringify([voter, number, sent, now()]));
    answers.push(send([voter, number]).then(report, () => {}));
  };
  timers.push(setInterval(vote, interval));
  await sleep(interval / voters);
}

await once(process.stdin.resume(), "end");
timers.forEach(clearInterval);
await Promise.race([Promise.all(answers), sleep(15_000)]);
console.log(JSON.stringify({ cast, ledger: await system.ledger() }));
