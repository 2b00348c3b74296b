// Warns of limits that are near, and of a change of class that is stuck.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { useMemo, useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { listUnsavedRuns } from "../classes/runs";
import { cancelCodeChange, pendingCode, changeCodeNow } from "../handover/pending";
import { stageOnly, viewedLessonId } from "../model/place";
import { state, status } from "../model/server";
import { Button } from "../ui/controls";
import { tick } from "../ui/tick";
import { AlertBox } from "./alert-box";
import { findNearLimits } from "./limits";

/** How long until archiving counts as stuck. It usually takes about a second. */
const STUCK_MS = 8000;

interface Warning {
  id: string;
  text: string;
  action?: VNode;
  dismiss?: () => void;
}

/** The state, once per tick at most, since measuring reads all of it. */
const sampledState = computed(() => tick.value && state.peek());
const bytes = computed(() => new Blob([JSON.stringify(sampledState.value)]).size);
const hasLaptop = computed(() => status.value.bridges.length > 0);

function listLimitWarnings(): Warning[] {
  return findNearLimits(state.value, viewedLessonId.value, bytes.value).flatMap(
    ({ limit, of, used, most }) => {
      if (stageOnly.value && ["lessons", "questions", "archive"].includes(limit)) return [];
      const percent = Math.min(100, Math.floor((100 * used) / most));
      const text = {
        storage: t("nearStorage", percent),
        answers: t("nearAnswers", percent),
        archive: t("nearArchive", used, most),
        names: t("nearNames", used, most),
        lessons: t("nearLessons", used, most),
        questions: t("nearQuestions", used, most),
      }[limit];
      // A limit that is reached is another warning than one that is near.
      return { id: `${limit} ${of} ${percent >= 97}`, text };
    },
  );
}

function useArchiveWarnings(): Warning[] {
  const [oldest] = listUnsavedRuns(state.value);
  const since = useMemo(() => Date.now(), [oldest]);
  if (oldest === undefined || tick.value - since <= STUCK_MS) return [];
  return [{ id: `waiting ${oldest}`, text: t(hasLaptop.value ? "stuckDisk" : "stuckLaptop") }];
}

function listCodeWarnings(): Warning[] {
  const owed = pendingCode.value;
  if (!owed || (hasLaptop.value && tick.value - owed.since <= STUCK_MS)) return [];
  const action = <Button onPress={changeCodeNow}>{t("codeNow")}</Button>;
  return [
    {
      id: "code",
      text: t(owed.keep ? "codeOwed" : "codeOwedShut"),
      action,
      dismiss: cancelCodeChange,
    },
  ];
}

export function Warnings(): VNode {
  const [dismissed, setDismissed] = useState<string[]>([]);
  const all = [...listLimitWarnings(), ...useArchiveWarnings(), ...listCodeWarnings()];
  // What has passed may be warned of again.
  const lasting = dismissed.filter((id) => all.some((warning) => warning.id === id));
  if (lasting.length < dismissed.length) setDismissed(lasting);
  const shown = all.filter(({ id }) => !lasting.includes(id));
  return (
    <AlertBox name="warnings" count={shown.length}>
      <ul class="entries">
        {shown.map(({ id, text, action, dismiss = () => setDismissed([...lasting, id]) }) => (
          <li key={id} data-testid="warning">
            <span>{text}</span>
            {action}
            <Button class="quiet" onPress={dismiss}>
              {t("dismissWarning")}
            </Button>
          </li>
        ))}
      </ul>
    </AlertBox>
  );
}
