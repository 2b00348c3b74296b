import { connect, qrSvg } from "/ftweb/client.js";
import { byId, h, onPress, setChildren, setText } from "/ftweb/kit.js";

/** @typedef {{ device: string, number: number, who: string, since: number, away: boolean }} Place */
/** @typedef {{ open: boolean, queue: Place[], called: Place | null }} State */

const connection = await connect();
const now = () => /** @type {State} */ (connection.state);
/** @type {WeakMap<Place, ReturnType<typeof createRow>>} Rows are kept, so the focus stays. */
const rows = new WeakMap();

onPress(byId("next"), () => call(now().queue.find((one) => !one.away)));
onPress(byId("open"), () => connection.send({ type: "open", is_open: !now().open }));
onPress(byId("clear"), () => confirm("Remove everybody?") && connection.send({ type: "clear" }));
byId("phone").addEventListener("toggle", async () => {
  setChildren(byId("key"), [await qrSvg(connection.presenterUrl)]);
});
byId("projector").setAttribute("href", `/projector.html${new URL(connection.presenterUrl, location.href).hash}`);
connection.onState(show);
setInterval(show, 10_000); // waiting times grow

/** @param {Place} [place] */
function call(place) {
  return connection.send({ type: "call", device: place?.device ?? null });
}

async function show() {
  const { open, queue, called } = now();
  document.title = `${queue.length} waiting · Office hours`;
  setText(byId("open"), open ? "Close the queue" : "Open the queue");
  byId("clear").hidden = open;
  const isLast = called && queue.every((one) => one.away);
  setText(byId("next"), isLast ? "End this turn" : "Call the next student");
  setChildren(byId("queue"), queue.map(showRow));
  const text = called ? `Now: ${await read(called)}` : `${queue.length || "Nobody is"} waiting`;
  if (called === now().called) setText(byId("called"), text);
}

/** @param {Place} place */
function showRow(place) {
  const row = rows.get(place) ?? createRow(place);
  rows.set(place, row);
  const minutes = Math.max(0, Math.floor((connection.time() - place.since) / 60));
  setText(row.note, `${minutes} min${place.away ? ", stepped back" : ""}`);
  return row.item;
}

/** @param {Place} place */
function createRow(place) {
  const name = h("button", { class: "quiet", dir: "auto", title: "Call this student" });
  const note = h("span", { class: "soft" });
  const item = h("li", {}, h("span", {}, h("b", {}, `${place.number}. `), name), note);
  onPress(name, () => call(place));
  void read(place).then((text) => setText(name, text));
  return { item, note };
}

/** @param {Place} place Its seal may hold anything, or be a copy of a classmate's. */
async function read({ who, device }) {
  const opened = /** @type {any} */ (await connection.open(who).catch(() => null));
  const isValid = opened?.device === device && typeof opened.text === "string";
  return (isValid && opened.text.trim()) || "(unreadable)";
}
