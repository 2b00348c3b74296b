// Sends the open draft to the server.

import { t } from "/lib/words.js";
import { bringClass } from "../handover/handover";
import { seal } from "../model/drafts";
import type { Sealed } from "../model/drafts";
import { setFlags } from "../model/flags";
import { isLive, opening, votesIn } from "../model/lessons";
import { goTo, place } from "../model/place";
import { isRevealed } from "../model/rounds";
import { newTag, send, state } from "../model/server";
import { dialog } from "../ui/dialog";
import { putInPlace } from "./after-slide";
import { draft, leave, locked, opened, pictureTaken, questionField } from "./editor";

/** The questions that this page has changed. */
export const corrected = new Set<string>();

/** The stage gets the focus, and not "Next": a second Enter would reveal the answer. */
export function toStage(): void {
  goTo("present");
  document.getElementById("stage")?.focus({ preventScroll: true });
}

/** A draft is dropped only once its question exists. With `ask`, a new one is asked at once. */
export async function save(ask: boolean): Promise<void> {
  locked.value = true;
  try {
    await pictureTaken;
    const { id, lesson } = opened.value;
    const stored = state.value._questions[id];
    const sealed = await seal(draft.value, stored);
    if (!(await (stored ? correct(id, lesson, sealed) : create(lesson, sealed, ask)))) return;
    const stayed = opened.value.id === id;
    setFlags([[id, ""]]);
    leave({ id, lesson }, !!stored);
    if (stayed && ask) toStage();
    else if (stayed && place.value === "edit") questionField.current?.focus();
  } finally {
    locked.value = false;
  }
}

/** Resolves to false if the teacher thinks better of it. */
async function create(lesson_id: string, { members }: Sealed, open: boolean): Promise<boolean> {
  const [draftId, tag] = [opened.value.id, newTag()];
  if (open && !(await bringClass(lesson_id))) return false;
  await send("create_poll", { ...members, lesson_id, open, tag });
  await putInPlace(draftId, `p${tag}`);
  return true;
}

/** Resolves to the id that the question has now, or to "" if the teacher thinks better of it. */
export async function correct(poll_id: string, lesson: string, sealed: Sealed): Promise<string> {
  // A student's phone may be the host, so it gets no key that the class has not seen.
  const key = sealed.opened && isRevealed(state.value, poll_id) ? { opened: sealed.opened } : {};
  try {
    await send("edit_poll", { ...sealed.members, ...key, poll_id });
    corrected.add(poll_id);
    return poll_id;
  } catch (error) {
    if ((error as { code?: string }).code !== "ballots_differ") throw error;
    return replace(poll_id, lesson, sealed);
  }
}

async function replace(id: string, lesson: string, { members }: Sealed): Promise<string> {
  const name = opening(state.value._questions[id]?.question ?? "");
  const live = isLive(state.value, id) ? `${t("isLive")} ` : "";
  const votes = votesIn(state.value, lesson, id);
  const warning = `“${name}” ${live}${t("votesMisfit")} ${t("deletesVotes", votes)}`;
  if (votes > 0 && !(await dialog(warning, t("saveWithoutVotes")))) return "";
  const { current, polls } = state.value;
  const shown = id === (polls[current ?? ""]?.first ?? current);
  const tag = newTag();
  await send("create_poll", { ...members, replaces: id, open: false, tag });
  // The class should not be left with the join screen.
  if (shown && !("flag" in members && members.flag))
    await send("select_poll", { poll_id: `p${tag}` });
  return `p${tag}`;
}
