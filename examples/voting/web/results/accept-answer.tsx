// The buttons that accept or refuse what a student typed, or take that back. Each corrects the key.
// Everybody is marked anew, but no class is shown that spelling.

import { signal } from "@preact/signals";
import type { VNode } from "preact";
import {
  credit,
  isRefusal,
  isRefusedBy,
  isWrittenAs,
  readEntry,
  REFUSED,
  TOLERATED,
} from "/lib/marks.js";
import { same } from "/lib/polls.js";
import { t } from "/lib/words.js";
import { isTyped } from "../rules/generated";
import { Button } from "../ui/controls";
import { previewCorrections, sendCorrection } from "./apply-correction";
import type { CorrectionTarget } from "./apply-correction";
import { isSameTask } from "./counted-answers";
import { confirmMarkChanges } from "./mark-changes";
import { offerCorrection } from "./offer-correction";
import { hasOtherClasses } from "./other-classes";

interface SentKey {
  commitments: Set<string | undefined>;
  right: string[];
}

/**
 * The keys of one question that were sent last, by sitting. The screen lags behind quick clicks, so
 * each builds on the one before.
 */
let lastSent = { target: "", keys: new Map<string | undefined, SentKey>() };
let queue = Promise.resolve();

/**
 * The changes to one question that its other classes have not got. They are offered by a button
 * beside the last `answer`, since a dialog after each click would hold up the class.
 */
const unshared = signal<{ target: string; answer: string; before: Poll; after: Poll } | null>(null);

const formatTarget = ({ run, id, poll }: CorrectionTarget): string =>
  `${run?.id} ${poll.first ?? id}`;

/** Makes the next click build on the key on the screen. */
export function forgetAccepted(): void {
  lastSent.target = "";
  unshared.value = null;
}

/**
 * Returns the right answers without those that accept `answer`. The teacher's own answers stay.
 * The first marking rules (no `rules`) do not tell them apart, so there only the first and ranges do.
 */
const removeAnswer = (poll: Poll, right: string[], answer: string): string[] =>
  right.filter(
    (one, at) =>
      at === 0 ||
      (!!poll.rules && !one.startsWith(TOLERATED)) ||
      (poll.kind === "number" && one.includes("±")) ||
      !credit({ ...poll, right: [one] }, answer),
  );

const removeRefusal = (poll: Poll, right: string[], answer: string): string[] =>
  right.filter((one) => !isRefusedBy(poll, answer, one));

type KeyChange = (poll: Poll, right: string[]) => string[];

/** Returns the question as each sitting had it. Their keys may differ, so each is changed apart. */
function listSittings(target: CorrectionTarget): CorrectionTarget[] {
  const id = target.poll.first ?? target.id;
  return (
    target.run?.sittings?.flatMap((run) => {
      const poll = run.polls[id];
      return poll?.right && isSameTask(poll, target.poll) ? { run, id, poll } : [];
    }) ?? [target]
  );
}

/** Returns a sitting's newest key. One that was changed in another way replaces what was sent. */
function findSentKey({ run, poll }: CorrectionTarget): SentKey {
  const known = lastSent.keys.get(run?.id);
  if (known?.commitments.has(poll.commitment)) return known;
  const key = { commitments: new Set([poll.commitment]), right: poll.right ?? [] };
  lastSent.keys.set(run?.id, key);
  unshared.value = null;
  return key;
}

async function changeSitting(sitting: CorrectionTarget, change: KeyChange): Promise<void> {
  const key = findSentKey(sitting);
  const right = change(sitting.poll, key.right);
  if (same(right, key.right)) return;
  const { question, options, weight = 1 } = sitting.poll;
  key.commitments.add(await sendCorrection(sitting, { question, options, weight }, right));
  key.right = right;
}

async function updateKey(
  shown: CorrectionTarget,
  answer: string,
  change: KeyChange,
): Promise<void> {
  const [target, { poll }, sittings] = [formatTarget(shown), shown, listSittings(shown)];
  if (lastSent.target !== target) lastSent = { target, keys: new Map() };
  const own = sittings.find((one) => same(one.poll.right, poll.right));
  const now = { ...poll, right: own ? findSentKey(own).right : (poll.right ?? []) };
  await Promise.all(sittings.map((one) => changeSitting(one, change)));
  const { before, after } = unshared.value ?? { before: now, after: now };
  const right = change(poll, after.right ?? []);
  unshared.value = { target, answer, before, after: { ...before, right } };
}

/** Offers what has been accepted or refused in a question to its other classes. */
export async function shareAccepted(target: CorrectionTarget): Promise<void> {
  if (!unshared.value) return;
  const { before, after } = unshared.value;
  if (await offerCorrection({ ...target, poll: before }, after)) unshared.value = null;
}

