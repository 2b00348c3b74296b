/** Loads the styles that are not in kit.css, since phones do not need them. */

import { h } from "./dom";

/** Defined by the build, as in client/page.ts. */
declare const FTWEB_BUILD: string;

export function loadHelpersStyles(): void {
  const { href } = new URL(`/ftweb/runtime/${FTWEB_BUILD}/helpers.css`, import.meta.url);
  // Prepended, so that the app's own styles win.
  document.head.prepend(h("link", { rel: "stylesheet", href }));
}

export function loadJoinHelpStyles(): void {
  const { href } = new URL("join-help.css", import.meta.url);
  document.head.append(h("link", { rel: "stylesheet", href }));
}
