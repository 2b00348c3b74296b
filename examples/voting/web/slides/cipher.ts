// Encrypts PDFs and pictures. This is also a bundle of its own, which phones load for pictures.

import { chacha20poly1305 } from "@noble/ciphers/chacha.js";

/**
 * Returns the cipher for a file. Each key encrypts one file, so the nonce can be fixed. Plain HTTP
 * has no Web Crypto.
 */
export const cipher = (key: number[]): ReturnType<typeof chacha20poly1305> =>
  chacha20poly1305(Uint8Array.from(key), new Uint8Array(12));
