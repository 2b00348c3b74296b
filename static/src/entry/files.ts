export {
  FileError,
  share,
  download,
  save,
  keep,
  held,
  onHeld,
  onLowRoom,
  onCounted,
  copying,
  link,
} from "../files/page";
export type { Options, Task, Sharing } from "../files/page";
export { filesFrom } from "../files/brought";
export type { Manifest } from "../files/manifest";
export type { FileProgress, LowRoom } from "../files/messages";
