// The fields in which the teacher says what goes into a gradebook's file.

import type { Signal } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { describeRun } from "../classes/runs";
import { Radio } from "../ui/controls";
import { PERCENT } from "./gradebook-files";
import type { GradebookOptions, MarkedLesson } from "./gradebook-files";

/** A common scale of school marks, which the field for another maximum begins with. */
const OTHER_MAXIMUM = "20";

interface Props {
  options: Signal<GradebookOptions>;
}

function change(options: Props["options"], changes: Partial<GradebookOptions>): void {
  options.value = { ...options.value, ...changes };
}

export const labelLesson = ({ column }: MarkedLesson): string =>
  describeRun({ ...column.run, name: "" });

interface CheckboxProps {
  handle: string;
  label: string;
  on: boolean;
  onChange: (on: boolean) => void;
}

const Checkbox = ({ handle, label, on, onChange }: CheckboxProps): VNode => (
  <label class="switch">
    <input type="checkbox" data-testid={handle} checked={on} onChange={() => onChange(!on)} />
    {label}
  </label>
);

/** Lists the latest lesson first, which is the one that a gradebook usually lacks. */
export function LessonChoice({ options, lessons }: Props & { lessons: MarkedLesson[] }): VNode {
  const [picked, all] = [options.value.lessons, lessons.map(({ at }) => at)];
  const pick = (at: number, on: boolean): void =>
    change(options, { lessons: on ? [...picked, at] : picked.filter((one) => one !== at) });
  const latestFirst = [...lessons].sort((a, b) => b.at - a.at);
  const list = useRef<HTMLDivElement>(null);
  const fault = picked.length === 0 ? t("gradebookPick") : "";
  useLayoutEffect(() => list.current?.querySelector("input")?.setCustomValidity(fault), [fault]);
  return (
    <fieldset class="code-choice">
      <legend>{t("gradebookLessons")}</legend>
      <div class="gradebook-lessons" ref={list}>
        {lessons.length > 1 && (
          <Checkbox
            handle="gradebook-all"
            label={t("gradebookAll")}
            on={picked.length === all.length}
            onChange={(on) => change(options, { lessons: on ? all : [] })}
          />
        )}
        {latestFirst.map((lesson) => (
          <Checkbox
            handle="gradebook-lesson"
            label={labelLesson(lesson)}
            on={picked.includes(lesson.at)}
            onChange={(on) => pick(lesson.at, on)}
          />
        ))}
      </div>
    </fieldset>
  );
}

export function ScaleChoice({ options, hint }: Props & { hint: string }): VNode {
  const [typed, setTyped] = useState(OTHER_MAXIMUM);
  const [isOther, setOther] = useState(false);
  const { outOf } = options.value;

  function chooseFixed(maximum: number | null): void {
    setOther(false);
    change(options, { outOf: maximum });
  }

  function chooseOther(text: string): void {
    setTyped(text);
    setOther(true);
    change(options, { outOf: Number(text) });
  }

  return (
    <fieldset class="code-choice">
      <legend>{t("gradebookScale")}</legend>
      <div class="gradebook-scales">
        <Radio
          name="scale"
          data-testid="gradebook-percent"
          label={t("gradebookPercent")}
          checked={!isOther && outOf === PERCENT}
          onChange={() => chooseFixed(PERCENT)}
        />
        <Radio
          name="scale"
          data-testid="gradebook-own"
          label={t("gradebookOwn")}
          checked={outOf === null}
          onChange={() => chooseFixed(null)}
        />
        <span>
          <Radio
            name="scale"
            data-testid="gradebook-other"
            label={t("gradebookOutOf")}
            checked={isOther}
            onChange={() => chooseOther(typed)}
          />
          <input
            type="number"
            class="field"
            data-testid="gradebook-maximum"
            aria-label={t("gradebookOutOf")}
            min={0.01}
            step={0.01}
            required
            disabled={!isOther}
            value={typed}
            onInput={(event) => chooseOther(event.currentTarget.value)}
          />
        </span>
      </div>
      <p class="soft small">{hint}</p>
    </fieldset>
  );
}

export const AbsenceChoice = ({ options }: Props): VNode => (
  <Checkbox
    handle="gradebook-zero"
    label={t("gradebookZero")}
    on={options.value.absentIsZero}
    onChange={(absentIsZero) => change(options, { absentIsZero })}
  />
);

/** Asks what becomes of the gradebook's marks where ftweb has none. `files` is their number now. */
export function GapChoice({
  options,
  gradebook,
  files,
}: Props & { gradebook: string; files: number }): VNode {
  const { erases } = options.value;
  return (
    <fieldset class="code-choice">
      <legend>{t("gradebookUnmarked")}</legend>
      <Radio
        name="gaps"
        data-testid="gradebook-keep"
        label={t("gradebookKeep", gradebook)}
        why={erases || !files ? undefined : t("gradebookKeepHow", files)}
        checked={!erases}
        onChange={() => change(options, { erases: false })}
      />
      <Radio
        name="gaps"
        data-testid="gradebook-erase"
        label={t("gradebookErase", gradebook)}
        why={t("gradebookEraseHow")}
        checked={erases}
        onChange={() => change(options, { erases: true })}
      />
    </fieldset>
  );
}
