/** Whom a tab lets have a channel, as far as it can tell without a bridge. */

import { mayHost, type Source, type Status, type Welcome } from "../protocol/frames";

/** Whether the presenter has shut this device out. */
export function isRemoved({ presenter, device_id }: Source, door: Welcome["door"]): boolean {
  return !presenter && door?.removed.some((start) => device_id.startsWith(start)) === true;
}

/**
 * Whether a go-between's word counts that a bridge has let a caller in. The caller's signature shows
 * only who it is, and anybody can make up a device. So behind a locked door, only the word of those
 * counts who could let it in by hosting.
 */
export function mayIntroduce(
  goBetween: Source,
  isMember: boolean,
  door: Welcome["door"],
  helpers: Status["helpers"],
): boolean {
  return mayHost(goBetween, helpers) && (door?.locked !== true || isMember || goBetween.presenter);
}
