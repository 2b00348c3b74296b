// Shows who leads a quiz, and how it ends. Students with the same points are always treated alike:
// a tie is listed whole, or as a number.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { lesson } from "../model/server";
import { useHandle } from "./handles";
import { standings } from "./layout";
import type { Tie } from "./layout";
import { usePages } from "./pager";

const BOARD_PLACES = 5;
const BOARD_LINES = 7;
const NAMES_ON_A_STEP = 5;

export const ties = computed(() => standings(lesson.value));

type Line = Omit<Tie, "names"> & { label: string };

/** Returns a line for each name of a tie, or a single one if there are more than `room`. */
const listTieLines = (tie: Tie, room = Infinity): Line[] =>
  (tie.names.length > room ? [t("tied", tie.names.length)] : tie.names).map((label) => ({
    place: tie.place,
    points: tie.points,
    label,
  }));

function Scores({ title, lines, pager }: { title: string; lines: Line[]; pager?: VNode }): VNode {
  const handle = useHandle();
  return (
    <aside class="board" data-testid={handle("board")}>
      <h2>{title}</h2>
      <ol>
        {lines.map(({ place, label, points }) => (
          <li key={`${place} ${label}`}>
            <span class="mark place" data-place={place}>
              {place}
            </span>
            <span dir="auto">{label}</span>
            <b>{points}</b>
          </li>
        ))}
      </ol>
      {pager}
    </aside>
  );
}

export function Leaderboard(): VNode | null {
  const lines = ties.value
    .filter(({ place }) => place <= BOARD_PLACES)
    .flatMap((tie) => listTieLines(tie, BOARD_LINES + 1 - tie.place));
  return lines.length > 0 ? <Scores title={t("board")} lines={lines} /> : null;
}

/** The end of a lesson, with the podium. Without points it is a plain ending. */
export function Finale(): VNode {
  const handle = useHandle();
  const [lines, pager] = usePages(
    ties.value.flatMap((tie) => listTieLines(tie)),
    10,
  );
  const scored = lines.length > 0;
  return (
    <div class="finale" data-testid={handle("finale")}>
      <div class="ending">
        <h1>{t(scored ? "congratulations" : "theEnd")}</h1>
        {scored ? <Podium /> : <p class="soft">{t("thanks")}</p>}
      </div>
      {scored && <Scores title={t("finalScores")} lines={lines} pager={pager} />}
    </div>
  );
}

function Podium(): VNode {
  const handle = useHandle();
  const winners = ties.value.filter(({ place }) => place <= 3);
  return (
    <ol class="podium" data-testid={handle("podium")}>
      {winners.map((tie) => (
        <li key={tie.place} data-place={tie.place}>
          <p class="winners">
            {listTieLines(tie, NAMES_ON_A_STEP).map(({ label }) => (
              <b dir="auto">{label}</b>
            ))}
          </p>
          <p class="step">
            <b>{tie.place}</b>
            <span>{t("points", tie.points)}</span>
          </p>
        </li>
      ))}
    </ol>
  );
}
