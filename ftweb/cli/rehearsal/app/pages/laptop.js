/** The laptop's part: it hosts, shows what steps.py says, and leaves the class when it is told to. */

import { onReplaced } from "./apart.js";

import { connect } from "/ftweb/client.js";
import {
  byId,
  createJoin,
  errorInWords,
  guardClicks,
  h,
  setChildren,
  setText,
} from "/ftweb/kit.js";

import { answers, STOPPED } from "./probes.js";

/**
 * @typedef {object} Screen
 * @property {string} step
 * @property {string} text
 * @property {[string, string, string?][]} rows - a title, a status and details.
 * @property {string[]} [notes]
 * @property {Record<string, string>} [buttons]
 * @property {Stage[]} [away] - leave the class, and go through these alone.
 */

/** @typedef {[step: string, text: string, seconds: number]} Stage */

const CANNOT_HOST = "This browser cannot run a class. Open the terminal’s link in a newer one.";
const RETURN_ATTEMPTS = 60;

// Without storage, the page could not join a second time.
const presenterToken = new URLSearchParams(location.hash.slice(1)).get("presenter");
const panel = createJoin("Join the rehearsal");
/** @type {import("/ftweb/client.js").Connection | undefined} */
let connection;
let [step, pressed] = ["", ""];

async function join() {
  try {
    connection = await connect(undefined, presenterToken === null ? {} : { presenterToken });
  } catch (error) {
    leave(errorInWords(error));
    return;
  }
  connection.onLive("screen", (screen) => {
    if (screen !== null) show(/** @type {Screen} */ (screen));
  });
  connection.onStatus(({ state, standby }) => {
    if (connection === undefined) return;
    panel.update(connection);
    if (step === "" && standby === "unable") setText(byId("text"), CANNOT_HOST);
    if (state === "offline" || state === "no-bridge") void leaveIfStopped();
    tell();
  });
}

/** An open page would go on hosting the phones, and knock at the next class. */
async function leaveIfStopped() {
  if (!(await answers("/healthz")) && connection?.status().bridge === null) leave(STOPPED);
}

function tell() {
  if (step !== "")
    connection?.live("laptop", { step, pressed, hosting: connection.status().hosting });
}

/** @param {Screen} screen */
function show(screen) {
  if (screen.away !== undefined) {
    if (connection !== undefined) void stayAway(screen.away);
    return;
  }
  if (screen.step === "done") leave(screen.text);
  if (screen.step !== step) {
    [step, pressed] = [screen.step, ""];
    document.body.dataset["step"] = step;
    setText(byId("text"), screen.text);
    setChildren(
      byId("notes"),
      (screen.notes ?? []).map((note) => h("p", {}, note)),
    );
    setChildren(byId("join"), step === "join" ? [panel.element] : []);
    setChildren(byId("buttons"), Object.entries(screen.buttons ?? {}).map(button));
  }
  document.getElementById("start")?.toggleAttribute("disabled", screen.rows.length === 0);
  setChildren(byId("rows"), screen.rows.map(row));
  tell();
}

/** @param {[string, string]} entry */
function button([id, label]) {
  const onclick = () => {
    pressed = id;
    tell();
  };
  return h("button", { id, class: id === "start" ? "primary" : "plain", onclick }, label);
}

/** @param {Screen["rows"][number]} cells */
function row([title, status, details = ""]) {
  return h(
    "li",
    { "data-status": status },
    h("span", {}, title),
    h("b", {}, status),
    h("p", { class: "soft" }, details),
  );
}

/** @param {string} text */
function leave(text) {
  const leaving = connection;
  connection = undefined;
  leaving?.close();
  setText(byId("text"), text);
  for (const id of ["join", "buttons", "rows"]) setChildren(byId(id), []);
}

/**
 * Shows each stage for its time, since no bridge is there to say when the next one begins.
 * @param {Stage[]} stages
 */
async function stayAway(stages) {
  for (const [name, text, seconds] of stages) {
    leave(text);
    document.body.dataset["step"] = step = name;
    const bar = h("progress", { max: seconds, value: 0, "aria-label": "Time in this step" });
    setChildren(byId("notes"), [bar]);
    const began = Date.now();
    const timer = setInterval(() => (bar.value = (Date.now() - began) / 1000), 250);
    // oxlint-disable-next-line no-await-in-loop -- one stage follows the other
    await new Promise((resolve) => setTimeout(resolve, seconds * 1000));
    clearInterval(timer);
  }
  setChildren(byId("notes"), []);
  await comeBack(RETURN_ATTEMPTS);
}

/** @param {number} attempts */
async function comeBack(attempts) {
  if (await answers("/healthz")) await join();
  else if (attempts === 0) leave(STOPPED);
  else setTimeout(() => void comeBack(attempts - 1), 1000);
}

guardClicks();
onReplaced(leave);
void join();
