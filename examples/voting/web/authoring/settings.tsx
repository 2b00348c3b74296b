// The smaller parts of the form: the kind of question, a rating's labels, the marking, and further
// settings.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { t } from "/lib/words.js";
import { needsOrder } from "../model/fields";
import { state } from "../model/server";
import {
  DISPLAY_SETTINGS,
  EXPLANATION_CHARS,
  KINDS,
  OPTION_CHARS,
  QUESTION_CHARS,
  takesVotes,
  TIMING_SETTINGS,
} from "../rules/generated";
import { takesSetting } from "../rules/settings";
import { changeFields, draft, fields, openedDraft, takePicture } from "./editor";
import { SettingField } from "./setting-field";
import { TextField } from "./text-field";

export const KindChoice = (): VNode => (
  <fieldset id="kinds" class="kinds">
    <legend class="unseen">{t("kind")}</legend>
    {KINDS.map((kind) => (
      <label data-testid="kind" data-kind={kind}>
        <input
          type="radio"
          name="kind"
          checked={fields.value.kind === kind}
          onChange={() => changeFields({ kind })}
        />
        <span>{t(`${kind}Kind`)}</span>
      </label>
    ))}
  </fieldset>
);

export const ScaleFields = (): VNode => (
  <div id="scale" class="inline-fields">
    {(["low", "high"] as const).map((end) => (
      <label class="grows">
        {end === "low" ? 1 : 5} =
        <TextField
          data-testid={`label-${end}`}
          value={fields.value[end]}
          most={OPTION_CHARS}
          onText={(text) => changeFields({ [end]: text })}
        />
      </label>
    ))}
  </div>
);

export function MarkingFields(): VNode {
  const { leftOut } = fields.value;
  return (
    <div class="inline-fields">
      <SettingField name="weight" label="editWeight" handle="new-weight" disabled={leftOut} />
      <label>
        <input
          type="checkbox"
          data-testid="new-left-out"
          checked={leftOut}
          onChange={() => changeFields({ leftOut: !leftOut })}
        />
        {t("editLeftOut")}
      </label>
      <SettingField name="partial" label="editPartial" handle="new-partial" />
    </div>
  );
}

function choosePicture({ currentTarget: input }: { currentTarget: HTMLInputElement }): void {
  if (input.files?.[0]) takePicture(input.files[0]);
  input.value = "";
}

/**
 * Whether the class under way, or a paused one, was asked this question by name. No edit changes
 * that for answers that were given. Undefined if it has not been asked.
 */
export const wasAskedByName = computed(() => {
  const [{ id, lesson }, now] = [openedDraft.value, state.value];
  const poll = (lesson === now.lesson ? now.polls : now._paused[lesson]?.polls)?.[id];
  return poll && !!poll.named;
});

function describeNaming(): string {
  if (wasAskedByName.value === false) return t("staysAnonymous");
  return t(wasAskedByName.value ? "staysNamed" : "writtenNamed");
}

/** How an open question is marked. Other kinds have these fields once they have a right answer. */
export const OpenMarkingFields = (): VNode => (
  <>
    <MarkingFields />
    <p class="soft small">{describeNaming()}</p>
  </>
);

export function MoreSettings(): VNode {
  const { kind, picture, explanation = "" } = fields.value;
  const [fold, chooser] = [useRef<HTMLDetailsElement>(null), useRef<HTMLInputElement>(null)];
  const isSet = [...TIMING_SETTINGS, ...DISPLAY_SETTINGS].some((name) => name in draft.value);
  const used = kind === "slide" || !!picture || !!explanation || isSet;
  const unfold = () => fold.current?.setAttribute("open", "");
  useLayoutEffect(() => {
    if (used) unfold();
  }, [used, picture?.source, openedDraft.value.id]);

  function remove(): void {
    changeFields({ picture: undefined, shared: undefined });
    chooser.current?.focus();
  }

  return (
    <details id="more" data-testid="more" ref={fold} onInvalidCapture={unfold}>
      <summary>{t("timerAndPicture")}</summary>
      <div class="inline-fields">
        <SettingField name="seconds" label="limit" handle="seconds" />
        <label class="file-chooser">
          {t("pictureHow")}
          <input
            data-testid="picture"
            type="file"
            accept="image/*"
            ref={chooser}
            onChange={choosePicture}
          />
        </label>
      </div>
      {picture && (
        <div class="inline-fields">
          <label class="grows">
            {t("alt")}
            <TextField
              data-testid="alt"
              value={picture.alt}
              most={QUESTION_CHARS}
              onText={(alt) => changeFields({ picture: { ...picture, alt } })}
            />
          </label>
          <button type="button" class="quiet" onClick={remove}>
            {t("removePicture")}
          </button>
        </div>
      )}
      {takesVotes({ kind }) && (
        <div class="inline-fields">
          <label class="grows">
            {t("editExplanation")}
            <TextField
              multiline
              id="explanation"
              data-testid="new-explanation"
              value={explanation}
              most={EXPLANATION_CHARS}
              onText={(text) => changeFields({ explanation: text })}
            />
          </label>
          {takesSetting({ kind }, "shuffled") && <ShuffleField />}
        </div>
      )}
    </details>
  );
}

function ShuffleField(): VNode {
  const { options, shuffled = false } = fields.value;
  const isFixed = needsOrder(options);
  return (
    <label>
      <input
        type="checkbox"
        data-testid="new-shuffled"
        checked={shuffled && !isFixed}
        disabled={isFixed}
        onChange={() => changeFields({ shuffled: !shuffled })}
      />
      {t("editShuffled")}
      {isFixed && <span class="soft">{t("editUnshuffled")}</span>}
    </label>
  );
}
