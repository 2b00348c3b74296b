/** This folder holds the npm package's adapters. This is `ftweb/react`, also for Preact. */

import { useCallback, useSyncExternalStore } from "react";

import type { Connection } from "../client/connection";

/** The server's state, or undefined until it arrives. The component re-renders on each change. */
export function useServerState<State>(
  connection: Pick<Connection<State>, "onState" | "state">,
): State | undefined {
  const subscribe = useCallback((changed: () => void) => connection.onState(changed), [connection]);
  return useSyncExternalStore(subscribe, () => connection.state);
}
