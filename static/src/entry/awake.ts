/** Loaded by kit.js once a page stands by, so that phones need not load it before they can vote. */

export { createStayAwake } from "../kit/awake";
