// Shows how far the poll on the stage has got: its votes, its time, and what a screen reader is
// told.

import type { VNode } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { rows } from "/lib/polls.js";
import { t } from "/lib/words.js";
import { covered, inFinale, shownPoll, students } from "../model/scene";
import { connection, onlineCount, state } from "../model/server";
import { OverallProgress } from "../paced/overall";
import { paced } from "../paced/state";
import { isWritten } from "../rules/generated";
import { expectedVotes } from "./awaited";
import { useHandle } from "./handles";

const TICK_MS = 250;

export function Turnout(): VNode {
  const handle = useHandle();
  return (
    <p class="turnout" data-testid={handle("turnout")}>
      {paced.value ? <OverallProgress /> : describeTurnout(shownPoll.value)}
    </p>
  );
}

function describeTurnout(poll: Poll | undefined): string {
  // Those who have given their name may have locked their phones since.
  const joined = Math.max(onlineCount.value, students.value.length);
  if (!poll) return inFinale.value ? "" : t("present", joined);
  const { kind, status, voters } = poll;
  if (kind === "slide") return "";
  const text = status === "open" ? t("voted", voters, expectedVotes.value) : t("votes", voters);
  if (kind !== "rating" || covered.value || !voters) return text;
  const sum = rows(poll).reduce((all, row) => all + Number(row.id) * row.votes, 0);
  return `${text} · ${t("average", Math.round((10 * sum) / voters) / 10)}`;
}

/** Counts down by the server's clock. The server closes the poll. */
export function Timer(): VNode {
  const [element, handle] = [useRef<HTMLParagraphElement>(null), useHandle()];
  const [left, setLeft] = useState(0);
  const { status, ends = 0, seconds = 0 } = state.value.polls[state.value.current ?? ""] ?? {};
  const running = status === "open" && ends > 0;
  useLayoutEffect(() => {
    // The page's own timers slow down while only the small window is in view.
    const view = element.current?.ownerDocument.defaultView;
    if (!running || !view) return undefined;
    const tick = (): void => setLeft(Math.max(0, Math.ceil(ends - connection.time())));
    const ticking = view.setInterval(tick, TICK_MS);
    tick();
    return () => view.clearInterval(ticking);
  }, [running, ends]);
  return (
    <p class="timer" role="timer" data-testid={handle("timer")} hidden={!running} ref={element}>
      {t("seconds", Math.min(seconds, left))}
    </p>
  );
}

export const ScreenReaderStatus = (): VNode => (
  <p id="aloud" class="unseen" role="status">
    {describeForScreenReader(shownPoll.value)}
  </p>
);

function describeForScreenReader(poll: Poll | undefined): string {
  if (!poll) return inFinale.value ? t("theEnd") : "";
  if (poll.status !== "closed" || poll.kind === "slide") return poll.question;
  const results = covered.value || isWritten(poll) || poll.kind === "ranking" ? [] : rows(poll);
  return `${t("ended")} ${results.map((row) => `${row.mark} ${row.label}: ${row.votes}`).join("; ")}`;
}
