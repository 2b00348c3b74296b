/** The net worker: gives `Runtime` the globals of a worker. */

import type { PageToNet } from "../protocol/workers";
import { nothing, realClock } from "../clock";
import { loadModule } from "../module";
import { Runtime, type RuntimeDependencies } from "../runtime";
import { IPAD } from "../tab/apple";
import { RETRY_CAP_MS, TICK_MS } from "../timing";
import type * as Later from "../entry/standby";

let runtime: Runtime | undefined;

/** Retries until it succeeds: the bridge may be down, or the Wi-Fi bad. */
const loadStandby: RuntimeDependencies["loadStandby"] = (loaded) => {
  loadModule<typeof Later>("standby.js", self.location.href).then(
    ({ Standby }) => loaded(Standby),
    () => realClock.after(RETRY_CAP_MS, () => loadStandby(loaded)),
  );
};

self.onmessage = (event: MessageEvent<PageToNet>) => {
  const message = event.data;
  if (message.kind !== "start") {
    runtime?.handlePageMessage(message);
    return;
  }
  runtime ??= new Runtime(
    {
      clock: realClock,
      openSocket: (url) => new WebSocket(url),
      spawnNode: (url) =>
        new Worker(message.ipad === true ? url + IPAD : url, {
          type: "module",
          name: "ftweb-node",
        }),
      knock(answered) {
        const late = new AbortController();
        const options = { method: "HEAD", cache: "no-store", signal: late.signal } as const;
        realClock.after(TICK_MS, () => late.abort());
        // A bridge that is back with another build has no such file. A proxy without one says 502.
        fetch(self.location.href, options).then(
          ({ status }) => status < 500 && answered(),
          nothing,
        );
      },
      toPage: (news) => self.postMessage(news),
      loadStandby,
    },
    message,
  );
};
