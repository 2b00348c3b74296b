// The panel with the room's settings. Folded, it names those that are on.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { isHostingRestricted } from "../model/hosting";
import { send, state } from "../model/server";
import { Switch } from "../ui/controls";
import { OwnDevices } from "./own-devices";

/** Each setting with the key of its label. */
const LABELS = [
  ["names", "names"],
  ["board", "board"],
  ["moderated", "moderated"],
  ["points", "givePoints"],
  ["at_end", "pointsAtEnd"],
] as const;

const settings = computed(() => state.value.settings);

export function Settings(): VNode {
  const [isOpen, setOpen] = useState(false);
  const now = { points: true, at_end: false, ...settings.value };
  const active: string[] = LABELS.flatMap(([name, label]) => (now[name] ? label : []));
  if (isHostingRestricted.value) active.push("ownSwitch");
  return (
    <section class="panel settings" aria-labelledby="settings-heading">
      <h2 id="settings-heading">
        <button type="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {t("startSettings")}
        </button>
      </h2>
      <p class="soft small" hidden={isOpen}>
        {active.map((label) => t(label)).join(" · ")}
      </p>
      {/* It unfolds when Tab, the browser's search or a script goes to a switch. */}
      <div
        class="switches"
        data-folded={!isOpen || undefined}
        onFocusIn={() => setOpen(true)}
        onScroll={({ currentTarget }) => currentTarget.scrollTop > 0 && setOpen(true)}
      >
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
      </div>
    </section>
  );
}
