/**
 * This folder holds the parts of the `ftweb dev` playground. This file is one simulated device: its
 * page in an iframe, its status and its controls.
 */

import type { FtwebStatus } from "../protocol/page-status";
import { h, setAttribute, setChildren, setText } from "../kit/dom";
import type { FromPage, ToPage } from "./news";

export interface Device {
  readonly element: HTMLElement;
  /** Its page runs the server. */
  readonly hosts: boolean;
  /** Simulate a browser crash. */
  kill(): Promise<void>;
}

export interface DeviceOptions {
  /** The first label of its host name. */
  readonly name: string;
  readonly title: string;
  /** The page's path, with the token. */
  readonly path: string;
  /** Called with each error in the page. */
  readonly trouble: (text: string) => void;
}

export function createDevice({ name, title, path, trouble }: DeviceOptions): Device {
  const host = `${name}.${location.hostname}`;
  const origin = `http://${host}:${location.port}`;
  const role = h("span", { class: "role" });
  const page = h("div", { class: "screen" });
  let frame: HTMLIFrameElement | undefined;
  let status: FtwebStatus | undefined;
  let off = false;
  let hidden = false;

  const cutButton = button(() => cut(!off));
  const hideButton = button(() => hide(!hidden));
  const openButton = button(() => (frame === undefined ? open() : close()));
  const element = h(
    "section",
    { class: "device", "data-name": name, "aria-label": title },
    h("header", {}, h("h2", {}, title), role),
    page,
    h("footer", {}, openButton, hideButton, cutButton),
  );

  function open(): void {
    frame = h("iframe", { title, src: `${origin}${path}`, allow: "clipboard-write" });
    setChildren(page, [frame]);
    hidden = false;
    update();
  }

  function close(): void {
    setChildren(page, [h("p", { class: "soft" }, "Closed")]);
    frame = undefined;
    status = undefined;
    update();
  }

  function hide(now: boolean): void {
    hidden = now;
    frame?.contentWindow?.postMessage({ hidden } satisfies ToPage, origin);
    update();
  }

  async function cut(now: boolean, dead = false): Promise<void> {
    const body = JSON.stringify({ device: host, off: now, dead });
    await fetch("/ftweb/dev/cut", { method: "POST", body });
    off = now;
    update();
  }

  function update(): void {
    const state = frame === undefined ? "closed" : off ? "cut" : hidden ? "hidden" : roleOf(status);
    setAttribute(element, "data-state", state);
    setText(role, WORDS[state]);
    setText(openButton, frame === undefined ? "Open" : "Close");
    setText(hideButton, hidden ? "Take out" : "Put away");
    setText(cutButton, off ? "Reconnect" : "Cut off");
    for (const one of [hideButton, cutButton]) setAttribute(one, "disabled", frame === undefined);
  }

  addEventListener("message", ({ source, data }: MessageEvent<FromPage>) => {
    if (frame === undefined || source !== frame.contentWindow) return;
    if (data.kind === "trouble") trouble(data.text);
    else {
      ({ status } = data);
      update();
    }
  });
  open();
  return {
    element,
    get hosts() {
      return status?.hosting === true;
    },
    async kill() {
      // Cut the network first, so that the page cannot say goodbye.
      await cut(true, true);
      close();
      await cut(false);
    },
  };
}

const WORDS = {
  hosts: "hosts",
  ready: "can take over",
  starting: "is starting",
  hidden: "in a pocket",
  cut: "cut off",
  closed: "",
} as const;

function roleOf(status: FtwebStatus | undefined): keyof typeof WORDS {
  if (status?.hosting === true) return "hosts";
  return status?.ready === true ? "ready" : "starting";
}

function button(press: () => void | Promise<void>): HTMLButtonElement {
  return h("button", { type: "button", class: "plain", onclick: () => void press() });
}
