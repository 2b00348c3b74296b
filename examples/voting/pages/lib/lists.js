// The inputs that are lists: a ranking, the questions from the class, and its written answers.

import { byId, h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { dress, tally, textField } from "./inputs.js";
import { More } from "./more.js";
import { byVotes, fold, listOf, mixed, rows, share } from "./polls.js";
import { rich } from "./rich.js";
import { t } from "./words.js";

export const LISTS = { ranking: rank, questions: ask };

/** @param {Poll} poll @param {string} text A question from the class. */
export const isAnswered = (poll, text) => !!poll.answered?.includes(fold(text, poll));

/** Options are moved with buttons, which suit thumbs, keys and screen readers alike. @type {MakeInputs} */
function rank(poll, cast) {
  const list = h("ol", { class: "ranking" });
  let order = poll.mine ? listOf(poll.mine) : (poll.shuffled ? mixed(rows(poll)) : rows(poll)).map((row) => row.id);
  const items = new Map(rows(poll).map((row) => {
    const name = row.label || row.mark;
    const arrows = [-1, 1].map((step) => {
      const label = `${t(step < 0 ? "up" : "down")}: ${name}`;
      const button = h("button", { type: "button", class: "plain", "aria-label": label }, step < 0 ? "↑" : "↓");
      button.onclick = () => {
        const place = Math.max(0, order.indexOf(row.id) + step);
        order = order.filter((id) => id !== row.id);
        order.splice(place, 0, row.id);
        list.dispatchEvent(new Event("input", { bubbles: true }));
        button.focus();
        setText(byId("aloud"), `${order.indexOf(row.id) + 1}. ${name}`);
      };
      return button;
    });
    const [place, end] = [h("b"), h("span")];
    const element = h("li", { class: "option", "data-testid": "option", "data-option-id": row.id });
    element.append(place, h("span", { class: "mark shape" }, row.mark), h("span", { dir: "auto" }, ...rich(row.label)), end);
    return [row.id, { element: dress(element, Number(row.id)), arrows, place, end }];
  }));
  return {
    elements: [list],
    draft: () => order,
    send: () => void cast(order),
    update(poll, choice) {
      const open = poll.status === "open";
      const final = poll.shown && !open;
      const results = rows(poll).sort(byVotes);
      const ids = final ? results.map((row) => row.id) : listOf((!open && choice) || order);
      setChildren(list, ids.flatMap((id) => items.get(id)?.element ?? []));
      for (const row of results) {
        const item = items.get(row.id);
        if (!item) continue;
        item.element.style.setProperty("--share", String(poll.shown ? share(poll, row) : 0));
        setText(item.place, final ? "" : ids.indexOf(row.id) + 1);
        setChildren(item.end, open ? item.arrows : final ? [tally(row, t("place", results.findIndex(({ votes }) => votes === row.votes) + 1))] : []);
      }
    },
  };
}

/** Returns what draws the answers below a text field. @param {HTMLElement} list @param {HTMLElement} below @param {AnswerSource} [source] */
export function listAnswers(list, below, source) {
  const more = new More(below, source);
  /** @param {Poll} poll */
  return function draw(poll) {
    const shown = poll.shown ? more.rows(poll, () => draw(poll)).slice(0, more.limit) : [];
    setChildren(list, shown.map((row) => h("li", {}, h("span", { dir: "auto" }, row.label), tally(row))));
    if (poll.shown) more.offer(shown.length);
    else more.rest();
  };
}

/** Students ask and upvote questions. New ones go to the end, so nothing moves under a finger. @type {MakeInputs} */
function ask(asked, cast, source) {
  const field = textField(200, { "data-testid": "text-answer", "aria-label": t("questions"), required: true });
  const list = h("ol", { class: "answers" });
  const below = h("div", { class: "more" });
  const more = new More(below, source);
  /** Only those that have been drawn have an item. @type {Map<string, ReturnType<typeof add> | undefined>} */
  const items = new Map();
  /** @type {string[]} */
  let supported = [];
  /** @param {string} key */
  const others = (key) => supported.filter((text) => fold(text, asked) !== key);

  /** @param {string} key @param {string} text */
  function add(key, text) {
    const button = h("button", { type: "button", class: "plain", "data-testid": "upvote" });
    button.onclick = () => cast(others(key).length < supported.length ? others(key) : [...supported, text]);
    const done = h("small", {}, `✓ ${t("answered")}`);
    return { element: h("li", {}, h("span", { dir: "auto" }, text, done), button), button, done };
  }

  /** @param {Poll} poll @param {Choice | undefined} choice */
  function update(poll, choice) {
    supported = listOf(choice);
    const own = listOf(poll.mine).map((label) => ({ label, votes: 1 }));
    const known = more.rows(poll, () => update(poll, choice));
    const all = new Map([...own, ...known].map((row) => [fold(row.label, poll), row]));
    for (const key of items.keys()) if (!all.has(key)) items.delete(key);
    for (const key of all.keys()) items.set(key, items.get(key));
    const shown = [...items].flatMap(([key, made], index) => {
      const mine = others(key).length < supported.length;
      if (!poll.digest && index >= more.limit && !mine && !made) return [];
      const { label = "", votes = 0 } = all.get(key) ?? {};
      const item = made ?? add(key, label);
      items.set(key, item);
      setText(item.button, `▲ ${votes}`);
      setAttribute(item.button, "aria-label", `▲ ${votes}. ${t("upvote")}: ${label}`);
      setAttribute(item.button, "aria-pressed", String(mine));
      item.done.hidden = !isAnswered(poll, label);
      return [item.element];
    });
    setChildren(list, shown);
    more.offer(known.filter((row) => items.get(fold(row.label, poll))).length);
  }

  return {
    elements: [field, list],
    below,
    async send() {
      const text = field.value;
      if ((await cast([...supported, text])) && field.value === text) field.value = "";
    },
    update,
  };
}
