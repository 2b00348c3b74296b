// The smaller parts of the form: the kind of question, a rating's labels, the marking, and further
// settings.

import type { VNode } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { t } from "/lib/words.js";
import { canShuffle, hasParts, needsOrder } from "../model/fields";
import {
  EXPLANATION_CHARS,
  KINDS,
  LEAST_SECONDS,
  MOST_SECONDS,
  MOST_WEIGHT,
  OPTION_CHARS,
  QUESTION_CHARS,
} from "../rules/generated";
import { changeFields, fields, locked, openedDraft, takePicture } from "./editor";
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
  const { kind, weight, leftOut, partial = false } = fields.value;
  return (
    <div class="inline-fields">
      <label>
        {t("editWeight")}
        <input
          class="field"
          data-testid="new-weight"
          type="number"
          min={0}
          max={MOST_WEIGHT}
          step="any"
          disabled={leftOut}
          readOnly={locked.value}
          value={weight}
          onInput={(event) => changeFields({ weight: event.currentTarget.value })}
        />
      </label>
      <label>
        <input
          type="checkbox"
          data-testid="new-left-out"
          checked={leftOut}
          onChange={() => changeFields({ leftOut: !leftOut })}
        />
        {t("editLeftOut")}
      </label>
      {hasParts(kind) && (
        <label>
          <input
            type="checkbox"
            data-testid="new-partial"
            checked={partial}
            onChange={() => changeFields({ partial: !partial })}
          />
          {t("editPartial")}
        </label>
      )}
    </div>
  );
}

function choosePicture({ currentTarget: input }: { currentTarget: HTMLInputElement }): void {
  if (input.files?.[0]) takePicture(input.files[0]);
  input.value = "";
}

/** How an open question is marked. Other kinds have these fields once they have a right answer. */
export const OpenMarkingFields = (): VNode => (
  <>
    <MarkingFields />
    <p class="soft small">{t("writtenNamed")}</p>
  </>
);

export function MoreSettings(): VNode {
  const { kind, seconds, picture, explanation = "", shuffled = false } = fields.value;
  const [fold, chooser] = [useRef<HTMLDetailsElement>(null), useRef<HTMLInputElement>(null)];
  const used = kind === "slide" || !!seconds || !!picture || !!explanation || shuffled;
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
        {kind !== "slide" && (
          <label>
            {t("limit")}
            <input
              class="field"
              data-testid="seconds"
              type="number"
              min={LEAST_SECONDS}
              max={MOST_SECONDS}
              readOnly={locked.value}
              value={seconds}
              onInput={(event) => changeFields({ seconds: event.currentTarget.value })}
            />
          </label>
        )}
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
      {kind !== "slide" && (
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
          {canShuffle(kind) && <ShuffleField />}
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
