/** The few web APIs that the runtime uses and a bare engine lacks. The build puts them in. */

import { emit } from "./outbox";

/** The page whose code is running. */
export const running = {
  random: (): number => 0,
};

export const console = { warn: (message: string): void => emit("warn", "", message) };

export const crypto = {
  getRandomValues: (bytes: Uint8Array): Uint8Array => bytes.map(() => 256 * running.random()),
};

/** Enough for the simulator's addresses, which have no query and no dots in their paths. */
export class URL {
  readonly href: string;
  readonly origin: string;
  readonly protocol: string;

  constructor(url: string, base = "") {
    if (url.includes("://")) this.href = url;
    else this.href = (url.startsWith("/") ? new URL(base).origin : base) + url;
    const [protocol = "", , host = ""] = this.href.split("/");
    this.protocol = protocol;
    this.origin = `${protocol}//${host}`;
  }
}
