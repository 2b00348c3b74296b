/**
 * JSON values, and the check of an app's payloads.
 *
 * The check is as strict as the bridge's codec (ftweb/protocol/codec.py), so a payload that passes
 * here never makes the bridge close the connection.
 */

import { RequestError } from "./errors";

export type Json = null | boolean | number | string | readonly Json[] | JsonObject;

export interface JsonObject {
  readonly [key: string]: Json;
}

export interface PayloadLimits {
  readonly payload_bytes: number;
  readonly json_depth: number;
  readonly json_key_chars: number;
}

/** Half a surrogate pair: JavaScript strings may hold one, UTF-8 cannot. */
const LONE_SURROGATE = /\p{Surrogate}/u;

/** Parse JSON; undefined if it is malformed. */
export function tryParse(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}

export function isContainer(value: Json): value is readonly Json[] | JsonObject {
  return typeof value === "object" && value !== null;
}

export function isArray(value: Json): value is readonly Json[] {
  return Array.isArray(value);
}

/**
 * Copy an app's value as JSON. Throws a RequestError if it cannot be sent.
 *
 * `undefined` counts as `null`; dates, `toJSON` and the like follow `JSON.stringify`.
 */
export function toPayload(value: unknown, limits: PayloadLimits): Json {
  let text: string | undefined;
  try {
    text = value === undefined ? "null" : JSON.stringify(value);
  } catch (error) {
    throw new RequestError("bad_reply", `The payload is not JSON: ${String(error)}.`);
  }
  if (text === undefined) {
    throw new RequestError("bad_reply", `The payload is not JSON but a ${typeof value}.`);
  }
  // Skip encoding if we can: UTF-8 has at least as many bytes as the string has code units.
  const size =
    text.length > limits.payload_bytes ? text.length : new TextEncoder().encode(text).length;
  if (size > limits.payload_bytes) {
    throw new RequestError(
      "too_large",
      `The payload has ${size} bytes as JSON; at most ${limits.payload_bytes} may travel.`,
    );
  }
  const payload = JSON.parse(text) as Json;
  checkNesting(payload, limits, limits.json_depth);
  return payload;
}

function checkNesting(value: Json, limits: PayloadLimits, depth: number): void {
  if (typeof value === "string") {
    checkText(value);
  } else if (typeof value === "number" && Number.isInteger(value) && !Number.isSafeInteger(value)) {
    throw new RequestError("bad_reply", `Browsers round numbers such as ${value}; use text.`);
  } else if (isContainer(value)) {
    if (depth === 0) {
      throw new RequestError(
        "too_deep",
        `The payload is nested deeper than ${limits.json_depth} levels.`,
      );
    }
    if (isArray(value)) {
      for (const item of value) checkNesting(item, limits, depth - 1);
      return;
    }
    for (const [key, item] of Object.entries(value)) {
      // The bridge counts code points, which never outnumber code units.
      if (key.length > limits.json_key_chars && Array.from(key).length > limits.json_key_chars) {
        throw new RequestError(
          "too_deep",
          `A key of the payload is longer than ${limits.json_key_chars} characters.`,
        );
      }
      checkText(key);
      checkNesting(item, limits, depth - 1);
    }
  }
}

function checkText(text: string): void {
  if (LONE_SURROGATE.test(text)) {
    throw new RequestError("bad_reply", "The payload holds half a character (a lone surrogate).");
  }
}
