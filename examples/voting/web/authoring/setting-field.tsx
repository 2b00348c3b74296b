// The form's field for any row of rules/settings.py: a checkbox, a number or a line of text.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { getSetting, takesSetting } from "../rules/settings";
import type { SettingName } from "../rules/settings";
import { changeFields, fields, locked } from "./editor";
import { TextField } from "./text-field";

interface SettingFieldProps {
  name: SettingName;
  /** The key of its word. */
  label: string;
  handle: string;
  disabled?: boolean;
}

/** Draws nothing for a kind of question that does not take the setting. */
export function SettingField({ name, label, handle, disabled }: SettingFieldProps): VNode | null {
  if (!takesSetting(fields.value, name)) return null;
  const [{ type, isWhole, least = 0, most = 0 }, value] = [getSetting(name), fields.value[name]];
  const change = (to: string | boolean): void => changeFields({ [name]: to });
  const common = { "data-testid": handle, disabled };
  if (type === "boolean") {
    return (
      <label>
        <input {...common} type="checkbox" checked={!!value} onChange={() => change(!value)} />
        {t(label)}
      </label>
    );
  }
  const text = String(value ?? "");
  return (
    <label>
      {t(label)}
      {type === "string" ? (
        <TextField {...common} value={text} most={most} onText={change} />
      ) : (
        <input
          {...common}
          class="field"
          type="number"
          min={least}
          max={most}
          step={isWhole ? 1 : "any"}
          readOnly={locked.value}
          value={text}
          onInput={(event) => change(event.currentTarget.value)}
        />
      )}
    </label>
  );
}
