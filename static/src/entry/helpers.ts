/**
 * `/ftweb/helpers.js`: a panel for apps in which the presenter decides who may host. Few need it, so
 * neither it nor its styles are in the kit, which phones load before they can vote.
 */

import { h } from "../kit/dom";

export { createHelpers } from "../kit/helpers";

/** Defined by the build, as in client.ts. */
declare const FTWEB_BUILD: string;

const { href } = new URL(`/ftweb/runtime/${FTWEB_BUILD}/helpers.css`, import.meta.url);
// Prepended, so that the app's own styles win.
document.head.prepend(h("link", { rel: "stylesheet", href }));
