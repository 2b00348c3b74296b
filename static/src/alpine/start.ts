/**
 * `/ftweb/alpine.js`: Alpine's CSP build, bound to the connection, for pages in HTML alone;
 * docs/apps/pages.md describes it.
 *
 * Alpine starts with the first state, so that no expression has to allow for there being none.
 */

import { Alpine } from "@alpinejs/csp";

// oxlint-disable-next-line import/no-absolute-path -- the page's own copy, with its connection
import { connect, type Connection } from "/ftweb/client.js";
import { guardBindings } from "./bindings";
import { noteDirectives, watchForMistakes } from "./mistakes";
import { createScope } from "./scope";
import { guardPresses, sendDirective } from "./send";
import { defineJoinElement } from "../kit/join";

/** A page's own module scripts have run by then, and may have registered things with Alpine. */
const loaded = new Promise((resolve) => {
  if (document.readyState === "complete") resolve(undefined);
  document.addEventListener("DOMContentLoaded", resolve);
  addEventListener("load", resolve);
});

async function start(connection: Connection): Promise<void> {
  await Promise.all([loaded, new Promise((resolve) => connection.onState(resolve))]);
  const root = document.documentElement;
  const replies = Alpine.reactive<Record<string, unknown>>({});
  const scope = createScope(connection, replies);
  watchForMistakes(connection, Object.keys(scope));
  Alpine.directive("send", sendDirective(connection, replies));
  Alpine.addRootSelector(() => "html");
  Alpine.addScopeToNode(root, scope);
  // page.css hides <main> until this is set.
  root.dataset["live"] = connection.presenter ? "presenter" : "";
  Alpine.start();
}

Object.assign(globalThis, { Alpine });
noteDirectives();
guardBindings();
guardPresses();
defineJoinElement();
// If the page is refused, <ftweb-status> and the dialog for the join code say so.
connect().then(start, () => undefined);
