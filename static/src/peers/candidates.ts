/** The ICE candidates in a session description: where its author listens (RFC 8839, section 5.1). */

import { SPARE_ADDRESSES, SPARE_CANDIDATES } from "../timing";

/** The fields are foundation, component, transport, priority, address, port and more. */
const UDP_CANDIDATE = /^a=(candidate:\S+ \d+ udp \d+) (\S+) (.+)$/gim;

/** Browsers write such a name instead of their address. Only multicast resolves it. */
function isHidden(address: string): boolean {
  return address.endsWith(".local");
}

/** The real addresses in a description, such as those that a relay has added. */
export function addressesOf(sdp: string): string[] {
  const all = Array.from(sdp.matchAll(UDP_CANDIDATE), ([, , address = ""]) => address);
  return [...new Set(all)].filter((address) => !isHidden(address)).slice(0, SPARE_ADDRESSES);
}

/** The candidates. Each hidden one gets a copy for each address, as at a relay (signaling.py). */
export function candidatesOf(sdp: string, addresses: readonly string[]): string[] {
  return [...sdp.matchAll(UDP_CANDIDATE)]
    .slice(0, SPARE_CANDIDATES)
    .flatMap(([, before = "", address = "", after = ""]) =>
      [...(isHidden(address) ? addresses : []), address].map((one) => `${before} ${one} ${after}`),
    );
}

/** The description as if all candidates were still to come. */
export function withoutCandidates(sdp: string): string {
  return sdp.replaceAll(/^a=(?:candidate:|end-of-candidates).*\r?\n?/gm, "");
}

/** Make a candidate look new. Chromium does not try one again that it has given up on. */
export function withFoundation(candidate: string, foundation: number): string {
  return candidate.replace(/^\S+/, `candidate:${foundation}`);
}
