// The panel with the room's settings.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { send, state } from "../model/server";
import { Switch } from "../ui/controls";
import { OwnDevices } from "./own-devices";

/** Each setting with the key of its label. Scripts may count on the order of the first three. */
const LABELS = [
  ["names", "names"],
  ["board", "board"],
  ["moderated", "moderated"],
  ["points", "givePoints"],
  ["at_end", "pointsAtEnd"],
] as const;

const settings = computed(() => state.value.settings);

export function Settings(): VNode {
  const now = { points: true, at_end: false, ...settings.value };
  return (
    <section class="panel" aria-labelledby="settings-heading">
      <h2 id="settings-heading">{t("startSettings")}</h2>
      <div id="settings">
        {LABELS.map(([name, label]) => (
          <Switch
            name={name}
            data-testid="setting"
            on={now[name]}
            onSwitch={(on) => send("settings", { [name]: on })}
          >
            {t(label)}
          </Switch>
        ))}
      </div>
      <OwnDevices />
    </section>
  );
}
