/** The playground's list of requests, replies and messages, newest first. */

import { h } from "../kit/dom";
import type { Seen } from "./news";

const KEPT = 200;

export interface Log {
  readonly element: HTMLElement;
  frame(device: string, frame: Seen): void;
  /** Something went wrong in the page of a device. */
  trouble(device: string, text: string): void;
  note(text: string): void;
}

const WORDS = {
  request: "asks",
  reply: "is told",
  message: "gets",
  outcome: "is told now",
} as const;

export function createLog(): Log {
  const list = h("ol", { class: "log" });
  let last = "";

  function add(kind: string, who: string, words: string, text: string): void {
    // Show a broadcast once, with all its recipients.
    const shown = kind === "message" ? text : "";
    if (shown !== "" && shown === last) {
      const devices = list.querySelector("b");
      if (devices && !devices.textContent.split(", ").includes(who)) {
        devices.append(`, ${who}`);
        return;
      }
    }
    last = shown;
    list.prepend(
      h("li", { "data-kind": kind }, h("b", {}, who), ` ${words} `, h("code", {}, text)),
    );
    if (list.childElementCount > KEPT) list.lastElementChild?.remove();
  }

  return {
    element: h("section", {}, h("h2", {}, "What is said"), list),
    frame(device, { type, payload, error }) {
      if (!error) add(type, device, WORDS[type], JSON.stringify(payload));
      else add("trouble", device, "is refused", `${error.code}: ${error.message}`);
    },
    trouble: (device, text) => add("trouble", device, "has an error", text),
    note: (text) => add("note", "", "", text),
  };
}
