/**
 * A panel for apps in which the presenter decides who may host: a phone offers to help, and shows its
 * number; the presenter's page lists the phones, and lets one in or removes it.
 *
 * A button never changes its meaning under a finger: the button that lets a phone in is never the
 * one that removes it, and no row moves up or down unless one is removed.
 */

// The URL that pages import, so that the module is shared.
// oxlint-disable-next-line import/no-absolute-path
import type { AnyConnection, FtwebStatus } from "/ftweb/client.js";

import { h, setAttribute, setChildren, setText } from "./dom";
import { attempt } from "./press";

type Helper = NonNullable<FtwebStatus["helpers"]>[number];

export interface Helpers {
  /** Add this to the page. It is hidden if any device may host. */
  readonly element: HTMLElement;
  /** Call after each status change. */
  update(connection: AnyConnection): void;
}

interface Part {
  readonly nodes: readonly Node[];
  /** `ready`: this device could take over now. */
  update(helpers: readonly Helper[], ready: boolean): void;
}

/** Sends a request to the framework, from a button that waits for the answer. */
type Ask = (button: HTMLButtonElement, request: object) => void;

export function createHelpers(): Helpers {
  const element = h("section", { class: "helpers", hidden: true, "data-testid": "helpers" });
  const problem = h("p", { class: "problem", role: "alert" });
  let part: Part | undefined;
  let latest: AnyConnection;
  return {
    element,
    update(connection) {
      latest = connection; // an earlier one may have been closed
      const { helpers, ready } = connection.status();
      setAttribute(element, "hidden", helpers === null);
      if (helpers === null) return;
      if (part === undefined) {
        const ask: Ask = (button, request) =>
          void attempt(button, problem, () => latest.send(request));
        part = connection.presenter ? list(ask) : offer(ask, connection.deviceId);
        setChildren(element, [...part.nodes, problem]);
      }
      part.update(helpers, ready);
    },
  };
}

/** What a phone shows. */
function offer(ask: Ask, deviceId: string): Part {
  const words = h("p", { role: "status" });
  const number = h("strong", { class: "number", "data-testid": "helper-number" });
  const button = h(
    "button",
    { type: "button", class: "plain", "data-testid": "offer" },
    "Help out",
  );
  button.addEventListener("click", () => ask(button, { ftweb: "offer", device_id: deviceId }));
  return {
    nodes: [number, words, button],
    update(helpers, ready) {
      const own = helpers.find((helper) => helper.deviceId === deviceId);
      setAttribute(number, "hidden", own === undefined);
      setAttribute(button, "hidden", own !== undefined);
      setText(number, own?.number ?? "");
      if (own === undefined) {
        setText(words, "If the hosting tab fails, a few phones can keep this going.");
      } else if (own.trusted) {
        const can = ready ? "This phone can take over." : "The presenter has let this phone in.";
        setText(words, `${can} Keep this page open.`);
      } else {
        // Repeat the number: screen readers announce only this element.
        setText(words, `Your phone is number ${own.number}. Ask the presenter to let it in.`);
      }
    },
  };
}

/** What the presenter sees. */
function list(ask: Ask): Part {
  const title = h("h2", {}, "Phones that may take over");
  const none = h("p", { class: "soft" }, "No phone has offered to help yet.");
  const rows = h("ul", {});
  const known = new Map<string, Row>();
  return {
    nodes: [title, none, rows],
    update(helpers) {
      setAttribute(none, "hidden", helpers.length > 0);
      const shown = helpers.map((helper) => {
        const row = known.get(helper.deviceId) ?? makeRow(helper, ask);
        known.set(helper.deviceId, row);
        row.update(helper);
        return row.element;
      });
      setChildren(rows, shown);
      for (const [deviceId, { element }] of known) {
        if (!shown.includes(element)) known.delete(deviceId);
      }
    },
  };
}

interface Row {
  readonly element: HTMLLIElement;
  update(helper: Helper): void;
}

function makeRow({ deviceId, number }: Helper, ask: Ask): Row {
  const name = `Phone ${number}`;
  const standing = h("span", { class: "soft", role: "status" });
  const label = (button: HTMLButtonElement, text: string): void => {
    setText(button, text);
    setAttribute(button, "aria-label", `${text}: ${name}`);
  };
  const button = (style: string, text: string, trusted: boolean): HTMLButtonElement => {
    const made = h("button", { type: "button", class: style });
    label(made, text);
    const request = { ftweb: "trust", device_id: deviceId, trusted };
    made.addEventListener("click", () => ask(made, request));
    return made;
  };
  const remove = button("plain", "Remove", false);
  const letIn = button("primary", "Let in", true);
  return {
    element: h(
      "li",
      {},
      h("p", {}, h("strong", {}, name), " ", standing),
      h("div", {}, remove, letIn),
    ),
    update({ trusted }) {
      setText(standing, trusted ? "may take over" : "offers to help");
      setAttribute(letIn, "disabled", trusted);
      label(letIn, trusted ? "Is in" : "Let in");
    },
  };
}
