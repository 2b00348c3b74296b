/**
 * `<ftweb-status>`: the status as one short sentence, for people and for screen readers.
 *
 * Style sheets can use its `data-state`, which has the state that is shown. Screen readers speak
 * only when the sentence changes. A presenter also gets the button that ends `no-quorum`.
 */

import type { FtwebStatus } from "../protocol/page-status";
import type { Unsubscribe } from "./connection";
import { mayContinue, showLine, shownState, type Connect } from "./status-line";

export type Watch = (watcher: (status: FtwebStatus) => void) => Unsubscribe;

export function defineStatusElement(watch: Watch, connect: Connect): void {
  if (customElements.get("ftweb-status") !== undefined) return;
  class StatusElement extends HTMLElement {
    private unsubscribe: Unsubscribe | undefined;

    connectedCallback(): void {
      this.setAttribute("role", "status");
      this.setAttribute("aria-live", "polite");
      this.dataset["testid"] ??= "status";
      this.unsubscribe = watch((status) => {
        this.dataset["state"] = shownState(status);
        this.toggleAttribute("data-searching", status.searching);
        showLine(this, status.text, mayContinue(status), connect);
      });
    }

    disconnectedCallback(): void {
      this.unsubscribe?.();
    }
  }
  customElements.define("ftweb-status", StatusElement);
}
