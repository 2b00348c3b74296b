// The panel about the class: its settings and names.

import { qrSvg } from "/ftweb/client.js";
import { remove } from "/ftweb/door.js";
import { byId, h, setText } from "/ftweb/kit.js";
import { t } from "../lib/words.js";
import { createSearch } from "./search.js";
import { attempt, dialog, keyed, press, students } from "./ui.js";

/** @param {VotingConnection} connection @returns {Draw} */
export function createClass(connection) {
  const switches = /** @type {const} */ (["names", "board", "moderated"]).map((name) => {
    const box = h("input", { type: "checkbox", "data-testid": "setting", name });
    // The box shows what the server has, so the click itself must not change it.
    box.onclick = (event) => {
      event.preventDefault();
      void attempt(box, () => connection.send({ type: "settings", [name]: box.checked }));
    };
    byId("settings").append(h("label", { class: "switch" }, box, t(name)));
    return { name, box };
  });
  const drawNames = createNames(connection);
  press(byId("remote"), async () => {
    if (!(await dialog(t("remoteWarning"), t("show")))) return;
    const url = connection.presenterUrl;
    await dialog(h("a", { class: "qr", href: url, "data-testid": "remote-link" }, await qrSvg(url, t("remote"))));
  });
  return (state, lesson) => {
    setText(byId("participants"), students(connection));
    for (const { name, box } of switches) box.checked = state.settings[name];
    drawNames(lesson.names._of);
  };
}

/** @param {VotingConnection} connection */
function createNames(connection) {
  const { compare } = new Intl.Collator(undefined, { numeric: true });
  const search = createSearch(t("findName"), draw);
  const title = h("h3", { hidden: true });
  byId("names").before(title, search.element);
  /** @type {Record<string, string>} */
  let names = {};
  /** @type {(names: {id: string, device_id: string, name: string}[]) => void} */
  const fill = keyed(byId("names"), ({ device_id, name }) => {
    const unname = () => connection.send({ type: "remove_name", device_id });
    const rename = h("button", { class: "quiet", "data-testid": "remove-name", "aria-label": `${t("delete")}: ${name}`, title: t("removeName") }, "×");
    const expel = h("button", { class: "quiet small", "data-testid": "remove-student", "aria-label": `${t("removePhone")}: ${name}` }, t("removePhone"));
    press(expel, async () => {
      if (!(await dialog(t("removePhoneSure", name), t("removePhone")))) return;
      await remove(connection, device_id);
      await unname();
    });
    return { element: h("li", {}, h("bdi", {}, name), expel, press(rename, unname)) };
  });

  function draw() {
    const all = Object.entries(names).map(([device_id, name]) => ({ id: device_id + name, device_id, name }));
    title.hidden = all.length === 0;
    setText(title, t("nameCount", all.length));
    fill(search.filter(all, ({ name }) => name).sort((a, b) => compare(a.name, b.name)));
  }

  /** Votes leave the names as they are, and cost nothing here. @param {Record<string, string>} now */
  return (now) => {
    if (now === names) return;
    names = now;
    draw();
  };
}
