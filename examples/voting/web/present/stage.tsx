// What the class looks at: how to join, the current question with its results, or the finale.

import type { VNode } from "preact";
import { isAnswered } from "/lib/lists.js";
import { rows } from "/lib/polls.js";
import { t } from "/lib/words.js";
import { stageOnly } from "../model/place";
import {
  aside,
  covered,
  earlierRounds,
  inbox,
  inFinale,
  keptId,
  shownId,
  shownPoll,
} from "../model/scene";
import { send } from "../model/server";
import { numbers, paced } from "../paced/state";
import { Switch } from "../ui/controls";
import { Address, canJoin } from "./address";
import { enlargeJoin } from "./join-panel";
import { Lobby } from "./lobby";
import { Grid } from "./paced-grid";
import { Board, Finale } from "./podium";
import { Timer } from "./progress";
import { Projection, Slide } from "./slide";

const showsGrid = (): boolean => !!paced.value && !stageOnly.value && !shownPoll.value;

export function Stage(): VNode {
  const poll = shownPoll.value;
  return (
    <>
      <Projection
        id="stage"
        hidden={showsGrid()}
        role="region"
        tabIndex={0}
        aria-label={t("onProjector")}
      >
        <Showing />
        <Lobby hidden={!!poll || inFinale.value || showsGrid()} />
        {(poll ? poll.right : !inFinale.value && !paced.value) && <Board />}
      </Projection>
      {showsGrid() && <Grid />}
    </>
  );
}

export function Showing(): VNode | null {
  const [id, poll] = [shownId.value, shownPoll.value];
  if (!poll) return inFinale.value ? <Finale /> : null;
  return (
    <Slide key={id} id={id} poll={poll} earlier={earlierRounds.value} covered={covered.value} />
  );
}

/** The line above the stage. */
export function Top(): VNode {
  const [id, poll] = [shownId.value, shownPoll.value];
  return (
    <div id="top" class="top" hidden={!poll && !inbox.value && !paced.value}>
      {(poll ?? paced.value) && (
        <p id="kicker" class="soft">
          {poll ? kicker(id, poll) : t("pacedNow")}
        </p>
      )}
      <Timer />
      <Inbox />
      {poll?.kind === "questions" && (
        <Switch
          data-testid="keep-open"
          on={keptId.value === id}
          onSwitch={(on) => send("keep_open", { poll_id: on ? id : null })}
        >
          {t("keepAsking")}
        </Switch>
      )}
      <button
        class="corner"
        data-testid="show-join"
        dir="ltr"
        hidden={(!poll && !showsGrid()) || !canJoin.value}
        onClick={enlargeJoin}
      >
        <Address />
      </button>
    </div>
  );
}

function kicker(id: string, { kind, status, round, page, question }: Poll): string {
  if (page) return question;
  const parts = [`${numbers.value[id]}/${Math.max(...Object.values(numbers.value))}`];
  if (round) parts.push(t("roundNumber", round));
  if (kind !== "slide") parts.push(t({ open: kind, closed: "ended", ready: "ready" }[status]));
  return parts.join(" · ");
}

function Inbox(): VNode | null {
  const poll = inbox.value;
  if (!poll) return null;
  const open = rows(poll).filter((row) => !isAnswered(poll, row.label));
  return (
    <button
      class="plain"
      data-testid="class-questions"
      onClick={() => (aside.value = !aside.value)}
    >
      {aside.value ? t("backToLesson") : t("openQuestions", open.length)}
    </button>
  );
}
