// The editor: which draft is open, and saving it. Every change is kept at once (unsaved.js), so the
// teacher can turn to anything else, and come back.

import { byId, setAttribute, setText } from "/ftweb/kit.js";
import { same } from "../lib/polls.js";
import { t } from "../lib/words.js";
import { newTag, toDraft, toMessage } from "./drafts.js";
import { complain, createForm } from "./form.js";
import { bringClass, hasVotes, isLive } from "./live.js";
import { createPreview } from "./preview.js";
import { attempt, dialog, redraw } from "./ui.js";
import { view, viewedId } from "./viewed.js";

/** A page that is opened this soon after a change goes on with that draft, in whichever lesson. */
const RECENT_MS = 3_600_000;

/**
 * @typedef {import("./unsaved.js").Unsaved} Unsaved
 * @typedef {Unsaved & {original?: Draft}} Opened
 * @typedef {ReturnType<typeof createComposer>} Composer
 */

/** @param {VotingConnection} connection @param {import("./unsaved.js").Shelf} shelf */
export function createComposer(connection, shelf) {
  const editor = createEditor(shelf);
  /** @type {string | undefined} */
  let viewed;

  /** Goes on with a lesson's new question. @param {string} lesson */
  function turnTo(lesson) {
    editor.open(shelf.all().find((one) => one.lesson === lesson && !connection.state?._questions[one.id]) ?? editor.blank(lesson));
  }

  /** @param {Opened} one */
  function resume(one) {
    const { state } = connection;
    editor.open(!state || one.lesson in state.lessons ? one : { ...one, lesson: viewedId(state) });
    view(editor.opened().lesson);
  }

  /** @param {Opened} one */
  function open(one) {
    resume(one);
    byId("new-question").focus();
  }

  watchButtons(connection, shelf, editor, turnTo);
  byId("add").onclick = () => open(editor.blank(editor.opened().lesson));
  return {
    turnTo,
    open,
    opened: editor.opened,
    /** @param {string} id @param {string} lesson @param {Question} question */
    async edit(id, lesson, question) {
      const draft = shelf.get(id)?.draft ?? (await toDraft(connection, question));
      open(shelf.get(id) ?? { id, lesson, at: 0, draft, original: draft });
    },
    /** @param {VotingState} state */
    draw(state) {
      const [before, now] = [viewed, (viewed = viewedId(state))];
      const [newest] = shelf.all();
      const { id, lesson } = editor.opened();
      if (before === undefined && newest && Date.now() - newest.at < RECENT_MS) {
        queueMicrotask(() => resume(newest)); // after this drawing, since it may change the lesson
      } else if (before !== now && lesson !== now) {
        // Another page may change the lesson. Nothing is taken from under the teacher's fingers.
        const typing = before !== undefined && document.hasFocus() && byId("composer").contains(document.activeElement);
        if (!typing) turnTo(now);
        else if (!state._questions[id]) editor.moveTo(now);
      }
      label(state, editor.opened().id, shelf);
    },
  };
}

/** @param {VotingState} state @param {string} id @param {import("./unsaved.js").Shelf} shelf */
function label(state, id, shelf) {
  const editing = id in state._questions;
  setText(byId("composer-title"), t(editing ? "edit" : "newQuestion"));
  setText(byId("caution"), hasVotes(state, id) ? t(isLive(state, id) ? "editsLive" : "editsAsked") : isLive(state, id) ? t("isLive") : "");
  byId("kept").hidden = !shelf.get(id);
  byId("cancel").hidden = !editing && !shelf.get(id);
  setText(byId("cancel"), t(shelf.get(id) ? "discardDraft" : "cancel"));
  byId("create").hidden = editing;
  byId("save").className = editing ? "primary" : "plain";
}

