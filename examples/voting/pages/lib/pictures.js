// Loads the locked copies of the lesson's pictures, and opens one when its question has come.
// asking/ahead.py has the rules.

import { loadModule } from "/ftweb/client.js";
import { fileAddress } from "./slide-page.js";

/** A class that joins at once spreads each file over this long, which leaves room for votes. */
const SPREAD_MS = 1000;
const RETRY_MS = 5000;

/** The copies that are still locked, by their own ids. @type {Map<string, Uint8Array>} */
const locked = new Map();
/** By the ids of the pictures. @type {Map<string, {copy: string, address: string}>} */
const opened = new Map();
/** @type {LateModules["/built/cipher.js"] | undefined} */
let ciphers;

const loadCiphers = async () =>
  (ciphers ??= await /** @type {Load} */ (loadModule)("/built/cipher.js"));

/** @param {string} id */
const makeKey = (id) => (id.match(/../g) ?? []).map((digits) => Number.parseInt(digits, 16));

/** Returns a picture's locked copy. @param {string} id @param {Blob} picture */
export async function lockPicture(id, picture) {
  const { cipher } = await loadCiphers();
  return cipher(makeKey(id)).encrypt(new Uint8Array(await picture.arrayBuffer()));
}

/** Returns the address of a picture in this page's memory, if its copy has come. @param {string} id */
export function findPicture(id) {
  for (const [copy, bytes] of opened.has(id) ? [] : locked) {
    try {
      const content = ciphers?.cipher(makeKey(id)).decrypt(bytes) ?? "";
      // An image shows any raster format under this type, and a tab runs nothing.
      const address = URL.createObjectURL(new Blob([content], { type: "image/jpeg" }));
      opened.set(id, { copy, address });
      locked.delete(copy);
      break;
    } catch {
      // It is another picture's copy.
    }
  }
  return opened.get(id)?.address;
}

/** @param {string} copy */
const hasCopy = (copy) => locked.has(copy) || [...opened.values()].some((one) => one.copy === copy);

/** @param {string[]} wanted */
function dropOtherCopies(wanted) {
  for (const copy of locked.keys()) if (!wanted.includes(copy)) locked.delete(copy);
  for (const [id, { copy, address }] of opened) {
    if (wanted.includes(copy)) continue;
    URL.revokeObjectURL(address);
    opened.delete(id);
  }
}

/** Loads the copies that the run lists, one at a time. @param {VotingConnection} connection */
export function watchPictures(connection) {
  /** The addresses at which a bridge has said that it lacks the file. @type {Set<string>} */
  const lacking = new Set();
  let isBusy = false;

  /** @param {string} copy */
  const isDue = (copy) =>
    !!connection.status().bridge && !hasCopy(copy) && !lacking.has(fileAddress(connection, copy));

  /** @param {string} copy */
  async function loadCopy(copy) {
    await new Promise((resolve) => setTimeout(resolve, Math.random() * SPREAD_MS));
    if (!isDue(copy)) return;
    await loadCiphers();
    const address = fileAddress(connection, copy);
    const response = await fetch(address, { priority: "low" });
    if (response.ok) locked.set(copy, new Uint8Array(await response.arrayBuffer()));
    else if (response.status === 404) lacking.add(address);
    else throw new Error(response.statusText);
  }

  function loadNext() {
    // A new run has no list at first, and gets none without the laptop. The copies stay for it.
    const wanted = connection.state?.run.locked;
    if (isBusy || !wanted) return;
    dropOtherCopies(wanted);
    const copy = wanted.find(isDue);
    if (!copy) return;
    isBusy = true;
    void loadCopy(copy)
      .catch(() => new Promise((resolve) => setTimeout(resolve, RETRY_MS)))
      .then(() => {
        isBusy = false;
        return loadNext();
      });
  }

  connection.onState(loadNext);
  connection.onStatus(loadNext);
}
