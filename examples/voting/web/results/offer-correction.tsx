// Offers a corrected key, weight or accepted answer to the other classes that had the question.

import type { VNode } from "preact";
import type { Manifest } from "/ftweb/files.js";
import { same } from "/lib/polls.js";
import { t } from "/lib/words.js";
import { parseRightAnswers } from "../model/corrections";
import { mergeKey } from "../model/draft-key";
import type { SealedDraft } from "../model/drafts";
import { isAnyMoved } from "../rules/corrections";
import { canBeMarkedByHand, isChoice, MARKING_SETTINGS } from "../rules/generated";
import { readSettings } from "../rules/settings";
import { showDialog } from "../ui/dialog";
import { RichText } from "../ui/text";
import { previewCorrections } from "./apply-correction";
import type { CorrectionTarget } from "./apply-correction";
import { confirmMarkChanges, MarkChanges } from "./mark-changes";
import { coverHandMarks, findAskingRun } from "./mark-previews";
import type { MarkChange } from "./mark-previews";
import {
  correctOtherClasses,
  hasSameMarking,
  listOtherClasses,
  planOtherClasses,
  repeatCorrection,
  toKeyedPoll,
} from "./other-classes";
import type { OtherClass } from "./other-classes";

/** A checkbox for each class, ticked where the question is the same. */
export function OtherClassFields({ others }: { others: OtherClass[] }): VNode | null {
  if (others.length === 0) return null;
  return (
    <fieldset class="other-classes">
      <legend>{t("otherClasses")}</legend>
      {others.map(({ id, label, target, remark }) => (
        <label key={id} class="switch">
          <input
            type="checkbox"
            name="also"
            value={id}
            data-testid="correct-also"
            defaultChecked={!remark}
            disabled={!target}
          />
          <span>
            {label}
            {remark && <small class="soft">{remark}</small>}
          </span>
        </label>
      ))}
    </fieldset>
  );
}

/** Returns the other classes, without those that are marked as the correction says already. */
async function listUncorrected(source: CorrectionTarget, after: Poll): Promise<OtherClass[]> {
  return (await listOtherClasses(source)).filter(
    ({ target }) =>
      !target || !hasSameMarking(repeatCorrection(source.poll, after, target.poll), target.poll),
  );
}

function askForClasses(others: OtherClass[], before: Poll, after: Poll): Promise<boolean> {
  return showDialog(
    <div class="correction">
      <h2>{t("offerTitle")}</h2>
      <p class="clamped">
        <RichText text={after.question} />
      </p>
      <p class="soft small">{t("correctWhy")}</p>
      <OtherClassFields others={others} />
      <MarkChanges
        job={(form) =>
          previewCorrections(planOtherClasses(others, form.getAll("also"), before, after))
        }
      />
    </div>,
    others.some(({ target }) => target) ? t("offerApply") : undefined,
    (form) => correctOtherClasses(others, form.getAll("also"), before, after),
  );
}

/** Offers the change from `source` to `after`. Resolves to false if the teacher cancels. */
export async function offerCorrection(source: CorrectionTarget, after: Poll): Promise<boolean> {
  const others = await listUncorrected(source, after);
  if (others.length > 0) return askForClasses(others, source.poll, after);
  await showDialog(t("offerNobody"));
  return true;
}

/** Returns a poll whose key has texts in place of ids, and so survives moving its options. */
function spellOutKey(poll: Poll): Poll {
  const { options, accepted } = mergeKey(poll, poll.right ?? []);
  const texts = isChoice(poll)
    ? options.flatMap(({ text, right }) => (right ? text : [])).sort()
    : options.map(({ text, match = "" }) => `${text}\n${match}`);
  return { ...poll, right: accepted ?? texts };
}

type SentQuestion = Omit<Question, "picture"> & { picture: { manifest: Manifest } | null };

/** Returns a question as an edit leaves it. The state may not have the edit until after its reply. */
function applyEdit(old: Poll, { members, opened = "" }: SealedDraft): Poll {
  const { picture, ...sent } = members as SentQuestion;
  const { status, shown, counts, voters, picture: earlier } = old;
  const edited = {
    ...sent,
    status,
    shown,
    counts,
    voters,
    named: true,
    right: parseRightAnswers(opened),
  };
  if (!picture) return edited;
  // No class has a picture that was added just now, whatever id it gets.
  const id = earlier && same(earlier._manifest, picture.manifest) ? earlier.id : "";
  return { ...edited, picture: { id, alt: "", _manifest: picture.manifest } };
}

/** Returns whose marks an edit would change in the class that is being asked the question. */
export async function previewEdit(
  id: string,
  earlier: Question | undefined,
  edit: SealedDraft,
): Promise<MarkChange[]> {
  if (!earlier || !findAskingRun(id)) return [];
  const poll = await toKeyedPoll(earlier);
  const after = applyEdit(poll, edit);
  // An edit that the votes do not fit deletes them, and has a dialog of its own.
  if (hasSameMarking(poll, after) || !canKeepBallots(poll, after)) return [];
  return previewCorrections([[{ id, poll }, after]]);
}

const canKeepBallots = (old: Poll, made: Poll): boolean =>
  old.kind === made.kind &&
  made.options.length >= old.options.length &&
  !isAnyMoved(old.options, made.options);

/** Asks before an edit changes marks. Resolves to false if the teacher cancels. */
export async function confirmEdit(
  id: string,
  earlier: Question | undefined,
  edit: SealedDraft,
): Promise<boolean> {
  const changes = await previewEdit(id, earlier, edit);
  if (!(await confirmMarkChanges(changes, t("save")))) return false;
  if (changes.length > 0) await coverHandMarks(findAskingRun(id));
  return true;
}

/** Offers what an edit has changed in the marking of the question that was `earlier`. */
export async function offerEditedKey(
  id: string,
  earlier: Question | undefined,
  edit: SealedDraft,
): Promise<void> {
  if (!earlier || !(edit.opened || canBeMarkedByHand(earlier))) return;
  const old = await toKeyedPoll(earlier);
  const after = applyEdit(old, edit);
  if (after.kind !== old.kind) return;
  const isOnlyMoved = hasSameMarking(spellOutKey(old), spellOutKey(after));
  if (isOnlyMoved || hasSameMarking(old, after)) return;
  // An edit may make another question of it. So classes are compared with its new wording, and keep
  // their own.
  const marking = { right: old.right ?? [], ...readSettings(old, MARKING_SETTINGS) };
  const source = { id, poll: { ...after, ...marking } };
  const others = await listUncorrected(source, after);
  if (others.length > 0) await askForClasses(others, source.poll, after);
}
