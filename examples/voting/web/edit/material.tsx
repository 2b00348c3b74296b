// The controls for a lesson's PDFs and handouts.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { detailOf, linkOf } from "/lib/handouts.js";
import { t } from "/lib/words.js";
import { deleteDeck, deleteHandout } from "../authoring/deleting";
import { imported, importPdf } from "../import/pdf";
import { viewedId } from "../model/place";
import { connection, newTag, send, state } from "../model/server";
import { watchDecks } from "../slides/decks";
import { watchPhones } from "../slides/phones";
import { OnPhones } from "../slides/phones-switch";
import { checkRoom, MOST, take, upload, Uploading } from "../slides/uploading";
import { Button } from "../ui/controls";
import { dialog } from "../ui/dialog";

const decks = computed(() => state.value.lessons[viewedId.value]?._decks);
const handouts = computed(() => state.value.lessons[viewedId.value]?._handouts);

function checkCount(lesson: string): void {
  const count = state.value.lessons[lesson]?._handouts?.length ?? 0;
  if (count >= MOST.handouts) throw new Error(t("handoutsMany", MOST.handouts));
}

const handOut = (file: File, lesson_id: string): Promise<boolean> =>
  take(file, async () => {
    checkCount(lesson_id);
    checkRoom(file);
    const manifest = await upload(file);
    await send("add_handout", { lesson_id, tag: newTag(), name: manifest.name, manifest });
  });

/** People leave out `https://`. The server refuses whatever is no web address. */
function addressOf(typed: string): string {
  try {
    return new URL(/^[^\s/:@]+\.[^\s/:@]+(:\d+)?(\/|$)/.test(typed) ? `https://${typed}` : typed)
      .href;
  } catch {
    throw new Error(t("bad_link"));
  }
}

async function askForLink(lesson_id: string): Promise<void> {
  checkCount(lesson_id);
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
  await dialog(fields, t("handOutLink"), (form) => {
    const url = addressOf((form.get("url") as string).trim());
    const name = (form.get("name") as string).trim() || url.slice(0, MOST.name);
    return send("add_handout", { lesson_id, tag: newTag(), name, url });
  });
}

interface ChooserProps {
  label: string;
  handle: string;
  onFile: (file: File, lesson: string) => unknown;
}

function Chooser({ label, handle, onFile }: ChooserProps): VNode {
  function add(files: FileList | null | undefined): void {
    for (const file of files ?? []) onFile(file, viewedId.value);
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

const removal = (name: string) => ({
  class: "tool",
  title: t("delete"),
  "aria-label": `${t("delete")}: ${name}`,
  children: "×",
});

export function Material(): VNode {
  useLayoutEffect(watchDecks, []);
  useLayoutEffect(watchPhones, []);
  const [lesson, last] = [viewedId.value, imported.value];
  return (
    <>
      <Uploading />
      <p class="edit-note" role="status">
        {last && decks.value?.[last.deck] && (
          <span data-testid="slides-ready">{t("slidesReady", last.pages)}</span>
        )}
      </p>
      <details id="material" data-testid="material">
        <summary>{t("material")}</summary>
        <div class="managing">
          <Chooser label={t("addSlides")} handle="add-slides" onFile={importPdf} />
          <ul class="polls">
            {Object.entries(decks.value ?? {}).map(([tag, { name }]) => (
              <li key={tag}>
                <bdi>{name}</bdi>
                <Button
                  {...removal(name)}
                  data-testid="remove-slides"
                  onPress={() => deleteDeck(tag, name, lesson)}
                />
              </li>
            ))}
          </ul>
          <OnPhones lesson={lesson} />
          <Chooser label={t("handOutFiles")} handle="add-handout" onFile={handOut} />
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
                  {...removal(one.name)}
                  data-testid="remove-handout"
                  onPress={() => deleteHandout(one, lesson)}
                />
              </li>
            ))}
          </ul>
          <p class="soft">{t("materialLimits", MOST.slides, MOST.handouts, MOST.megabytes)}</p>
        </div>
      </details>
    </>
  );
}
