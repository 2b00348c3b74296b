/** Checks who has signed a proof (proof.ts), as ftweb/protocol/proof.py does on a bridge. */

import { etc, hashes, verify } from "@noble/ed25519";
import { sha512 } from "@noble/hashes/sha2.js";

import type { Source } from "./frames";
import type { Json } from "./json";
import { canonical } from "./proof";

const KEY_BYTES = 32;
const PAGE_BYTES = 16;
const SIGNATURE_BYTES = 64;
const ID_DIGITS = 32;

/** As libsodium does, this rejects weak keys for which anybody can sign. */
const STRICT = { zip215: false };

/**
 * Whether `source` has signed these words.
 *
 * @param presenterKey - the presenters' public key, in hex digits.
 */
export function isSignedBy(
  source: Source,
  proof: string,
  words: readonly Json[],
  presenterKey: string,
): boolean {
  hashes.sha512 = sha512;
  try {
    const binary = atob(proof.replace(/-/g, "+").replace(/_/g, "/"));
    const bytes = Uint8Array.from(binary, (char) => char.charCodeAt(0));
    const head = bytes.slice(0, -SIGNATURE_BYTES);
    const device = head.slice(0, KEY_BYTES);
    const pass = head.slice(KEY_BYTES + PAGE_BYTES);
    const said = etc.concatBytes(head, new TextEncoder().encode(canonical(words)));
    return (
      source.device_id === idOf("device", device) &&
      source.client_id === idOf("client", head.slice(0, KEY_BYTES + PAGE_BYTES)) &&
      verify(bytes.slice(-SIGNATURE_BYTES), said, device, STRICT) &&
      (!source.presenter ||
        verify(pass, labelled("pass", device), etc.hexToBytes(presenterKey), STRICT))
    );
  } catch {
    return false;
  }
}

function labelled(label: string, data: Uint8Array): Uint8Array {
  return etc.concatBytes(new TextEncoder().encode(`ftweb ${label}\0`), data);
}

function idOf(whose: "device" | "client", data: Uint8Array): string {
  return etc.bytesToHex(sha512(labelled(whose, data))).slice(0, ID_DIGITS);
}
