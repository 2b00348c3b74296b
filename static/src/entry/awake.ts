/** Loaded once a page presents or stands by, so that phones need not load it before they vote. */

export { createStayAwake, keepScreenOn } from "../kit/awake";
export { coverInWords } from "../kit/words";
