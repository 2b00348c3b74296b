/** How guests' messages reach the node worker. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { GuestQueue } from "../../src/tab/guest-queue";
import { PING } from "../../src/tab/watchdog";
import { GUEST_BATCH } from "../../src/timing";

function fill(count: number): { queue: GuestQueue; posts: string[]; texts: string[] } {
  const posts: string[] = [];
  const queue = new GuestQueue((text) => posts.push(text));
  const texts = Array.from({ length: count }, (_, number) => `line\n${number}`);
  for (const text of texts) queue.add({ kind: "wire_in", link: "a", text });
  return { queue, posts, texts };
}

test("the worker has one batch at a time, and gets all messages in order", () => {
  const { queue, posts, texts } = fill(GUEST_BATCH + 3);
  assert.deepEqual([posts.length, posts[1]], [2, PING]);
  for (let pongs = 0; pongs < 5; pongs++) queue.postBatch();
  const batches = posts.filter((post) => post !== PING).map((post) => post.split("\n"));
  assert.deepEqual(
    batches.map(({ length }) => length),
    [1, GUEST_BATCH, 2],
  );
  const got = batches.flat().map((line) => (JSON.parse(line) as { text: string }).text);
  assert.deepEqual(got, texts);
});

test("the next node gets nothing that waited for the last one, and waits for no answer", () => {
  const { queue, posts } = fill(3);
  queue.clear();
  queue.add({ kind: "wire_closed", link: "b", lost: true });
  queue.postBatch();
  assert.deepEqual(posts.slice(2), ['{"kind":"wire_closed","link":"b","lost":true}', PING]);
});
