// Seals right answers before they leave this page, and opens them again. scores.py describes the
// key.

import { sha256 } from "/ftweb/client.js";
import { addSalt, formatKey } from "./key-text";
import { connection } from "./server";

export interface Key {
  /** Only for a question whose answer the class may see. */
  opened: string;
  key: { sealed: string; commitment: string };
}

export async function makeKey(right: boolean[] | string[]): Promise<Key | undefined> {
  const text = formatKey(right);
  if (!text) return undefined;
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  const salt = Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
  const opened = addSalt(text, salt);
  const [sealed, commitment] = await Promise.all([connection.seal(opened), sha256(opened)]);
  return { opened, key: { sealed, commitment } };
}

const openText = async (sealed: string | undefined): Promise<string> =>
  sealed ? ((await connection.open(sealed)) as string) : "";

/** Resolves to a question's key in plain text, or to "" if it has none. */
export const openKey = ({ _sealed }: Question): Promise<string> => openText(_sealed);

/** Resolves to the key and the explanation, which a reveal tells the class. */
export async function openSolution(
  question: Question,
): Promise<{ key: string; explanation: string }> {
  return { key: await openKey(question), explanation: await openText(question._explanation) };
}
