export { newCode, lock, remove, readmit, rollCall } from "../client/door";
export type { Device } from "../client/door";
export { deviceNumber } from "../client/device-number";