/** The form with its previews, and the draft that is in it. @param {import("./unsaved.js").Shelf} shelf */
function createEditor(shelf) {
  const form = createForm(changed);
  const preview = createPreview();
  /** @param {string} lesson @returns {Opened} */
  const blank = (lesson) => ({ id: newTag(), lesson, at: 0, draft: { kind: form.read().kind, question: "", options: [] } });
  let opened = blank("");

  function changed() {
    const { id, lesson, original } = opened;
    const draft = form.read();
    opened = { ...opened, draft };
    const untouched = original ? isSame(original, draft) : !draft.question.trim() && !draft.options.length && !draft.picture;
    if (untouched) shelf.forget(id);
    else shelf.keep({ id, lesson, at: Date.now(), draft });
    byId("undo").hidden = true;
    preview(draft);
    redraw();
  }

  /** @param {Opened} one */
  function open(one) {
    opened = one;
    form.fill(one.draft);
    lock(false);
    byId("undo").hidden = true;
    preview(one.draft);
    redraw();
  }

  return {
    blank,
    open,
    settled: form.settled,
    opened: () => opened,
    /** @param {string} lesson */
    moveTo(lesson) {
      opened = { ...opened, lesson };
      changed();
    },
  };
}

/** A picture's text is long, so it is not turned into JSON. @param {Draft} a @param {Draft} b */
const isSame = (a, b) => a.picture?.source === b.picture?.source && same({ ...a, picture: a.picture?.alt }, { ...b, picture: b.picture?.alt });

/** What is typed while a question is being saved would not be part of it. @param {boolean} on */
function lock(on) {
  for (const one of byId("composer").querySelectorAll(".field")) setAttribute(one, "readonly", on);
}

/**
 * @param {VotingConnection} connection
 * @param {import("./unsaved.js").Shelf} shelf
 * @param {ReturnType<typeof createEditor>} editor
 * @param {(lesson: string) => void} turnTo
 */
function watchButtons(connection, shelf, editor, turnTo) {
  /** Leaves a draft: after an edit for the new question that it interrupted. @param {Opened} one @param {boolean} edited */
  function leave({ id, lesson }, edited) {
    shelf.forget(id);
    if (editor.opened().id !== id) redraw();
    else if (edited) turnTo(lesson);
    else editor.open(editor.blank(lesson));
  }

  /** A draft is dropped only once its question exists. @param {boolean} ask */
  async function submit(ask) {
    await editor.settled();
    const one = editor.opened();
    const edited = !!connection.state?._questions[one.id];
    if (!(await save(connection, one, ask))) return;
    const stayed = editor.opened().id === one.id;
    leave(one, edited);
    // Not "Next": a second Enter would reveal the answer.
    if (stayed) byId(ask ? "stage" : "new-question").focus();
  }

  byId("composer").onsubmit = async (event) => {
    event.preventDefault();
    if (byId("composer").querySelector("[aria-busy]")) return;
    const button = event.submitter ?? byId("save");
    lock(true);
    await attempt(button, () => submit(button.id === "create"), complain);
    lock(false);
  };
  byId("cancel").onclick = () => {
    const one = editor.opened();
    const kept = shelf.get(one.id);
    leave(one, !!connection.state?._questions[one.id]);
    byId("new-question").focus();
    byId("undo").hidden = !kept;
    byId("undo").onclick = () => {
      if (kept) shelf.keep(kept);
      editor.open(one);
      byId("new-question").focus();
    };
  };
}

/**
 * Resolves to false if the teacher thinks better of it.
 *
 * @param {VotingConnection} connection
 * @param {Unsaved} one
 * @param {boolean} open ask it at once.
 */
async function save(connection, { id, lesson: lesson_id, draft }, open) {
  const { state } = connection;
  const replaces = state?._questions[id] ? id : null;
  if (state && replaces && hasVotes(state, id) && !(await dialog(t(isLive(state, id) ? "editsLive" : "dropsVotes"), t("save")))) return false;
  const message = await toMessage(connection, draft);
  if (open && !(await bringClass(connection, lesson_id))) return false;
  const shown = connection.state?.current === id;
  const slide = draft.kind === "slide" && !!connection.state?.polls[id];
  const { poll_id } = Object(await connection.send({ ...message, open, replaces, lesson_id }));
  // The class should not be left with the join screen because a word was corrected.
  if (shown) await connection.send({ type: slide ? "open_poll" : "select_poll", poll_id });
  return true;
}
