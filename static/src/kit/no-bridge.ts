/**
 * What a page shows while it has no bridge: that it should stay open, a field for the laptop's new
 * address, and for presenters the command that brings the class to another laptop. For as long,
 * it is guarded against a reload, even if it has no place for the panel.
 *
 * client.js loads this in advance. Nothing can be fetched when it is shown, so it has no style sheet.
 */

import type { Watch } from "../client/status-element";
import type { Connect } from "../client/status-line";
import type { RequestError } from "../protocol/errors";
import english from "../words/en/no-bridge";
import { chooseWords } from "../words/language";
import { h, setChildren, setText } from "./dom";
import { guardAgainstReload } from "./reload-guard";

type Words = typeof english;

/** `rescueApp` is the app's name or folder in the command. */
export type NoBridgeWords = Partial<Words> & { rescueApp?: string };

/** The build resolves it (words/language.ts). */
declare const require: (path: string) => unknown;
const requireWords = (language: string): unknown => require(`../words/${language}/no-bridge.ts`);

const EXAMPLE = "192.168.1.20:8765";

const CONTROL =
  "box-sizing:border-box;min-height:44px;padding:0 .6em;border:2px solid var(--edge,GrayText);" +
  "border-radius:8px;font:inherit;color:inherit;background:none;";

/** By selector. They take the page's colours where kit.css has set them. */
const STYLES = {
  section:
    "max-width:36rem;margin:4px 0 10px;padding:6px 12px;border:2px solid var(--mark,GrayText);" +
    "border-radius:12px;font:1rem/1.3 var(--sans,system-ui,sans-serif);text-align:start;" +
    "overflow-wrap:anywhere;color:var(--ink,CanvasText);background:var(--card,Canvas)",
  p: "margin:6px 0",
  summary: "padding:8px 0;cursor:pointer;font-size:.9em;font-weight:600",
  form: "display:flex;flex-wrap:wrap;gap:6px",
  label: "width:100%",
  input: `${CONTROL}flex:1 1 11em;width:0`,
  button: `${CONTROL}margin-bottom:6px;font-weight:600;cursor:pointer`,
  "form button": "margin:0",
  code:
    "display:block;margin:6px 0;padding:.6em;border-radius:6px;background:#8882;" +
    "font:1em/1.4 var(--mono,monospace);-webkit-user-select:all;user-select:all",
};

/** @param signal - aborted when the page leaves the class, or is sent out. */
export function helpWithoutBridge(
  watch: Watch,
  connect: Connect,
  signal: AbortSignal,
  own: NoBridgeWords = {},
): void {
  if (signal.aborted) return;
  let panel: HTMLElement | undefined;
  let endGuard: (() => void) | undefined;
  let link = "";

  function endHelp(): void {
    panel?.remove();
    endGuard?.();
    panel = endGuard = undefined;
  }

  /** The link ends up in a terminal, so no part of it may come from a phone that relays. */
  async function keepLink(): Promise<void> {
    const connection = await connect();
    if (connection.status().bridge !== null) link = connection.presenterUrl;
    connection.close();
  }

  const unsubscribe = watch(({ state, bridge, presenter }) => {
    if (bridge !== null) {
      endHelp();
      if (presenter) void keepLink();
    } else if (state === "no-bridge" || state === "offline") {
      endGuard ??= guardAgainstReload();
      // It stays during a takeover, since somebody may be typing.
      panel ??= createPanel(connect, link, own);
      if (!panel.isConnected) place(panel);
    }
  });
  signal.addEventListener("abort", () => {
    unsubscribe();
    endHelp();
  });
}

/** A page that draws its status by itself gets no panel, unless it has a place for one. */
function place(panel: HTMLElement): void {
  const chosen = document.querySelector("ftweb-no-bridge");
  if (chosen !== null) return chosen.append(panel);
  const line =
    document.querySelector(".advice[data-state]") ??
    document.querySelector("ftweb-status, .status[data-state]");
  const bar = line?.closest(".bar");
  if (bar) bar.append(panel);
  else line?.after(panel);
}

