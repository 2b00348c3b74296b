/**
 * A panel that shows how to join: a QR code, the address, and the laptop's other addresses in case
 * that one does not open. There is only one panel, which moves between its place on the page and a
 * dialog.
 */

// The URL that pages import, so that the module is shared.
// oxlint-disable-next-line import/no-absolute-path
import { connect, qrSvg, type AnyConnection, type Connection } from "/ftweb/client.js";

import { h, setAttribute, setChildren, setText } from "./dom";
import type { OwnWords } from "./words";

const HOW = "Join this Wi-Fi, then scan the QR code. Or open this address and type the join code:";
const CLOSED = "Nobody new can join at the moment.";

export interface Join {
  /** Add this to the page. */
  readonly element: HTMLElement;
  /** Call after each status change. */
  update(connection: AnyConnection): void;
  /** Show the panel in a full-screen dialog. */
  enlarge(): void;
}

export function createJoin(title: string, own: OwnWords = {}): Join {
  const code = h("div", { class: "qr", "data-testid": "join-qr" });
  const address = h("p", { class: "address", dir: "ltr", "data-testid": "join-url" });
  const typed = h("strong", { class: "code", "data-testid": "shown-code" });
  const how = h("p", { class: "soft" });
  const other = h(
    "button",
    { type: "button", class: "quiet", "data-testid": "join-other" },
    own.joinOther ?? "Doesn’t open? Try another address",
  );
  const words = h("div", { class: "join-words" }, h("h2", {}, title), how);
  const panel = h("section", { class: "join", "aria-label": title });
  panel.append(code, words, address, typed, other);
  const element = h("div", {}, panel);
  const close = h("button", { type: "button", class: "plain" }, own.close ?? "Close");
  const dialog = h("dialog", { class: "join-dialog", "aria-label": title }, close);
  close.addEventListener("click", () => dialog.close());
  dialog.addEventListener("close", () => {
    element.append(panel);
    dialog.remove();
  });
  let drawn = "";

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
      setAttribute(code, "hidden", !open);
      setAttribute(address, "hidden", !open);
      setAttribute(typed, "hidden", !open);
      setText(typed, connection.joinCode);
      setText(how, open ? (own.joinHow ?? HOW) : (own.joinClosed ?? CLOSED));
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

/** `<ftweb-join heading="Join the vote">`: a self-updating panel, visible only to presenters. */
export function defineJoinElement(): void {
  if (customElements.get("ftweb-join") !== undefined) return;
  class JoinElement extends HTMLElement {
    private joining: Promise<Connection> | undefined;

    connectedCallback(): void {
      const join = createJoin(this.getAttribute("heading") ?? "Join");
      setChildren(this, [join.element]);
      this.joining = connect();
      this.joining.then(
        (connection) => connection.onStatus(() => join.update(connection)),
        () => undefined, // the page's own connect() gets the error
      );
    }

    disconnectedCallback(): void {
      this.joining?.then(
        (connection) => connection.close(),
        () => undefined,
      );
    }
  }
  customElements.define("ftweb-join", JoinElement);
}
