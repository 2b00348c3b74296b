// The lessons, the questions of the one that the teacher looks at, and the drafts.

import { byId, h, setAttribute, setText } from "/ftweb/kit.js";
import { rich } from "../lib/rich.js";
import { explain, t } from "../lib/words.js";
import { newTag } from "./drafts.js";
import { flagOf } from "./flags.js";
import { bringClass, isLive, lookAt } from "./live.js";
import { attempt, dialog, field, keyed, press, tooLong, warn } from "./ui.js";
import { view, viewedId } from "./viewed.js";

/** @typedef {import("./composer.js").Composer} Composer */

/** @param {Lesson | undefined} lesson */
const titleOf = (lesson) => lesson?._title || t("untitled");

/** Enough of a question to tell it from the others. @param {string} text */
function opening(text) {
  const line = text.split("\n").find((one) => !/^\s*(```|\$\$\s*$|$)/.test(one)) ?? "";
  return line.trim() === text.trim() ? line : `${line} …`;
}

/** @param {VotingConnection} connection @param {Composer} composer @returns {Draw} */
export function createList(connection, composer) {
  /** @type {(items: {id: string, lesson_id: string, question: Question, at: number, state: VotingState, last: boolean}[]) => void} */
  const fill = keyed(byId("polls"), ({ id: poll_id, lesson_id, question }) => {
    const name = opening(question.question);
    /** @param {string} handle @param {string} label @param {string | Node} sign */
    const tool = (handle, label, sign) => h("button", { class: "tool", "data-testid": `${handle}-poll`, title: t(label), "aria-label": `${t(label)}: ${name}` }, sign);
    const [up, down, remove] = [tool("up", "up", "↑"), tool("down", "down", "↓"), tool("delete", "delete", "×")];
    // Scripts find a question's button by its text.
    const select = tool("select", "toProjector", h("span", { class: "unseen" }, question.question));
    const change = h("button", { class: "opening", "data-testid": "edit-poll", title: t("edit"), dir: "auto" }, ...rich(name));
    const [counts, flag] = [h("span"), h("span", { "data-testid": "flag", role: "img" }, "⚠ ")];
    const standing = h("span", { class: "soft small" }, flag, counts);
    select.classList.add("play");
    press(select, async () => (await bringClass(connection, lesson_id)) && connection.send({ type: "select_poll", poll_id }));
    press(change, () => composer.edit(poll_id, lesson_id, question));
    press(remove, async () => {
      const live = connection.state && isLive(connection.state, poll_id) ? `${t("isLive")} ` : "";
      if (!(await dialog(live + t("sure", name), t("delete")))) return;
      byId("lessons").focus();
      await connection.send({ type: "delete_poll", poll_id });
    });
    const element = h("li", {}, change, standing, select, up, down, remove);
    return {
      element,
      update({ at, state, last }) {
        const poll = state.polls[poll_id];
        const what = question.commitment ? t("quizKind") : t(`${question.kind}Kind`);
        flag.hidden = !flagOf(poll_id);
        for (const name of ["title", "aria-label"]) setAttribute(flag, name, flagOf(poll_id));
        setText(counts, `${at + 1} · ${poll && poll.kind !== "slide" ? t("votes", poll.voters) : what}`);
        setAttribute(element, "aria-current", state.current === poll_id && "true");
        setAttribute(element, "data-opened", composer.opened().id === poll_id);
        press(up, () => at > 0 && connection.send({ type: "move_poll", poll_id, to: at - 1 }));
        press(down, () => last || connection.send({ type: "move_poll", poll_id, to: at + 1 }));
      },
    };
  });
  return (state) => {
    const lesson_id = viewedId(state);
    fill((state.lessons[lesson_id]?._order ?? []).flatMap((id, at, order) => {
      const question = state._questions[id];
      return question ? { id, lesson_id, question, at, state, last: at === order.length - 1 } : [];
    }));
  };
}

/** Lists the drafts of all lessons, also of one that is gone. @param {import("./unsaved.js").Shelf} shelf @param {Composer} composer @returns {Draw} */
export function createDraftList(shelf, composer) {
  /** @type {(items: (import("./unsaved.js").Unsaved & {where: string})[]) => void} */
  const fill = keyed(byId("drafts"), () => {
    const [button, place] = [h("button", { class: "opening", "data-testid": "draft", dir: "auto" }), h("bdi", { class: "soft small" })];
    const element = h("li", {}, button, place);
    return {
      element,
      update({ where, ...one }) {
        setText(button, opening(one.draft.question).trim() || t(`${one.draft.kind}Kind`));
        setText(place, where);
        setAttribute(element, "data-opened", composer.opened().id === one.id);
        button.onclick = () => composer.open(one);
      },
    };
  });
  return (state) => {
    const all = shelf.all();
    byId("unsaved").hidden = all.length === 0;
    fill(all.map((one) => ({ ...one, where: one.lesson !== viewedId(state) && one.lesson in state.lessons ? titleOf(state.lessons[one.lesson]) : "" })));
  };
}

/** @param {VotingConnection} connection @param {Composer} composer @returns {Draw} */
export function createLessons(connection, composer) {
  const [choice, title] = [field("lessons"), field("lesson-title")];
  /** @type {(lessons: {id: string, name: string}[]) => void} */
  const fill = keyed(choice, ({ id }) => {
    const element = h("option", { value: id });
    return { element, update: ({ name }) => setText(element, name) };
  });
  /** The editor turns at once, so that what is typed next belongs to that lesson. @param {string} lessonId */
  function turnTo(lessonId) {
    const looking = lookAt(connection, lessonId);
    composer.turnTo(lessonId);
    return looking;
  }
  choice.onchange = () => turnTo(choice.value).catch((error) => warn(explain(error)));
  press(byId("new-lesson"), async () => {
    const [tag, before] = [newTag(), choice.value];
    try {
      await Promise.all([connection.send({ type: "create_lesson", tag }), turnTo(`l${tag}`)]);
    } catch (error) {
      view(before);
      composer.turnTo(before);
      throw error;
    }
  });
  byId("to-class").onclick = () => view();

  let live = "";
  return (state, lesson) => {
    const lesson_id = viewedId(state);
    const viewed = state.lessons[lesson_id];
    fill(Object.entries(state.lessons).map(([id, one]) => ({ id, name: titleOf(one) })));
    if (choice.value !== lesson_id) choice.value = lesson_id;
    if (document.activeElement !== title) title.value = viewed?._title ?? "";
    byId("elsewhere").hidden = lesson_id === state.lesson;
    setText(byId("to-class"), titleOf(lesson));
    title.onchange = () => (tooLong(title) ? warn(tooLong(title)) : attempt(title, () => connection.send({ type: "rename_lesson", lesson_id, title: title.value })));
    press(byId("delete-lesson"), async () => {
      const warning = lesson_id === state.lesson && state.current ? `${t("isLive")} ` : "";
      if (await dialog(warning + t("sure", titleOf(viewed)), t("delete"))) await connection.send({ type: "delete_lesson", lesson_id });
    });
    // Whoever looks at the class's lesson goes along when the class moves on.
    if (live && live !== state.lesson && lesson_id === live && composer.opened().lesson === live) view();
    live = state.lesson;
  };
}
