// The projector's picture of one poll. Several can be on one page, or in another window.

import type { ComponentChildren, HTMLAttributes, VNode } from "preact";
import { useContext, useLayoutEffect, useRef } from "preact/hooks";
import { heading } from "/lib/ballot.js";
import type { PollWithId } from "../model/polls";
import { isWritten } from "../rules/generated";
import { PdfPage } from "../slides/pdf-page";
import { Picture } from "../slides/picture";
import { WrittenAnswers } from "./answers";
import { Bars } from "./bars";
import { useFit } from "./fit";
import { IsStage, useHandle } from "./handles";
import { Explanation, hasOwnView, SolutionView } from "./solutions";

/** A box whose content is as large as fits. Give it a height. */
export function Projection({
  children,
  ...rest
}: HTMLAttributes<HTMLDivElement> & { children: ComponentChildren }): VNode {
  return (
    <div class="projection" {...rest} ref={useFit(24)}>
      <div class="scene">{children}</div>
    </div>
  );
}

interface Props {
  id?: string;
  poll: Poll;
  /** The rounds before this one. */
  earlier?: PollWithId[];
  /** Hides the results, and the right answer. */
  covered: boolean;
  /** The address of a picture that has not been shared yet. */
  source?: string | undefined;
}

function omitSolution({ right: _right, explanation: _explanation, ...poll }: Poll): Poll {
  return poll;
}

export function Slide({ id = "", poll: whole, earlier = [], covered, source }: Props): VNode {
  // Only here is it decided whether a right answer is drawn.
  const poll = covered && whole.commitment ? omitSolution(whole) : whole;
  const pictured = !!source || !!poll.picture;
  // A cloud is uncovered while people write, and the earlier ones would sway them.
  const sways = covered || (poll.kind === "cloud" && poll.status === "open" && !poll.shown);
  // An earlier round may have been revealed, and would give this one away.
  const compared = sways
    ? []
    : earlier.map((round) => ({ ...round, poll: omitSolution(round.poll) }));
  const written = { covered, editable: useContext(IsStage), columns: compared.length + 1 };
  const handle = useHandle();
  if (poll.page) {
    return (
      <article class="slide" data-kind="slide" data-page>
        <h1 class="unseen" data-testid={handle("poll-question")}>
          {poll.question}
        </h1>
        <PdfPage page={poll.page} look="stage" handle={handle("slide-page")} />
      </article>
    );
  }
  return (
    <article
      class="slide"
      data-kind={poll.kind}
      data-results={(!covered && poll.kind !== "slide") || undefined}
    >
      <Heading poll={poll} />
      <div class="result" hidden={poll.kind === "slide" && !pictured}>
        {pictured && <Picture key={poll.picture?.id} picture={poll.picture} source={source} />}
        {hasOwnView(poll) ? (
          <SolutionView id={id} poll={poll} earlier={compared} covered={covered} />
        ) : isWritten(poll) ? (
          <>
            <IsStage.Provider value={false}>
              {compared.map((round) => (
                <WrittenAnswers {...written} {...round} />
              ))}
            </IsStage.Provider>
            <WrittenAnswers {...written} id={id} poll={poll} />
          </>
        ) : (
          poll.kind !== "slide" && (
            <Bars
              key={poll.kind}
              poll={poll}
              earlier={compared.map((round) => round.poll)}
              covered={covered}
            />
          )
        )}
      </div>
      <Explanation poll={poll} />
    </article>
  );
}

function Heading({ poll }: { poll: Poll }): VNode {
  const [element, handle] = [useRef<HTMLDivElement>(null), useHandle()];
  useLayoutEffect(
    () => element.current?.replaceChildren(...heading(poll).childNodes),
    [poll.question],
  );
  return <div class="question" data-testid={handle("poll-question")} ref={element} />;
}
