/**
 * `/ftweb/door.js`: a presenter decides who gets in (docs/reference/classroom.md). Each call sends one order
 * (ftweb/app/machine/door.py), and resolves once it is saved. Anybody else's is rejected with
 * `presenters_only`.
 */

import type { AnyConnection, Connection } from "./connection";
import type { Welcome } from "../protocol/frames";

/** A device in the presenter's list. */
export interface Device {
  /** The first 12 digits of its id, which are enough for `remove` and `readmit`. */
  readonly deviceId: string;
  readonly removed: boolean;
}

const DEVICE_ID = /^[0-9a-f]{12,32}$/;

/** The time of this page's last order. */
let stamp = 0;

async function order(connection: AnyConnection, name: string, more = {}): Promise<void> {
  // The latest order wins, so this one must be later than all. Only a bridge is believed: a tab
  // could name the last possible time, after which no order would count.
  const latest = connection.status().bridge === null ? 0 : (doorOf(connection)?.latest ?? 0);
  const at = (stamp = Math.max(Date.now(), stamp + 1, latest + 1));
  await connection.send({ ftweb: "door", order: name, at, ...more });
}

/**
 * Replace the join code and link. Resolves once `joinUrl` and `joinCode` are the new ones. Only a
 * bridge can make them, so without one this waits.
 *
 * @param keep - whether those who are inside stay. If not, the class ends for them: that also
 *   unlocks the door, and forgets who was removed.
 */
export async function newCode(
  connection: AnyConnection,
  { keep = true }: { readonly keep?: boolean } = {},
): Promise<void> {
  const before = connection.joinCode;
  await order(connection, keep ? "code" : "end");
  let stop: (() => void) | undefined;
  await new Promise<void>((resolve) => {
    stop = connection.onStatus(() => connection.joinCode !== before && resolve());
  });
  stop?.();
}

/** Keep newcomers out, or let them in again. Those who are inside can always come back. */
export function lock(connection: AnyConnection, locked = true): Promise<void> {
  return order(connection, locked ? "lock" : "unlock");
}

/**
 * Let only presenters' devices hold a replica, and those that they let in; or any device again. This
 * outlasts the class, and restarts. `status().helpers` is an array while it is on.
 */
export function restrictHosting(connection: AnyConnection, on = true): Promise<void> {
  return order(connection, on ? "restrict" : "unrestrict");
}

/**
 * Disconnect a device, and keep it out until the class ends. A private window is another device, so
 * lock the door too.
 *
 * @throws TypeError - `deviceId` is not a device's id.
 */
export async function remove(connection: AnyConnection, deviceId: string): Promise<void> {
  await order(connection, "remove", named(deviceId));
}

/** Undo `remove`. The device's page has to be reloaded. */
export async function readmit(connection: AnyConnection, deviceId: string): Promise<void> {
  await order(connection, "readmit", named(deviceId));
}

/**
 * Have every phone show its `deviceNumber` for a minute.
 *
 * @returns the devices that are here, then those that were removed.
 */
export async function rollCall(connection: AnyConnection): Promise<Device[]> {
  await order(connection, "call");
  const { devices = [], removed = [] } = doorOf(connection) ?? {};
  return [...new Set([...devices, ...removed])].map((deviceId) => ({
    deviceId,
    removed: removed.includes(deviceId),
  }));
}

/** Return the first 12 digits of the id of each device that is removed. It sends nothing. */
export function listRemoved(connection: AnyConnection): readonly string[] {
  return doorOf(connection)?.removed ?? [];
}

/** Read past the connection's public side, which phones load. */
function doorOf(connection: AnyConnection): Welcome["door"] {
  return (connection as Connection)["shared"].welcome.door;
}

function named(deviceId: string): object {
  if (DEVICE_ID.test(deviceId)) return { device_id: deviceId };
  throw new TypeError(`${JSON.stringify(deviceId)} is not a device's id, which has 32 hex digits.`);
}
