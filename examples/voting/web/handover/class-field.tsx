// The field in which the teacher names a class, or picks a known one.

import type { VNode } from "preact";
import { useEffect, useId } from "preact/hooks";
import { t } from "/lib/words.js";
import { classNames, loadClass } from "../classes/class-store";
import { isSameClass } from "./current-run";

/** How many classes have a button. The field suggests all. */
export const RECENT_CLASSES = 6;

interface Props {
  label: string;
  handle: string;
  name: string;
  onName: (name: string) => void;
}

/** The field `name` of a form: a known class, or a new one. */
export function ClassField({ label, handle, name, onName }: Props): VNode {
  const list = useId();
  const known = classNames.value.find((one) => isSameClass(one, name));
  useEffect(() => {
    // Only to have it ready. Whoever needs the list reports a failure.
    if (known) loadClass(known).catch(() => undefined);
  }, [known]);
  return (
    <div class="class-field">
      <label class="labelled">
        {label}
        <input
          class="field"
          name="name"
          data-testid={handle}
          list={list}
          dir={name ? "auto" : undefined}
          autocomplete="off"
          placeholder={t("startExample")}
          value={name}
          onInput={(event) => onName(event.currentTarget.value)}
        />
      </label>
      <datalist id={list}>
        {classNames.value.map((one) => (
          <option value={one} />
        ))}
      </datalist>
      <div class="row" role="group" aria-label={t("startRecent")}>
        {classNames.value.slice(0, RECENT_CLASSES).map((one) => (
          <button
            key={one}
            type="button"
            class="plain"
            dir="auto"
            aria-pressed={one === known}
            onClick={() => onName(one)}
          >
            {one}
          </button>
        ))}
      </div>
    </div>
  );
}
