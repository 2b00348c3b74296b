// The button that adds what a student typed to the key, or takes it out again. Everybody is marked
// anew, but no class is shown that spelling.

import { signal } from "@preact/signals";
import type { VNode } from "preact";
import { credit, isTyped, TOLERATED } from "/lib/marks.js";
import { t } from "/lib/words.js";
import { Button } from "../ui/controls";
import { sendCorrection } from "./apply-correction";
import type { CorrectionTarget } from "./apply-correction";
import { offerCorrection } from "./offer-correction";
import { hasOtherClasses } from "./other-classes";

/**
 * The key that was sent last. The screen lags behind quick clicks, so each builds on the one
 * before.
 */
let lastSent = { target: "", commitments: new Set<string | undefined>(), right: [""] };
let queue = Promise.resolve();

/**
 * The changes to one question that its other classes have not got. They are offered by a button
 * beside the last `answer`, since a dialog after each click would hold up the class.
 */
const unshared = signal<{ target: string; answer: string; before: Poll; after: Poll } | null>(null);

const formatTarget = ({ run, id }: CorrectionTarget): string => `${run?.id} ${id}`;

/** Makes the next click build on the key on the screen. */
export function forgetAccepted(): void {
  lastSent.target = "";
  unshared.value = null;
}

/**
 * Returns the right answers without those that accept `answer`. The teacher's own answers stay.
 * ftweb 1.2 did not mark those that were accepted, so in its polls only the first and ranges do.
 */
const removeAnswer = (poll: Poll, right: string[], answer: string): string[] =>
  right.filter(
    (one, at) =>
      at === 0 ||
      (!!poll.rules && !one.startsWith(TOLERATED)) ||
      (poll.kind === "number" && one.includes("±")) ||
      !credit({ ...poll, right: [one] }, answer),
  );

async function updateKey(
  { run, id, poll }: CorrectionTarget,
  answer: string,
  accept: boolean,
): Promise<void> {
  const target = formatTarget({ run, id, poll });
  if (lastSent.target !== target || !lastSent.commitments.has(poll.commitment)) {
    lastSent = { target, commitments: new Set([poll.commitment]), right: poll.right ?? [] };
    unshared.value = null;
  }
  const right = [
    ...removeAnswer(poll, lastSent.right, answer),
    ...(accept ? [TOLERATED + answer] : []),
  ];
  const { question, options, weight = 1 } = poll;
  lastSent.commitments.add(
    await sendCorrection({ run, id, poll }, { question, options, weight }, right),
  );
  const before = unshared.value?.before ?? { ...poll, right: lastSent.right };
  unshared.value = { target, answer, before, after: { ...before, right } };
  lastSent.right = right;
}

/** Offers what has been accepted in a question to its other classes. */
export async function shareAccepted(target: CorrectionTarget): Promise<void> {
  if (!unshared.value) return;
  const { before, after } = unshared.value;
  if (await offerCorrection({ ...target, poll: before }, after)) unshared.value = null;
}

export function acceptAnswer(
  target: CorrectionTarget,
  answer: string,
  accept: boolean,
): Promise<void> {
  const done = queue.then(() => updateKey(target, answer, accept));
  queue = done.catch(() => undefined);
  return done;
}

type Props = CorrectionTarget & {
  answer: string;
  handle: string | undefined;
  alias?: string | undefined;
};

export function AcceptButton({ answer, handle, alias, ...target }: Props): VNode | null {
  const { poll } = target;
  if (!poll.right || !isTyped(poll) || (poll.kind === "number" && answer.includes("±")))
    return null;
  if (credit({ ...poll, right: removeAnswer(poll, poll.right, answer) }, answer)) return null;
  const accepted = credit(poll, answer) === 1;
  const label = t(accepted ? "unacceptAnswer" : "acceptAnswer");
  const { value: last } = unshared;
  const isLast = last?.target === formatTarget(target) && last.answer === answer;
  return (
    <>
      <Button
        class="quiet accept"
        data-testid={handle}
        aria-label={`${label}: ${answer}`}
        onPress={() => acceptAnswer(target, answer, !accepted)}
      >
        <span data-testid={alias}>{label}</span>
      </Button>
      {isLast && hasOtherClasses(target) && (
        <Button
          class="quiet accept"
          data-testid={handle && "accept-elsewhere"}
          onPress={() => shareAccepted(target)}
        >
          {t("acceptElsewhere")}
        </Button>
      )}
    </>
  );
}

/** Explains the prefix of accepted answers, if one of a key's `entries` has it. */
export const ToleratedHint = ({ entries }: { entries: string[] }): VNode | null =>
  entries.some((one) => one.startsWith(TOLERATED)) ? (
    <p class="soft small">{t("toleratedHint", TOLERATED.trim())}</p>
  ) : null;
