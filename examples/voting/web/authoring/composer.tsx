// The form for one question. It is made for a teacher who types while the class waits: Enter goes
// to the next field.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { isQuiz } from "../model/fields";
import { getFlag } from "../model/flags";
import { isLive, countVotes } from "../model/lessons";
import { state } from "../model/server";
import {
  canBeMarkedByHand,
  hasOptions,
  isTyped,
  isWritten,
  OPTION_CHARS,
  QUESTION_CHARS,
} from "../rules/generated";
import { useAttempt } from "../ui/controls";
import { describeExcessLength } from "../ui/text";
import { duplicateQuestion } from "./after-slide";
import {
  changeFields,
  discarded,
  draft,
  editing,
  fields,
  dropDraft,
  openDraft,
  openedDraft,
  problem,
  questionField,
} from "./editor";
import { Options } from "./options";
import { saveDraft } from "./saving";
import {
  KindChoice,
  MarkingFields,
  MoreSettings,
  OpenMarkingFields,
  ScaleFields,
  wasAskedByName,
} from "./settings";
import { TextField } from "./text-field";
import { DistractorFields, NumberFields, SpellingFields } from "./typed-answers";
import { storeDraft, findUnsavedDraft } from "./unsaved-drafts";

/**
 * The code of a key that confirms a composition. Safari ends the composition before that key, and
 * marks it only by this.
 */
const IME_KEY = 229;
const ENTER_STOPS = "textarea:not(#explanation), #scale input, .typed .field, #create, #save";

/** The part of the form that only one kind of question has. */
const KIND_FIELDS: Partial<Record<Kind, () => VNode>> = {
  rating: ScaleFields,
  short: SpellingFields,
  number: NumberFields,
  matching: DistractorFields,
};

const caution = computed(() => {
  const { id, lesson } = openedDraft.value;
  const votes = countVotes(state.value, lesson, id);
  const marked = isQuiz(draft.value) && wasAskedByName.value;
  const kept = votes > 0 && t(marked ? "keepsAndMarks" : "keepsVotes", votes);
  const unmarked = votes > 0 && isQuiz(draft.value) && !marked && t("staysAnonymous");
  const live = isLive(state.value, id) && t("isLive");
  return [getFlag(id), live, kept, unmarked].filter(Boolean).join(" ");
});

const formProblem = computed(() => {
  const { question, options, picture } = draft.value;
  return [
    problem.value,
    describeExcessLength(question, QUESTION_CHARS),
    ...options.map(({ text }) => describeExcessLength(text, OPTION_CHARS)),
    describeExcessLength(picture?.alt ?? "", QUESTION_CHARS),
  ].find(Boolean);
});

export function Composer(): VNode {
  const { kind, question } = fields.value;
  const KindFields = KIND_FIELDS[kind];
  const { busy, attempt } = useAttempt((text) => (problem.value = text));

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    attempt(() => saveDraft(event.submitter?.id === "create"));
  }

  return (
    <form id="composer" class="panel" autocomplete="off" onSubmit={submit} onKeyDown={handleEnter}>
      <div class="row">
        <h2>
          <label for="new-question">{t(editing.value ? "edit" : "newQuestion")}</label>
        </h2>
        <p id="typing" class="soft small">
          {t("newLineHint")}{" "}
          <code dir="ltr">
            **<b>{t("boldText")}</b>**
          </code>{" "}
          <code dir="ltr">`print()`</code> <code dir="ltr">{"$\\sqrt{x}$"}</code>
        </p>
      </div>
      <p id="caution" class="edit-note">
        {caution}
      </p>
      <TextField
        multiline
        required
        id="new-question"
        data-testid="new-question"
        aria-describedby="caution typing"
        fieldRef={questionField}
        value={question}
        most={QUESTION_CHARS}
        onText={(text) => changeFields({ question: text })}
      />
      <KindChoice />
      {hasOptions({ kind }) && <Options />}
      {KindFields && <KindFields />}
      {isWritten({ kind }) && !isTyped({ kind }) && <p class="soft small">{t("identical")}</p>}
      {isQuiz(draft.value) && <MarkingFields />}
      {canBeMarkedByHand({ kind }) && <OpenMarkingFields />}
      <MoreSettings />
      <div class="row saving">
        <p id="problem" class="problem" role="alert">
          {formProblem.value}
        </p>
        {!editing.value && (
          <button id="create" class="plain" data-testid="create-poll" {...busy}>
            {t(kind === "slide" ? "showSlide" : "start")}
          </button>
        )}
        <button id="save" class="primary" data-testid="save-poll" {...busy}>
          {t("save")}
        </button>
        {editing.value && (
          <button type="button" class="quiet" onClick={duplicateQuestion}>
            {t("duplicate")}
          </button>
        )}
        <DiscardButtons />
      </div>
    </form>
  );
}

function DiscardButtons(): VNode {
  const [kept, gone] = [findUnsavedDraft(openedDraft.value.id), discarded.value];

  function discard(): void {
    dropDraft(openedDraft.value, editing.value);
    discarded.value = kept;
    questionField.current?.focus();
  }

  function restore(): void {
    if (!gone) return;
    storeDraft(gone);
    openDraft(gone);
  }

  return (
    <>
      {(kept || editing.value) && (
        <button type="button" class="quiet" data-testid="discard-draft" onClick={discard}>
          {t(kept ? "discardDraft" : "cancel")}
        </button>
      )}
      {gone && (
        <button type="button" class="quiet" data-testid="restore-draft" onClick={restore}>
          {t("restoreDraft")}
        </button>
      )}
      {kept && (
        <p id="kept" class="soft small">
          {t("draftKept")}
        </p>
      )}
    </>
  );
}

function handleEnter(event: KeyboardEvent): void {
  if (event.key !== "Enter" || event.isComposing || event.keyCode === IME_KEY) return;
  const [form, target] = [event.currentTarget as HTMLElement, event.target as HTMLElement];
  if (event.ctrlKey || event.metaKey) {
    event.preventDefault();
    form.querySelector<HTMLElement>("#create, #save")?.click();
    return;
  }
  if (target instanceof HTMLTextAreaElement) {
    const fences = target.value.slice(0, target.selectionStart).split("```").length - 1;
    const isProse = fields.value.kind === "slide" || target.id === "explanation";
    if (event.shiftKey || isProse || fences % 2) return; // a new line
  } else if (target.matches("button, summary, [type=file]")) return;
  event.preventDefault();
  const stops = [...form.querySelectorAll<HTMLElement>(ENTER_STOPS)];
  if (stops.includes(target)) stops[stops.indexOf(target) + 1]?.focus();
}
