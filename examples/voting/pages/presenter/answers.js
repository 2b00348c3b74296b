// Written answers on the projector: as cards, as a cloud, or as a list of the class's questions.

import { h, setAttribute, setText } from "/ftweb/kit.js";
import { isAnswered } from "../lib/lists.js";
import { rows } from "../lib/polls.js";
import { t } from "../lib/words.js";
import { scatter } from "./layout.js";
import { createPager } from "./pager.js";
import { attempt, keyed, press } from "./ui.js";

/** How much can be read from the back row. */
const PAGE = { text: { most: 24, chars: 900 }, cloud: { most: 60, chars: 900 }, questions: { most: 8, chars: 700 } };

/**
 * @typedef {import("./screen.js").Setting} Setting
 * @typedef {Row & {answered: boolean, style?: Record<string, number>}} Answer
 */

/** @param {Poll} poll @param {Setting} setting */
export function createAnswers({ kind }, setting) {
  const list = h("ol", { class: kind === "cloud" ? "cloud" : "cards" });
  const fill = keyed(list, (/** @type {Answer} */ answer) => createAnswer(answer, kind, setting));
  const arrange = kind === "cloud" ? createCloud(list) : undefined;
  const pager = createPager((/** @type {Answer[]} */ page) => fill(arrange?.(page) ?? page), { ...Object(PAGE)[kind], handles: setting.handles });
  const element = h("div", { class: "written" }, arrange ? h("div", { class: "sky" }, list) : list, pager.element);
  return {
    element,
    /** @param {Poll} poll @param {boolean} covered */
    update(poll, covered) {
      setAttribute(element, "data-covered", covered);
      const all = rows(poll).map((row) => ({ ...row, answered: isAnswered(poll, row.label) }));
      pager.update(all.sort((a, b) => Number(a.answered) - Number(b.answered)));
    },
  };
}

/** A click takes it off all screens. @param {Answer} answer @param {Kind} kind @param {Setting} setting */
function createAnswer({ id: answer, label }, kind, { id: poll_id, handles, connection }) {
  const votes = h("b", { class: "votes" });
  const text = connection
    ? press(h("button", { dir: "auto", title: t("hide") }, label), () => connection.send({ type: "moderate", poll_id, answer, show: false }))
    : h("span", { dir: "auto" }, label);
  const element = h("li", { "data-testid": handles && "tally", "data-option-id": answer }, text, votes);
  const box = h("input", { type: "checkbox", title: t("answered"), "aria-label": `${t("answered")}: ${label}`, "data-testid": handles && "mark-answered" });
  // The box shows what the server has, so the click itself must not change it.
  box.onclick = (event) => {
    event.preventDefault();
    void attempt(box, () => connection?.send({ type: "mark_answered", poll_id, answer, answered: box.checked }));
  };
  if (kind === "questions" && connection) element.append(box);
  element.dataset["tone"] = String([...label].reduce((sum, one) => sum + (one.codePointAt(0) ?? 0), 0) % 5);
  return {
    element,
    /** @param {Answer} now */
    update(now) {
      setAttribute(element, "data-votes", now.votes);
      setAttribute(element, "data-answered", now.answered);
      setText(votes, now.votes);
      box.checked = now.answered;
      setStyle(element, now.style);
    },
  };
}

/** @param {HTMLElement} element @param {Record<string, number>} values */
function setStyle(element, values = {}) {
  for (const [name, value] of Object.entries(values)) element.style.setProperty(`--${name}`, String(value));
}

/** Returns a function that gives words their size and spot, in units that the style sheet scales. @param {HTMLElement} list */
function createCloud(list) {
  const ruler = h("canvas").getContext("2d");
  if (ruler) ruler.font = `700 100px ${getComputedStyle(document.documentElement).fontFamily}`;
  let [measured, cloud] = ["", scatter([])];
  /** @param {Answer[]} page @returns {Answer[]} */
  return (page) => {
    const [most, least] = [page[0]?.votes ?? 1, page.at(-1)?.votes ?? 1];
    // In steps, so that not every vote moves every word.
    const words = page.map((word) => ({ word, size: 1 + Math.round(8 * Math.sqrt((word.votes - least) / Math.max(3, most - least))) * 0.3 }));
    words.sort((a, b) => b.size - a.size || (a.word.id < b.word.id ? -1 : 1));
    const key = JSON.stringify(words.map(({ word, size }) => [word.label, size]));
    if (key !== measured) cloud = scatter(words.map(({ word, size }) => ({ width: (size * (ruler?.measureText(word.label).width ?? 0)) / 100 + 0.6, height: size * 1.2 })));
    measured = key;
    setStyle(list, { width: cloud.width || 1, height: cloud.height || 1 });
    // An element that changes its place in the document would jump instead of gliding.
    return words.map(({ word, size }, index) => ({ ...word, style: { size, ...cloud.centres[index] } })).sort((a, b) => (a.id < b.id ? -1 : 1));
  };
}
