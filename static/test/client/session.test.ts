/** The session features that only pages need. transcripts.test.ts covers the shared rules. */

import assert from "node:assert/strict";
import { test } from "node:test";

import type { Reply, Status } from "../../src/protocol/frames";
import { Session } from "../../src/client/session";
import { ANSWERS_KEPT } from "../../src/timing";

const LIMIT = 4;

function status(epoch: number, term: number, host: string | null): Status {
  return {
    type: "status",
    epoch,
    term,
    host,
    successors: [],
    quorum: true,
    participants: 1,
    bridges: [],
    provisional: false,
    helpers: null,
  };
}

function reply(serial: number, payload: Reply["payload"] = "ok"): Reply {
  return { type: "reply", serial, payload, error: null, provisional: false };
}

/** The frames that a session wants to send, in short: o = open_session, 3/1 = serial/acknowledged. */
function sent(session: Session): string {
  return session
    .drain()
    .frames.map((frame) =>
      frame.type === "request" ? `${frame.session}:${frame.serial}/${frame.acknowledged}` : "o",
    )
    .join(" ");
}

/** Results in short. */
function results(session: Session): string {
  return session
    .drain()
    .results.map(({ id, payload, error }) => `${id}=${error?.code ?? JSON.stringify(payload)}`)
    .join(" ");
}

/** A session that is open, with nothing pending. */
function opened(): Session {
  const session = new Session();
  session.followHost(status(1, 1, "h1"), 0);
  session.handleSession(7, 0);
  session.drain();
  return session;
}

test("frames queued for a lost socket are dropped", () => {
  const session = opened();
  session.request(1, "a", LIMIT, 0);
  session.disconnected();
  assert.equal(sent(session), "");
});

test("closing fails everything", () => {
  const session = opened();
  session.request(1, "a", LIMIT, 0);
  session.request(2, "b", LIMIT, 0);
  session.close();
  session.request(3, "c", LIMIT, 0);
  assert.equal(results(session), "1=closed 2=closed 3=closed");
  assert.equal(session.size, 0);
});

test("a request that was not sent can be withdrawn, and leaves no gap", () => {
  const session = opened();
  session.request(1, "a", LIMIT, 0);
  assert.equal(sent(session), "7:1/0");
  session.disconnected();
  session.followHost(status(1, 1, null), 0);
  for (const id of [2, 3, 4]) session.request(id, id, LIMIT, 0);
  session.abort(3);
  assert.equal(results(session), "3=withdrawn");
  session.followHost(status(1, 2, "h2"), 0);
  assert.deepEqual(
    session
      .drain()
      .frames.map((frame) => frame.type === "request" && [frame.serial, frame.payload]),
    [
      [1, "a"],
      [2, 2],
      [3, 4],
    ],
  );
});

test("a sent request is still repeated after it is aborted", () => {
  const session = opened();
  session.request(1, "a", LIMIT, 0);
  session.abort(1);
  assert.equal(results(session), "1=aborted");
  session.disconnected();
  session.followHost(status(1, 1, "h1"), 0);
  assert.equal(sent(session), "7:1/0");
});

test("only the latest replies are kept, provisional or not", () => {
  const session = opened();
  const last = ANSWERS_KEPT + 2;
  for (let serial = 1; serial <= last; serial += 1) {
    session.request(serial, serial, LIMIT, 0);
    session.handleReply({ ...reply(serial), provisional: serial !== last - 1 }, 0);
  }
  session.drain();
  for (const [index, serial] of [2, 3, last - 1, last].entries()) {
    session.handleOutcome(
      { type: "outcome", index: 9 + index, serial, payload: "no", error: null, provisional: false },
      0,
    );
  }
  assert.deepEqual(
    session.drain().changedReplies.map(({ request }) => request),
    [3, last - 1, last],
  );
});
