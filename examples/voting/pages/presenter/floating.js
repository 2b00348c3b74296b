// A small window with the live poll, the join code and Next, for use over another program's slides.
// Document Picture-in-Picture keeps it on top. Other browsers get a pop-up.
//
// This page draws it, and may be hidden meanwhile. So it uses the small window's timers and frames.

import { qrSvg } from "/ftweb/client.js";
import { byId, guardClicks, h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { t } from "../lib/words.js";
import { watchKeys } from "./controls.js";
import { standings } from "./layout.js";
import { createFinale } from "./podium.js";
import { createScreen, startsCovered, unasked } from "./screen.js";
import { press } from "./ui.js";

const SIZE = { width: 480, height: 400 };
const TICK_MS = 250;

/** It repeats parts of this page, so it must be drawn after them. @param {VotingConnection} connection @returns {Draw} */
export function createFloating(connection) {
  /** @type {{view: Window, draw(): void} | undefined} */
  let small;
  press(byId("float"), async () => {
    if (small && !small.view.closed) return small.view.focus();
    const view = await openWindow();
    small = { view, draw: furnish(view, connection) };
    small.draw();
  });
  addEventListener("pagehide", () => small?.view.close());
  return () => small && !small.view.closed && small.draw();
}

/** @returns {Promise<Window>} */
async function openWindow() {
  const floating = await Object(window).documentPictureInPicture?.requestWindow(SIZE).catch(() => undefined);
  const view = floating ?? open("", "", `popup,width=${SIZE.width},height=${SIZE.height}`);
  if (!view) throw new Error(t("popupBlocked"));
  return view;
}

/** Those of maths and code are added when they are first needed. @param {Window} view */
function shareStyles(view) {
  /** @type {Set<string>} */
  const shared = new Set();
  function share() {
    for (const { rel, href } of document.querySelectorAll("link")) {
      if (rel === "stylesheet" && !shared.has(href)) view.document.head.append(h("link", { rel, href }));
      shared.add(href);
    }
  }
  const links = new MutationObserver(share);
  links.observe(document.head, { childList: true });
  view.addEventListener("pagehide", () => links.disconnect());
  share();
}

/** Fills the window, and returns a function that updates it. @param {Window} view @param {VotingConnection} connection */
function furnish(view, connection) {
  const page = view.document;
  const [screen, finale, join] = [createScreen(), createFinale(), createInvitation(connection)];
  const [turnout, timer, trouble] = [h("p", { class: "turnout" }), h("p", { class: "timer", role: "timer" }), h("p", { class: "problem", role: "status" })];
  const buttons = ["previous", "next"].map((id) => ({ id, button: h("button", { class: byId(id).className, onclick: () => byId(id).click() }) }));
  const controls = h("div", { class: "row" }, turnout, timer, ...buttons.map(({ button }) => button));
  const cover = h("button", { class: "quiet" });
  /** The poll whose results the teacher wants to see while they would be hidden. */
  let uncovered = "";
  Object.assign(page.documentElement, { lang: document.documentElement.lang, dir: document.dir });
  page.title = document.title;
  page.body.replaceChildren(h("main", { class: "floating" }, join.line, screen.element, cover, trouble, controls));
  shareStyles(view);
  guardClicks(page);
  watchKeys(page);

  function tick() {
    const { status, ends = 0, seconds = 0 } = connection.state?.polls[connection.state.current ?? ""] ?? {};
    timer.hidden = status !== "open" || !ends;
    setText(timer, t("seconds", Math.max(0, Math.min(seconds, Math.ceil(ends - connection.time())))));
    const fine = ["connected", "provisional"].includes(connection.status().state);
    const refusal = byId("notice").matches("[hidden], [data-report]") ? "" : byId("notice-text").textContent;
    setText(trouble, (fine ? refusal : byId("status").textContent) ?? "");
    setText(turnout, byId("turnout").textContent ?? "");
    for (const { id, button } of buttons) {
      setText(button, byId(id).textContent ?? "");
      for (const name of ["hidden", "disabled", "aria-busy"]) setAttribute(button, name, byId(id).getAttribute(name));
    }
  }

  view.setInterval(tick, TICK_MS);
  return function draw() {
    const { state } = connection;
    const lesson = state?.lessons[state.lesson];
    if (!lesson) return;
    const id = state.current ?? "";
    const question = state._questions[id];
    const poll = state.polls[id] ?? (question && unasked(question));
    if (state.run.finale) finale.update(standings(lesson));
    join.update();
    const hides = !!poll && poll.kind !== "slide" && startsCovered(poll);
    const covered = hides && uncovered !== state.run.id + id;
    cover.hidden = !hides;
    setText(cover, t(covered ? "uncover" : "cover"));
    cover.onclick = () => {
      uncovered = covered ? state.run.id + id : "";
      draw();
    };
    screen.update({ poll, id, covered, beside: poll ? [] : [state.run.finale ? finale.element : join.code] });
    for (const part of page.querySelectorAll("[data-testid]")) part.removeAttribute("data-testid");
    tick();
  };
}

/** @param {VotingConnection} connection */
function createInvitation(connection) {
  const [address, typed, code] = [h("span"), h("b"), h("div", { class: "qr" })];
  let drawn = "";
  return {
    line: h("p", { class: "address", dir: "ltr" }, address, typed),
    code,
    update() {
      setText(typed, connection.joinCode);
      if (!connection.joinUrl || drawn === connection.joinUrl) return;
      drawn = connection.joinUrl;
      setText(address, new URL(drawn).host);
      qrSvg(drawn, t("joinPicture")).then((svg) => setChildren(code, [svg]), () => (drawn = ""));
    },
  };
}
