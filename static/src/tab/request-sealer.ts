/** Encrypts the requests that a browser stores, so that only a bridge of their server reads them. */

import { etc } from "@noble/ed25519";

import { agreeWithPresenters, encrypt, toBase64 } from "../protocol/boxes";
import type { RequestSealer } from "./dependencies";

/** @param sealingKey - the presenters' public key, from a bridge's welcome. */
export function createRequestSealer(sealingKey: string, random = etc.randomBytes): RequestSealer {
  const { key, secret } = agreeWithPresenters(sealingKey, random);
  return {
    key,
    encrypt: (text) => toBase64(encrypt(secret, new TextEncoder().encode(text), random)),
  };
}
