// The dialog that corrects a question from its results: its wording, its key, and how it counts.

import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { hasForms, isRefusal, readEntry } from "/lib/marks.js";
import { letter } from "/lib/polls.js";
import { t } from "/lib/words.js";
import { parseRightAnswers } from "../model/corrections";
import type { Correction } from "../model/corrections";
import { toOneLine } from "../model/draft-key";
import { isAnyMoved } from "../rules/corrections";
import { formatKey } from "../model/key-text";
import { formatRange, readRange } from "../model/ranges";
import {
  ANSWER_CHARS,
  canBeMarkedByHand,
  canRepeatOptions,
  isArranged,
  isChoice,
  isTyped,
  MOST_WEIGHT,
  OPTION_CHARS,
  QUESTION_CHARS,
} from "../rules/generated";
import { takesSetting } from "../rules/settings";
import { showDialog } from "../ui/dialog";
import { describeExcessLength } from "../ui/text";
import { ToleratedHint } from "./accept-answer";
import { previewCorrections, sendCorrection } from "./apply-correction";
import type { CorrectionTarget } from "./apply-correction";
import { MarkChanges } from "./mark-changes";
import type { MarkChange } from "./mark-previews";
import { OtherClassFields } from "./offer-correction";
import { correctOtherClasses, listOtherClasses, planOtherClasses } from "./other-classes";
import type { OtherClass } from "./other-classes";

export async function askCorrection(run: ArchivedRun, id: string, poll: Poll): Promise<void> {
  const others = await listOtherClasses({ run, id, poll });
  const fields = (
    <>
      <CorrectionFields poll={poll} others={others} />
      {canBeMarked(poll) && (
        <MarkChanges job={(form) => previewCorrection({ run, id, poll }, others, form)} />
      )}
    </>
  );
  await showDialog(fields, t("save"), (form) => saveCorrection(run, id, poll, form));
}

const canBeMarked = ({ named, kind, right }: Poll): boolean =>
  !!named && (isChoice({ kind }) || canBeMarkedByHand({ kind }) || !!right);

/** Under marking rules whose ballots have only a number's value, its form cannot count. */
const canBeStrict = (poll: Poll): boolean =>
  poll.kind === "short" || (poll.kind === "number" && hasForms(poll));

interface CheckboxProps {
  name: string;
  on: boolean;
  label: string;
  handle?: string;
}

const Checkbox = ({ name, on, label, handle }: CheckboxProps): VNode => (
  <label class="switch">
    <input type="checkbox" name={name} data-testid={handle} defaultChecked={on} />
    {label}
  </label>
);

const TextArea = ({ name, label, text }: { name: string; label: string; text: string }): VNode => (
  <textarea
    class="field"
    name={name}
    aria-label={label}
    dir="auto"
    rows={Math.min(6, text.split("\n").length + Math.floor(text.length / 45))}
    defaultValue={text}
    required
  />
);

/** The choice of an option's right match, or its right place. */
function PartnerSelect({
  poll: { options, targets, right = [] },
  at,
}: {
  poll: Poll;
  at: number;
}): VNode {
  const chosen = targets ? Number(right[at]) : right.indexOf(String(at));
  return (
    <select class="field" name="partner" aria-label={`${t("rightAnswer")}: ${letter(at)}`}>
      {(targets ?? options.map((_, place) => place + 1)).map((text, id) => (
        <option value={id} dir="auto" selected={id === chosen}>
          {text}
        </option>
      ))}
    </select>
  );
}

function AcceptedAnswers({ poll: { kind, right = [] } }: { poll: Poll }): VNode {
  const lines = kind === "number" ? right.map((one) => formatRange(one).join(" ± ")) : right;
  return (
    <label>
      {t("correctAccepted")}
      <TextArea name="accepted" label={t("correctAccepted")} text={`${lines.join("\n")}\n`} />
      <ToleratedHint entries={right} />
    </label>
  );
}

