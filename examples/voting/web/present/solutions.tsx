// Shows short answers, numbers, matching and ordering on the projector, and any question's
// explanation.

import type { VNode } from "preact";
import { useContext } from "preact/hooks";
import { credit, rightAnswer, roundToPercent } from "/lib/marks.js";
import { share } from "/lib/polls.js";
import { t } from "/lib/words.js";
import type { PollWithId } from "../model/polls";
import { tallyParts } from "../results/marks";
import { isArranged, isTyped } from "../rules/generated";
import { RichText } from "../ui/text";
import { WrittenAnswers } from "./answers";
import { Bars } from "./bars";
import { IsStage, useHandle } from "./handles";
import { Histogram, Median } from "./histogram";

type Props = PollWithId & { earlier: PollWithId[]; covered: boolean };

export const hasOwnView = (poll: Poll): boolean => isTyped(poll) || isArranged(poll);

export function Explanation({ poll }: { poll: Poll }): VNode | null {
  const handle = useHandle();
  if (!poll.explanation) return null;
  return (
    <p class="explanation" data-testid={handle("explanation")}>
      <RichText text={poll.explanation} />
    </p>
  );
}

export function SolutionView({ id, poll, earlier, covered }: Props): VNode {
  const [handle, isStage, { right }] = [useHandle(), useContext(IsStage), poll];
  if (isArranged(poll) && !right) return <Task poll={poll} />;
  const rounds = [...earlier, { id, poll }];
  const polls = rounds.map((one) => (right ? { ...one.poll, right } : one.poll));
  return (
    <div class="written">
      {right && isTyped(poll) && (
        <p class="solution" data-testid={handle("right-answer")}>
          ✓{" "}
          {poll.kind === "short" ? (
            <bdi>{rightAnswer(poll)}</bdi>
          ) : (
            <RichText text={rightAnswer(poll)} />
          )}
        </p>
      )}
      <div class="result rounds">
        {polls.map((one, at) => (
          <IsStage.Provider key={rounds[at]?.id} value={isStage && at === earlier.length}>
            <Round id={rounds[at]?.id ?? id} poll={one} rounds={polls} covered={covered} />
          </IsStage.Provider>
        ))}
      </div>
    </div>
  );
}

function Round({
  id,
  poll,
  rounds,
  covered,
}: PollWithId & { rounds: Poll[]; covered: boolean }): VNode {
  const editable = useContext(IsStage);
  const solved = Object.values(poll._of ?? {}).filter((one) => credit(poll, one) === 1).length;
  const asCards = poll.kind === "short" || covered;
  return (
    <div class="written">
      {asCards ? (
        <WrittenAnswers
          id={id}
          poll={{ ...poll, kind: "short" }}
          editable={editable}
          covered={covered}
          columns={rounds.length}
        />
      ) : isArranged(poll) ? (
        <SolutionParts poll={poll} />
      ) : (
        <Histogram poll={poll} rounds={rounds} />
      )}
      <p class="held remarks">
        {rounds.length > 1 && !asCards && <b>{t("roundNumber", poll.round ?? 1)}</b>}
        {poll.kind === "number" && !covered && <Median poll={poll} />}
        {poll.right && <span>{t("solvedBy", solved, poll.voters)}</span>}
      </p>
    </div>
  );
}

/** Shows what is to be put in order, or matched. */
function Task({ poll }: { poll: Poll }): VNode {
  const { targets } = poll;
  if (!targets) return <Bars poll={poll} earlier={[]} covered />;
  return (
    <div class="sides">
      {[poll.options, targets].map((texts) => (
        <ul>
          {texts.map((text) => (
            <li>
              <RichText text={text} />
            </li>
          ))}
        </ul>
      ))}
    </div>
  );
}

/** Shows the solution, and how many have each part of it. */
function SolutionParts({ poll }: { poll: Poll }): VNode {
  const handle = useHandle();
  return (
    <ol class="bars" data-many={poll.options.length > 8 || undefined}>
      {tallyParts(poll).map((row) => (
        <li data-testid={handle("tally")} data-option-id={row.id} data-votes={row.votes}>
          <span class="mark shape">{row.mark}</span>
          <RichText text={row.label} />
          <span class="track" style={{ "--share": share(poll, row) }} />
          <b class="votes">{row.votes}</b>
          <span class="percent">{roundToPercent(share(poll, row))}%</span>
        </li>
      ))}
    </ol>
  );
}
