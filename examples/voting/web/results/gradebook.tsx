// The buttons that save a term for Moodle and Canvas. Each first asks for the lessons and the scale,
// and says whom the gradebook will miss.

import { signal } from "@preact/signals";
import type { Signal } from "@preact/signals";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { save } from "/ftweb/files.js";
import { t } from "/lib/words.js";
import { Button } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { sanitizeFileName } from "./file-names";
import {
  AbsenceChoice,
  GapChoice,
  labelLesson,
  LessonChoice,
  ScaleChoice,
} from "./gradebook-choices";
import {
  buildCanvasExport,
  buildMoodleExport,
  formatGradebookCsv,
  listMarkedLessons,
  listMoodleFields,
  PERCENT,
  suggestOptions,
} from "./gradebook-files";
import type {
  GradebookExport,
  GradebookFile,
  GradebookOptions,
  MoodleField,
} from "./gradebook-files";
import { HEADINGS } from "./headings";
import { listWaitingAnswers } from "./marks";
import type { Term } from "./term";
import { WaitingNotice } from "./written-dialog";

/** Says how many of a term's open answers wait to be marked. */
export function TermWaiting({ term, ...rest }: { term: Term; incomplete?: string }): VNode {
  const { columns, list } = term;
  const waiting = columns.flatMap(({ run }) => listWaitingAnswers({ ...run, list }, HEADINGS));
  return <WaitingNotice waiting={waiting} {...rest} />;
}

export function GradebookButtons({ term, name }: { term: Term; name: string }): VNode {
  const ask = (show: typeof askToSaveForMoodle) => () =>
    listMarkedLessons(term).length ? show(term, name) : showDialog(t("gradebookNoMarks"));
  return (
    <>
      <Button class="quiet" data-testid="term-moodle" onPress={ask(askToSaveForMoodle)}>
        Moodle
      </Button>
      <Button class="quiet" data-testid="term-canvas" onPress={ask(askToSaveForCanvas)}>
        Canvas
      </Button>
    </>
  );
}

/** Saves a file. `names` are the class's and the gradebook's. */
function saveFile({ table, lessons }: GradebookFile, names: string[]): void {
  // Each lesson is in one file, so the first tells the files of one export apart.
  const more = lessons.length > 1 ? ` +${lessons.length - 1}` : "";
  const parts = [...names, lessons[0]?.title.replace(":", ".") ?? ""].map(sanitizeFileName);
  const blob = new Blob([formatGradebookCsv(table)], { type: "text/csv" });
  save(blob, `${parts.filter(Boolean).join(", ")}${more}.csv`);
}

/** Saves a single file. Several get a button each, since browsers block a row of downloads. */
function saveExport({ files }: GradebookExport, names: string[]): void {
  if (!files[0]) throw new Error(t("gradebookEmpty"));
  if (files.length === 1) return saveFile(files[0], names);
  void showDialog(
    <div class="gradebook">
      <p>{t("gradebookFiles", files.length)}</p>
      <ol class="gradebook-files">
        {files.map((file) => (
          <FileRow file={file} names={names} />
        ))}
      </ol>
    </div>,
  );
}

function FileRow({ file, names }: { file: GradebookFile; names: string[] }): VNode {
  const [isSaved, setSaved] = useState(false);
  const titles = file.lessons.map(labelLesson);
  function press(): void {
    saveFile(file, names);
    setSaved(true);
  }
  return (
    <li>
      <div>
        {titles.map((title) => (
          <p>{title}</p>
        ))}
      </div>
      <Button data-testid="gradebook-file" row={titles.join(", ")} onPress={press}>
        {isSaved ? `✓ ${t("gradebookSaved")}` : t("gradebookSave")}
      </Button>
    </li>
  );
}

function askToSaveForMoodle(term: Term, name: string): Promise<boolean> {
  const fields = listMoodleFields(term);
  if (!fields[0]) return showDialog(`${t("moodleNeedsIds")} ${t("gradebookAddIds")}`);
  const [field, options] = [signal(fields[0]), signal(suggestOptions(term, "Moodle"))];
  const build = () => buildMoodleExport(term, { ...options.value, field: field.value });
  const form = <MoodleForm {...{ term, options, build, fields, field }} />;
  return showDialog(form, t("gradebookSave"), () => saveExport(build(), [name, "Moodle"]));
}

function askToSaveForCanvas(term: Term, name: string): Promise<boolean> {
  const options = signal(suggestOptions(term, "Canvas"));
  const build = () => buildCanvasExport(term, options.value);
  return showDialog(<CanvasForm {...{ term, options, build }} />, t("gradebookSave"), () =>
    saveExport(build(), [name, "Canvas"]),
  );
}

interface FormProps {
  term: Term;
  options: Signal<GradebookOptions>;
  build: () => GradebookExport;
}

function MoodleForm({
  fields,
  field,
  ...form
}: FormProps & { fields: MoodleField[]; field: Signal<MoodleField> }): VNode {
  const scaleHint = form.options.value.outOf === PERCENT ? "moodleNewItem" : "moodleOwnItem";
  return (
    <div class="gradebook">
      <Choices {...form} gradebook="Moodle" scaleHint={t(scaleHint)} />
      <label class="gradebook-field">
        {t("moodleField")}
        <select
          class="field"
          data-testid="gradebook-field"
          value={field.value}
          onChange={(event) => (field.value = event.currentTarget.value as MoodleField)}
        >
          {fields.map((one) => (
            <option value={one}>{t(`ids_${one}`)}</option>
          ))}
        </select>
      </label>
      <Unidentified built={form.build()} word="moodleLeftOut" />
      <p class="soft small">{t("moodleSteps", t(`ids_${field.value}`))}</p>
    </div>
  );
}

const CanvasForm = (form: FormProps): VNode => (
  <div class="gradebook">
    <Choices {...form} gradebook="Canvas" scaleHint={t("canvasScale")} />
    <Unidentified built={form.build()} word="canvasByName" />
    <p class="soft small">{t("canvasSteps")}</p>
  </div>
);

/** What both gradebooks' dialogs ask. */
function Choices({
  term,
  options,
  build,
  gradebook,
  scaleHint,
}: FormProps & { gradebook: string; scaleHint: string }): VNode {
  const columns = term.columns.filter((_, at) => options.value.lessons.includes(at));
  const { hasGaps, files } = build();
  return (
    <>
      <h2>{t("gradebookTitle", gradebook)}</h2>
      <LessonChoice options={options} lessons={listMarkedLessons(term)} />
      <TermWaiting term={{ ...term, columns }} incomplete="writtenWithheld" />
      <ScaleChoice options={options} hint={scaleHint} />
      <AbsenceChoice options={options} />
      {hasGaps && <GapChoice options={options} gradebook={gradebook} files={files.length} />}
    </>
  );
}

/** Names the students whom the gradebook cannot find by an id. `word` says what becomes of them. */
function Unidentified({ built, word }: { built: GradebookExport; word: string }): VNode {
  const names = [...built.withoutId, ...built.sharingId.map((one) => t("gradebookShared", one))];
  return (
    <div role="status" data-testid="gradebook-missing">
      {names.length === 0 ? (
        <p>{t("gradebookComplete")}</p>
      ) : (
        <>
          <p class="problem">{t(word, names.length)}</p>
          <ul tabIndex={0}>
            {names.map((name) => (
              <li>
                <bdi>{name}</bdi>
              </li>
            ))}
          </ul>
          <p class="soft small">{t("gradebookAddIds")}</p>
        </>
      )}
    </div>
  );
}
