// Tells the teacher's other pages, such as the remote, that a class is typed in but has not started.
//
// The name stays on its page, since a student's phone may be the one that relays live values.

import { effect, signal } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { t } from "/lib/words.js";
import { connection, createTag } from "../model/server";
import { showDialog } from "../ui/dialog";
import { waitUntil } from "../ui/wait-until";
import { runId, runName, typedClassName } from "./current-run";

/** A laptop that has fallen asleep never answers, and the class must go on. */
const LONGEST_WAIT_MS = 3000;

/** By device, a tag for the class that is typed in there. */
const typedElsewhere = signal(new Map<string, unknown>());
/** The tags in spite of which the teacher has gone on here. Their pages drop the typed name. */
let overruled: unknown[] = [];

export const isTypedElsewhere = (): boolean =>
  [...typedElsewhere.value.values()].some((tag) => !overruled.includes(tag));

/** Keeps the pages informed of each other's `isInDoubt`. Returns a function that stops this. */
export function shareTypedClass(isInDoubt: () => boolean): () => void {
  let own: string | null = null;
  const stops = [
    effect(() => connection.live("typed_class", (own = isInDoubt() ? (own ?? createTag()) : null))),
    connection.onLive("typed_class", (tag, device) => {
      const tags = new Map(typedElsewhere.peek());
      if (tag === null) tags.delete(device);
      else tags.set(device, tag);
      typedElsewhere.value = tags;
    }),
    connection.onLive("overruled_class", (tags) => {
      if (own && Array.isArray(tags) && tags.includes(own)) typedClassName.value = null;
    }),
  ];
  return () => stops.forEach((stop) => stop());
}

/** Closes its dialog once another run has begun, since the answer would then be for that one. */
function Question({ run }: { run: string }): VNode {
  const text = useRef<HTMLParagraphElement>(null);
  const isOutdated = runId.value !== run;
  useLayoutEffect(() => {
    if (isOutdated) text.current?.closest("dialog")?.close();
  }, [isOutdated]);
  // With the focus here, a hasty Enter does nothing.
  return (
    <p ref={text} class="end-question" tabIndex={-1} autofocus data-testid="typed-elsewhere">
      {t("typedElsewhere")}
    </p>
  );
}

/** Asks whether the phones that are inside are to get the next question all the same. */
export async function confirmTypedElsewhere(): Promise<boolean> {
  const tags = [...typedElsewhere.value.values()].map(String);
  const stay = runName.value ? t("intentStay", runName.value) : t("intentStayUnnamed");
  if (!(await showDialog(<Question run={runId.value} />, stay))) return false;
  overruled = tags;
  connection.live("overruled_class", tags);
  // A page that still had the name would file the lesson under it (unstarted.tsx).
  const isLate = signal(false);
  const timer = setTimeout(() => (isLate.value = true), LONGEST_WAIT_MS);
  const isDropped = (): boolean =>
    ![...typedElsewhere.value.values()].some((tag) => overruled.includes(tag));
  await waitUntil(() => isLate.value || isDropped());
  clearTimeout(timer);
  return true;
}
