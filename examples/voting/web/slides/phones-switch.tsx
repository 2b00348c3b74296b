// The switch that lets students see a lesson's PDF slides on their phones.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { send, state } from "../model/server";
import { Switch } from "../ui/controls";

export function SlidesOnPhonesSwitch({ lesson }: { lesson: string }): VNode | null {
  const { _decks = {}, _on_phones = false } = state.value.lessons[lesson] ?? {};
  if (Object.keys(_decks).length === 0) return null;
  return (
    <Switch
      name="slides-on-phones"
      on={_on_phones}
      onSwitch={(on) => send("slides_on_phones", { lesson_id: lesson, on })}
    >
      {t("slidesOnPhones")}
    </Switch>
  );
}
