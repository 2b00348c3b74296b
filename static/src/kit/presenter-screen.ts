/**
 * Keeps a presenter's screen on: a laptop's is on the projector, and a phone that locks itself
 * cannot carry the class.
 *
 * Over plain HTTP that takes a video, which only a tap may start. So a phone asks for one, and any
 * tap on the page will do. It also says when it has refused. A laptop has Wake Lock or nothing, and
 * shows no note.
 */

import english from "../words/en/screen";
import { chooseWords, type LanguageAttributes } from "../words/language";
import { h, setText } from "./dom";
import { createScreenHolder } from "./screen-holder";

/** The build resolves it (words/language.ts). */
declare const require: (path: string) => unknown;
const requireWords = (language: string): unknown => require(`../words/${language}/screen.ts`);

/** It takes the page's colours where kit.css has set them. */
const NOTE =
  "display:flex;align-items:center;gap:8px;box-sizing:border-box;margin:4px 0;padding:2px 10px;" +
  "border:2px solid var(--mark,GrayText);border-radius:12px;text-align:start;" +
  "font:.875rem/1.25 var(--sans,system-ui,sans-serif);" +
  "color:var(--ink,CanvasText);background:var(--card,Canvas);";
const FLOATING = "position:fixed;z-index:999;top:0;left:8px;right:8px";
const BUTTON =
  "flex:none;min-height:44px;margin:0;padding:0 2px;border:0;font:inherit;font-weight:600;" +
  "color:inherit;background:none;text-decoration:underline";

/** Whether this is a phone or a tablet. */
export function isHandheld(): boolean {
  return matchMedia("(pointer: coarse)").matches;
}

/** @param signal - aborted when the page leaves the class, or is sent out. */
export function keepScreenOn(signal: AbortSignal, own: object = {}): void {
  const hasWakeLock = "wakeLock" in navigator;
  if (signal.aborted || !(hasWakeLock || isHandheld())) return;
  const { words, language } = chooseWords(english, requireWords, own);
  const lifetime = new AbortController();
  const note = isHandheld() ? createNote(words.screenOff, language, end) : undefined;
  let isHeld = false;
  let isAnsweringTap = false;
  let mayStart = hasWakeLock;

  const hold = createScreenHolder(() => {
    isHeld = false;
    note?.show(isAnsweringTap ? words.screenRefused : words.screenTap);
  });

  async function start(byTap: boolean): Promise<void> {
    isAnsweringTap = byTap;
    isHeld = false;
    mayStart = true;
    if (!(await hold(true))) return;
    isAnsweringTap = false;
    isHeld = true;
    note?.remove();
  }

  function end(): void {
    lifetime.abort();
    void hold(false);
    note?.remove();
  }

  /** A tap on the note's button must not stop the owner's music. */
  function onTap({ target }: Event): void {
    if (!isHeld && target !== note?.button) void start(true);
  }

  const options = { signal: lifetime.signal, capture: true };
  document.addEventListener("click", onTap, options);
  document.addEventListener("visibilitychange", () => void (mayStart && start(false)), options);
  signal.addEventListener("abort", end);
  if (mayStart) void start(false);
  else note?.show(words.screenTap);
}

interface Note {
  readonly button: HTMLElement;
  show(text: string): void;
  remove(): void;
}

/** The note goes to the page's place for notices, or else floats. */
function createNote(offLabel: string, language: LanguageAttributes, turnOff: () => void): Note {
  const text = h("span", { role: "status" });
  const off = h("button", { type: "button", "data-testid": "screen-off" }, offLabel);
  // Safari sends no click for a tap on plain text, unless that has a listener.
  const element = h(
    "div",
    { "data-testid": "screen-note", onclick: () => undefined, ...language },
    text,
    off,
  );
  text.style.cssText = "flex:1";
  off.style.cssText = BUTTON;
  off.addEventListener("click", turnOff);
  return {
    button: off,
    show(words) {
      const place = document.querySelector("[data-ftweb-notices]");
      element.style.cssText = place === null ? NOTE + FLOATING : NOTE;
      if (!element.isConnected) (place ?? document.body).append(element);
      setText(text, words);
    },
    remove: () => element.remove(),
  };
}