function createPanel(connect: Connect, link: string, own: NoBridgeWords): HTMLElement {
  const { words, language } = chooseWords(english, requireWords, own);
  const stay = h("p", { role: "alert", "data-testid": "keep-page-open" }, words.keepPageOpen);
  const rescue = link === "" ? null : createRescue(link, words, own.rescueApp);
  const box = h(
    "section",
    { onkeydown: keepFromPage, ...language },
    stay,
    createFinder(connect, words),
    rescue,
  );
  const panel = h("div", { class: "ftweb-no-bridge", "data-testid": "no-bridge" });
  panel.style.cssText = "flex:none;width:100%";
  const root = panel.attachShadow({ mode: "open" });
  root.append(box);
  applyStyles(root);
  return panel;
}

function applyStyles(root: ParentNode): void {
  for (const [selector, text] of Object.entries(STYLES)) {
    root.querySelectorAll<HTMLElement>(selector).forEach(({ style }) => (style.cssText += text));
  }
}

/** On the page a digit may vote, and an arrow reveal the answer. A clicker must go on working. */
function keepFromPage(event: KeyboardEvent): void {
  const types = event.target instanceof HTMLInputElement && !/^(Page|Escape)/.test(event.key);
  if (types || event.key === " " || event.key === "Enter") event.stopPropagation();
}

function createFinder(connect: Connect, words: Words): HTMLElement {
  const field = h("input", {
    id: "address",
    dir: "ltr",
    inputmode: "url",
    autocapitalize: "none",
    autocomplete: "off",
    autocorrect: "off",
    spellcheck: "false",
    "aria-describedby": "result",
    "data-testid": "bridge-address",
  });
  const result = h("p", { id: "result", role: "status", "data-testid": "find-result" });
  const texts: Record<string, string> = {
    looking: words.findBusy,
    found: words.findDone,
    bad_address: words.findBadAddress.replace("{}", EXAMPLE),
    server_not_found: words.findNoAnswer,
    address_blocked: words.findBlocked,
    wrong_bridge: words.findWrong,
  };
  let attempts = 0;

  /** A mistyped address can be corrected at once, so only the latest attempt may speak. */
  async function find(event: Event): Promise<void> {
    event.preventDefault();
    const attempt = ++attempts;
    const say = (code: string, otherwise = ""): void => {
      if (attempt !== attempts) return;
      setText(result, texts[code] ?? otherwise);
      result.dataset["code"] = code;
    };
    say("looking");
    const connection = await connect();
    await connection.findBridge(field.value).then(
      () => say("found"),
      ({ code, message }: RequestError) => say(code, message),
    );
    connection.close();
  }

  const label = h("label", { for: "address" }, words.findLabel);
  const button = h("button", { "data-testid": "find-bridge" }, words.findGo);
  const form = h("form", { onsubmit: (event) => void find(event) }, label, field, button);
  const title = h("summary", { "data-testid": "new-address" }, words.findTitle);
  return h("details", {}, title, form, result);
}

/** Any screen may be on a projector, even a phone's, so the secret takes a press after a warning. */
function createRescue(link: string, words: Words, app = "APP_FOLDER"): HTMLElement {
  const { origin, hash } = new URL(link);
  // Windows' cmd knows only double quotes.
  const command = `ftweb rescue ${app} "${origin}/${hash}"`;
  const code = h("code", { dir: "ltr", tabindex: -1, "data-testid": "rescue-command" }, command);
  const secret = h("div", {}, code, h("p", {}, words.rescueHow));
  applyStyles(secret);
  const show = h("button", { "data-testid": "show-rescue" }, words.rescueShow);
  const step = h("div", {}, show);
  const title = h("summary", { "data-testid": "rescue" }, words.rescueTitle);
  const element = h("details", {}, title, h("p", {}, words.rescueWarning), step);
  show.onclick = () => {
    setChildren(step, [secret]);
    code.focus();
  };
  title.onclick = () => setChildren(step, [show]);
  return element;
}
