// The controls for importing and exporting lessons.

import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { save } from "/ftweb/files.js";
import { t } from "/lib/words.js";
import { takeExchangeFiles } from "../merge/adding";
import { toDraft } from "../model/drafts";
import { getFlag } from "../model/flags";
import { listQuestions, getLessonTitle } from "../model/lessons";
import { viewedLessonId } from "../model/place";
import { loadReader } from "../model/question-reader";
import { state } from "../model/server";
import { Button, useAttempt } from "../ui/controls";
import { showNotice } from "../ui/notice";
import { importFiles } from "./import-files";
import { groupNotes } from "./report";

const EXPORTS = [
  { format: "md", name: "Markdown", handle: "export-lesson", type: "text/markdown" },
  { format: "gift", name: "GIFT", handle: "export-gift", type: "text/plain" },
  { format: "csv", name: "CSV", handle: "export-questions-csv", type: "text/csv" },
] as const;

async function exportLesson({ format, type }: (typeof EXPORTS)[number]): Promise<void> {
  const title = getLessonTitle(state.value.lessons[viewedLessonId.value]);
  const all = listQuestions(state.value, viewedLessonId.value);
  const questions = all.filter(([, { page }]) => !page);
  const drafts = await Promise.all(questions.map(([, question]) => toDraft(question)));
  const { exportNotes, writeQuestions } = await loadReader();
  save(new Blob([await writeQuestions(format, title, drafts)], { type }), `${title}.${format}`);
  const [pages, flagged] = [
    all.length - questions.length,
    all.filter(([id]) => getFlag(id)).length,
  ];
  const remarks = [
    pages > 0 && t("exportNoPages", pages),
    flagged > 0 && t("exportFlagged", flagged),
    ...groupNotes(exportNotes(format, drafts)).map(([places, text]) => t("readItem", places, text)),
  ].filter(Boolean);
  if (remarks.length > 0)
    showNotice(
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

/** Offers what comes from another laptop, and imports the other files. */
async function takeFiles(files: File[]): Promise<void> {
  const others = await takeExchangeFiles(files);
  if (others.length > 0) await importFiles(others);
}

/**
 * Imports files that are dropped anywhere. But the editor takes a picture, and another dialog or
 * the buttons for slides and handouts any file.
 */
function importDroppedFiles(event: DragEvent): void {
  const [files, target] = [[...(event.dataTransfer?.files ?? [])], event.target];
  if (files.length === 0) return;
  event.preventDefault();
  const isWithin = (part: string): boolean => target instanceof Element && !!target.closest(part);
  if (
    isWithin("dialog:not(.add-dialog), #material .file-chooser") ||
    (files.every(isPicture) && isWithin("#editor"))
  )
    return;
  event.stopPropagation();
  const items = [...(event.dataTransfer?.items ?? [])];
  if (items.some((item) => item.webkitGetAsEntry()?.isDirectory)) showNotice(t("importFolder"));
  else void takeFiles(files);
}

function importChosenFiles({ currentTarget: input }: { currentTarget: HTMLInputElement }): void {
  if (input.files?.length) void takeFiles([...input.files]);
  input.value = "";
}

export function FileControls(): VNode {
  useLayoutEffect(() => {
    document.addEventListener("dragover", allowDrop);
    document.addEventListener("drop", importDroppedFiles, true);
    return () => {
      document.removeEventListener("dragover", allowDrop);
      document.removeEventListener("drop", importDroppedFiles, true);
    };
  }, []);
  return (
    <>
      <label class="file-chooser">
        {t("importFiles")}
        <input data-testid="import" type="file" multiple onChange={importChosenFiles} />
      </label>
      <PasteBox />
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

/** The box for questions as text. What is pasted into the empty box is imported at once. */
function PasteBox(): VNode {
  const text = useSignal("");
  const { busy, attempt } = useAttempt();

  async function importText(): Promise<void> {
    if (await importFiles([new File([text.value], t("pastedText"))])) text.value = "";
  }

  function handleInput(event: InputEvent): void {
    const wasEmpty = !text.value.trim();
    text.value = (event.target as HTMLTextAreaElement).value;
    if (wasEmpty && event.inputType === "insertFromPaste") attempt(importText);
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
          onInput={handleInput}
        />
      </label>
      <button
        class="plain"
        data-testid="import-pasted"
        {...busy}
        onClick={() => attempt(importText)}
      >
        {t("importPasted")}
      </button>
    </>
  );
}
