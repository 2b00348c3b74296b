// Who leads a quiz, and how it ends. Students with the same points are always treated alike: a tie
// is listed whole, or as a number.

import { h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { t } from "../lib/words.js";
import { createPager } from "./pager.js";
import { keyed } from "./ui.js";

/** @typedef {import("./layout.js").Tie} Tie */

const BOARD_PLACES = 5;
const BOARD_LINES = 7;
const NAMES_ON_A_STEP = 5;

/** @param {Tie} tie @param {number} room How many names fit. */
const labels = ({ names }, room) => (names.length > room ? [t("tied", names.length)] : names);

/** @param {Tie} tie @param {string} label */
const line = ({ place, points }, label) => ({ id: JSON.stringify([place, points, label]), place, points, label });

/** @param {string} title */
function createTable(title) {
  const list = h("ol");
  const fill = keyed(list, (/** @type {ReturnType<typeof line>} */ { place, label, points }) => ({
    element: h("li", {}, h("span", { class: "mark place", "data-place": place }, place), h("span", { dir: "auto" }, label), h("b", {}, points)),
  }));
  return { fill, element: h("aside", { class: "board", "data-testid": "board" }, h("h2", {}, title), list) };
}

export function createBoard() {
  const { element, fill } = createTable(t("board"));
  return {
    element,
    /** @param {Tie[]} ties */
    update(ties) {
      setAttribute(element, "hidden", ties.length === 0);
      const leaders = ties.filter(({ place }) => place <= BOARD_PLACES);
      fill(leaders.flatMap((tie) => labels(tie, BOARD_LINES + 1 - tie.place).map((label) => line(tie, label))));
    },
  };
}

/** Without points it is a plain ending. */
export function createFinale() {
  const table = createTable(t("finalScores"));
  const pager = createPager(table.fill, { most: 10, handles: true });
  table.element.append(pager.element);
  const podium = h("ol", { class: "podium", "data-testid": "podium" });
  const fill = keyed(podium, (/** @type {Tie & {id: string}} */ tie) => {
    const names = h("p", { class: "winners" }, ...labels(tie, NAMES_ON_A_STEP).map((label) => h("b", { dir: "auto" }, label)));
    const step = h("p", { class: "step" }, h("b", {}, tie.place), h("span", {}, t("points", tie.points)));
    return { element: h("li", { "data-place": tie.place }, names, step) };
  });
  const [title, thanks] = [h("h1"), h("p", { class: "soft" }, t("thanks"))];
  const ending = h("div", { class: "ending" });
  const element = h("div", { class: "finale", "data-testid": "finale" });
  return {
    element,
    /** @param {Tie[]} ties */
    update(ties) {
      const scored = ties.length > 0;
      setText(title, t(scored ? "congratulations" : "theEnd"));
      fill(ties.filter(({ place }) => place <= 3).map((tie) => ({ ...tie, id: JSON.stringify(tie) })));
      pager.update(ties.flatMap((tie) => tie.names.map((name) => line(tie, name))));
      setChildren(ending, [title, scored ? podium : thanks]);
      setChildren(element, scored ? [ending, table.element] : [ending]);
    },
  };
}
