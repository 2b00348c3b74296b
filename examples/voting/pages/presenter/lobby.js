// How to join: large while no question is on the screen, else small in the corner. Names arrive
// beside it.

import { qrSvg } from "/ftweb/client.js";
import { byId, createJoin, h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { dress } from "../lib/inputs.js";
import { t, words } from "../lib/words.js";
import { createFitter } from "./fit.js";
import { createPager } from "./pager.js";
import { dialog, keyed, press } from "./ui.js";

/** @param {VotingConnection} connection */
export function createLobby(connection) {
  const join = createJoin(t("codeTitle"), words);
  const [code, address, picture] = [h("b"), h("span"), h("span", { class: "qr" })];
  byId("corner").append(address, code, picture);
  byId("corner").onclick = () => join.enlarge();
  let drawn = "";
  connection.onStatus(({ state, locked }) => {
    join.update(connection);
    byId("corner").hidden = state === "no-bridge" || state === "offline";
    setText(code, `${locked ? "🔒 " : ""}${connection.joinCode}`);
    if (!connection.joinUrl || drawn === connection.joinUrl) return;
    drawn = connection.joinUrl;
    setText(address, new URL(drawn).host);
    qrSvg(drawn, t("joinPicture")).then((svg) => setChildren(picture, [svg]), () => (drawn = ""));
  });
  const arrivals = createArrivals(connection);
  const element = h("div", { class: "lobby" }, h("div", { class: "invitation" }, h("h1", {}, t("codeTitle")), join.element), arrivals.element);
  return {
    element,
    /** @param {boolean} shown @param {Record<string, string>} names By device. */
    update(shown, names) {
      setAttribute(element, "hidden", !shown);
      if (shown) arrivals.update(names);
    },
  };
}

/** The newest name comes first, so that everybody sees their own arrive. @param {VotingConnection} connection */
function createArrivals(connection) {
  const list = h("ul", { "data-testid": "arrivals" });
  const fill = keyed(list, (/** @type {{id: string, device_id: string, label: string, number: number}} */ { device_id, label, number }) => {
    const button = press(h("button", { dir: "auto", title: t("takeName") }, label), async () => {
      if (await dialog(t("takeNameSure", label), t("takeName"))) await connection.send({ type: "remove_name", device_id });
    });
    return { element: dress(h("li", {}, button), number) };
  });
  const pager = createPager(fill, { most: 60, chars: 700, handles: false });
  const count = h("h2");
  const box = h("div", { class: "crowd" }, list);
  const follow = createFitter(box, 16);
  const element = h("section", { class: "arrivals" }, count, box, pager.element);
  return {
    element,
    /** @param {Record<string, string>} names */
    update(names) {
      const all = Object.entries(names).map(([device_id, label], number) => ({ id: device_id + label, device_id, label, number }));
      setAttribute(element, "hidden", all.length === 0);
      setText(count, t("arrived", all.length));
      pager.update(all.reverse());
      follow();
    },
  };
}
