/** Takes the place of the files in protocol/ whose cryptography would be too slow. */

import type { Sent, Source } from "../protocol/frames";
import type { Prover as RealProver } from "../protocol/proof";
import type { AddressProof } from "../protocol/whereabouts";
import { emit } from "./outbox";

export class Prover implements Pick<RealProver, "hello" | "sign"> {
  hello(page: string): string {
    return page;
  }

  /** Python fills in the proof, since the two languages write some numbers differently. */
  sign(page: string, _guid: string, frame: Sent): Sent {
    if (frame.type !== "request") return frame;
    emit("sign", page, JSON.stringify([frame.session, frame.serial, frame.payload]));
    return { ...frame, proof: `<the proof of ${frame.session} ${frame.serial}>` };
  }
}

export function isGenuine(
  { origin, signature }: AddressProof,
  key: string,
  nonce: string,
): boolean {
  return signature === `${key} ${nonce} ${origin}`;
}

export function isSignedBy({ client_id }: Source, proof: string): boolean {
  return proof === client_id;
}

export function fingerprint(token: string): string {
  return token;
}
