/**
 * Signs hellos and requests, so that nobody has to trust a relay about the sender.
 * ftweb/protocol/proof.py describes and checks the proofs (tests/vectors/proofs.json).
 *
 * `crypto.subtle` does not exist on an insecure origin, so a library computes the signatures. It
 * takes a few milliseconds on a phone, in the net worker.
 */

import { getPublicKey, hashes, sign } from "@noble/ed25519";
import { sha512 } from "@noble/hashes/sha2.js";

import type { Sent } from "./frames";
import { isArray, isContainer, type Json } from "./json";

const SEED_BYTES = 32;

/** A page's secrets. None of them is ever sent. */
export interface Secrets {
  /** 32 hex digits. */
  readonly deviceKey: string;
  /** Empty unless this is a presenter. */
  readonly presenterToken: string;
}

/**
 * Makes proofs. `page` is the id of a page load: 32 random hex digits that tell one device's
 * clients apart. It is not secret.
 */
export class Prover {
  private readonly seed: Uint8Array;
  private readonly device: Uint8Array;
  private readonly pass: Uint8Array;

  constructor({ deviceKey, presenterToken }: Secrets) {
    hashes.sha512 = sha512;
    this.seed = seedOf("device", deviceKey);
    this.device = getPublicKey(this.seed);
    this.pass =
      presenterToken === ""
        ? new Uint8Array()
        : sign(joined(utf8("ftweb pass\0"), this.device), seedOf("presenter", presenterToken));
  }

  /** A single-use proof that answers the challenge of the bridge at `origin`. */
  hello(page: string, endpoint: "socket" | "http", origin: string, nonce: string): string {
    return this.prove(page, ["hello", endpoint, new URL(origin).host, nonce]);
  }

  /** Add a proof to a request for the server with this GUID. Other frames pass unchanged. */
  sign(page: string, guid: string, frame: Sent): Sent {
    if (frame.type !== "request") return frame;
    const { session, serial, payload = null } = frame;
    return { ...frame, proof: this.prove(page, ["request", guid, session, serial, payload]) };
  }

  private prove(page: string, said: Json): string {
    const head = joined(this.device, fromHex(page), this.pass);
    const signature = sign(joined(head, utf8(canonical(said))), this.seed);
    return base64url(joined(head, signature));
  }
}

/** Canonical JSON (RFC 8785), which sorts keys by UTF-16 code units, as `<` does. */
export function canonical(value: Json): string {
  if (!isContainer(value)) return JSON.stringify(value);
  if (isArray(value)) return `[${value.map(canonical).join(",")}]`;
  const members = Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1));
  return `{${members.map(([key, item]) => `${JSON.stringify(key)}:${canonical(item)}`).join(",")}}`;
}

function seedOf(whose: string, secret: string): Uint8Array {
  return sha512(utf8(`ftweb ${whose}\0${secret}`)).subarray(0, SEED_BYTES);
}

function utf8(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

function fromHex(digits: string): Uint8Array {
  return Uint8Array.from(digits.match(/../g) ?? [], (pair) => parseInt(pair, 16));
}

function joined(...parts: readonly Uint8Array[]): Uint8Array {
  return Uint8Array.from(parts.flatMap((part) => Array.from(part)));
}

function base64url(bytes: Uint8Array): string {
  const text = btoa(String.fromCharCode(...bytes));
  return text.replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "");
}
