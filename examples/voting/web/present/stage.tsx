// The stage, which the class looks at: how to join, the current question with its results, or the
// finale.

import type { VNode } from "preact";
import { isAnswered } from "/lib/lists.js";
import { rows } from "/lib/polls.js";
import { t } from "/lib/words.js";
import { stageOnly } from "../model/place";
import {
  showsInbox,
  covered,
  earlierRounds,
  inbox,
  inFinale,
  keptOpenId,
  shownId,
  shownPoll,
} from "../model/scene";
import { sendInRun, state } from "../model/server";
import { questionNumbers, paced } from "../paced/state";
import { Switch } from "../ui/controls";
import { JoinAddress, canJoin } from "./address";
import { enlargeJoin } from "./join-panel";
import { Lobby } from "./lobby";
import { PacedGrid } from "./paced-grid";
import { Leaderboard, Finale } from "./podium";
import { Timer } from "./progress";
import { Projection, Slide } from "./slide";

const showsGrid = (): boolean => !!paced.value && !stageOnly.value && !shownPoll.value;

/** Whether the QR code is large, since a latecomer could still answer. */
function invitesLatecomers(): boolean {
  const poll = shownPoll.value;
  return !!poll && poll.kind !== "slide" && poll.status !== "closed" && canJoin.value;
}

export function Stage(): VNode {
  const poll = shownPoll.value;
  return (
    <>
      <Projection
        id="stage"
        hidden={showsGrid()}
        data-inviting={invitesLatecomers() || undefined}
        role="region"
        tabIndex={0}
        aria-label={t("onProjector")}
      >
        <StageContent />
        <Lobby hidden={!!poll || inFinale.value || showsGrid()} />
        {(poll ? poll.right && !covered.value : !inFinale.value && !paced.value) && <Leaderboard />}
      </Projection>
      {showsGrid() && <PacedGrid key={state.value.run.id} />}
    </>
  );
}

export function StageContent(): VNode | null {
  const [id, poll] = [shownId.value, shownPoll.value];
  if (!poll) return inFinale.value ? <Finale /> : null;
  return (
    <Slide key={id} id={id} poll={poll} earlier={earlierRounds.value} covered={covered.value} />
  );
}

/** The line above the stage. */
export function StageHeader(): VNode {
  const [id, poll] = [shownId.value, shownPoll.value];
  return (
    <div
      id="top"
      class="top"
      data-inviting={invitesLatecomers() || undefined}
      hidden={!poll && !inbox.value && !paced.value}
    >
      {(poll ?? paced.value) && (
        <p id="kicker" class="soft">
          {poll ? describePosition(id, poll) : t("pacedNow")}
        </p>
      )}
      <Timer />
      <InboxButton />
      {poll?.kind === "questions" && (
        <Switch
          data-testid="keep-open"
          on={keptOpenId.value === id}
          onSwitch={(on) => sendInRun("keep_open", { poll_id: on ? id : null })}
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
        <JoinAddress />
      </button>
    </div>
  );
}

function describePosition(id: string, { kind, status, round, page, question }: Poll): string {
  if (page) return question;
  const parts = [
    `${questionNumbers.value[id]}/${Math.max(...Object.values(questionNumbers.value))}`,
  ];
  if (round) parts.push(t("roundNumber", round));
  if (kind !== "slide") parts.push(t({ open: kind, closed: "ended", ready: "ready" }[status]));
  return parts.join(" · ");
}

function InboxButton(): VNode | null {
  const poll = inbox.value;
  if (!poll) return null;
  const open = rows(poll).filter((row) => !isAnswered(poll, row.label));
  return (
    <button
      class="plain"
      data-testid="class-questions"
      onClick={() => (showsInbox.value = !showsInbox.value)}
    >
      {showsInbox.value ? t("backToLesson") : t("openQuestions", open.length)}
    </button>
  );
}
