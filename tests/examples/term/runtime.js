// Stands in for the browser and for /ftweb/*. Requests go to page.py, a line of JSON each.
// `tab` is that of tab.js.

import { createHash } from "node:crypto";

export * from "../../../static/src/entry/answers";

/** The laptop's, for its seals. */
export const { key } = tab;
/** Replaces a global variable until the page is closed. */
export const setGlobal = (name, value) => tab.setGlobal(name, value);

setGlobal("document", { documentElement: { lang: "en" }, addEventListener() {} });
setGlobal("location", new URL("http://localhost/"));
setGlobal("navigator", { language: "en", languages: [] });
setGlobal("history", {});
setGlobal("addEventListener", () => {});

const listeners = [];
let time = 0;

let last = Promise.resolve();

/** Requests take turns, so that each gets its own answer. */
export function ask(request) {
  const answer = last.then(() => exchange(request));
  last = answer.catch(() => {});
  return answer;
}

async function exchange(request) {
  const { state, now, address, error, value } = await tab.exchange(request);
  connection.joinUrl = address ? `${address}/#join=token` : "";
  time = now ?? Date.now() / 1000;
  for (const listener of listeners) listener(state);
  if (error) throw Object.assign(new Error(error), { code: error });
  return value;
}

export const connection = {
  status: () => ({ bridge: "http://laptop", bridges: ["laptop"] }),
  time: () => time,
  onStatus() {},
  onState: (listener) => listeners.push(listener),
  send: (send) => ask({ send }),
  seal: async (value) => key + Buffer.from(JSON.stringify(value)).toString("hex"),
  open: async (sealed) => unseal(sealed, key),
};

/** A sealed value is its JSON in hex digits, after the key of the laptop that can open it. */
export function unseal(sealed, withKey) {
  if (!sealed.startsWith(withKey) || !/^[0-9a-f]+$/.test(sealed.slice(withKey.length)))
    throw Object.assign(new Error("bad_seal"), { code: "bad_seal" });
  return JSON.parse(Buffer.from(sealed.slice(withKey.length), "hex"));
}

/** Only the archive's files travel as text. The others are in base 64. */
const isText = (name) => name === "archive" || name === "archive.sealed";

export const toBlob = ({ name }, text) =>
  new Blob([isText(name) ? text : Buffer.from(text, "base64")]);

export const download = (file) => ({ done: ask({ file }).then((text) => toBlob(file, text)) });
export const sha256 = async (text) => createHash("sha256").update(text).digest("hex");
export const held = async () => [];
export const t = (key) => key;
export const words = {};
/** An error fails the test, unless that expects the page to put one into words. */
export const errors = { areExpected: false };
export function explain(error) {
  if (!errors.areExpected) throw error;
  return error.message;
}
export function share(file) {
  const done = file.arrayBuffer().then((buffer) => {
    const bytes = Buffer.from(buffer);
    return isText(file.name)
      ? ask({ share: [file.name, bytes.toString()] }).then((manifest) => ({ manifest }))
      : ask({ upload: [file.name, file.type, bytes.toString("base64")] });
  });
  return { done, described: done };
}
export async function loadModule(path) {
  if (path !== "/ftweb/verdicts.js") throw new Error(`${path} has no stand-in.`);
  return { getVerdicts: () => ask({ verdicts: true }) };
}
export const [deviceNumber, h, newCode, remove, rollCall, save] = [];
