/**
 * A QR code that joins the Wi-Fi, and the form in which the presenter enters its name and password.
 * They are kept in this browser, and sent nowhere.
 */

// oxlint-disable-next-line import/no-absolute-path -- the page's own copy
import { qrSvg } from "/ftweb/client.js";

import { browserStorage } from "../client/storage";
import { h, setAttribute, setChildren, setText } from "./dom";
import { readWifi, whatIsWrong, wifiText, type Wifi } from "./wifi-code";
import type { OwnWords } from "./words";

const KEY = "ftweb.wifi";

export interface WifiParts {
  /** Hidden until a network has been entered. */
  readonly code: HTMLElement;
  readonly button: HTMLElement;
}

export function createWifi(own: OwnWords): WifiParts {
  const picture = h("div", { class: "qr", "data-testid": "wifi-qr" });
  const shownName = h("bdi", { "data-testid": "wifi-shown" });
  const caption = h("figcaption", {}, `1. ${own.wifiFirst ?? "Join the Wi-Fi"} `, shownName);
  const code = h("figure", { class: "wifi" }, picture, caption);
  const title = own.wifiTitle ?? "Wi-Fi code";
  const button = h("button", { type: "button", class: "quiet", "data-testid": "wifi" }, title);

  async function show(): Promise<void> {
    const wifi = readWifi(browserStorage.getItem(KEY));
    setAttribute(code, "hidden", wifi === undefined);
    if (wifi === undefined) return;
    setText(shownName, wifi.name);
    const drawn = await qrSvg(wifiText(wifi), title).catch(() => undefined);
    setChildren(picture, drawn === undefined ? [] : [drawn]);
  }

  button.addEventListener("click", () => {
    void ask(title, own, readWifi(browserStorage.getItem(KEY))).then((wifi) => {
      if (wifi === undefined) return undefined;
      if (wifi.name === "") browserStorage.removeItem(KEY);
      else browserStorage.setItem(KEY, JSON.stringify(wifi));
      return show();
    });
  });
  void show();
  return { code, button };
}

/** Resolves to undefined if the dialog is only closed. */
function ask(title: string, own: OwnWords, before?: Wifi): Promise<Wifi | undefined> {
  const plain = { autocomplete: "off", autocapitalize: "none", spellcheck: "false", dir: "auto" };
  const name = h("input", { ...plain, value: before?.name, "data-testid": "wifi-name" });
  const password = h("input", {
    ...plain,
    value: before?.password,
    "data-testid": "wifi-password",
  });
  const problem = h("p", { class: "problem", role: "alert" });
  const how =
    "Anybody who scans the code gets the password. It is kept in this browser only. " +
    "An empty name removes the code. Networks with a user name, such as eduroam, cannot have one.";
  const close = h("button", { type: "button", class: "plain" }, own.close ?? "Close");
  const save = h(
    "button",
    { class: "primary", "data-testid": "wifi-save" },
    own.wifiSave ?? "Save",
  );
  const form = h(
    "form",
    {},
    h("h2", {}, title),
    h("label", {}, own.wifiName ?? "Network name", name),
    h("label", {}, own.wifiPassword ?? "Password, if it has one", password),
    h("p", { class: "soft" }, own.wifiHow ?? how),
    problem,
    h("div", {}, save, close),
  );
  const dialog = h("dialog", { class: "wifi-dialog", "aria-label": title }, form);
  document.body.append(dialog);
  dialog.showModal();
  close.addEventListener("click", () => dialog.close());
  dialog.addEventListener("keydown", (event) => event.stopPropagation()); // a page's shortcuts
  return new Promise((resolve) => {
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      const wifi = { name: name.value, password: password.value };
      const wrong = whatIsWrong(wifi);
      setText(problem, wrong);
      if (wrong !== "") return;
      resolve(wifi);
      dialog.close();
    });
    dialog.addEventListener("close", () => {
      dialog.remove();
      resolve(undefined);
    });
  });
}
