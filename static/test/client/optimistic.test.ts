/** What a page shows before the server has confirmed it. */

import assert from "node:assert/strict";
import { mock, test } from "node:test";

import { optimistic } from "../../src/client/optimistic";

interface Ballot {
  choice: string;
  voters: number;
}

class Server {
  state: Ballot = Object.freeze({ choice: "A", voters: 1 });
  private watcher: (state: Ballot) => void = () => undefined;

  onState(watcher: (state: Ballot) => void): () => void {
    this.watcher = watcher;
    watcher(this.state);
    return () => undefined;
  }

  commit(state: Ballot): void {
    this.state = Object.freeze(state);
    this.watcher(this.state);
  }
}

function setUp(): {
  server: Server;
  drawn: Ballot[];
  during: ReturnType<typeof optimistic<Ballot>>;
} {
  const server = new Server();
  const drawn: Ballot[] = [];
  const during = optimistic<Ballot>(server, (state) => void drawn.push({ ...state }));
  return { server, drawn, during };
}

const toB = (state: Ballot): void => void (state.choice = "B");

test("a change is shown at once, and until the state has it", async () => {
  const { server, drawn, during } = setUp();
  let resolve!: (reply: string) => void;
  const reply = during(new Promise<string>((settle) => (resolve = settle)), toB);
  assert.deepEqual(drawn.at(-1), { choice: "B", voters: 1 });
  server.commit({ choice: "A", voters: 2 }); // somebody else's
  assert.deepEqual(drawn.at(-1), { choice: "B", voters: 2 });
  resolve("thanks");
  assert.equal(await reply, "thanks");
  server.commit({ choice: "B", voters: 2 });
  server.commit({ choice: "C", voters: 2 });
  assert.deepEqual(drawn.at(-1), { choice: "C", voters: 2 });
});

test("a change is undone if the server refuses it or changes nothing", async () => {
  mock.timers.enable({ apis: ["setTimeout"] });
  const { drawn, during } = setUp();
  await assert.rejects(during(Promise.reject(new Error("closed")), toB), /closed/);
  assert.equal(drawn.at(-1)?.choice, "A");
  await during(Promise.resolve(), toB);
  assert.equal(drawn.at(-1)?.choice, "B");
  mock.timers.tick(1000);
  assert.equal(drawn.at(-1)?.choice, "A");
  mock.timers.reset();
});
