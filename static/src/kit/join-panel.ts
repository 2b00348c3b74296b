/**
 * A panel that shows how to join: a QR code, the address, and the laptop's other addresses in case
 * that one does not open. There is only one panel, which moves between its place on the page and a
 * dialog.
 */

// The URL that pages import, so that the module is shared.
// oxlint-disable-next-line import/no-absolute-path
import { qrSvg, type AnyConnection } from "/ftweb/client.js";

import { createAdvice } from "./advice";
import { h, setAttribute, setChildren, setText } from "./dom";
import { createDoor } from "./door";
import { createWifi } from "./wifi";
import type { OwnWords } from "./words";

const HOW = "Join this Wi-Fi, then scan the QR code. Or open this address and type the join code:";
const ANYWHERE = "Scan the QR code. Or open this address and type the join code:";
const ANDROID = "On Android, turn off mobile data if the page does not open.";
const CLOSED = "Nobody new can join at the moment.";

export interface Join {
  /** Add this to the page. */
  readonly element: HTMLElement;
  /** Call after each status change. */
  update(connection: AnyConnection): void;
  /** Show the panel in a full-screen dialog. */
  enlarge(): void;
}

export function createPanel(element: HTMLElement, title: string, own: OwnWords): Join {
  const [wifi, door] = [createWifi(own), createDoor(own)];
  const code = h("div", { class: "qr", "data-testid": "join-qr" });
  const address = h("p", { class: "address", dir: "ltr", "data-testid": "join-url" });
  const typed = h("strong", { class: "code", "data-testid": "shown-code" });
  const how = h("p", { class: "soft" });
  const other = h(
    "button",
    { type: "button", class: "quiet", "data-testid": "join-other" },
    own.joinOther ?? "Doesn’t open? Try another address",
  );
  const words = h("div", { class: "join-words" }, h("h2", {}, title), how, door.sign);
  const panel = h("section", { class: "join", "aria-label": title });
  const android = h("p", { class: "soft android" }, own.joinAndroid ?? ANDROID);
  const second = h("figcaption", {}, `2. ${own.wifiThen ?? "Then scan this"}`);
  const codes = h("div", { class: "join-codes" }, wifi.code, h("figure", {}, code, second));
  const buttons = h("div", { class: "join-buttons" }, other, wifi.button, door.button);
  panel.append(codes, words, address, typed, android, buttons);
  element.append(panel);
  const advice = createAdvice(panel, own);
  const close = h("button", { type: "button", class: "plain" }, own.close ?? "Close");
  const dialog = h("dialog", { class: "join-dialog", "aria-label": title }, close);
  close.addEventListener("click", () => dialog.close());
  dialog.addEventListener("close", () => {
    element.append(panel);
    dialog.remove();
  });
  let drawn = "";
  let addresses = "";

  async function draw(joinUrl: string): Promise<void> {
    try {
      const picture = await qrSvg(joinUrl, own.joinPicture ?? "QR code of the address to join");
      if (drawn === joinUrl) setChildren(code, [picture]);
    } catch {
      drawn = ""; // qr.js failed to load; retry on the next status
    }
  }

  return {
    element,
    update(connection) {
      const { joinUrl } = connection;
      // Hide the codes while nobody can join.
      const open = !["no-bridge", "offline"].includes(connection.status().state);
      other.onclick = () => connection.nextJoinUrl();
      setAttribute(other, "hidden", !open || connection.joinUrls.length < 2);
      setAttribute(panel, "hidden", joinUrl === "");
      setAttribute(codes, "hidden", !open);
      setAttribute(code, "hidden", !open);
      setAttribute(buttons, "hidden", !open);
      setAttribute(android, "hidden", !open || joinUrl.startsWith("https:"));
      door.update(connection);
      const networks = connection.status().addresses.join();
      if (networks !== "" && networks !== addresses) advice.restart();
      addresses = networks || addresses;
      setAttribute(address, "hidden", !open);
      setAttribute(typed, "hidden", !open);
      setText(typed, connection.joinCode);
      const invitation = joinUrl.startsWith("https:")
        ? (own.joinAnywhere ?? ANYWHERE)
        : (own.joinHow ?? HOW);
      setText(how, open ? invitation : (own.joinClosed ?? CLOSED));
      if (joinUrl === drawn || joinUrl === "") return;
      drawn = joinUrl;
      setText(address, joinUrl.replace(/#.*$/, ""));
      void draw(joinUrl);
    },
    enlarge() {
      dialog.prepend(panel);
      document.body.append(dialog);
      dialog.showModal();
    },
  };
}
