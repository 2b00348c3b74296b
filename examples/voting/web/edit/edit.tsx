// The Edit place: a lesson's questions, the form, and its previews.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { Composer } from "../authoring/composer";
import { startEditor, openedDraft, takePicture } from "../authoring/editor";
import { Previews } from "../authoring/previews";
import { draftsLoaded } from "../authoring/unsaved-drafts";
import { FlagNote } from "../import/flag-note";
import { LatestImportButton } from "../import/import-files";
import { Notice } from "../ui/notice";
import { DraftsPanel, LessonPanel } from "./lesson-panel";

const editorStarted = computed(() => openedDraft.value.id !== "");

function acceptPicture(event: Event, file: File | undefined): void {
  if (!file) return;
  event.preventDefault();
  takePicture(file);
}

function pastePicture(event: ClipboardEvent): void {
  const [file, text] = [event.clipboardData?.files[0], event.clipboardData?.getData("text")];
  // Office programs add a picture of the text that was copied.
  if (!text || text === file?.name) acceptPicture(event, file);
}

export function Edit(): VNode | null {
  useLayoutEffect(() => void draftsLoaded.then(startEditor), []);
  if (!editorStarted.value) return null;
  return (
    <div class="desk">
      <div class="library">
        <FlagNote handle="review-flags" />
        <LessonPanel />
        <LatestImportButton />
        <DraftsPanel />
      </div>
      <div
        id="editor"
        class="editor"
        onPaste={pastePicture}
        onDrop={(event) => acceptPicture(event, event.dataTransfer?.files[0])}
      >
        <Notice reports />
        <Composer />
        <Previews />
      </div>
    </div>
  );
}
