// The controls for importing and exporting lessons.

import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { save } from "/ftweb/files.js";
import { t } from "/lib/words.js";
import { toDraft } from "../model/drafts";
import { flagOf } from "../model/flags";
import { questionsOf, titleOf } from "../model/lessons";
import { viewedId } from "../model/place";
import { loadReader } from "../model/question-reader";
import { state } from "../model/server";
import { Button, useAttempt } from "../ui/controls";
import { warn } from "../ui/notice";
import { importFiles } from "./import-files";
import { gathered } from "./report";

const EXPORTS = [
  { format: "md", name: "Markdown", handle: "export-lesson", type: "text/markdown" },
  { format: "gift", name: "GIFT", handle: "export-gift", type: "text/plain" },
  { format: "csv", name: "CSV", handle: "export-questions-csv", type: "text/csv" },
] as const;

async function exportLesson({ format, type }: (typeof EXPORTS)[number]): Promise<void> {
  const title = titleOf(state.value.lessons[viewedId.value]);
  const all = questionsOf(state.value, viewedId.value);
  const questions = all.filter(([, { page }]) => !page);
  const drafts = await Promise.all(questions.map(([, question]) => toDraft(question)));
  const { exportNotes, writeQuestions } = await loadReader();
  save(new Blob([await writeQuestions(format, title, drafts)], { type }), `${title}.${format}`);
  const [pages, flagged] = [all.length - questions.length, all.filter(([id]) => flagOf(id)).length];
  const remarks = [
    pages > 0 && t("exportNoPages", pages),
    flagged > 0 && t("exportFlagged", flagged),
    ...gathered(exportNotes(format, drafts)).map(([places, text]) => t("readItem", places, text)),
  ].filter(Boolean);
  if (remarks.length > 0)
    warn(
      <div class="report">
        {remarks.map((one) => (
          <p>{one}</p>
        ))}
      </div>,
    );
}

function allowDrop(event: DragEvent): void {
  if (event.dataTransfer?.types.includes("Files")) event.preventDefault();
}

const isPicture = ({ type, name }: File) => type.startsWith("image/") || /\.hei[cf]$/i.test(name);

/** Files may be dropped anywhere. But the editor takes a picture, and a dialog or the handouts any file. */
function drop(event: DragEvent): void {
  const files = [...(event.dataTransfer?.files ?? [])];
  if (files.length === 0) return;
  event.preventDefault();
  const takers = files.every(isPicture) ? "dialog, #material, #editor" : "dialog, #material";
  if (event.target instanceof Element && event.target.closest(takers)) return;
  event.stopPropagation();
  const items = [...(event.dataTransfer?.items ?? [])];
  if (items.some((item) => item.webkitGetAsEntry()?.isDirectory)) warn(t("importFolder"));
  else void importFiles(files);
}

function choose({ currentTarget: input }: { currentTarget: HTMLInputElement }): void {
  if (input.files?.length) void importFiles([...input.files]);
  input.value = "";
}

export function Files(): VNode {
  useLayoutEffect(() => {
    document.addEventListener("dragover", allowDrop);
    document.addEventListener("drop", drop, true);
    return () => {
      document.removeEventListener("dragover", allowDrop);
      document.removeEventListener("drop", drop, true);
    };
  }, []);
  return (
    <>
      <label class="file-chooser">
        {t("importFiles")}
        <input data-testid="import" type="file" multiple onChange={choose} />
      </label>
      <Pasting />
      <fieldset class="row">
        <legend>{t("exportAs")}</legend>
        {EXPORTS.map((one) => (
          <Button data-testid={one.handle} onPress={() => exportLesson(one)}>
            {one.name}
          </Button>
        ))}
      </fieldset>
    </>
  );
}

/** What is pasted into the empty box is imported at once. */
function Pasting(): VNode {
  const text = useSignal("");
  const { busy, attempt } = useAttempt();

  async function bring(): Promise<void> {
    if (await importFiles([new File([text.value], t("pastedText"))])) text.value = "";
  }

  function type(event: InputEvent): void {
    const wasEmpty = !text.value.trim();
    text.value = (event.target as HTMLTextAreaElement).value;
    if (wasEmpty && event.inputType === "insertFromPaste") attempt(bring);
  }

  return (
    <>
      <label>
        {t("importText")}
        <textarea
          class="field"
          data-testid="import-text"
          rows={3}
          dir="auto"
          value={text.value}
          onInput={type}
        />
      </label>
      <button class="plain" data-testid="import-pasted" {...busy} onClick={() => attempt(bring)}>
        {t("importPasted")}
      </button>
    </>
  );
}
