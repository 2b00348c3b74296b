// What a student fills in, for each kind of question.

import { byId, h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { rich } from "./rich.js";
import { byVotes, fold, listOf, rows, same, share } from "./polls.js";
import { t } from "./words.js";

/** @type {Record<Kind, MakeInputs>} */
export const INPUTS = {
  slide: () => ({ elements: [], update() {} }), single: choose, multiple: choose, rating: choose, ranking: rank, text: write, cloud: write, questions: ask };

/** Okabe and Ito's palette, which colour-blind people can tell apart. With six shapes, no two options look alike. */
const HUES = ["#0072b2", "#e69f00", "#009e73", "#cc79a7", "#56b4e9", "#d55e00", "#f0e442"];

/** Gives an option its colour and shape, the same on phone and projector. @param {HTMLElement} element @param {number} index */
export function dress(element, index) {
  element.style.cssText = `--hue:${HUES[index % 7]};--on-hue:${index % 7 ? "#000" : "#fff"}`;
  element.dataset["shape"] = String(index % 6);
  return element;
}

/** @param {Poll} poll @param {string} text A question from the class. */
export const isAnswered = (poll, text) => !!poll.answered?.includes(text.toLowerCase());

/** @param {Row} row */
const tally = (row) => h("b", { "data-testid": "tally", "data-option-id": row.id, "data-votes": row.votes }, row.votes);

/** @type {MakeInputs} */
function choose(poll, cast) {
  const several = poll.kind === "multiple";
  const options = rows(poll).map((row) => {
    const input = h("input", { type: several ? "checkbox" : "radio", name: "choice", value: row.id });
    const place = h("span");
    const element = h("label", { class: "option", "data-testid": "option", "data-option-id": row.id });
    element.append(input, h("span", { class: "mark" }, row.mark), h("span", { dir: "auto" }, ...rich(row.label)), place);
    return { input, place, element };
  });
  const chosen = () => options.filter(({ input }) => input.checked).map(({ input }) => input.value);
  let unsent = false;
  options.forEach(({ input }, index) => {
    input.onchange = () => (several ? (unsent = true) : cast(input.value));
    // Arrow keys only move. By default they would vote for each option on the way.
    input.onkeydown = (event) => {
      const step = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1, Enter: 0 }[event.key];
      if (step === undefined) return;
      event.preventDefault();
      if (step) options[(index + step + options.length) % options.length]?.input.focus();
      else input.click();
    };
  });
  return {
    elements: options.map(({ element }) => element),
    send: several ? () => cast(chosen()) : undefined,
    update(poll, choice) {
      if (poll.status !== "open" || same(chosen(), poll.mine)) unsent = false;
      rows(poll).forEach((row, index) => {
        const option = options[index];
        if (!option) return;
        if (!unsent) option.input.checked = listOf(choice).includes(row.id);
        option.element.style.setProperty("--share", String(poll.shown ? share(poll, row) : 0));
        setAttribute(option.element, "data-right", poll.right?.includes(row.id));
        setChildren(option.place, poll.shown ? [tally(row)] : []);
      });
    },
  };
}

/** @type {MakeInputs} */
function write(poll, cast) {
  const cloud = poll.kind === "cloud";
  const fields = (cloud ? [30, 30, 30] : [200]).map((maxlength, index) =>
    h("input", { class: "field", "data-testid": "text-answer", "aria-label": t(poll.kind), dir: "auto", maxlength, required: !index, value: listOf(poll.mine)[index] }),
  );
  const list = h("ol", { class: "answers" });
  return {
    elements: [...fields, list],
    send() {
      const texts = fields.map((field) => field.value.trim()).filter(Boolean);
      cast(cloud ? texts : texts.join());
    },
    update(poll) {
      setChildren(list, poll.shown ? rows(poll).slice(0, 30).map((row) => h("li", {}, h("span", { dir: "auto" }, row.label), tally(row))) : []);
    },
  };
}

