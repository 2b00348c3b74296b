// Imports and exports lessons.

import { save } from "/ftweb/files.js";
import { byId, h } from "/ftweb/kit.js";
import { explain, t } from "../lib/words.js";
import { dataUrl, newTag, toDraft, toMessage } from "./drafts.js";
import { BadLine, decode, format, parse } from "./markdown.js";
import { attempt, press } from "./ui.js";
import { viewedId } from "./viewed.js";

/** @param {VotingConnection} connection @returns {Draw} */
export function createImporting(connection) {
  const files = h("input", { "data-testid": "import", type: "file", accept: ".md,.txt,image/*", multiple: true });
  const exporting = h("button", { class: "plain", "data-testid": "export-lesson" }, t("export"));
  byId("importing").append(exporting, h("label", {}, t("import"), files));
  files.onchange = () => attempt(files, () => importLesson(connection, [...(files.files ?? [])]).finally(() => (files.value = "")));
  return (state) =>
    press(exporting, async () => {
      const lesson = state.lessons[viewedId(state)];
      const name = lesson?._title || t("untitled");
      const drafts = (lesson?._order ?? []).flatMap((id) => state._questions[id] ?? []).map((question) => toDraft(connection, question));
      save(new Blob([format(name, await Promise.all(drafts))], { type: "text/markdown" }), `${name}.md`);
    });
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
