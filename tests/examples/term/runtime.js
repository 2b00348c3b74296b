// Stands in for the browser and for /ftweb/*. Requests go to page.py, a line of JSON each.

import { createHash } from "node:crypto";
import { createInterface } from "node:readline";

globalThis.document = { documentElement: { lang: "en" }, addEventListener() {} };
globalThis.location = new URL("http://localhost/");
Object.defineProperty(globalThis, "navigator", { value: { language: "en", languages: [] } });
globalThis.history = {};
globalThis.addEventListener = () => {};

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const listeners = [];

export async function ask(request) {
  console.log(JSON.stringify(request));
  const { state, error, value } = JSON.parse((await lines.next()).value);
  for (const listener of listeners) listener(state);
  if (error) throw new Error(error);
  return value;
}

export const connection = {
  status: () => ({ bridges: ["laptop"] }),
  onStatus() {},
  onState: (listener) => listeners.push(listener),
  send: (send) => ask({ send }),
  seal: async (value) => Buffer.from(JSON.stringify(value)).toString("hex"),
  open: async (sealed) => JSON.parse(Buffer.from(sealed, "hex")),
};

export const download = (file) => ({ done: ask({ file }).then((text) => new Blob([text])) });
export const sha256 = async (text) => createHash("sha256").update(text).digest("hex");
export const held = async () => [];
export const t = (key) => key;
export const words = {};
export function explain(error) {
  throw error;
}
export function share(file) {
  const done = file.text().then((text) => ask({ share: [file.name, text] }));
  return { done, described: done.then((manifest) => ({ manifest })) };
}
export const [h, loadModule, newCode, save] = [];
