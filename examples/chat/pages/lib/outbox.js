/** Sends messages, and keeps each one on the screen until the state has it. */

import { share } from "/ftweb/files.js";
import { errorInWords } from "/ftweb/kit.js";

import { connection, me, ROOM } from "./chat.js";

/** @import { Message, Status } from "./chat.js" */

/** As in app.py. Checking it here saves the upload. */
const FILE_BYTES = 64 * 1024 * 1024;

/** @param {() => void} changed */
export function createOutbox(changed) {
  /** @type {Map<string, Message>} */
  const messages = new Map();
  /** Sealing takes time, and a later message must not overtake. @type {Promise<unknown>} */
  let sealing = Promise.resolve();

  /**
   * @param {Partial<Message>} content - what to show meanwhile.
   * @param {(id: string, show: (progress: string) => void) => object} prepare - makes the request.
   */
  async function send(content, prepare) {
    const nonce = Math.random().toString(36).slice(2, 12);
    const id = `${me}:${nonce}`;
    const message = { ...content, by: me, at: connection.time() };
    const show = (/** @type {string} */ progress) => {
      message.progress = progress;
      changed();
    };
    messages.set(id, message);
    show("Waiting to send");
    try {
      await connection.send({ ...(await prepare(id, show)), nonce, at: message.at });
      show("Sent");
    } catch (error) {
      message.discard = () => messages.delete(id) && changed();
      const unknown = /** @type {{ code?: string }} */ (error).code === "session_expired";
      show(`${unknown ? "Not confirmed" : "Not sent"}. ${errorInWords(error)}`);
    }
  }

  connection.onState(({ log, mine }) => {
    for (const id of messages.keys()) if (log[id] ?? mine?.[id]) messages.delete(id);
  });

  return {
    messages,
    /** @param {string} to @param {string} text */
    say(to, text) {
      if (to === ROOM) return send({ text }, () => ({ type: "post", text }));
      return send({ to, text }, (id) => {
        const seal = () => sealWhisper(id, to, text);
        return (sealing = sealing.then(seal, seal));
      });
    },
    /** @param {Status} status */
    report: (status) => send({ status }, () => ({ type: "report", status })),
    /** A file is posted only when a bridge has all of it. @param {File} file */
    attach: (file) =>
      send({ text: file.name }, async (_, show) => {
        if (file.size > FILE_BYTES) throw new Error("A file may have up to 64 MB.");
        const sharing = share(file, { onProgress: (progress) => show(progressInWords(progress)) });
        await sharing.done;
        show("Waiting to send");
        return { type: "post", file: (await sharing.described).manifest };
      }),
  };
}

/** @param {import("/ftweb/files.js").FileProgress} progress */
export function progressInWords({ phase, bytes, size }) {
  if (phase === "waiting") return "Waiting for a connection";
  return phase === "done" ? "Done" : `${Math.floor((100 * bytes) / (size || 1))} %`;
}

/**
 * The id is sealed with the text, so nobody can pass off a copied seal as their own message.
 *
 * @param {string} id @param {string} to @param {string} text
 */
async function sealWhisper(id, to, text) {
  const seal = (/** @type {string} */ deviceId) =>
    connection.seal({ id, text }, { deviceId, key: connection.state?.people[deviceId]?.key ?? "" });
  return { type: "whisper", to, sealed: await seal(to), copy: await seal(me) };
}

/** The text of a private message, or null. @param {string} id @param {string} sealed */
export async function openWhisper(id, sealed) {
  const opened = /** @type {{ id?: unknown, text?: unknown } | null} */ (
    await connection.open(sealed).catch(() => null)
  );
  return opened?.id === id && typeof opened.text === "string" ? opened.text : null;
}
