// Reads and copies a question's plain settings, by the table of rules/settings.py.

import { SETTINGS } from "./generated";
import type { MARKING_SETTINGS, MEANING_SETTINGS } from "./generated";
import { tidyText } from "./questions";

export type SettingName = keyof QuestionSettings;
export type MarkingSetting = (typeof MARKING_SETTINGS)[number];
export type MeaningSetting = (typeof MEANING_SETTINGS)[number];
export type NumberSetting = {
  [Name in SettingName]-?: Required<QuestionSettings>[Name] extends number ? Name : never;
}[SettingName];

/** A row of the table. `most` is a number's highest value, or a text's length. */
export interface Setting {
  type: "boolean" | "number" | "string";
  default?: boolean | number | string;
  isWhole?: boolean;
  least?: number;
  most?: number;
  kinds: readonly Kind[];
}

/** A question, a poll, a draft or a message. */
type Holder = Partial<Record<SettingName, unknown>>;

export const SETTING_NAMES = Object.keys(SETTINGS) as SettingName[];

export const getSetting = (name: SettingName): Setting => SETTINGS[name];

export const listSettingsOfType = (type: Setting["type"]): SettingName[] =>
  SETTING_NAMES.filter((name) => getSetting(name).type === type);

export const takesSetting = ({ kind }: { kind: Kind }, name: SettingName): boolean =>
  getSetting(name).kinds.includes(kind);

/** Returns an object with a member for each of these settings for which there is a value. */
export function mapSettings<Name extends SettingName, Value>(
  names: readonly Name[],
  findValue: (name: Name) => Value | undefined,
): Record<Name, Value> {
  const entries = names.map((name) => [name, findValue(name)] as const);
  const found = entries.filter(([, value]) => value !== undefined);
  return Object.fromEntries(found) as Record<Name, Value>;
}

/** Returns the settings that something has, or only some of them. */
export const pickSettings = (
  holder: Holder,
  names: readonly SettingName[] = SETTING_NAMES,
): QuestionSettings => mapSettings(names, (name) => holder[name] ?? undefined) as QuestionSettings;

/** Like `pickSettings`, but a setting that is missing has its default. */
export const readSettings = (
  holder: Holder,
  names: readonly SettingName[] = SETTING_NAMES,
): QuestionSettings =>
  mapSettings(names, (name) => holder[name] ?? getSetting(name).default) as QuestionSettings;

/** Returns the settings as the server stores them: those of the kind, and no defaults. */
export function storeSettings(
  holder: Holder & { kind: Kind },
  names: readonly SettingName[] = SETTING_NAMES,
): QuestionSettings {
  return mapSettings(names, (name) => {
    const given = holder[name] ?? undefined;
    const value = typeof given === "string" ? tidyText(given) : given;
    return takesSetting(holder, name) && value !== getSetting(name).default ? value : undefined;
  }) as QuestionSettings;
}
