// Which devices may run the class: any, or only the teacher's and the phones that she has let in.

import { computed } from "@preact/signals";
import { connection, state, status } from "./server";

declare global {
  interface VotingState {
    _ftweb_hosting?: "trusted";
  }
  interface Names {
    /** The run has had marked self-paced work (hosting.py). */
    _own_devices?: true;
  }
}

export const isHostingRestricted = computed(() => status.value.helpers !== null);

/** Whether the run in progress restricts hosting, whatever the teacher's switch says. */
export const isRestrictedByRun = computed(() => !!state.value._ftweb_hosting);

/** Whether another tab runs the class without a bridge. Nobody can take that from it. */
export const isHostedByOtherTab = computed(() => {
  const { bridge, hostId, hosting } = status.value;
  return bridge === null && hostId !== null && !hosting;
});

export const trustedDevices = computed(() =>
  (status.value.helpers ?? []).flatMap(({ deviceId, trusted }) => (trusted ? deviceId : [])),
);

export async function setTrust(devices: string[], trusted: boolean): Promise<void> {
  await Promise.all(
    devices.map((device_id) => connection.send({ ftweb: "trust", device_id, trusted })),
  );
}
