/**
 * The dialogs of a page that cannot join: it has no token, the door keeps it out, or its socket is
 * blocked. Another shows the device's number. A shadow root isolates their styles.
 */

import { styleLink } from "../module";
import english from "../words/en/refusal";
import { chooseWords, IN_ENGLISH, type LanguageAttributes } from "../words/language";
import { deviceNumber } from "./device-number";
import { supplyDialogs } from "./dialogs";

/** The build resolves it (words/language.ts). */
declare const require: (path: string) => unknown;
const requireWords = (language: string): unknown => require(`../words/${language}/refusal.ts`);

const OFFLINE = "The laptop does not answer. Are you on the same Wi-Fi?";

/** An app's own words for the dialog. */
export type CodeWords = Partial<
  Record<
    | `code${"Title" | "How" | "Label" | "Join" | "Wrong" | "Offline"}`
    | `blocked${"Title" | "How" | "Try"}`
    | keyof typeof english
    | "close",
    string
  >
>;

const BLOCKED =
  "This page has loaded, but its live connection does not open. Turn off any VPN, proxy, " +
  "content blocker or iCloud Private Relay, or try another browser. The page keeps trying.";

const ASK_AGAIN_MS = 5000;
const NUMBER_MS = 60_000;

let asking = false;

/** Say why the bridge has refused this page, by the error's code, and offer the way in. */
export function explainRefusal(code: string, hadToken: boolean, own: CodeWords = {}): void {
  if (asking) return;
  asking = true;
  shownNumber?.remove();
  const { words, language } = chooseWords(english, requireWords, own);
  // A scanned link may open in this tab, where a new fragment alone loads nothing.
  addEventListener("hashchange", () => location.reload());
  if (code === "door_locked") {
    sayNo(words.lockedTitle, words.lockedHow, words.tryAgain, language);
  } else if (code === "device_removed") {
    sayNo(words.removedTitle, words.removedHow, words.tryAgain, language);
  } else {
    const why = code === "class_ended" ? words.codeEnded : hadToken ? words.codeOld : "";
    askForCode(made("p", { textContent: why, ...language }), own);
  }
}

function sayNo(heading: string, how: string, again: string, language: LanguageAttributes): void {
  const title = made("h1", { textContent: heading });
  const form = made("form", language);
  form.append(title, made("p", { textContent: how }), made("button", { textContent: again }));
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    location.reload();
  });
  showForGood(title, form);
}

function showForGood(title: HTMLElement, form: HTMLFormElement): void {
  form.setAttribute("data-testid", "refused");
  const { dialog } = showDialog(title, form);
  dialog.className = "refused";
  // There is nothing to go back to.
  dialog.addEventListener("close", () => dialog.showModal());
}

let shownNumber: HTMLElement | undefined;

/** Show the number by which the presenter's list names this device, for a while. */
export function showNumber(deviceId: string, own: CodeWords = {}): void {
  const { words, language } = chooseWords(english, requireWords, own);
  const title = made("h1", { textContent: words.numberTitle });
  const number = made("p", {
    textContent: deviceNumber(deviceId),
    className: "number",
    dir: "ltr",
  });
  number.setAttribute("data-testid", "device-number");
  const form = made("form", { method: "dialog", ...language });
  const close = made("button", { textContent: own.close ?? "Close" });
  form.append(title, number, made("p", { textContent: words.numberHow }), close);
  shownNumber?.remove();
  const { holder } = showDialog(title, form);
  shownNumber = holder;
  setTimeout(() => holder.remove(), NUMBER_MS);
}

/** Return the attributes of a dialog that is in English unless the app has these words for it. */
function markUntranslated(...own: (string | undefined)[]): Partial<LanguageAttributes> {
  return own.every((text) => text === undefined) ? IN_ENGLISH : {};
}

