// The input for a ranking or an ordering. Options are dragged. For keys, screen readers and those
// who cannot drag, the one that has the focus or was tapped shows two buttons.

import { byId, h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { followDrag } from "./drag.js";
import { dress, tally } from "./inputs.js";
import { byVotes, listOf, mixed, rows, share } from "./polls.js";
import { rich } from "./rich.js";
import { t } from "./words.js";

/** A click follows a tap this soon. It must not find an arrow under the finger. */
const CLICK_FOLLOWS_MS = 80;

/** @param {Row} row */
const nameOf = (row) => row.label || row.mark;

/** Returns an order in words. The options have no letters here. @param {Poll} poll @param {Choice | undefined} choice */
export function describeOrder(poll, choice, separator = ", ") {
  const names = rows(poll).map(nameOf);
  return listOf(choice)
    .map((id) => names[Number(id)])
    .join(separator);
}

/** @param {Row} row @param {(step: number) => void} move */
function createItem(row, move) {
  const buttons = [-1, 1].map((step) => {
    const label = `${t(step < 0 ? "up" : "down")}: ${nameOf(row)}`;
    const attributes = { type: "button", class: "plain", "aria-label": label, "data-repeat": true };
    const button = h("button", attributes, step < 0 ? "↑" : "↓");
    button.addEventListener("click", () => {
      move(step);
      button.focus();
    });
    return button;
  });
  const controls = [h("span", { class: "arrows" }, ...buttons), h("span", { class: "grip" })];
  const [place, end] = [h("b"), h("span", { class: "end" })];
  const element = h("li", { class: "option", "data-testid": "option", "data-option-id": row.id });
  element.append(place, h("span", { dir: "auto" }, ...rich(nameOf(row))), end);
  return { element: dress(element, Number(row.id)), controls, place, end };
}

/** @type {MakeInputs} */
export function rank(asked, cast) {
  const list = h("ol", { class: "ranking" });
  const offered = asked.shuffled ? mixed(rows(asked)) : rows(asked);
  const initial = asked.mine ? listOf(asked.mine) : offered.map((row) => row.id);
  // A form control holds the order, so that it is kept through a reload as other drafts are.
  const control = h("input", { type: "hidden", value: initial.join() });
  const getOrder = () => control.value.split(",");

  /** @param {Row} row @param {number} place */
  function moveTo(row, place) {
    if (list.closest(":disabled")) return;
    if (place >= 0 && place < initial.length && getOrder()[place] !== row.id) {
      const order = getOrder().filter((id) => id !== row.id);
      order.splice(place, 0, row.id);
      control.value = order.join();
      list.dispatchEvent(new Event("input", { bubbles: true }));
    }
    setText(byId("aloud"), `${getOrder().indexOf(row.id) + 1}. ${nameOf(row)}`);
  }

  /** Not by `:focus-within`: in Safari, pressing a button takes the focus away. @param {Element | null} item */
  function showArrows(item) {
    for (const one of list.children) setAttribute(one, "data-picked", one === item);
  }

  /** @param {Row} row @param {HTMLElement} element @param {PointerEvent} press */
  async function onPress(row, element, press) {
    const isOnButton = /** @type {Element} */ (press.target).closest("button");
    if (press.button || !press.isPrimary || isOnButton || list.closest(":disabled")) return;
    const outcome = await followDrag(element, press);
    if (typeof outcome === "number") moveTo(row, outcome);
    const picked = outcome === "tap" && !element.hasAttribute("data-picked") ? element : null;
    setTimeout(() => showArrows(picked), outcome === "tap" ? CLICK_FOLLOWS_MS : 0);
  }

  const items = new Map(
    offered.map((row) => {
      const item = createItem(row, (step) => moveTo(row, getOrder().indexOf(row.id) + step));
      const { element } = item;
      element.addEventListener("focusin", () => showArrows(element));
      element.addEventListener("pointerdown", (press) => void onPress(row, element, press));
      return [row.id, item];
    }),
  );

  /** @param {Poll} poll @param {Choice | undefined} choice */
  function update(poll, choice) {
    const isOpen = poll.status === "open";
    const isFinal = poll.shown && !isOpen;
    const results = rows(poll);
    results.sort(byVotes);
    const ids = isFinal ? results.map((row) => row.id) : listOf((!isOpen && choice) || getOrder());
    setChildren(
      list,
      ids.flatMap((id) => items.get(id)?.element ?? []),
    );
    for (const row of results) {
      const item = items.get(row.id);
      if (!item) continue;
      const place = t("place", results.findIndex(({ votes }) => votes === row.votes) + 1);
      item.element.style.setProperty("--share", String(poll.shown ? share(poll, row) : 0));
      setAttribute(item.element, "data-solid", isOpen && !poll.shown);
      setText(item.place, isFinal ? "" : ids.indexOf(row.id) + 1);
      setChildren(item.end, isOpen ? item.controls : isFinal ? [tally(row, place)] : []);
    }
  }

  const send = () => void cast(getOrder());
  return { elements: [list, control], draft: getOrder, send, describe: describeOrder, update };
}
