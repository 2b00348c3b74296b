// The projector's picture of one poll. It fills the box that it is given, in any window that has
// the page's style sheets, and several can be on one page.

import { download } from "/ftweb/files.js";
import { h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { createBallot, heading, image } from "../lib/ballot.js";
import { INPUTS, dress } from "../lib/inputs.js";
import { LISTS } from "../lib/lists.js";
import { byVotes, isWritten, rows, share } from "../lib/polls.js";
import { rich } from "../lib/rich.js";
import { t } from "../lib/words.js";
import { createAnswers } from "./answers.js";
import { createFitter } from "./fit.js";
import { keyed } from "./ui.js";

/**
 * @typedef {object} Scene
 * @property {Poll | undefined} poll
 * @property {string} [id] Another id starts afresh, and so does a changed question.
 * @property {boolean} [covered] Hides the results.
 * @property {string} [source] The address of a picture that has not been shared yet.
 * @property {HTMLElement[]} [beside] What is shown beside the poll, or without one.
 */

/** A question as a poll that nobody has voted in. @param {Question} question @returns {Poll} */
export const unasked = (question) => ({ ...question, status: "ready", shown: false, counts: {}, voters: 0 });

/** Bars that grow while people vote would sway them. A quiz hides them until its reveal. @param {Poll} poll */
export const startsCovered = (poll) => (poll.status !== "closed" || !!poll.commitment) && !poll.shown && !isWritten(poll);

/**
 * Give `element` a height, or an aspect ratio.
 *
 * @param {object} [options]
 * @param {HTMLElement} [options.element] The box, if it exists already.
 * @param {boolean} [options.handles] Adds the `data-testid`s, which only one screen of a page may have.
 * @param {VotingConnection} [options.connection] Lets the teacher hide answers, and mark them as answered.
 */
export function createScreen({ element = h("div"), handles = false, connection } = {}) {
  const scene = h("div", { class: "scene" });
  element.classList.add("projection");
  element.append(scene);
  const follow = createFitter(element, 24);
  /** @type {ReturnType<typeof createSlide> & {key: string} | undefined} */
  let slide;
  return {
    element,
    /** @param {Scene} scene */
    update({ poll, id = "", covered = !!poll && startsCovered(poll), source, beside = [] }) {
      const key = JSON.stringify([id, poll?.kind, poll?.question, poll?.options, poll?.picture?.id, poll?.picture?.alt, source]);
      if (slide?.key !== key) slide = poll && { key, ...createSlide(poll, source, { id, handles, connection }) };
      if (poll) slide?.update(poll, covered);
      setChildren(scene, slide ? [slide.element, ...beside] : beside);
      follow();
    },
  };
}

/**
 * A question as a phone will show it, for looking at only. It scales with the font size of its box,
 * which should be about 22.5em wide.
 *
 * @param {Question} question
 * @param {string} [source] The address of a picture that has not been shared yet.
 */
export function previewBallot(question, source) {
  /** @type {Poll} */
  const poll = { ...unasked(question), status: "open" };
  const make = /** @type {MakeInputs} */ ({ ...INPUTS, ...LISTS }[poll.kind]);
  const { element, update } = createBallot(poll, make(poll, async () => false), image(poll, source));
  update(poll, { recorded: undefined, sending: undefined, problem: "" });
  for (const part of element.querySelectorAll("[data-testid]")) part.removeAttribute("data-testid");
  element.inert = true;
  return element;
}

/** @typedef {{id: string, handles: boolean, connection: VotingConnection | undefined}} Setting */

/** @param {Poll} poll @param {string | undefined} source @param {Setting} setting */
function createSlide(poll, source, setting) {
  const result = poll.kind === "slide" ? undefined : (isWritten(poll) ? createAnswers : createBars)(poll, setting);
  const picture = image(poll, source);
  const manifest = poll.picture?._manifest;
  if (picture && manifest && !source) {
    // This page's bridge may be gone. The browser or another bridge has a copy.
    const fetchCopy = () => download(manifest).done.then((blob) => (picture.src = URL.createObjectURL(blob)), () => {});
    picture.addEventListener("error", fetchCopy, { once: true });
  }
  const question = heading(poll);
  if (!setting.handles) question.removeAttribute("data-testid");
  const below = picture || result ? h("div", { class: "result" }, picture, result?.element) : undefined;
  return {
    element: h("article", { class: "slide", "data-kind": poll.kind }, question, below),
    /** @param {Poll} poll @param {boolean} covered */
    update: (poll, covered) => result?.update(poll, covered),
  };
}

/** @param {Poll} poll @param {Setting} setting */
function createBars({ kind, options }, { handles }) {
  const element = h("ol", { class: "bars", "data-many": options.length > 8 });
  const fill = keyed(element, (/** @type {Bar} */ bar) => createBar(bar, kind, handles));
  return {
    element,
    /** @param {Poll} poll @param {boolean} covered */
    update(poll, covered) {
      const all = rows(poll);
      const placed = kind === "ranking" && !covered && poll.voters > 0;
      if (placed) all.sort(byVotes);
      setAttribute(element, "data-covered", covered);
      fill(all.map((row) => ({
        ...row,
        right: poll.right?.includes(row.id),
        share: share(poll, row),
        place: placed ? all.findIndex(({ votes }) => votes === row.votes) + 1 : 0,
        // The first place has as many points as there are options, and the last has one.
        average: all.length + 1 - row.votes / poll.voters,
      })));
    },
  };
}

/**
 * @typedef {Row & {share: number, right: boolean | undefined, place: number, average: number}} Bar
 * @param {Bar} bar
 * @param {Kind} kind
 * @param {boolean} handles
 */
function createBar({ id, mark, label }, kind, handles) {
  const [votes, percent] = [h("b", { class: "votes" }), h("span", { class: "percent" })];
  const place = kind === "ranking" ? h("b", { class: "mark place" }) : undefined;
  const text = h("span", { dir: "auto" }, ...rich(label));
  const element = h("li", { "data-testid": handles && "tally", "data-option-id": id }, h("span", { class: "mark shape" }, mark), text, h("span", { class: "track" }), place ?? votes, percent);
  if (kind !== "rating") dress(element, Number(id));
  return {
    element,
    /** @param {Bar} bar */
    update(bar) {
      setAttribute(element, "data-votes", bar.votes);
      setAttribute(element, "data-right", bar.right);
      setAttribute(element, "data-wrong", bar.right === false);
      element.style.setProperty("--share", String(bar.share));
      setText(votes, bar.votes);
      if (!place) return setText(percent, `${Math.round(100 * bar.share)}%`);
      setAttribute(place, "hidden", !bar.place);
      setAttribute(place, "data-place", bar.place);
      setText(place, bar.place);
      setText(percent, bar.place ? t("averagePlace", Math.round(10 * bar.average) / 10) : "");
    },
  };
}
