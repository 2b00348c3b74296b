// Draws a new student's personal code, and sends it apart from her name: only the teacher's laptop or
// remote may read it. The phone draws it, so that a merge after a network split keeps it.

import { newCode } from "./codes.js";

/** How long to wait before trying again, while no device of the teacher's is there. */
const RETRY_MS = 5000;

/** Returns the code that this phone is to show. @param {Names | undefined} names */
export const getOwnCode = (names) =>
  (names?.cards?.mine && names.code_status?.mine === "shown" && names.codes?.mine) || "";

/** @param {VotingConnection} connection */
export function watchOwnCode(connection) {
  let [owner, code, isSent] = ["", "", false];

  async function sendCode() {
    if (!connection.state) return; // the phone was shut out before the next try
    const { lessons, lesson, run } = connection.state;
    const { mine, codes, code_status } = lessons[lesson]?.names ?? {};
    const status = code_status?.mine;
    // The message also takes away a code that is no longer to be shown here.
    if (!(status ? status === "due" : codes?.mine)) return;
    // A merge may ask again for the code that she has noted. Nobody else must get that one.
    const now = `${run.id} ${status && mine}`;
    if (owner !== now) [owner, code, isSent] = [now, newCode(), false];
    if (isSent) return;
    isSent = true;
    await connection.send({ type: "set_code", code, run: run.id }).catch(() => {});
    setTimeout(() => {
      if (owner === now) isSent = false;
      void sendCode();
    }, RETRY_MS);
  }

  connection.onState(() => void sendCode());
}
