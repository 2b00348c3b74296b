/** Loaded once a page presents or stands by, so that phones need not load it before they vote. */

export { createStayAwake } from "../kit/awake";

/** A presenter's page is on the projector. Browsers drop the lock whenever the page is hidden. */
export function keepScreenOn(signal: AbortSignal): void {
  const ask = (): void =>
    void navigator.wakeLock.request("screen").then(
      (lock) => signal.addEventListener("abort", () => void lock.release()),
      () => undefined, // hidden, or saving its battery
    );
  document.addEventListener("visibilitychange", ask, { signal });
  if (!signal.aborted) ask();
}
