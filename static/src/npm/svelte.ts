/** `ftweb/svelte`. */

import type { Readable } from "svelte/store";

import type { Connection } from "../client/connection";

/** A store of the server's state; undefined until it arrives. */
export function serverState<State>(
  connection: Pick<Connection<State>, "onState" | "state">,
): Readable<State | undefined> {
  return {
    subscribe(run) {
      if (connection.state === undefined) run(undefined); // a store must call back at once
      return connection.onState(run);
    },
  };
}
