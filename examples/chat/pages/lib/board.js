/** The status board, and the printed log. */

import { byId, h, setAttribute, setChildren, setText } from "/ftweb/kit.js";

import { ask, connection, isMuted, keyedList, me, nameOf, STATUSES, timeOf } from "./chat.js";

/** @import { Person, State, Status } from "./chat.js" */

/** @param {(status: Status) => void} report @param {(device: string) => void} talkTo */
export function startBoard(report, talkTo) {
  const buttons = /** @type {Status[]} */ (Object.keys(STATUSES)).map((value) =>
    h("button", { class: "plain", value, onclick: () => report(value) }, STATUSES[value]),
  );
  const drawPeople = keyedList(byId("people"), (device) => createPerson(device, talkTo));
  setChildren(byId("statuses"), buttons);
  connection.onState((state) => {
    const people = Object.entries(state.people);
    const urgent = people.filter(([, one]) => one.status === "help");
    const self = state.people[me];
    drawPeople([...urgent, ...people.filter(([, one]) => one.status !== "help")]);
    setText(byId("headcount"), people.length);
    setText(byId("alarm"), urgent.length ? `Need help: ${urgent.length}` : "");
    byId("report").hidden = !self;
    for (const one of buttons) setAttribute(one, "aria-pressed", `${one.value === self?.status}`);
  });
  byId("print").onclick = () => print();
  addEventListener("beforeprint", () => connection.state && drawPrintout(connection.state));
}

/** @param {string} device @param {(device: string) => void} talkTo */
function createPerson(device, talkTo) {
  const name = h("bdi");
  const status = h("span", { class: "tag" });
  const since = h("span", { class: "soft" });
  const write = h("button", { class: "quiet", onclick: () => talkTo(device) }, "Message");
  const mute = h("button", { class: "quiet", hidden: device === me || !connection.presenter });
  return {
    element: h(
      "li",
      {},
      h("div", { class: "row" }, h("b", {}, name, device === me ? " (you)" : ""), status),
      h("small", { class: "row" }, since, write, mute),
    ),
    /** @param {Person} person */
    update(person) {
      setText(name, nameOf(device));
      setAttribute(name, "class", person.presenter && "tag");
      setText(status, person.status ? STATUSES[person.status] : "");
      setAttribute(status, "data-status", person.status);
      setText(since, person.status_at ? `Since ${timeOf(person.status_at)}` : "No status");
      write.hidden = device === me;
      setText(mute, isMuted(device) ? "Unmute" : "Mute");
      mute.onclick = () => ask({ type: "mute", device, muted: !isMuted(device) });
      for (const button of [write, mute]) {
        setAttribute(button, "aria-label", `${button.textContent} ${nameOf(device)}`);
      }
    },
  };
}

/** @param {string} caption @param {string[]} heads @param {(string | number | undefined)[][]} rows */
function table(caption, heads, rows) {
  const body = rows.map((row) =>
    h("tr", {}, ...row.map((cell) => h("td", {}, h("bdi", {}, cell)))),
  );
  const head = h("tr", {}, ...heads.map((text) => h("th", {}, text)));
  return h("table", {}, h("caption", {}, caption), h("thead", {}, head), h("tbody", {}, ...body));
}

/** The board and the whole log. Private messages are never printed. @param {State} state */
function drawPrintout(state) {
  const { format } = new Intl.DateTimeFormat(undefined, {
    dateStyle: "short",
    timeStyle: "medium",
  });
  const board = Object.entries(state.people).map(([device, { status, status_at }]) => [
    nameOf(device),
    status_at && format(status_at * 1000),
    status && STATUSES[status],
  ]);
  const log = Object.values(state.log).map(({ number, at, late, by, status, file, text }) => [
    number,
    format(at * 1000) + (late ? " *" : ""),
    nameOf(by),
    status && STATUSES[status],
    file ? `File: ${file.name} ${text}` : text,
  ]);
  const complete = connection.status().state === "connected";
  setChildren(byId("printout"), [
    h("h1", {}, `Chat log, ${format(connection.time() * 1000)}`),
    h(
      "p",
      {},
      `${log.length} of ${state.count} messages. * Written while cut off, at the time that the sender gave.`,
    ),
    h("p", {}, complete ? "" : "Some devices were out of reach. Their messages may be missing."),
    table("Status board", ["Name", "Since", "Status"], board),
    table("Messages", ["No.", "Time", "Name", "Status", "Message"], log),
  ]);
}
