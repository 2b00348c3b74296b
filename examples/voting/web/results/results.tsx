// The Results place, with tabs for a lesson, the term, a class's students, and the archive.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { classNames, pastRuns } from "../classes/class-store";
import { describeRun, hasBegun } from "../classes/runs";
import { normalizeName } from "../rules/roll";
import { place, viewedLessonId } from "../model/place";
import { chosenClass, endedRunId, tab } from "../model/results-tab";
import type { Tab } from "../model/results-tab";
import { lesson, state } from "../model/server";
import { Button } from "../ui/controls";
import { useStableDuringPress } from "../ui/stable-value";
import { Archive, askClassName, pastColumns } from "./archive";
import { saveBackup } from "./backup";
import { SaveButtons } from "./export";
import { RunResults } from "./run-results";
import { Students } from "./students";
import { TermView } from "./term-view";

const begun = computed(() => hasBegun(state.value));
const run = computed(() => state.value.run);
const title = computed(() => lesson.value._title);
const isViewed = computed(() => viewedLessonId.value === state.value.lesson);
const endedRun = computed(() =>
  begun.value ? undefined : pastRuns.value.find(({ id }) => id === endedRunId.value),
);

/** The latest results of the lesson that the teacher looks at, or else of any. */
const latestRun = computed(() => {
  if (endedRun.value) return endedRun.value;
  const { id, _name: name, _date: date } = run.value;
  const now = { id, name, date, title: title.value };
  if (begun.value && isViewed.value) return now;
  const own = pastRuns.value.find(({ lesson_id }) => lesson_id === viewedLessonId.value);
  return own ?? (begun.value ? now : (pastRuns.value[0] ?? now));
});

const TabButton = ({
  name,
  handle,
  label,
}: {
  name: Tab;
  handle: string;
  label: string;
}): VNode => (
  <button
    type="button"
    data-testid={handle}
    aria-pressed={tab.value === name}
    onClick={() => (tab.value = name)}
  >
    {label}
  </button>
);

/** Draws the place. `adding` and `saving` are the controls for adding a file, and saving a term. */
export function Results({ adding, saving }: { adding: VNode; saving: VNode }): VNode {
  const { id } = latestRun.value;
  // Tables cost time at every vote, and have names and right answers. After End class no vote
  // comes, and scripts reach for the tables' handles without turning to this place.
  const isDrawn = place.value === "results" || !!endedRun.value;
  const shown = useStableDuringPress(isDrawn && tab.value);
  return (
    <div class="results-place">
      <div class="results-tabs">
        <TabButton name="lesson" handle="view-results" label={t("latestLesson")} />
        <TabButton name="term" handle="view-term" label={t("term")} />
        <TabButton name="students" handle="view-students" label={t("students")} />
        <TabButton
          name="archive"
          handle="archive"
          label={`${t("archive")} (${pastColumns.value.length})`}
        />
      </div>
      <div class="marking" data-tab={tab.value}>
        {shown === "lesson" && (
          <>
            <h2>{describeRun(latestRun.value)}</h2>
            <RunResults id={id} />
          </>
        )}
        {(shown === "term" || shown === "students") && <ClassPane />}
        {tab.value === "archive" && <Archive saving={saving} />}
      </div>
      <div class="results-files">
        <h2>{t("saveLatest")}</h2>
        <p class="soft small">{describeRun(latestRun.value)}</p>
        <SaveButtons id={id} handles="export" main={tab.value === "lesson"} />
        <hr />
        <Button
          class="quiet"
          data-testid="backup"
          aria-describedby="backup-hint"
          onPress={saveBackup}
        >
          {t("backup")}
        </Button>
        <p id="backup-hint" class="soft small">
          {t("backupHint")}
        </p>
        {adding}
      </div>
    </div>
  );
}

const createClass = (): Promise<boolean> => askClassName("", (made) => (chosenClass.value = made));

function ClassPane(): VNode {
  const isUnnamed =
    (begun.value && !normalizeName(run.value._name)) || classNames.value.length === 0;
  const known = isUnnamed ? ["", ...classNames.value] : classNames.value;
  const chosen = chosenClass.value;
  const name =
    known.find((one) => chosen !== undefined && normalizeName(one) === normalizeName(chosen)) ??
    (chosen || known[0] || "");
  return (
    <>
      <div class="row toolbar">
        <h2>{t(tab.value)}</h2>
        <select
          class="field"
          data-testid="classes"
          aria-label={t("className")}
          value={name}
          onChange={(event) => (chosenClass.value = event.currentTarget.value)}
        >
          {[...new Set([...known, name])].map((one) => (
            <option value={one} dir="auto">
              {one || t("classWithoutName")}
            </option>
          ))}
        </select>
        {tab.value === "students" && (
          <Button data-testid="new-class" onPress={createClass}>
            {t("createClass")}
          </Button>
        )}
      </div>
      {tab.value === "term" ? <TermView name={name} /> : <Students name={name} />}
    </>
  );
}
