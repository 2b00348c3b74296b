// Which devices may run the class: any, or only the teacher's and the phones that she has let in.

import { computed } from "@preact/signals";
import { canBeMarkedByHand } from "../rules/generated";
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

/** Whether a poll's answers can earn marks, as in hosting.py. */
export const isMarked = (poll: Poll): boolean =>
  !!poll.commitment || (canBeMarkedByHand(poll) && !!poll.named && poll.weight !== 0);

/** Whether a poll has a ballot without a time. No migration can open an archive's sealed file. */
const hasUndatedBallot = ({ _of = {}, _at = {}, _history = {} }: Poll): boolean =>
  Object.keys(_of).some((key) => !(key in _at || key in _history));

/** Whether a run's answers must stay off the students' phones, by rules 2 and 4 of hosting.py. */
export const needsOwnDevices = ({ names, polls }: Pick<Run, "names" | "polls">): boolean =>
  !!names._own_devices ||
  Object.values(polls).some((poll) => isMarked(poll) && hasUndatedBallot(poll));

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
