/** The ICE candidates in a session description: where its author listens (RFC 8839, section 5.1). */

import { SIGNAL_ADDRESSES, SIGNAL_CANDIDATES } from "../timing";

/** The fields are foundation, component, transport, priority, address, port and more. */
const UDP_CANDIDATE = /^(a=candidate:\S+ \d+ udp \d+) (\S+) (.+)$/gim;

/** Browsers write such a name instead of their address. Only multicast resolves it. */
function isHidden(address: string): boolean {
  return address.endsWith(".local");
}

/** The real addresses in a description, such as those that a relay has added. */
export function addressesOf(sdp: string): string[] {
  const all = Array.from(sdp.matchAll(UDP_CANDIDATE), ([, , address = ""]) => address);
  return [...new Set(all)].filter((address) => !isHidden(address)).slice(0, SIGNAL_ADDRESSES);
}

/** Add a copy of each hidden candidate for each address, as a relay does (signaling.py). */
export function withAddresses(sdp: string, addresses: readonly string[]): string {
  let hidden = 0;
  return sdp.replace(UDP_CANDIDATE, (line, before: string, address: string, after: string) => {
    if (!isHidden(address) || ++hidden > SIGNAL_CANDIDATES) return line;
    return [...addresses.map((one) => `${before} ${one} ${after}`), line].join("\r\n");
  });
}

/** The description as if all candidates were still to come. */
export function withoutCandidates(sdp: string): string {
  return sdp.replaceAll(/^a=(?:candidate:|end-of-candidates).*\r?\n?/gm, "");
}
