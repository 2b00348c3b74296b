// The join panel under Start. It holds back a code that starting a class may replace, since
// students scan whatever is on the projector.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { classNames } from "../classes/class-store";
import { runHasBegun, runName, unstartedClassName } from "../handover/current-run";
import { isClassUnderWay, pendingCode } from "../handover/pending";
import { JoinPanel } from "../present/join-panel";

const isCodeHeldBack = computed(() => {
  if (pendingCode.value && !runHasBegun.value) return true;
  const [isNamed, isNextTyped] = [runName.value !== "", unstartedClassName.value !== ""];
  // A lesson without a class keeps its code when it is filed under the typed one.
  if (isClassUnderWay.value) return isNamed && isNextTyped;
  return isNextTyped || classNames.value.length > 0;
});

export const Invitation = (): VNode => (
  <div
    data-held-back={isCodeHeldBack.value || undefined}
    style={{ "--note": JSON.stringify(t("codeAfterStart")) }}
  >
    <JoinPanel />
  </div>
);
