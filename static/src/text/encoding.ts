/** Tells how a text file is encoded. Most are UTF-8, so the code that guesses loads on demand. */

import type * as Guessing from "../entry/encoding";
import { loadPart } from "../kit/later";

/** The name of an encoding for `TextDecoder`. The bytes may be just the beginning of a file. */
export async function guessEncoding(bytes: Uint8Array): Promise<string> {
  if (isUtf8(bytes)) return "utf-8";
  const guessing = await loadPart<typeof Guessing>("encoding.js").catch(() => undefined);
  if (guessing === undefined) return "windows-1252";
  const known = guessing.unicodeOf(bytes);
  // Browsers have no decoder for UTF-32.
  return known?.replace("32", "16le") ?? guessing.decode(bytes).guessed ?? "utf-8";
}

function isUtf8(bytes: Uint8Array): boolean {
  // A long text may have been cut inside a letter. In a short one, that is a final `é` of Windows.
  const stream = bytes.length > 4_000;
  try {
    return !new TextDecoder("utf-8", { fatal: true }).decode(bytes, { stream }).includes("\0");
  } catch {
    return false;
  }
}
