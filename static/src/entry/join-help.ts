/** Loaded by kit.js for a presenter's join panel, so that phones need not load it. */

import { loadJoinHelpStyles } from "../kit/styles";

export { createPanel } from "../kit/join-panel";

loadJoinHelpStyles();
