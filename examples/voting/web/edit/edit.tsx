// The place for preparing: a lesson's questions, the form, and its previews.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { Composer } from "../authoring/composer";
import { begin, opened, takePicture } from "../authoring/editor";
import { Previews } from "../authoring/previews";
import { loaded } from "../authoring/unsaved-drafts";
import { FlagNote } from "../import/flag-note";
import { LatestImport } from "../import/import-files";
import { Notice } from "../ui/notice";
import { Drafts, LessonPanel } from "./lesson-panel";

const begun = computed(() => opened.value.id !== "");

function offer(event: Event, file: File | undefined): void {
  if (!file) return;
  event.preventDefault();
  takePicture(file);
}

function paste(event: ClipboardEvent): void {
  const [file, text] = [event.clipboardData?.files[0], event.clipboardData?.getData("text")];
  // Office programs add a picture of the text that was copied.
  if (!text || text === file?.name) offer(event, file);
}

export function Edit(): VNode | null {
  useLayoutEffect(() => void loaded.then(begin), []);
  if (!begun.value) return null;
  return (
    <div class="desk">
      <div class="library">
        <FlagNote handle="review-flags" />
        <LessonPanel />
        <LatestImport />
        <Drafts />
      </div>
      <div
        id="editor"
        class="editor"
        onPaste={paste}
        onDrop={(event) => offer(event, event.dataTransfer?.files[0])}
      >
        <Notice reports />
        <Composer />
        <Previews />
      </div>
    </div>
  );
}
