export {
  newCode,
  listRemoved,
  lock,
  remove,
  readmit,
  rollCall,
  restrictHosting,
} from "../client/door";
export type { Device } from "../client/door";
export { deviceNumber } from "../client/device-number";
