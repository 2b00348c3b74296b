// The buttons that save a term for Moodle and Canvas. Each first says whom the gradebook will miss.

import { signal } from "@preact/signals";
import type { Signal } from "@preact/signals";
import type { VNode } from "preact";
import { save } from "/ftweb/files.js";
import { t } from "/lib/words.js";
import { Button } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { sanitizeFileName } from "./file-names";
import {
  buildCanvasFile,
  buildMoodleFile,
  formatGradebookCsv,
  listMarkedLessons,
  listMoodleFields,
} from "./gradebook-files";
import type {
  GradebookFile,
  GradebookOptions,
  MoodleField,
  MoodleOptions,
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

function saveFile({ table }: GradebookFile, name: string, gradebook: string): void {
  const parts = [sanitizeFileName(name), gradebook, new Date().toLocaleDateString("sv")];
  const blob = new Blob([formatGradebookCsv(table)], { type: "text/csv" });
  save(blob, `${parts.filter(Boolean).join(", ")}.csv`);
}

function askToSaveForMoodle(term: Term, name: string): Promise<boolean> {
  const fields = listMoodleFields(term);
  if (!fields[0]) return showDialog(`${t("moodleNeedsIds")} ${t("gradebookAddIds")}`);
  const options = signal({ field: fields[0], absentIsZero: false, inPercent: false });
  const form = <MoodleForm term={term} fields={fields} options={options} />;
  return showDialog(form, t("gradebookSave"), () =>
    saveFile(buildMoodleFile(term, options.value), name, "Moodle"),
  );
}

function askToSaveForCanvas(term: Term, name: string): Promise<boolean> {
  const options = signal({ absentIsZero: false });
  return showDialog(<CanvasForm term={term} options={options} />, t("gradebookSave"), () =>
    saveFile(buildCanvasFile(term, options.value), name, "Canvas"),
  );
}

function MoodleForm({
  term,
  fields,
  options,
}: {
  term: Term;
  fields: MoodleField[];
  options: Signal<MoodleOptions>;
}): VNode {
  const { field, absentIsZero, inPercent } = options.value;
  const change = (changes: Partial<MoodleOptions>) =>
    (options.value = { ...options.value, ...changes });
  const file = buildMoodleFile(term, options.value);
  return (
    <div class="gradebook">
      <h2>{t("gradebookTitle", "Moodle")}</h2>
      <label>
        {t("moodleField")}
        <select
          class="field"
          data-testid="gradebook-field"
          value={field}
          onChange={(event) => change({ field: event.currentTarget.value as MoodleField })}
        >
          {fields.map((one) => (
            <option value={one}>{t(`ids_${one}`)}</option>
          ))}
        </select>
      </label>
      <Choice word="Zero" on={absentIsZero} onChange={(on) => change({ absentIsZero: on })} />
      <Choice word="Percent" on={inPercent} onChange={(on) => change({ inPercent: on })} />
      <Unidentified file={file} word="moodleLeftOut" />
      <TermWaiting term={term} incomplete="writtenWithheld" />
      {file.table.some((row) => row.includes("-", 2)) && (
        <p data-testid="moodle-erases">{t("moodleErases")}</p>
      )}
      <p class="soft small">{t("moodleSteps", t(`ids_${field}`))}</p>
    </div>
  );
}

function CanvasForm({ term, options }: { term: Term; options: Signal<GradebookOptions> }): VNode {
  return (
    <div class="gradebook">
      <h2>{t("gradebookTitle", "Canvas")}</h2>
      <Choice
        word="Zero"
        on={options.value.absentIsZero}
        onChange={(on) => (options.value = { absentIsZero: on })}
      />
      <Unidentified file={buildCanvasFile(term, options.value)} word="canvasByName" />
      <TermWaiting term={term} incomplete="writtenWithheld" />
      <p class="soft small">{t("canvasSteps")}</p>
    </div>
  );
}

function Choice({
  word,
  on,
  onChange,
}: {
  word: "Zero" | "Percent";
  on: boolean;
  onChange: (on: boolean) => void;
}): VNode {
  return (
    <label class="switch">
      <input
        type="checkbox"
        data-testid={`gradebook-${word.toLowerCase()}`}
        checked={on}
        onChange={() => onChange(!on)}
      />
      {t(`gradebook${word}`)}
    </label>
  );
}

/** Names the students whom the gradebook cannot find by an id. `word` says what becomes of them. */
function Unidentified({ file, word }: { file: GradebookFile; word: string }): VNode {
  const names = [...file.withoutId, ...file.sharingId.map((one) => t("gradebookShared", one))];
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
