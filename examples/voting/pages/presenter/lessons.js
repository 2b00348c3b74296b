// The rail's panel for lessons: their questions in order, their files and their results.

import { save } from "/ftweb/files.js";
import { byId, h, setAttribute, setText } from "/ftweb/kit.js";
import { rich } from "../lib/ballot.js";
import { explain, t } from "../lib/words.js";
import { byOption, byStudent } from "./csv.js";
import { dataUrl, newTag, toDraft, toMessage } from "./drafts.js";
import { BadLine, decode, format, parse } from "./markdown.js";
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
      byId("export-csv").focus(); // the next control after the list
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
  const [choice, title, files] = [field("lessons"), field("lesson-title"), field("import")];
  /** @type {(lessons: {id: string, name: string}[]) => void} */
  const fill = keyed(choice, ({ id }) => {
    const element = h("option", { value: id });
    return { element, update: ({ name }) => setText(element, name) };
  });
  choice.onchange = () => attempt(choice, () => connection.send({ type: "select_lesson", lesson_id: choice.value }));
  files.onchange = () => attempt(files, () => importLesson(connection, [...(files.files ?? [])]).finally(() => (files.value = "")));
  press(byId("new-lesson"), async () => connection.send({ type: "select_lesson", ...Object(await connection.send({ type: "create_lesson", tag: newTag() })) }));

  return (state, lesson) => {
    const lesson_id = state.lesson;
    const name = lesson._title || t("untitled");
    fill(Object.entries(state.lessons).map(([id, { _title }]) => ({ id, name: _title || t("untitled") })));
    if (choice.value !== lesson_id) choice.value = lesson_id;
    if (document.activeElement !== title) title.value = lesson._title;
    title.onchange = () => attempt(title, () => connection.send({ type: "rename_lesson", lesson_id, title: title.value }));
    byId("export-students").hidden = Object.keys(lesson.names._of).length === 0;

    /** @param {string} text @param {string} suffix */
    const saveCsv = (text, suffix) => save(new Blob([text], { type: "text/csv" }), `${name} ${new Date(connection.time() * 1000).toLocaleDateString("sv")}${suffix}.csv`);
    press(byId("export-csv"), () => saveCsv(byOption(state, lesson), ""));
    press(byId("export-students"), () => saveCsv(byStudent(state, lesson), ` ${t("students")}`));
    press(byId("export-lesson"), async () => {
      const drafts = lesson._order.flatMap((id) => state._questions[id] ?? []).map((question) => toDraft(connection, question));
      save(new Blob([format(name, await Promise.all(drafts))], { type: "text/markdown" }), `${name}.md`);
    });
    press(byId("restart"), async () => (await dialog(t("dropsVotes"), t("restart"))) && connection.send({ type: "restart_lesson", lesson_id }));
    press(byId("delete-lesson"), async () => (await dialog(t("sure", name), t("delete"))) && connection.send({ type: "delete_lesson", lesson_id }));
  };
}

/**
 * Imports a file as a new lesson. If any question is refused, nothing is kept.
 *
 * @param {VotingConnection} connection
 * @param {File[]} files the lesson, and the pictures that it names
 */
async function importLesson(connection, files) {
  const file = files.find(({ type }) => !type.startsWith("image/"));
  if (!file) throw new Error(t("import"));
  let line = 1;
  let created;
  try {
    const { title, drafts } = parse(decode(new Uint8Array(await file.arrayBuffer())));
    created = Object(await connection.send({ type: "create_lesson", tag: newTag(), title: [...(title || file.name)].slice(0, 80).join("") }));
    for (const draft of drafts) {
      ({ line } = draft);
      const { picture } = draft;
      if (picture && !picture.source.startsWith("data:")) {
        const chosen = files.find(({ name }) => [name, encodeURI(name)].includes(picture.source.replace(/.*[/\\]/, "")));
        if (!chosen) throw new Error(t("chooseToo", picture.source));
        picture.source = await dataUrl(chosen);
      }
      await connection.send({ ...(await toMessage(connection, draft)), ...created, open: false });
    }
    await connection.send({ type: "select_lesson", ...created });
  } catch (error) {
    if (created) await connection.send({ type: "delete_lesson", ...created });
    throw new Error(error instanceof BadLine ? t("line", error.line, t("badLine", error.message)) : t("line", line, explain(error)));
  }
}
