// Sends a correction: to be stored beside an archived run, or to the lesson and its class in
// progress.

import { t } from "/lib/words.js";
import { listSittingIds } from "../classes/column-links";
import { listSittingsAsked } from "../classes/column-sharing";
import { addRightAnswers, loadUncorrected, unsealChange } from "../classes/runs";
import { TICK } from "../model/amendments";
import { stampCorrection } from "../model/correction-times";
import { parseRightAnswers } from "../model/corrections";
import type { Correction } from "../model/corrections";
import { toMessageMembers } from "../model/drafts";
import { makeKey } from "../model/keys";
import type { Key } from "../model/keys";
import { isRevealed } from "../model/rounds";
import { connection, send, state } from "../model/server";
import { ACCEPTED_ANSWERS, MARKING_SETTINGS } from "../rules/generated";
import { pickSettings, readSettings } from "../rules/settings";
import { coverHandMarks, findAskingRun, previewChange, rewriteQuestion } from "./mark-previews";
import type { MarkChange } from "./mark-previews";

/** The poll to correct. Without `run`, it is the lesson's, and that of its class in progress. */
export interface CorrectionTarget {
  run?: Run | undefined;
  id: string;
  poll: Poll;
  /**
   * The correction was made on a laptop that did not have this run. So it yields to any that the
   * teacher makes for the run itself, on either laptop.
   */
  isCarried?: true;
}

export function isArchived({ id, lesson_id }: Run): boolean {
  const { run, _paused } = state.peek();
  return id !== run.id && id !== _paused[lesson_id]?.id;
}

/** Returns where a correction is stored: with each sitting of a column that had the question. */
function listTargets(target: CorrectionTarget): CorrectionTarget[] {
  const { run, id, poll } = target;
  if (!run?.sittings) return [target];
  const first = poll.first ?? id;
  return listSittingsAsked(run.sittings, first, poll).map((one) =>
    Object.assign(one, { id: first }),
  );
}

const findRunId = ({ run, id, poll }: CorrectionTarget): string | undefined =>
  run?.id ?? findAskingRun(poll.first ?? id);

/** Returns whose marks would change if each target got the marking of its poll. */
export async function previewCorrections(
  corrections: [target: CorrectionTarget, made: Poll][],
): Promise<MarkChange[]> {
  const all = corrections.flatMap(([target, made]) =>
    listTargets(target).map((one) => ({
      runId: findRunId(one),
      first: one.poll.first ?? one.id,
      made,
    })),
  );
  function correct(run: ArchivedRun): ArchivedRun {
    const own = all.find(({ runId }) => runId === run.id);
    return own ? rewriteQuestion(run, own.first, (poll) => copyMarking(poll, own.made)) : run;
  }
  const columns = new Set(all.flatMap(({ runId }) => (runId && listSittingIds(runId)[0]) ?? []));
  return (await Promise.all([...columns].map((id) => previewChange(id, correct)))).flat();
}

/** Returns a poll with the key and the settings of `made`. An anonymous poll is never marked. */
function copyMarking(poll: Poll, made: Poll): Poll {
  const { right: _, _sealed, ...unkeyed } = poll;
  const marking = {
    ...readSettings(made, MARKING_SETTINGS),
    ...(made.right?.length && { right: made.right }),
  };
  return poll.named ? { ...unkeyed, ...marking } : poll;
}

/** Seals and sends a correction. Resolves to the new key's commitment. */
export async function sendCorrection(
  target: CorrectionTarget,
  typed: Correction,
  right: boolean[] | string[],
): Promise<string | undefined> {
  if (right.length > ACCEPTED_ANSWERS) throw new Error(t("manyAccepted", ACCEPTED_ANSWERS));
  const made = await makeKey(right);
  const { weight = 1, commitment } = target.poll;
  if ((typed.weight ?? weight) !== weight || (made && !commitment))
    await coverHandMarks(findRunId(target));
  await Promise.all(listTargets(target).map((one) => storeCorrection(one, typed, made)));
  return made?.key.commitment;
}

async function storeCorrection(
  { run, id, poll, isCarried }: CorrectionTarget,
  typed: Correction,
  made: Key | undefined,
): Promise<void> {
  const poll_id = poll.first ?? id;
  const key = made && { commitment: made.key.commitment, _sealed: made.key.sealed };
  if (run && isArchived(run)) {
    // This replaces the earlier correction, and so repeats what that may have changed.
    const correction = {
      strict: !!poll.strict,
      ...typed,
      ...pickSettings({ ...poll, ...typed }, MARKING_SETTINGS),
      ...key,
      ...(made && { right: parseRightAnswers(made.opened) }),
    };
    const { corrections, corrected_at } = state.peek()._archive[run.id]?.about ?? {};
    const [stored, at = 0] = [corrections?.[poll_id], corrected_at?.[poll_id]];
    const value = stored ? await unsealChange<Correction | null>(stored) : undefined;
    const now = isCarried ? undefined : connection.time();
    const changed = stampCorrection(poll, correction, { value, at }, now);
    const sealed = await connection.seal({ ...correction, changed });
    const message = { run_id: run.id, poll_id, sealed };
    const next = Math.max(at, run.names._changed?.[`key ${poll_id}`] ?? 0) + TICK;
    await (isCarried
      ? send("put_correction", { ...message, at: next })
      : send("correct_run", message));
  } else {
    const stored = state.peek()._questions[poll_id] ?? poll;
    await send("edit_poll", {
      ...toMessageMembers({
        ...stored,
        ...typed,
        ...key,
        ...(poll.targets && { targets: poll.targets }),
      }),
      poll_id,
      is_correction: true,
      opened: made && isRevealed(state.peek(), poll_id) ? made.opened : null,
    });
  }
}

/** Gives a question of an archived run the wording and the key that it had when its class ended. */
export async function undoCorrection(run: Run, poll_id: string): Promise<void> {
  await coverHandMarks(run.id);
  const sealed = await connection.seal(null);
  const corrected = run.sittings?.filter((one) => one.corrected?.includes(poll_id)) ?? [run];
  await Promise.all(
    corrected.map(({ id }) => send("correct_run", { run_id: id, poll_id, sealed })),
  );
}

/** Returns whose marks `undoCorrection` would change. */
export const previewUndo = (runId: string, pollId: string): Promise<MarkChange[]> =>
  previewChange(runId, async (run) => {
    const { polls } = await addRightAnswers(await loadUncorrected(run.id, pollId));
    return { ...run, polls };
  });
