/**
 * The keys with which a presenter's node opens sealed requests and locks private data. Python in a
 * tab has no ciphers. ftweb/client/presenter_keys.py has the same, and both follow
 * tests/vectors/private.json.
 */

import { etc, getPublicKey, hashes } from "@noble/ed25519";
import { sha512 } from "@noble/hashes/sha2.js";

import { agreeWithClient, decrypt, deriveSecret, encrypt } from "../protocol/boxes";
import type { Source } from "../protocol/frames";
import type { Json } from "../protocol/json";
import { isSignedBy } from "../protocol/senders";

/** A page seals all its requests with one key, and the curve takes milliseconds for each. */
const CACHED_KEYS = 64;

/** Those methods that open a box return nothing if it is damaged, or for another token. */
export class PresenterKeys {
  readonly #lockSecrets: readonly [Uint8Array, ...Uint8Array[]];
  readonly #seeds: readonly Uint8Array[];
  readonly #publicKey: string;
  readonly #requestSecrets = new Map<string, Uint8Array[]>();

  constructor(presenterToken: string) {
    hashes.sha512 = sha512;
    // A token ends in those that it has replaced, each after a dot.
    const parts = presenterToken.split(".");
    const replaced = parts.slice(1).map((_, first) => parts.slice(first + 1).join("."));
    this.#lockSecrets = [deriveLockSecret(presenterToken), ...replaced.map(deriveLockSecret)];
    this.#seeds = [presenterToken, ...replaced].map(deriveSeed);
    this.#publicKey = etc.bytesToHex(getPublicKey(deriveSeed(presenterToken)));
  }

  lock(data: Uint8Array): Uint8Array {
    return encrypt(this.#lockSecrets[0], data);
  }

  unlock(box: Uint8Array): Uint8Array | undefined {
    return decrypt(this.#lockSecrets, box);
  }

  openRequest(key: string, box: Uint8Array): Uint8Array | undefined {
    if (this.#requestSecrets.size > CACHED_KEYS) this.#requestSecrets.clear();
    try {
      const secrets =
        this.#requestSecrets.get(key) ?? this.#seeds.map((seed) => agreeWithClient(seed, key));
      this.#requestSecrets.set(key, secrets);
      return decrypt(secrets, box);
    } catch {
      return undefined;
    }
  }

  /** @param claim - as JSON: a request's source, its proof, and the words that this covers. */
  isSigned(claim: string): boolean {
    const [source, proof, words] = JSON.parse(claim) as [Source, string, Json[]];
    return isSignedBy(source, proof, words, this.#publicKey);
  }
}

const deriveLockSecret = (token: string): Uint8Array =>
  deriveSecret(`ftweb private data\0${token}`);

const deriveSeed = (token: string): Uint8Array => deriveSecret(`ftweb presenter\0${token}`);
