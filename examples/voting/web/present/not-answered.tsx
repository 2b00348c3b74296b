// Lists the students who have not answered the question on the screen.

import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { compareNames } from "../model/compare-names";
import { shownPoll, students } from "../model/scene";
import { missingStudents } from "./awaited";

/** Draws nothing for an anonymous poll, since the list would tell who has cast the latest vote. */
export function NotAnswered(): VNode | null {
  const [open, setOpen] = useState(false);
  const poll = shownPoll.value;
  if (!poll?.named || poll.kind === "slide" || students.value.length === 0) return null;
  const missing = missingStudents.value;
  const names = missing.filter(({ approved }) => approved).map(({ name }) => name);
  const held = missing.length - names.length;
  return (
    <details
      class="not-answered"
      data-testid="not-answered"
      open={open}
      onToggle={(event) => setOpen(event.currentTarget.open)}
    >
      <summary>{t("yetToAnswer", missing.length)}</summary>
      {open && missing.length > 0 && (
        <ul tabIndex={0}>
          {names.sort(compareNames).map((name) => (
            <li key={name} dir="auto">
              {name}
            </li>
          ))}
          {held > 0 && <li class="soft">{t("namesHeld", held)}</li>}
        </ul>
      )}
    </details>
  );
}