/** Ask until the code is right, then reload the page with the join token. */
function askForCode(why: HTMLElement, own: CodeWords): void {
  const title = made("h1", {
    textContent: own.codeTitle ?? `Join ${document.title || "this class"}`,
  });
  const how = made("p", {
    textContent: own.codeHow ?? "Scan the QR code on the board, or type the join code.",
  });
  const field = made("input", { type: "text", maxLength: 16, required: true, autocomplete: "off" });
  field.setAttribute("data-testid", "join-code");
  field.setAttribute("autocapitalize", "characters");
  field.spellcheck = false;
  const label = made("label", { textContent: own.codeLabel ?? "Join code" });
  label.append(field);
  const wrong = made("p", { id: "wrong" });
  wrong.setAttribute("role", "alert");
  field.setAttribute("aria-describedby", wrong.id);
  const join = made("button", { textContent: own.codeJoin ?? "Join" });
  const form = made("form", markUntranslated(own.codeTitle, own.codeHow));
  form.append(title, why, how, label, wrong, join);
  showForGood(title, form);

  const submit = async (): Promise<void> => {
    join.disabled = true;
    const answer = await exchange(field.value);
    join.disabled = false;
    if (answer.token === undefined) {
      const translated = answer.status === 403 ? own.codeWrong : undefined;
      wrong.textContent = translated ?? answer.message ?? own.codeOffline ?? OFFLINE;
      field.setAttribute("aria-invalid", "true");
      field.select();
    } else {
      location.hash = `join=${answer.token}`;
      location.reload();
    }
  };
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    void submit();
  });
}

/** Say so if the bridge answers HTTP while no socket opens, until `joined` is aborted. */
export async function explainIfBlocked(joined: AbortSignal, own: CodeWords = {}): Promise<void> {
  const health = await fetch("/healthz")
    .then((response) => response.json() as Promise<{ local_name?: unknown }>)
    .catch(() => undefined);
  // A bridge that has just come back gets its socket within a moment.
  await new Promise((resolve) => setTimeout(resolve, ASK_AGAIN_MS));
  if (joined.aborted) return;
  if (health === undefined) return explainIfBlocked(joined, own);
  const title = made("h1", { textContent: own.blockedTitle ?? "Can’t connect" });
  const language = markUntranslated(own.blockedTitle, own.blockedHow);
  const form = made("form", { method: "dialog", ...language });
  form.setAttribute("data-testid", "blocked");
  form.append(title, made("p", { textContent: own.blockedHow ?? BLOCKED }));
  // Safari 26 is reported to refuse sockets to LAN addresses, but not to .local names.
  const name = health.local_name;
  const numeric = location.protocol === "http:" && /^[\d.]+$/.test(location.hostname);
  if (numeric && typeof name === "string" && /^[a-z\d-]+\.local$/.test(name)) {
    const other = new URL(location.href);
    other.hostname = name;
    const line = made("p", { textContent: `${own.blockedTry ?? "On an iPhone, try"} ` });
    line.append(made("a", { href: other.href, textContent: other.host }));
    form.append(line);
  }
  form.append(made("button", { textContent: own.close ?? "Close" }));
  const { holder } = showDialog(title, form);
  joined.addEventListener("abort", () => holder.remove());
}

function showDialog(
  title: HTMLElement,
  form: HTMLFormElement,
): { holder: HTMLElement; dialog: HTMLDialogElement } {
  const holder = document.createElement("div");
  const root = holder.attachShadow({ mode: "open" });
  // Use a link: the page's CSP forbids inline styles, and old Safari cannot construct sheets.
  const { href } = new URL("code.css", import.meta.url);
  const dialog = made("dialog", {});
  dialog.setAttribute("aria-label", title.textContent ?? "");
  dialog.append(form);
  root.append(styleLink(href), dialog);
  document.body.append(holder);
  supplyDialogs();
  dialog.showModal();
  return { holder, dialog };
}

interface Answer {
  readonly token?: string;
  readonly message?: string;
  readonly status?: number;
}

async function exchange(code: string): Promise<Answer> {
  try {
    const response = await fetch("/ftweb/join", { method: "POST", body: code });
    const answer = (await response.json()) as unknown;
    if (typeof answer !== "object" || answer === null) return {};
    const { token, message } = answer as Record<string, unknown>;
    if (typeof token === "string") return { token };
    return typeof message === "string" ? { message, status: response.status } : {};
  } catch {
    return {};
  }
}

function made<Name extends keyof HTMLElementTagNameMap>(
  name: Name,
  properties: Partial<HTMLElementTagNameMap[Name]>,
): HTMLElementTagNameMap[Name] {
  return Object.assign(document.createElement(name), properties);
}
