/** The names that every expression of a page can use; docs/reference/pages.md lists them. */

import { Alpine } from "@alpinejs/csp";

import type { Connection } from "../client/connection";
import type { Json } from "../protocol/json";
import { asTimer, count, len, round, sorted, values } from "./functions";
import { liveFunctions } from "./live";

const TICK_MS = 100;

/** `mine` and `ours` until the device has them, so that `mine.score` is no error. */
const NOTHING = Object.freeze({});

/** @param replies - the latest reply to each type of message; reactive. */
export function createScope(connection: Connection, replies: object): object {
  // The state is frozen, so Alpine does not wrap it: unchanged parts keep their identity.
  const live = Alpine.reactive({ state: connection.state, status: connection.status(), ticks: 0 });
  connection.onState((state) => (live.state = state));
  connection.onStatus((status) => (live.status = status));
  const topics = liveFunctions(connection);
  let ticking = false;

  /** The clock ticks only while an expression reads it, which spares batteries. */
  function now(): number {
    const { ticks } = live;
    if (!ticking) {
      ticking = true;
      setTimeout(() => {
        ticking = false;
        live.ticks = ticks + 1;
      }, TICK_MS);
    }
    return connection.time();
  }

  return {
    get state() {
      return live.state;
    },
    get mine() {
      return (live.state as { mine?: Json } | null)?.mine ?? NOTHING;
    },
    get ours() {
      return (live.state as { ours?: Json } | null)?.ours ?? NOTHING;
    },
    get device() {
      return connection.deviceId;
    },
    get presenter() {
      return connection.presenter;
    },
    get status() {
      return live.status;
    },
    get now() {
      return now();
    },
    replies,
    countdown: (end: number) => asTimer(end - now()),
    len,
    values,
    count,
    sorted,
    round,
    live: topics.live,
    share: topics.share,
  };
}
