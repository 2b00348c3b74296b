/**
 * `/ftweb/dev-page.js`, which `ftweb dev` adds to every page. It reloads saved changes, shows
 * errors, reports the page's status to the playground, and passes on what Python prints.
 */

import type { FromPage, ToPage } from "./news";
import { listen } from "./news";
import { sendPrinted } from "./printed";
import type { FtwebStatus } from "../protocol/page-status";
import { h, setText } from "../kit/dom";

const PLAYGROUND = `http://ftweb.localhost:${location.port}`;
const TELL_MS = 200;

const framed = parent !== self;
const banner = h("p", { role: "alert" });
// The page's CSP forbids the style attribute.
banner.style.cssText =
  "position:fixed;inset:auto 0 0;z-index:2147483647;margin:0;padding:1rem;background:#a3221f;" +
  "color:#fff;font:1rem/1.4 ui-monospace,monospace;white-space:pre-wrap;overflow-wrap:anywhere";

listen((news) => {
  if (news.event === "version") reload(news.pages);
  // The playground shows it once for all of its pages.
  else if (news.event === "mistake" && !framed) {
    setText(banner, news.message);
    if (news.message === "") banner.remove();
    else document.body.append(banner);
  }
});

sendPrinted(() => statusOfPage()?.hosting === true);

// A page without a bridge would ask before the reload that follows a restart.
addEventListener(
  "beforeunload",
  (event) => {
    if (statusOfPage()?.bridge === null) event.stopImmediatePropagation();
  },
  { capture: true },
);

function statusOfPage(): FtwebStatus | undefined {
  return (globalThis as { ftweb?: { status(): FtwebStatus } }).ftweb?.status();
}

function reload(changed: readonly string[]): void {
  banner.remove();
  if (changed.length === 0) return;
  if (!changed.every((name) => name.endsWith(".css"))) {
    location.reload();
    return;
  }
  for (const link of document.querySelectorAll<HTMLLinkElement>('link[rel="stylesheet"]')) {
    const address = new URL(link.href);
    address.searchParams.set("saved", String(Date.now()));
    link.href = address.href;
  }
}

if (framed) {
  const tell = (news: FromPage): void => parent.postMessage(news, PLAYGROUND);
  let told = "";
  setInterval(() => {
    const status = statusOfPage();
    if (status === undefined) return;
    const text = JSON.stringify(status);
    if (text !== told) tell({ kind: "status", status });
    told = text;
  }, TELL_MS);
  addEventListener("error", ({ message, filename, lineno }) =>
    tell({ kind: "trouble", text: `${message} (${filename}:${lineno})` }),
  );
  addEventListener("unhandledrejection", ({ reason }) =>
    tell({ kind: "trouble", text: String(reason) }),
  );
  addEventListener("message", ({ origin, data }: MessageEvent<ToPage>) => {
    if (origin === PLAYGROUND) hide(data.hidden);
  });
}

/** Fake the page's visibility, as if the phone were put in a pocket or taken out. */
function hide(hidden: boolean): void {
  Object.defineProperties(document, {
    hidden: { configurable: true, value: hidden },
    visibilityState: { configurable: true, value: hidden ? "hidden" : "visible" },
  });
  document.dispatchEvent(new Event("visibilitychange"));
}