function queueChange(target: CorrectionTarget, answer: string, change: KeyChange): Promise<void> {
  const done = queue.then(() => updateKey(target, answer, change));
  queue = done.catch(() => undefined);
  return done;
}

const makeAccepting =
  (answer: string, accept: boolean): KeyChange =>
  (poll, right) => {
    if (!accept) return removeAnswer(poll, right, answer);
    const rest = removeRefusal(poll, right, answer);
    return credit({ ...poll, right: rest }, answer) ? rest : [...rest, TOLERATED + answer];
  };

const makeRefusing =
  (answer: string, refuse: boolean): KeyChange =>
  (poll, right) => {
    const rest = removeRefusal(poll, right, answer);
    if (!refuse) return rest;
    // Another sitting may have accepted just this answer, which would outweigh the refusal.
    const isAccepting = (one: string, at: number): boolean =>
      at > 0 &&
      one.startsWith(TOLERATED) &&
      !isRefusal(one) &&
      isWrittenAs(poll, answer, readEntry(one));
    return [...rest.filter((one, at) => !isAccepting(one, at)), REFUSED + answer];
  };

export const acceptAnswer = (
  target: CorrectionTarget,
  answer: string,
  accept: boolean,
): Promise<void> => queueChange(target, answer, makeAccepting(answer, accept));

export const refuseAnswer = (
  target: CorrectionTarget,
  answer: string,
  refuse: boolean,
): Promise<void> => queueChange(target, answer, makeRefusing(answer, refuse));

/**
 * Whether the teacher wants a change, once she has seen whose marks it alters. The stage has no
 * `run`, and does not ask: the class would see the names.
 */
async function isConfirmed(
  target: CorrectionTarget,
  change: KeyChange,
  label: string,
): Promise<boolean> {
  if (!target.run) return true;
  const changes = await previewCorrections(
    listSittings(target).map((one) => [
      one,
      { ...one.poll, right: change(one.poll, one.poll.right ?? []) },
    ]),
  );
  return confirmMarkChanges(changes, label);
}

type Props = CorrectionTarget & { answer: string };

/** The button for the other classes, beside the answer that was changed last. */
function ShareButton({
  answer,
  handle,
  ...target
}: Props & { handle: string | undefined }): VNode | null {
  const { value: last } = unshared;
  const isLast = last?.target === formatTarget(target) && last.answer === answer;
  return isLast && hasOtherClasses(target) ? (
    <Button class="quiet accept" data-testid={handle} onPress={() => shareAccepted(target)}>
      {t("acceptElsewhere")}
    </Button>
  ) : null;
}

export function AcceptButton({
  answer,
  handle,
  ...target
}: Props & { handle: string | undefined }): VNode | null {
  const { poll } = target;
  if (!poll.right || !isTyped(poll) || (poll.kind === "number" && answer.includes("±")))
    return null;
  // A student could begin an answer with the cross, so that accepting it refuses another.
  if (isRefusal(TOLERATED + answer)) return null;
  const own = removeAnswer(poll, removeRefusal(poll, poll.right, answer), answer);
  if (credit({ ...poll, right: own }, answer)) return null;
  const accepted = credit(poll, answer) === 1;
  const label = t(accepted ? "unacceptAnswer" : "acceptAnswer");
  return (
    <>
      <Button
        class="quiet accept"
        data-testid={handle}
        aria-label={`${label}: ${answer}`}
        onPress={async () => {
          if (await isConfirmed(target, makeAccepting(answer, !accepted), label))
            await acceptAnswer(target, answer, !accepted);
        }}
      >
        {label}
      </Button>
      <ShareButton {...target} answer={answer} handle={handle && "accept-elsewhere"} />
    </>
  );
}

/** The button for an answer that counts only by leniency. */
export function RefuseButton({ answer, ...target }: Props): VNode {
  const refused = !credit(target.poll, answer);
  const label = t(refused ? "unrefuseAnswer" : "refuseAnswer");
  return (
    <>
      <Button
        class="quiet accept"
        data-testid="refuse"
        aria-label={`${label}: ${answer}`}
        onPress={async () => {
          if (await isConfirmed(target, makeRefusing(answer, !refused), label))
            await refuseAnswer(target, answer, !refused);
        }}
      >
        {label}
      </Button>
      <ShareButton {...target} answer={answer} handle="accept-elsewhere" />
    </>
  );
}

/** Explains the prefixes that a key's `entries` have. */
export const ToleratedHint = ({ entries }: { entries: string[] }): VNode => (
  <>
    {entries.some((one) => one.startsWith(TOLERATED) && !isRefusal(one)) && (
      <p class="soft small">{t("toleratedHint", TOLERATED.trim())}</p>
    )}
    {entries.some(isRefusal) && <p class="soft small">{t("refusedHint", REFUSED.trim())}</p>}
  </>
);