/** Options are moved with buttons, which suit thumbs, keys and screen readers alike. @type {MakeInputs} */
function rank(poll, cast) {
  const list = h("ol", { class: "ranking" });
  let order = poll.mine ? listOf(poll.mine) : rows(poll).map((row) => row.id);
  const items = new Map(rows(poll).map((row) => {
    const name = row.label || row.mark;
    const arrows = [-1, 1].map((step) => {
      const label = `${t(step < 0 ? "up" : "down")}: ${name}`;
      const button = h("button", { type: "button", class: "plain", "aria-label": label }, step < 0 ? "↑" : "↓");
      button.onclick = () => {
        const place = Math.max(0, order.indexOf(row.id) + step);
        order = order.filter((id) => id !== row.id);
        order.splice(place, 0, row.id);
        arrange(order);
        button.focus();
        setText(byId("aloud"), `${order.indexOf(row.id) + 1}. ${name}`);
      };
      return button;
    });
    const end = h("span");
    const element = h("li", { class: "option", "data-testid": "option", "data-option-id": row.id });
    element.append(h("span", { class: "mark" }), h("span", { dir: "auto" }, ...rich(name)), end);
    return [row.id, { element, arrows, end }];
  }));
  /** @param {string[]} ids */
  const arrange = (ids) => setChildren(list, ids.flatMap((id) => items.get(id)?.element ?? []));
  return {
    elements: [list],
    send: () => void cast(order),
    update(poll) {
      const open = poll.status === "open";
      const results = rows(poll).sort(byVotes);
      arrange(poll.shown && !open ? results.map((row) => row.id) : order);
      for (const row of results) {
        const item = items.get(row.id);
        if (!item) continue;
        item.element.style.setProperty("--share", String(poll.shown ? share(poll, row) : 0));
        setChildren(item.end, open ? item.arrows : poll.shown ? [tally(row)] : []);
      }
    },
  };
}

/** Students ask and upvote questions. New ones go to the end, so nothing moves under a finger. @type {MakeInputs} */
function ask(_poll, cast) {
  const field = h("input", { class: "field", "data-testid": "text-answer", "aria-label": t("questions"), dir: "auto", maxlength: 200, required: true });
  const list = h("ol", { class: "answers" });
  /** @type {Map<string, {element: HTMLElement, button: HTMLElement}>} */
  const items = new Map();
  /** @type {string[]} */
  let supported = [];
  /** @param {string} key */
  const others = (key) => supported.filter((text) => fold(text) !== key);

  /** @param {string} key @param {string} text */
  function add(key, text) {
    const button = h("button", { type: "button", class: "plain", "data-testid": "upvote" });
    button.onclick = () => cast(others(key).length < supported.length ? others(key) : [...supported, text]);
    const item = { element: h("li", {}, h("span", { dir: "auto" }, text), button), button };
    items.set(key, item);
    return item;
  }

  return {
    elements: [field, list],
    async send() {
      const text = field.value;
      if ((await cast([...supported, text])) && field.value === text) field.value = "";
    },
    update(poll, choice) {
      supported = listOf(choice);
      const own = listOf(poll.mine).map((label) => ({ label, votes: 1 }));
      const all = new Map([...own, ...rows(poll)].map((row) => [fold(row.label), row]));
      for (const key of items.keys()) if (!all.has(key)) items.delete(key);
      for (const [key, { label, votes }] of all) {
        const { button } = items.get(key) ?? add(key, label);
        setText(button, `▲ ${votes}`);
        setAttribute(button, "aria-label", `▲ ${votes}. ${t("upvote")}: ${label}`);
        setAttribute(button, "aria-pressed", String(others(key).length < supported.length));
      }
      setChildren(list, [...items.values()].map((item) => item.element));
    },
  };
}

/** Number keys choose an option. They can be switched off (WCAG 2.1.4). */
export function createKeys() {
  const box = h("input", { type: "checkbox", checked: true });
  try {
    box.checked = localStorage.getItem("voting-number-keys") !== "off";
    box.onchange = () => localStorage.setItem("voting-number-keys", box.checked ? "on" : "off");
  } catch {
    // Storage is blocked: the choice lasts as long as the page.
  }
  document.addEventListener("keydown", (event) => {
    const typing = document.activeElement?.matches(".field");
    if (!box.checked || typing || event.ctrlKey || event.metaKey || event.altKey || event.repeat) return;
    const input = document.getElementsByName("choice")[Number(event.key) - 1];
    input?.focus();
    input?.click();
  });
  return h("footer", {}, h("label", { class: "keys soft" }, box, t("keys")));
}
