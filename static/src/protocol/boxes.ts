/**
 * Encrypts bytes for holders of the presenter token. ftweb/bridge/base/sealed_requests.py has the
 * format, and both follow tests/vectors/kept.json.
 *
 * The library of other sealed values would add 26 kB to a standby's download. So X25519 is computed
 * on the Edwards form of its curve, whose code is here for signatures.
 */

import { chacha20poly1305 } from "@noble/ciphers/chacha.js";
import { etc, hashes, Point, utils } from "@noble/ed25519";
import { sha512 } from "@noble/hashes/sha2.js";

const KEY_BYTES = 32;
const NONCE_BYTES = 12;

export const deriveSecret = (words: string): Uint8Array =>
  sha512(new TextEncoder().encode(words)).slice(0, KEY_BYTES);

/** Returns a random nonce and the ciphertext. */
export function encrypt(
  secret: Uint8Array,
  data: Uint8Array,
  random = etc.randomBytes,
): Uint8Array {
  const nonce = random(NONCE_BYTES);
  return etc.concatBytes(nonce, chacha20poly1305(secret, nonce).encrypt(data));
}

/** Returns the content of a box, or nothing if none of the secrets opens it. */
export function decrypt(secrets: readonly Uint8Array[], box: Uint8Array): Uint8Array | undefined {
  for (const secret of secrets) {
    try {
      const cipher = chacha20poly1305(secret, box.slice(0, NONCE_BYTES));
      return cipher.decrypt(box.slice(NONCE_BYTES));
    } catch {
      // It may be for the next one.
    }
  }
  return undefined;
}

/** Makes a key pair. Returns its public half, and the secret that it shares with presenters. */
export function agreeWithPresenters(
  sealingKey: string,
  random = etc.randomBytes,
): { key: string; secret: Uint8Array } {
  hashes.sha512 = sha512;
  const { scalar, point } = utils.getExtendedPublicKey(random(KEY_BYTES));
  const key = encodeAsX25519(point);
  const shared = Point.fromBytes(etc.hexToBytes(sealingKey)).multiply(scalar);
  return { key, secret: deriveSharedSecret(key, sealingKey, shared) };
}

/** Returns the secret of `agreeWithPresenters` from the presenters' side. Throws for a bad key. */
export function agreeWithClient(presenterSeed: Uint8Array, key: string): Uint8Array {
  hashes.sha512 = sha512;
  const { scalar, pointBytes } = utils.getExtendedPublicKey(presenterSeed);
  const shared = decodeX25519(key).multiply(scalar);
  return deriveSharedSecret(key, etc.bytesToHex(pointBytes), shared);
}

const deriveSharedSecret = (key: string, sealingKey: string, shared: Point): Uint8Array =>
  deriveSecret(["ftweb kept requests", key, sealingKey, encodeAsX25519(shared)].join("\0"));

/* oxlint-disable no-array-reverse -- the oldest browsers lack toReversed */

const toLittleEndian = (value: bigint): Uint8Array =>
  etc.hexToBytes(value.toString(16).padStart(2 * KEY_BYTES, "0")).reverse();

/** Returns a point's u-coordinate in hex digits, lowest byte first (RFC 7748, 4.1 and 5). */
function encodeAsX25519(point: Point): string {
  const { p } = Point.CURVE();
  const { y } = point.toAffine();
  return etc.bytesToHex(toLittleEndian(etc.mod((1n + y) * etc.invert(etc.mod(1n - y, p), p), p)));
}

/** Returns one of the two points with this u-coordinate. Both lead to the same secret. */
function decodeX25519(key: string): Point {
  const { p } = Point.CURVE();
  const u = BigInt(`0x${etc.bytesToHex(etc.hexToBytes(key).reverse())}`);
  const y = etc.mod((u - 1n) * etc.invert(etc.mod(u + 1n, p), p), p);
  const point = Point.fromBytes(toLittleEndian(y));
  // X25519 proper would ignore such a part, so the bridge would find another secret.
  if (!point.isTorsionFree()) throw new Error("This is no client's key.");
  return point;
}

export const toBase64 = (bytes: Uint8Array): string =>
  btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
