// The rail's panel for lessons, and their questions in order.

import { byId, h, setAttribute, setText } from "/ftweb/kit.js";
import { rich } from "../lib/rich.js";
import { t } from "../lib/words.js";
import { newTag, toDraft } from "./drafts.js";
import { attempt, dialog, field, keyed, press } from "./ui.js";

/** @param {VotingConnection} connection @param {(id: string, draft: Draft) => void} edit @returns {Draw} */
export function createList(connection, edit) {
  /** @type {(items: {id: string, question: Question, at: number, state: VotingState, last: boolean}[]) => void} */
  const fill = keyed(byId("polls"), ({ id: poll_id, question }) => {
    /** @param {string} name @param {string} sign */
    const tool = (name, sign) =>
      h("button", { class: "tool", "data-testid": `${name}-poll`, title: t(name), "aria-label": `${t(name)}: ${question.question}` }, sign);
    const [up, down, change, remove] = [tool("up", "↑"), tool("down", "↓"), tool("edit", "✎"), tool("delete", "×")];
    const standing = h("span", { class: "soft small" });
    const select = h("button", { "data-testid": "select-poll", dir: "auto" }, ...rich(question.question));
    press(select, () => connection.send({ type: "select_poll", poll_id }));
    press(change, async () => edit(poll_id, await toDraft(connection, question)));
    press(remove, async () => {
      if (!(await dialog(t("sure", question.question), t("delete")))) return;
      byId("lessons").focus();
      await connection.send({ type: "delete_poll", poll_id });
    });
    const element = h("li", {}, select, standing, up, down, change, remove);
    return {
      element,
      update({ at, state, last }) {
        const poll = state.polls[poll_id];
        setText(standing, poll ? t("votes", poll.voters) : t("ready"));
        setAttribute(element, "aria-current", state.current === poll_id && "true");
        press(up, () => at > 0 && connection.send({ type: "move_poll", poll_id, to: at - 1 }));
        press(down, () => last || connection.send({ type: "move_poll", poll_id, to: at + 1 }));
      },
    };
  });
  return (state, { _order: order }) =>
    fill(order.flatMap((id, at) => {
      const question = state._questions[id];
      return question ? { id, question, at, state, last: at === order.length - 1 } : [];
    }));
}

/** @param {VotingConnection} connection @returns {Draw} */
export function createLessons(connection) {
  const [choice, title] = [field("lessons"), field("lesson-title")];
  /** @type {(lessons: {id: string, name: string}[]) => void} */
  const fill = keyed(choice, ({ id }) => {
    const element = h("option", { value: id });
    return { element, update: ({ name }) => setText(element, name) };
  });
  choice.onchange = () => attempt(choice, () => connection.send({ type: "select_lesson", lesson_id: choice.value }));
  press(byId("new-lesson"), async () => connection.send({ type: "select_lesson", ...Object(await connection.send({ type: "create_lesson", tag: newTag() })) }));

  return (state, lesson) => {
    const lesson_id = state.lesson;
    const name = lesson._title || t("untitled");
    fill(Object.entries(state.lessons).map(([id, { _title }]) => ({ id, name: _title || t("untitled") })));
    if (choice.value !== lesson_id) choice.value = lesson_id;
    if (document.activeElement !== title) title.value = lesson._title;
    title.onchange = () => attempt(title, () => connection.send({ type: "rename_lesson", lesson_id, title: title.value }));
    press(byId("delete-lesson"), async () => (await dialog(t("sure", name), t("delete"))) && connection.send({ type: "delete_lesson", lesson_id }));
  };
}
