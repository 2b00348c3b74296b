// Asks before a deleted student is deleted for good, and shows how far that has come.

import { signal } from "@preact/signals";
import type { Signal } from "@preact/signals";
import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { showDialog } from "../ui/dialog";
import type { LoadedClass } from "./class-store";
import { countLessons, eraseStudent, findObstacle, listErasable } from "./erasing";

export { listErasable };

/** Resolves to whether the student is gone. After a failure the dialog stays, and says why. */
export async function askToErase(group: LoadedClass, id: string): Promise<boolean> {
  const obstacle = findObstacle(group.id);
  if (obstacle === "lesson") return showDialog(t("class_in_use"));
  const name = listErasable(group).find((one) => one.id === id)?.name ?? t("eraseNameless");
  const done = signal<number | null>(null);
  const content = (
    <>
      <h2>{t("eraseSure", `\u2068${name}\u2069`)}</h2>
      <p>{t("eraseWhat", countLessons(group, id))}</p>
      <p class="soft">{t("eraseCopies")}</p>
      {obstacle && <p>{t("eraseEnds")}</p>}
      <ErasingProgress done={done} />
    </>
  );
  const closing = new AbortController();
  let elsewhere: string[] = [];
  const isGone = await showDialog(content, t("eraseStudent"), async () => {
    try {
      elsewhere = await eraseStudent(group.name, id, (part) => (done.value = part), closing.signal);
    } finally {
      done.value = null;
    }
  });
  closing.abort();
  if (elsewhere.length)
    await showDialog(t("eraseElsewhere", `\u2068${elsewhere.join(", ")}\u2069`));
  return isGone;
}

const ErasingProgress = ({ done }: { done: Signal<number | null> }): VNode | null =>
  done.value === null ? null : (
    <progress value={done.value} aria-label={t("eraseStudent")} data-testid="erasing" />
  );
