/**
 * `/ftweb/playground.js`: the page that `ftweb dev` opens. It shows the presenter's page and phones
 * side by side, each a device of its own, what they send, and the state.
 */

import * as v from "valibot";

import { createDevice, type Device } from "./device";
import { createLog } from "./log";
import { listen } from "./news";
import { createStates } from "./states";
import { h, setAttribute, setText } from "../kit/dom";

const PHONES = 3;
const MAX_PHONES = 12;

const room = v.parse(
  v.object({ name: v.string(), presenter: v.string(), join: v.string() }),
  JSON.parse(document.body.dataset["room"] ?? ""),
);

const devices = new Map<string, Device>();
const titles = new Map<string, string>();
const place = h("div", { class: "devices" });
const mistake = h("p", { class: "mistake", role: "alert", hidden: true });
const log = createLog();
const states = createStates((state) => void restart(state));

function add(name: string, title: string, path: string): void {
  const device = createDevice({ name, title, path, trouble: (text) => log.trouble(title, text) });
  devices.set(name, device);
  titles.set(name, title);
  place.append(device.element);
}

function addPhone(): void {
  const number = devices.size;
  add(`phone${number}`, `Phone ${number}`, room.join);
  setAttribute(more, "disabled", number === MAX_PHONES);
}

async function restart(state: unknown): Promise<void> {
  await fetch("/ftweb/dev/restart", { method: "POST", body: JSON.stringify(state) });
}

const more = h("button", { type: "button", class: "plain", onclick: addPhone }, "Add a phone");
const kill = h(
  "button",
  {
    type: "button",
    class: "primary",
    onclick: () => void [...devices.values()].find((device) => device.hosts)?.kill(),
  },
  "Kill the host",
);
const fresh = h(
  "button",
  { type: "button", class: "plain", onclick: () => void restart(null) },
  "Start afresh",
);

document.body.append(
  h("header", { class: "bar" }, h("h1", {}, room.name), kill, more, fresh),
  mistake,
  h("main", {}, place, h("div", { class: "inside" }, states.element, log.element)),
);
add("presenter", "Presenter", room.presenter);
for (let count = 0; count < PHONES; count++) addPhone();

let run: string | undefined;
listen((news) => {
  switch (news.event) {
    case "run":
      // A restarted bridge may have new tokens.
      if (run !== undefined && run !== news.run) location.reload();
      run = news.run;
      break;
    case "join":
      room.join = news.path;
      break;
    case "mistake":
      setText(mistake, news.message);
      setAttribute(mistake, "hidden", news.message === "");
      break;
    case "version":
      setAttribute(mistake, "hidden", true);
      log.note(`${news.saved} taken up`);
      break;
    case "state":
      states.add(news.state);
      break;
    case "frame":
      log.frame(titles.get(news.device) ?? news.device, news.frame);
      break;
  }
}, "?state");