function CorrectionFields({ poll, others }: { poll: Poll; others: OtherClass[] }): VNode {
  const marks = canBeMarked(poll);
  const [ticks, setTicks] = useState(poll.right?.length ?? 0);
  return (
    <div class="correction">
      <h2>{t("correctTitle")}</h2>
      <p class="soft small">{t("correctWhy")}</p>
      <TextArea name="question" label={t("correctTitle")} text={poll.question} />
      {poll.options.map((option, at) => (
        <div class="line">
          <b>{letter(at)}</b>
          <TextArea name="option" label={letter(at)} text={option} />
          {marks && isArranged(poll) && <PartnerSelect poll={poll} at={at} />}
          {marks && isChoice(poll) && (
            <input
              type="checkbox"
              name={`right${at}`}
              data-testid="correct-right"
              aria-label={`${t("rightAnswer")}: ${letter(at)}`}
              defaultChecked={poll.right?.includes(String(at))}
              onChange={({ currentTarget: { checked } }) =>
                setTicks((all) => all + (checked ? 1 : -1))
              }
            />
          )}
        </div>
      ))}
      {poll.kind === "single" && (
        <p class="small" role="status" data-testid="correct-several">
          {ticks > 1 && t("correctSeveral", ticks)}
        </p>
      )}
      {marks && isTyped(poll) && <AcceptedAnswers poll={poll} />}
      {marks && canBeStrict(poll) && (
        <Checkbox
          name="strict"
          handle="correct-strict"
          on={!!poll.strict}
          label={t(poll.kind === "number" ? "formHint" : "strictHint")}
        />
      )}
      {marks && (
        <>
          <label class="line">
            {t("correctWeight")}
            <input
              class="field"
              name="weight"
              type="number"
              min={0}
              max={MOST_WEIGHT}
              step="any"
              defaultValue={String(poll.weight || 1)}
              required
            />
          </label>
          <Checkbox name="out" on={poll.weight === 0} label={t("remarkLeftOut")} />
          {takesSetting(poll, "partial") && (
            <Checkbox name="partial" on={!!poll.partial} label={t("remarkPartial")} />
          )}
        </>
      )}
      <OtherClassFields others={others} />
    </div>
  );
}

function readCorrection(form: FormData, poll: Poll): Correction {
  const texts = (name: string): string[] =>
    (form.getAll(name) as string[]).map((text) => text.replaceAll("\r\n", "\n").trimEnd());
  const [[question = ""], options] = [texts("question"), texts("option")];
  const long = [
    describeExcessLength(question, QUESTION_CHARS),
    ...options.map((text) => describeExcessLength(text, OPTION_CHARS)),
  ].find(Boolean);
  if (long) throw new Error(long);
  const isMoved = isAnyMoved(poll.options, options);
  const isRepeated = new Set(options).size < (canRepeatOptions(poll) ? 2 : options.length);
  if ([question, ...options].includes("") || (poll.kind !== "rating" && (isMoved || isRepeated))) {
    throw new Error(t("correctInPlace"));
  }
  if (!canBeMarked(poll)) return { question, options };
  return {
    question,
    options,
    weight: form.has("out") ? 0 : Number(form.get("weight")),
    partial: form.has("partial"),
    ...(canBeStrict(poll) && { strict: form.has("strict") }),
  };
}

function readKey(form: FormData, poll: Poll): boolean[] | string[] {
  const partners = form.getAll("partner") as string[];
  if (poll.kind === "matching") return partners;
  if (poll.kind === "ordering") {
    if (new Set(partners).size < partners.length) throw new Error(t("correctPlaces"));
    return partners.map((_, place) => String(partners.indexOf(String(place))));
  }
  if (!isTyped(poll)) return poll.options.map((_, at) => form.has(`right${at}`));
  const lines = ((form.get("accepted") ?? "") as string).split("\n").map(toOneLine).filter(Boolean);
  return lines.map((line) => {
    const { range, problem } =
      poll.kind === "number"
        ? readRange(line.split(/±|\+\/?-/), poll.unit)
        : { range: line, problem: describeExcessLength(readEntry(line), ANSWER_CHARS) };
    if (problem) throw new Error(problem);
    return range;
  });
}

/** Reads the dialog's form, or throws why it cannot be saved. `after` is the corrected poll. */
function readForm(
  form: FormData,
  poll: Poll,
): { typed: Correction; right: boolean[] | string[]; after: Poll } {
  const [typed, right] = [readCorrection(form, poll), readKey(form, poll)];
  const hasKey = right.some((one) => one && !isRefusal(String(one)));
  if (poll.right && !hasKey) throw new Error(t("correctNeedsKey"));
  return {
    typed,
    right,
    after: { ...poll, ...typed, right: parseRightAnswers(`${formatKey(right)}:`) },
  };
}

/** Returns whose marks saving the form would change, in this class and in the ticked ones. */
export async function previewCorrection(
  target: CorrectionTarget,
  others: OtherClass[],
  form: FormData,
): Promise<MarkChange[]> {
  const { after } = readForm(form, target.poll);
  const plan = planOtherClasses(others, form.getAll("also"), target.poll, after);
  return previewCorrections([[target, after], ...plan]);
}

export async function saveCorrection(
  run: ArchivedRun,
  id: string,
  poll: Poll,
  form: FormData,
): Promise<void> {
  const { typed, right, after } = readForm(form, poll);
  await sendCorrection({ run, id, poll }, typed, right);
  const ticked = form.getAll("also");
  if (ticked.length === 0) return;
  await correctOtherClasses(await listOtherClasses({ run, id, poll }), ticked, poll, after);
}
