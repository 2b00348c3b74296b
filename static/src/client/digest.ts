/** SHA-256 for pages: `crypto.subtle` does not exist on an insecure origin. */

import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";

export function digest(text: string): string {
  return bytesToHex(sha256(utf8ToBytes(text)));
}
