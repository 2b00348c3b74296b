/**
 * Carries what Python prints from the node worker to the terminal of `ftweb dev`.
 *
 * The worker tells the pages of its own origin, which works even from a handler that never returns.
 * Only `ftweb dev` gives pages the script that listens, so under `ftweb run` nothing leaves the tab.
 */

import { PRINTED_CHARS, PRINTED_LINES } from "../generated";

const CHANNEL = "ftweb-printed";
const SEND_MS = 100;

/** A little above the bridge's limits, so that it sees when they are passed. */
const LINES = PRINTED_LINES + 50;
const CHARS = PRINTED_CHARS + 1;

/** In the node worker, before Pyodide takes the console for Python's output. */
export function sharePrinted(): void {
  if (!/(^|\.)localhost$/.test(location.hostname)) return;
  const channel = new BroadcastChannel(CHANNEL);
  let since = 0;
  let count = 0;
  for (const level of ["log", "warn", "error"] as const) {
    const write = console[level];
    console[level] = (...parts: unknown[]) => {
      write(...parts);
      if (performance.now() - since > 1000) [since, count] = [performance.now(), 0];
      // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a channel has none
      if (++count <= LINES) channel.postMessage(parts.join(" ").slice(0, CHARS));
    };
  }
}

/** In a page. Standbys import the app too, so only the host's lines are sent. */
export function sendPrinted(hosts: () => boolean): void {
  let lines: string[] = [];
  let hosted = false;
  let sent: Promise<unknown> = Promise.resolve();

  function send(): void {
    const body = JSON.stringify(lines.slice(0, LINES));
    lines = [];
    // The page may hear that it hosts just after its first job has printed.
    if (!hosted && !hosts()) return;
    sent = sent.then(() => fetch("/ftweb/dev/printed", { method: "POST", body })).catch(() => {});
  }

  new BroadcastChannel(CHANNEL).addEventListener("message", ({ data }) => {
    if (lines.push(String(data).replace(/\p{Cs}/gu, "\ufffd")) > 1) return;
    hosted = hosts();
    setTimeout(send, SEND_MS);
  });
}
