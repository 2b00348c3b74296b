// The rail's panels about the class: its settings and names, and the review of written answers.

import { qrSvg } from "/ftweb/client.js";
import { byId, h, setAttribute, setText } from "/ftweb/kit.js";
import { fold, isWritten, listOf } from "../lib/polls.js";
import { t } from "../lib/words.js";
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
  /** @type {(names: {id: string, device_id: string, name: string}[]) => void} */
  const fill = keyed(byId("names"), ({ device_id, name }) => {
    const button = h("button", { class: "plain", "aria-label": `${t("delete")}: ${name}` }, h("bdi", {}, name), " ×");
    return { element: h("li", {}, press(button, () => connection.send({ type: "remove_name", device_id }))) };
  });
  press(byId("remote"), async () => {
    if (!(await dialog(t("remoteWarning"), t("show")))) return;
    const url = connection.presenterUrl;
    await dialog(h("a", { class: "qr", href: url, "data-testid": "remote-link" }, await qrSvg(url, t("remote"))));
  });
  return (state, lesson) => {
    setText(byId("participants"), students(connection));
    for (const { name, box } of switches) box.checked = state.settings[name];
    fill(Object.entries(lesson.names._of).map(([device_id, name]) => ({ id: device_id + name, device_id, name })));
  };
}

/** Lists every written answer. It starts closed, since the rail may be on the projector. @param {VotingConnection} connection @returns {Draw} */
export function createReview(connection) {
  /** @type {(answers: {id: string, poll_id: string, answer: string, shown: boolean, hidden: boolean}[]) => void} */
  const fill = keyed(byId("answers"), ({ poll_id, answer }) => {
    const button = h("button", { class: "plain" });
    const element = h("li", {}, h("span", { dir: "auto" }, answer), button);
    return {
      element,
      update({ shown, hidden }) {
        const label = t(shown ? "hide" : "show");
        setText(button, label);
        setAttribute(button, "aria-label", `${label}: ${answer}`);
        setAttribute(element, "data-hidden", hidden);
        press(button, () => connection.send({ type: "moderate", poll_id, answer, show: !shown }));
      },
    };
  });
  /** New answers go to the end, so that no button moves under the pointer. @type {Map<string, number>} */
  let places = new Map();
  return ({ current, polls }) => {
    const poll_id = current ?? "";
    const poll = polls[poll_id];
    byId("review").hidden = !poll || !isWritten(poll);
    if (!poll || !isWritten(poll)) return;
    const texts = new Map(Object.values(poll._of ?? {}).flatMap(listOf).map((text) => [fold(text), text]));
    const answers = [...texts].map(([key, answer]) => ({
      id: `${poll_id} ${key}`,
      poll_id,
      answer,
      shown: `=${answer}` in poll.counts,
      hidden: poll._hidden?.includes(key) ?? false,
    }));
    setText(byId("review-title"), t("review", answers.filter((one) => one.shown).length, answers.length));
    answers.sort((a, b) => (places.get(a.id) ?? places.size) - (places.get(b.id) ?? places.size));
    places = new Map(answers.map(({ id }, place) => [id, place]));
    fill(answers);
  };
}
