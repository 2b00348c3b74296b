// <slide-page> is a page of the teacher's PDF on a phone: its picture and its text if the teacher
// shares them (editing/slides.py), and else a hint to look at the screen.

import { h } from "/ftweb/kit.js";
import { t } from "./words.js";

const RETRY_MS = 5000;

/** @param {VotingConnection} connection @param {string} id */
export const fileAddress = (connection, id) =>
  new URL(`/ftweb/files/${encodeURIComponent(id)}`, connection.status().bridge ?? location.href)
    .href;

/** @param {VotingConnection} connection @param {SharedPage} shared */
async function fetchPage(connection, [id, start, middle, end]) {
  const headers = { Range: `bytes=${start}-${end - 1}` };
  const response = await fetch(fileAddress(connection, id), { headers });
  if (!response.ok) throw new Error(response.statusText);
  const both = await response.blob();
  const text = await both.slice(middle - start).text();
  const src = URL.createObjectURL(both.slice(0, middle - start, "image/jpeg"));
  const picture = h("img", { src, alt: t("slidePicture"), "data-testid": "slide-picture" });
  picture.onload = () => URL.revokeObjectURL(src);
  const words = h("p", { dir: "auto", "data-testid": "slide-text" }, text);
  return [picture, text && h("details", {}, h("summary", {}, t("slideText")), words)];
}

/** @param {VotingConnection} connection */
export function defineSlidePage(connection) {
  class SlidePage extends HTMLElement {
    drawn = "";
    stop = () => {};

    connectedCallback() {
      this.stop = connection.onState(() => this.update());
      this.update();
    }

    disconnectedCallback() {
      this.stop();
    }

    update() {
      const shared = connection.state?.run.pages?.[this.dataset["page"] ?? ""];
      const now = String(shared);
      if (now === this.drawn || !this.isConnected) return;
      this.drawn = now;
      if (!shared || !this.firstChild) {
        this.replaceChildren(h("p", { class: "soft", "data-testid": "look-up" }, t("lookUp")));
      }
      if (!shared) return;
      fetchPage(connection, shared).then(
        (parts) => this.drawn === now && this.replaceChildren(...parts),
        () => setTimeout(() => this.retry(), RETRY_MS),
      );
    }

    retry() {
      this.drawn = "";
      this.update();
    }
  }
  customElements.define("slide-page", SlidePage);
}
