// The controls for a lesson's PDFs and handouts.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { detailOf, linkOf } from "/lib/handouts.js";
import { t } from "/lib/words.js";
import { deleteDeck, deleteHandout } from "../authoring/deleting";
import { takeExchangeFiles } from "../merge/adding";
import { lastImportedPdf, importPdf } from "../import/pdf";
import { viewedLessonId } from "../model/place";
import { connection, createTag, send, state } from "../model/server";
import { FILE_MB, FILE_NAME_CHARS, HANDOUTS, LESSON_PAGES } from "../rules/generated";
import { watchDecks } from "../slides/decks";
import { MissingMaterial } from "../slides/missing-material";
import { watchPhones } from "../slides/phones";
import { SlidesOnPhonesSwitch } from "../slides/phones-switch";
import { checkFileLimits, enqueueFile, uploadFile, UploadProgress } from "../slides/uploading";
import { Button } from "../ui/controls";
import { showDialog } from "../ui/dialog";

const decks = computed(() => state.value.lessons[viewedLessonId.value]?._decks);
const handouts = computed(() => state.value.lessons[viewedLessonId.value]?._handouts);

function checkHandoutCount(lesson: string): void {
  const count = state.value.lessons[lesson]?._handouts?.length ?? 0;
  if (count >= HANDOUTS) throw new Error(t("handoutsMany", HANDOUTS));
}

const handOutFile = (file: File, lesson_id: string): Promise<boolean> =>
  enqueueFile(file, async () => {
    checkHandoutCount(lesson_id);
    checkFileLimits(file);
    const manifest = await uploadFile(file);
    await send("add_handout", { lesson_id, tag: createTag(), name: manifest.name, manifest });
  });

/**
 * Returns a typed link as a whole address. People leave out `https://`. The server refuses whatever
 * is no web address.
 */
function parseLink(typed: string): string {
  try {
    return new URL(/^[^\s/:@]+\.[^\s/:@]+(:\d+)?(\/|$)/.test(typed) ? `https://${typed}` : typed)
      .href;
  } catch {
    throw new Error(t("bad_link"));
  }
}

async function askForLink(lesson_id: string): Promise<void> {
  checkHandoutCount(lesson_id);
  const fields = (
    <>
      <label>
        {t("linkAddress")}
        <input class="field" name="url" data-testid="link-address" inputMode="url" dir="ltr" />
      </label>
      <label>
        {t("linkName")}
        <input class="field" name="name" data-testid="link-name" dir="auto" />
      </label>
    </>
  );
  await showDialog(fields, t("handOutLink"), (form) => {
    const url = parseLink((form.get("url") as string).trim());
    const name = (form.get("name") as string).trim() || url.slice(0, FILE_NAME_CHARS);
    return send("add_handout", { lesson_id, tag: createTag(), name, url });
  });
}

interface ChooserProps {
  label: string;
  handle: string;
  onFile: (file: File, lesson: string) => unknown;
}

function FileChooser({ label, handle, onFile }: ChooserProps): VNode {
  function add(files: FileList | null | undefined): void {
    const lesson = viewedLessonId.value;
    // A backup or a lesson file has keys or right answers, which must not be handed out.
    void takeExchangeFiles([...(files ?? [])]).then((others) =>
      others.map((file) => onFile(file, lesson)),
    );
  }
  function choose({ currentTarget: input }: { currentTarget: HTMLInputElement }): void {
    add(input.files);
    input.value = "";
  }
  return (
    <label class="file-chooser" onDrop={(event) => add(event.dataTransfer?.files)}>
      {label}
      <input data-testid={handle} type="file" multiple onChange={choose} />
    </label>
  );
}

const makeRemoveProps = (name: string) => ({
  class: "tool",
  title: t("delete"),
  "aria-label": `${t("delete")}: ${name}`,
  children: "×",
});

export function Material(): VNode {
  useLayoutEffect(watchDecks, []);
  useLayoutEffect(watchPhones, []);
  const [lesson, last] = [viewedLessonId.value, lastImportedPdf.value];
  return (
    <>
      <UploadProgress />
      <MissingMaterial lesson={lesson} />
      <p class="edit-note" role="status">
        {last && decks.value?.[last.deck] && (
          <span data-testid="slides-ready">{t("slidesReady", last.pages)}</span>
        )}
      </p>
      <details id="material" data-testid="material">
        <summary>{t("material")}</summary>
        <div class="managing">
          <FileChooser label={t("addSlides")} handle="add-slides" onFile={importPdf} />
          <ul class="polls">
            {Object.entries(decks.value ?? {}).map(([tag, { name }]) => (
              <li key={tag}>
                <bdi>{name}</bdi>
                <Button
                  {...makeRemoveProps(name)}
                  data-testid="remove-slides"
                  onPress={() => deleteDeck(tag, name, lesson)}
                />
              </li>
            ))}
          </ul>
          <SlidesOnPhonesSwitch lesson={lesson} />
          <FileChooser label={t("handOutFiles")} handle="add-handout" onFile={handOutFile} />
          <Button data-testid="add-link" onPress={() => askForLink(lesson)}>
            {t("handOutLink")}
          </Button>
          <ul class="polls">
            {handouts.value?.map((one) => (
              <li key={one.tag}>
                <span>
                  <a {...linkOf(connection, one)} dir="auto" data-testid="handout">
                    {one.name}
                  </a>{" "}
                  <bdi class="soft">{detailOf(one)}</bdi>
                </span>
                <Button
                  {...makeRemoveProps(one.name)}
                  data-testid="remove-handout"
                  onPress={() => deleteHandout(one, lesson)}
                />
              </li>
            ))}
          </ul>
          <p class="soft">{t("materialLimits", LESSON_PAGES, HANDOUTS, FILE_MB)}</p>
        </div>
      </details>
    </>
  );
}
