/** Fingerprints of tokens, which do not give them away. ftweb/protocol/tokens.py says why. */

import { sha512 } from "@noble/hashes/sha2.js";

const BYTES = 16;

export function fingerprint(token: string, nonce: string): string {
  const hash = sha512(new TextEncoder().encode(`ftweb token\0${nonce}\0${token}`));
  return Array.from(hash.subarray(0, BYTES), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** What to send in place of either token where the bridge sends no challenge. */
export function bearer(token: string): string {
  return token === "" ? "" : fingerprint(token, "bearer");
}
