// Tests drive the connection themselves.
import { connect } from "/ftweb/client.js";

const connection = await connect();
globalThis.connection = connection;

/** When this page first saw that each job had run, in ms of this machine's clock. */
globalThis.seenAt = {};
connection.onState((state) => {
  for (const name of Object.keys(state.ran)) seenAt[name] ??= Date.now();
});
