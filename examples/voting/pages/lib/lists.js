// The inputs that are lists: the questions from the class, and its written answers. ranking.js has a third.

import { h, setAttribute, setChildren, setText } from "/ftweb/kit.js";
import { ANSWER_CHARS } from "./generated.js";
import { tally, textField } from "./inputs.js";
import { More } from "./more.js";
import { fold, listOf } from "./polls.js";
import { rank } from "./ranking.js";
import { t } from "./words.js";

export const LISTS = { ranking: rank, questions: ask };

/** @param {Poll} poll @param {string} text A question from the class. */
export const isAnswered = (poll, text) => !!poll.answered?.includes(fold(text, poll));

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
  const field = textField(ANSWER_CHARS, { "data-testid": "text-answer", "aria-label": t("questions"), required: true });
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
