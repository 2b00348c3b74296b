// Written answers on the projector: as cards, as a cloud, or as a list of the class's questions.

import type { VNode } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { isAnswered } from "/lib/lists.js";
import { credit } from "/lib/marks.js";
import { t } from "/lib/words.js";
import { listWrittenAnswers } from "../model/polls";
import type { PollWithId } from "../model/polls";
import { sendInRun } from "../model/server";
import { AcceptButton } from "../results/accept-answer";
import { tallyAnswers } from "../results/marks";
import { isOneText } from "../rules/generated";
import { Button, Switch } from "../ui/controls";
import { compareIds, useCloud } from "./cloud";
import type { CssVariables } from "./cloud";
import { useHandle } from "./handles";
import { usePages } from "./pager";

/** How many answers and characters can be read from the back row. */
const PAGE = { text: [18, 400], short: [12, 200], cloud: [30, 300], questions: [6, 400] } as const;

interface AnswerSource extends PollWithId {
  /** The teacher can hide answers here, and mark them as answered. */
  editable: boolean;
  /** Names the round, if several share the screen. */
  round?: string;
}

/**
 * Shows a poll's written answers, a page at a time. `columns` is the number of rounds that share
 * the screen.
 */
export function WrittenAnswers({
  id,
  editable,
  poll,
  covered,
  columns,
}: AnswerSource & { covered: boolean; columns: number }): VNode {
  const [most, chars] = PAGE[poll.kind as keyof typeof PAGE];
  const done = (row: Row): number => Number(isAnswered(poll, row.label));
  const all = tallyAnswers(poll).sort((a, b) => done(a) - done(b));
  const round = columns > 1 ? t("roundNumber", poll.round ?? 1) : "";
  const [page, pager] = usePages(all, most / columns, chars / columns, round);
  const waiting = listWrittenAnswers(poll).filter(({ standing }) => standing === "waiting").length;
  const List = poll.kind === "cloud" ? Cloud : Cards;
  return (
    <div class="written" data-covered={covered || undefined}>
      {round && <h2>{round}</h2>}
      {page.length > 0 && (
        <List editable={editable} id={id} poll={poll} round={round} page={page} />
      )}
      {waiting > 0 && <p class="held">{t("answersWait", waiting)}</p>}
      {covered && !waiting && (poll.status === "open" || page.length > 0) && (
        <p class="held">{t("answersCovered")}</p>
      )}
      {pager}
    </div>
  );
}

function Cards({ page, ...asked }: AnswerSource & { page: Row[] }): VNode {
  const list = useRef<HTMLOListElement>(null);
  // A card loses the focus when votes move it.
  const focused = list.current?.querySelector<HTMLElement>(":focus");
  useLayoutEffect(() => focused?.focus({ preventScroll: true }));
  return (
    <ol class="cards" ref={list}>
      {page.map((row) => (
        <Answer key={row.id} {...asked} row={row} />
      ))}
    </ol>
  );
}

function Cloud({ page, ...asked }: AnswerSource & { page: Row[] }): VNode {
  const { whole, spots } = useCloud(page);
  // An element that changes its place in the document would jump instead of gliding.
  const steady = [...page].sort(compareIds);
  return (
    <div class="sky" style={whole}>
      <ol class="cloud">
        {steady.map((row) => (
          <Answer key={row.id} {...asked} row={row} spot={spots.get(row.id)} />
        ))}
      </ol>
    </div>
  );
}

const pickTone = (text: string): number =>
  Array.from(text).reduce((sum, one) => sum + (one.codePointAt(0) ?? 0), 0) % 5;

/** One answer. A click takes it off all screens. */
function Answer({
  id,
  editable,
  poll,
  round,
  row,
  spot,
}: AnswerSource & { row: Row; spot?: CssVariables | undefined }): VNode {
  const handle = useHandle();
  const about = { poll_id: id, answer: row.id };
  const answered = isAnswered(poll, row.label);
  return (
    <li
      style={spot}
      data-testid={handle("tally")}
      data-option-id={row.id}
      data-votes={row.votes}
      data-answered={answered ? "" : undefined}
      data-marked={poll.right && (credit(poll, row.id) ? "✓" : "✗")}
      data-tone={spot && pickTone(row.label)}
    >
      {editable ? (
        <Button
          class=""
          dir="auto"
          title={t("hide")}
          aria-label={round ? `${row.label} (${round})` : undefined}
          onPress={() => sendInRun("moderate", { ...about, show: false })}
        >
          {row.label}
        </Button>
      ) : (
        <span dir="auto">{row.label}</span>
      )}
      <b class="votes">{isOneText(poll) ? t("votes", row.votes) : row.votes}</b>
      {editable && <AcceptButton id={id} poll={poll} answer={row.id} handle={handle("accept")} />}
      {editable && poll.kind === "questions" && (
        <Switch
          data-testid="mark-answered"
          on={answered}
          onSwitch={(on) => sendInRun("mark_answered", { ...about, answered: on })}
        >
          <span class="unseen">{`${t("answered")}: ${row.label}`}</span>
        </Switch>
      )}
    </li>
  );
}
