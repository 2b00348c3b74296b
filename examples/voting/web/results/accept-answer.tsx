// Adds what a student typed to the key, or takes it out again. Everybody is marked anew.

import type { VNode } from "preact";
import { credit, isTyped } from "/lib/marks.js";
import { t } from "/lib/words.js";
import { Button } from "../ui/controls";
import { applyCorrection } from "./apply-correction";
import type { Target } from "./apply-correction";

/** The screen lags behind quick clicks, so each builds on the key that the one before has sent. */
let last = { target: "", commitments: new Set<string | undefined>(), right: [""] };
let queue = Promise.resolve();

/** The teacher's first answer stays, and so does a range. */
const without = (poll: Poll, right: string[], answer: string): string[] =>
  right.filter(
    (one, at) =>
      at === 0 ||
      (poll.kind === "number" && one.includes("±")) ||
      !credit({ ...poll, right: [one] }, answer),
  );

async function change({ run, id, poll }: Target, answer: string, accept: boolean): Promise<void> {
  const target = `${run?.id} ${id}`;
  if (last.target !== target || !last.commitments.has(poll.commitment)) {
    last = { target, commitments: new Set([poll.commitment]), right: poll.right ?? [] };
  }
  const right = [...without(poll, last.right, answer), ...(accept ? [answer] : [])];
  const { question, options, weight = 1 } = poll;
  last.commitments.add(
    await applyCorrection({ run, id, poll }, { question, options, weight }, right, false),
  );
  last.right = right;
}

export function acceptAnswer(target: Target, answer: string, accept: boolean): Promise<void> {
  const done = queue.then(() => change(target, answer, accept));
  queue = done.catch(() => undefined);
  return done;
}

type Props = Target & { answer: string; handle: string | undefined };

export function Accept({ answer, handle, ...target }: Props): VNode | null {
  const { poll } = target;
  if (!poll.right || !isTyped(poll) || (poll.kind === "number" && answer.includes("±")))
    return null;
  if (credit({ ...poll, right: without(poll, poll.right, answer) }, answer)) return null;
  const accepted = credit(poll, answer) === 1;
  const label = t(accepted ? "unacceptAnswer" : "acceptAnswer");
  return (
    <Button
      class="quiet accept"
      data-testid={handle}
      aria-label={`${label}: ${answer}`}
      onPress={() => acceptAnswer(target, answer, !accepted)}
    >
      {label}
    </Button>
  );
}
