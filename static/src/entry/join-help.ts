/** Loaded by kit.js for a presenter's join panel, so that phones need not load it. */

import { h } from "../kit/dom";

export { createPanel } from "../kit/join-panel";

const { href } = new URL("join-help.css", import.meta.url);
document.head.append(h("link", { rel: "stylesheet", href }));
