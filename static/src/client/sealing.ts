/**
 * Encrypts values so that hosts, relays and storage cannot read them. ftweb/client/sealing.py has
 * the rules, and both follow tests/vectors/sealed.json.
 *
 * `crypto.subtle` does not exist on an insecure origin, so libraries can compute all of it. They are
 * loaded at the first use.
 */

import {
  AEAD_ChaCha20Poly1305,
  KDF_HKDF_SHA256,
  KEM_DHKEM_X25519_HKDF_SHA256,
} from "@panva/hpke-noble";
import { ed25519 } from "@noble/curves/ed25519.js";
import { sha512 } from "@noble/hashes/sha2.js";
import { bytesToHex, concatBytes, hexToBytes, utf8ToBytes as utf8 } from "@noble/hashes/utils.js";
import { CipherSuite, KEM_DHKEM_X25519_HKDF_SHA256 as NATIVE_KEM } from "hpke";

import { agreeWithPresenters, decrypt, encrypt, toBase64 } from "../protocol/boxes";
import type { RequestError } from "../protocol/errors";
import type { Welcome } from "../protocol/frames";
import type { Json } from "../protocol/json";
import type { Secrets } from "../protocol/proof";
import type { Addressee } from "./addressee";

const SUITE = new CipherSuite(KEM_DHKEM_X25519_HKDF_SHA256, KDF_HKDF_SHA256, AEAD_ChaCha20Poly1305);
/** The same with the browser's own curve, where it has one. An import seals thousands of values. */
const NATIVE = new CipherSuite(NATIVE_KEM, KDF_HKDF_SHA256, AEAD_ChaCha20Poly1305);
const INFO = { info: utf8("ftweb sealed value") };
const KEY_BYTES = 32;
const ID_DIGITS = 32;
const BLOCK_BYTES = 64;

/** Seals and opens for one page. */
export class Sealer {
  /** The device's public key: 64 hex digits. */
  readonly key: string;
  private readonly secrets: readonly Uint8Array[];
  private agreed: { to: string; key: string; secret: Uint8Array } | undefined;

  /** @param error - the page's class. This bundle's own copy would fail `instanceof` checks. */
  constructor(
    { deviceKey, presenterToken }: Secrets,
    private readonly error: typeof RequestError,
  ) {
    const device = secretOf("device", deviceKey);
    this.key = bytesToHex(ed25519.getPublicKey(device));
    // A token ends in those that it has replaced, each after a dot. What they sealed still opens.
    const parts = presenterToken === "" ? [] : presenterToken.split(".");
    const tokens = parts.map((_, first) => parts.slice(first).join("."));
    this.secrets = [device, ...tokens.map((token) => secretOf("presenter", token))];
  }

  /**
   * @param to - a device, or the presenters' key.
   * @throws RequestError - `bad_sealing_key`.
   */
  async seal(value: Json, to: string | Addressee): Promise<string> {
    const text = utf8(JSON.stringify(value));
    const filled = new Uint8Array(Math.ceil(text.length / BLOCK_BYTES) * BLOCK_BYTES).fill(0x20);
    filled.set(text);
    try {
      const edwards = hexToBytes(typeof to === "string" ? to : keyOf(to));
      const key = ed25519.utils.toMontgomery(edwards);
      // A device may name any key, and the library refuses weak ones in every browser.
      if (typeof to !== "string") return await sealWith(SUITE, key, filled);
      return await sealWith(NATIVE, key, filled).catch(() => sealWith(SUITE, key, filled));
    } catch {
      throw new this.error(
        "bad_sealing_key",
        "That is not the addressee's sealing key. Take the one that the device's own page gives.",
      );
    }
  }

  /** Returns the payload of a sealed request (ftweb/protocol/sealed.py). */
  sealRequest(message: Json, { client_id, sealing_key: to }: Welcome): Json {
    if (this.agreed?.to !== to) this.agreed = { to, ...agreeWithPresenters(to) };
    const box = encrypt(this.agreed.secret, utf8(JSON.stringify([client_id, message])));
    const { type } = message as { type: string };
    return { type, ftweb_sealed: [this.agreed.key, toBase64(box)] };
  }

  /** Returns the message in a payload from `sealRequest`. Any other stays as it is. */
  openOwnRequest(payload: Json): Json {
    const { ftweb_sealed: [, text = ""] = [] } = Object(payload) as { ftweb_sealed?: string[] };
    const box = Uint8Array.from(atob(text), (char) => char.charCodeAt(0));
    const content = this.agreed && decrypt([this.agreed.secret], box);
    return content ? (JSON.parse(new TextDecoder().decode(content)) as [string, Json])[1] : payload;
  }

  /** @throws RequestError - `bad_seal`. */
  open(sealed: string): Promise<Json> {
    return Promise.any(this.secrets.map((secret) => openWith(secret, sealed))).catch(() => {
      throw new this.error("bad_seal", "This was sealed for somebody else, or damaged.");
    });
  }
}

async function sealWith(suite: CipherSuite, to: Uint8Array, text: Uint8Array): Promise<string> {
  const key = await suite.DeserializePublicKey(to);
  const { encapsulatedSecret, ciphertext } = await suite.Seal(key, text, INFO);
  return bytesToHex(concatBytes(encapsulatedSecret, ciphertext));
}

async function openWith(secret: Uint8Array, sealed: string): Promise<Json> {
  const raw = hexToBytes(sealed);
  const key = await SUITE.DeserializePrivateKey(ed25519.utils.toMontgomerySecret(secret));
  const text = await SUITE.Open(key, raw.slice(0, KEY_BYTES), raw.slice(KEY_BYTES), INFO);
  return JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(text)) as Json;
}

function secretOf(whose: "device" | "presenter", secret: string): Uint8Array {
  return sha512(utf8(`ftweb ${whose}\0${secret}`)).slice(0, KEY_BYTES);
}

function keyOf({ deviceId, key }: Addressee): string {
  const id = sha512(concatBytes(utf8("ftweb device\0"), hexToBytes(key)));
  if (bytesToHex(id).slice(0, ID_DIGITS) !== deviceId) throw new Error("another device's key");
  return key;
}
