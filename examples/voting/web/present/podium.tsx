// Shows who leads a quiz, and how it ends. Students with the same points are always treated alike:
// a tie is listed whole, or as a number.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { students } from "../model/scene";
import { lesson } from "../model/server";
import { useHandle } from "./handles";
import { standings } from "./layout";
import { selectLeaders } from "./leaders";
import type { LeadingPlace } from "./leaders";

const NAMES_IN_A_LINE = 3;
const NAMES_ON_A_STEP = 5;

export const leaders = computed(() => {
  const { _of: scores = {} } = lesson.value.scores;
  const everybody = students.value.map(
    ({ devices }) => devices.map((device) => scores[device]).find(Boolean)?.points ?? 0,
  );
  return selectLeaders(standings(lesson.value), everybody);
});

/** Returns the names of a place, or their number if they are left out or more than `room`. */
function listLabels({ names, size }: LeadingPlace, room: number): string[] {
  if (names.length > 0 && names.length <= room) return names;
  return size > 1 ? [t("tied", size)] : [];
}

/** The leaders in one line, which leaves the room to the result. */
export function Leaderboard(): VNode | null {
  const handle = useHandle();
  if (leaders.value.length === 0) return null;
  return (
    <ol class="board" data-testid={handle("board")} aria-label={t("board")}>
      {leaders.value.map((one) => (
        <li key={one.place}>
          <span class="mark place" data-place={one.place}>
            {one.place}
          </span>
          {listLabels(one, NAMES_IN_A_LINE + 1 - one.place).map((label) => (
            <span key={label} class="leader">
              <bdi>{label}</bdi>
            </span>
          ))}
          <b>{one.points}</b>
        </li>
      ))}
    </ol>
  );
}

/** The end of a lesson, with the podium. Without points it is a plain ending. */
export function Finale(): VNode {
  const handle = useHandle();
  const scored = leaders.value.length > 0;
  return (
    <div class="finale" data-testid={handle("finale")}>
      <h1>{t(scored ? "congratulations" : "theEnd")}</h1>
      {scored ? <Podium /> : <p class="soft">{t("thanks")}</p>}
    </div>
  );
}

function Podium(): VNode {
  const handle = useHandle();
  return (
    <ol class="podium" data-testid={handle("podium")}>
      {leaders.value.map((one) => (
        <li key={one.place} data-place={one.place}>
          <p class="winners">
            {listLabels(one, NAMES_ON_A_STEP).map((label) => (
              <b dir="auto">{label}</b>
            ))}
          </p>
          <p class="step">
            <b>{one.place}</b>
            <span>{t("points", one.points)}</span>
          </p>
        </li>
      ))}
    </ol>
  );
}
