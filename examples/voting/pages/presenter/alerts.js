// What the teacher must hear of in either view: students who want their name back, and limits that
// are near. The projector may be on, so while presenting each is folded to a count.

import { deviceNumber, rollCall } from "/ftweb/door.js";
import { byId, h, setText } from "/ftweb/kit.js";
import { t } from "../lib/words.js";
import { forgetCode, owedCode, payCode, settleCode } from "./handover.js";
import { waitingRuns } from "./history.js";
import { nearLimits } from "./limits.js";
import { keyed, press } from "./ui.js";
import { viewedId } from "./viewed.js";

/** The state's size is measured at most this often, since that reads all of it. */
const MEASURE_MS = 5000;
/** Archiving takes about a second. After this long something is wrong. */
const STUCK_MS = 8000;

const presenting = () => document.body.hasAttribute("data-stage-only");

/** A box that is folded to its title. It unfolds for news, unless the class is looking. @param {string} handle @param {Node[]} content */
function createFold(handle, ...content) {
  const title = h("span", { role: "status" });
  const element = h("details", { class: "fold", "data-testid": handle, hidden: true }, h("summary", {}, title), h("div", {}, ...content));
  byId("alerts").append(element);
  new MutationObserver(() => presenting() && (element.open = false)).observe(document.body, { attributeFilter: ["data-stage-only"] });
  /** @param {number} count @param {string} text */
  return (count, text) => {
    if (count && element.hidden) element.open = !presenting();
    element.hidden = count === 0;
    setText(title, count ? text : "");
  };
}

/** @param {VotingConnection} connection @returns {Draw} */
export function createClaims(connection) {
  /** @typedef {{id: string, device_id: string, name: string, now: string | undefined, removed: boolean}} Claim */
  /** @type {Claim[]} */
  let claims = [];
  /** @param {Claim} claim @param {boolean} allow */
  const answer = ({ device_id, name }, allow) => connection.send({ type: "answer_claim", device_id, name, allow });
  const list = h("ul", { class: "scroller" });
  const numbers = press(h("button", { class: "quiet" }, t("showNumbers")), () => rollCall(connection));
  const refuseAll = press(h("button", { class: "quiet" }, t("refuseAll")), async () => {
    for (const claim of claims) await answer(claim, false);
  });
  const show = createFold("claims", h("p", { class: "soft small" }, t("claimWhy")), list, h("div", { class: "row small" }, numbers, refuseAll));
  const fill = keyed(list, (/** @type {Claim} */ claim) => {
    const { device_id, name, now, removed } = claim;
    const facts = [t("claimPhone", `\u2066${deviceNumber(device_id)}\u2069`), now && t("claimNow", now), removed && t("claimRemoved")].filter(Boolean).join(" · ");
    /** @param {string} label @param {string} handle @param {boolean} allow */
    const button = (label, handle, allow) =>
      press(h("button", { class: allow ? "primary" : "plain", "data-testid": handle, "aria-label": `${label}: ${name}, ${facts}` }, label), () => answer(claim, allow));
    const who = h("span", {}, h("b", {}, h("bdi", {}, name)), h("small", { class: "soft" }, facts));
    return { element: h("li", { "data-testid": "claim" }, who, button(t("allowClaim"), "allow-claim", true), button(t("refuseClaim"), "refuse-claim", false)) };
  });
  /** @type {Names | undefined} */
  let drawn;
  return (_, { names }) => {
    if (drawn === names) return;
    drawn = names;
    const held = new Set(Object.values(names._of));
    claims = Object.entries(names.claims?._of ?? {}).map(([device_id, name]) => {
      const claim = { device_id, name, now: names._of[device_id], removed: !held.has(name) };
      return { ...claim, id: JSON.stringify(claim) };
    });
    refuseAll.hidden = claims.length < 3;
    fill(claims);
    show(claims.length, t("claims", claims.length));
  };
}

/** @typedef {{id: string, text: string, act?: {label: string, work: () => unknown}, dismiss?: () => void}} Warning */

/** @param {VotingConnection} connection @returns {Draw} */
export function createWarnings(connection) {
  const list = h("ul");
  const show = createFold("warnings", list);
  /** @type {Set<string>} */
  const dismissed = new Set();
  /** When this page first saw each run that is waiting. @type {Map<string, number>} */
  let waiting = new Map();
  let bytes = 0;
  /** @type {VotingState | undefined} */
  let measured;
  const fill = keyed(list, (/** @type {Warning} */ { id, act, dismiss = () => dismissed.add(id) }) => {
    const text = h("span");
    const close = h("button", { class: "quiet" }, t("dismissWarning"));
    close.onclick = () => {
      dismiss();
      draw();
    };
    const element = h("li", { "data-testid": "warning" }, text, act && press(h("button", { class: "plain" }, act.label), act.work), close);
    return { element, update: (warning) => setText(text, warning.text) };
  });

  function draw() {
    const { state } = connection;
    if (!state) return;
    settleCode(connection, state);
    const now = Date.now();
    waiting = new Map(waitingRuns(state).map((id) => [id, waiting.get(id) ?? now]));
    const stuck = [...waiting].find(([, since]) => now - since > STUCK_MS);
    const all = limitWarnings(state, bytes);
    if (stuck) all.push({ id: `waiting ${stuck[0]}`, text: connection.status().bridges.length ? t("stuckDisk") : t("stuckLaptop") });
    const owed = owedCode();
    if (owed && (now - owed.since > STUCK_MS || !connection.status().bridges.length)) {
      const act = { label: t("codeNow"), work: () => payCode(connection) };
      all.push({ id: "code", text: owed.keep ? t("codeOwed") : t("codeOwedShut"), act, dismiss: forgetCode });
    }
    // What has passed may be warned of again.
    for (const id of dismissed) if (!all.some((warning) => warning.id === id)) dismissed.delete(id);
    const warnings = all.filter(({ id }) => !dismissed.has(id));
    fill(warnings);
    show(warnings.length, t("warnings", warnings.length));
  }

  function measure() {
    if (measured !== connection.state) bytes = new Blob([JSON.stringify(connection.state)]).size;
    measured = connection.state;
  }

  setInterval(() => {
    measure();
    draw();
  }, MEASURE_MS);
  return () => {
    if (!measured) measure();
    draw();
  };
}

/** A limit that is reached is another warning than one that is near. @param {VotingState} state @param {number} bytes @returns {Warning[]} */
function limitWarnings(state, bytes) {
  return nearLimits(state, viewedId(state), bytes).flatMap(({ limit, of, used, most }) => {
    if (presenting() && ["lessons", "questions", "archive"].includes(limit)) return [];
    const percent = Math.min(100, Math.floor((100 * used) / most));
    const text = {
      storage: t("nearStorage", percent),
      answers: t("nearAnswers", percent),
      archive: t("nearArchive", used, most),
      names: t("nearNames", used, most),
      lessons: t("nearLessons", used, most),
      questions: t("nearQuestions", used, most),
    }[limit];
    return { id: `${limit} ${of} ${percent >= 97}`, text };
  });
}
