/** The join panel's place on a page. Only presenters see the panel, so only their pages load it. */

// The URL that pages import, so that the module is shared.
// oxlint-disable-next-line import/no-absolute-path
import { connect, type Connection } from "/ftweb/client.js";

import type * as Help from "../entry/join-help";
import { h, setChildren } from "./dom";
import type { Join } from "./join-panel";
import { loadPart } from "./later";
import type { OwnWords } from "./words";

export function createJoin(title: string, own: OwnWords = {}): Join {
  const element = h("div");
  let panel: Join | undefined;
  const use = (act: (loaded: Join) => void): void => {
    if (panel !== undefined) return act(panel);
    loadPart<typeof Help>("join-help.js").then(
      ({ createPanel }) => act((panel ??= createPanel(element, title, own))),
      () => undefined, // retry on the next status
    );
  };
  return {
    element,
    update(connection) {
      if (connection.presenter) use((loaded) => loaded.update(connection));
    },
    enlarge: () => use((loaded) => loaded.enlarge()),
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
