/**
 * A page's identity and secrets: its device key and its tokens.
 *
 * - Each page load has its own random id. A duplicated tab copies sessionStorage, and two
 *   pages must never share an id, so it is stored there only with unanswered requests
 *   (unanswered.ts).
 * - The browser profile has one device key, in localStorage. It allows one ballot for each device.
 *   It is never sent, nor is the presenter token (protocol/proof.ts).
 * - The join token comes in the fragment of the address, which is never sent to a server. It is
 *   stored for the origin, so that a reload or the bare address works. A presenter token is stored
 *   only for its own page, so that the voters' page in the same browser has no more rights than
 *   others.
 * - A bridge gives a ticket, with which the device comes back after the join token was replaced, or
 *   the door locked (docs/reference/classroom.md). It is stored for the origin too.
 * - Without storage (storage.ts) the secrets last as long as the page.
 */

import type { Store } from "./storage";

const HEX_DIGITS = 32;

export const TICKET = "ftweb.ticket";

/** 128 random bits. `crypto.randomUUID` does not exist on an insecure origin. */
export function randomKey(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(HEX_DIGITS / 2));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

export interface TokenSources {
  readonly fragment: string;
  readonly path: string;
  /** In lookup order. */
  readonly stores: readonly Store[];
}

export interface Tokens {
  readonly join?: string | undefined;
  readonly presenter?: string | undefined;
}

export function deviceKey(store: Store): string {
  return keptKey(store, "ftweb.device");
}

/** Lets bridges count the browsers that hold a file. Unlike the other keys it grants nothing. */
export function browserKey(store: Store): string {
  return keptKey(store, "ftweb.browser");
}

function keptKey(store: Store, name: string): string {
  const known = store.getItem(name);
  if (known !== null && new RegExp(`^[0-9a-f]{${HEX_DIGITS}}$`).test(known)) return known;
  const fresh = randomKey();
  store.setItem(name, fresh);
  return fresh;
}

/** Find this page's tokens: from the app, else from the URL, else from storage. */
export function findTokens(place: TokenSources, given: Tokens): Tokens {
  const fragment = new URLSearchParams(place.fragment.replace(/^#/, ""));
  const find = (name: "join" | "presenter"): string | undefined => {
    const fresh = given[name] ?? fragment.get(name) ?? "";
    if (fresh !== "") {
      for (const store of place.stores) store.setItem(storedAs(name, place), fresh);
      return fresh;
    }
    for (const store of place.stores) {
      const kept = store.getItem(storedAs(name, place));
      if (kept !== null) return kept;
    }
    return undefined;
  };
  return { join: find("join"), presenter: find("presenter") };
}

/** Forget a refused token, so that the next page does not try it again. */
export function forgetToken(place: TokenSources, token: string): void {
  for (const name of ["join", "presenter"] as const) {
    const key = storedAs(name, place);
    for (const store of place.stores) {
      if (store.getItem(key) === token) store.removeItem(key);
    }
  }
}

/** Store the token from the presenter's join URL, so that this browser can join as a voter too. */
export function keepJoinToken(place: TokenSources, joinUrl: string): void {
  const token = new URLSearchParams(joinUrl.split("#")[1] ?? "").get("join");
  if (token === null) return;
  for (const store of place.stores) store.setItem("ftweb.join", token);
}

export function withoutToken(fragment: string, name: keyof Tokens): string {
  const parameters = new URLSearchParams(fragment.replace(/^#/, ""));
  parameters.delete(name);
  const rest = parameters.toString();
  return rest === "" ? "" : `#${rest}`;
}

function storedAs(name: "join" | "presenter", place: TokenSources): string {
  return name === "join" ? "ftweb.join" : `ftweb.presenter:${place.path}`;
}
