/** Loaded once a page presents or stands by, so that phones need not load it before they vote. */

export { createStayAwake } from "../kit/awake";
export { keepScreenOn } from "../kit/presenter-screen";
export { coverInWords } from "../kit/words";
