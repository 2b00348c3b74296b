// The parts of the form for answers that are no options: spellings, numbers and distractors.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { QUESTION_LIMITS } from "../model/fields";
import { readRange } from "../model/ranges";
import { ToleratedHint } from "../results/accept-answer";
import { changeFields, fields } from "./editor";
import { TextField } from "./text-field";

const replaceAt = <Item,>(items: Item[], at: number, item: Item): Item[] =>
  items.map((one, index) => (index === at ? item : one));

const LISTS = {
  accepted: {
    handle: "new-accepted",
    label: "editAccepted",
    chars: QUESTION_LIMITS.answer,
    most: QUESTION_LIMITS.accepted,
  },
  distractors: {
    handle: "new-distractor",
    label: "editDistractors",
    chars: QUESTION_LIMITS.option,
    most: QUESTION_LIMITS.options,
  },
};

/** A list of text fields, which always has an empty one to type into. */
function TextList({ member }: { member: keyof typeof LISTS }): VNode {
  const [{ handle, label, chars, most }, given = []] = [LISTS[member], fields.value[member]];
  const texts = given.at(-1) === "" || given.length >= most ? given : [...given, ""];
  return (
    <fieldset class="typed new-options">
      <legend class="small">{t(label)}</legend>
      {texts.map((text, at) => (
        <TextField
          multiline={member === "distractors"}
          data-testid={handle}
          aria-label={`${t(label)} ${at + 1}`}
          required={member === "accepted" && !texts.some(Boolean)}
          value={text}
          most={chars}
          onText={(typed) => changeFields({ [member]: replaceAt(texts, at, typed) })}
        />
      ))}
    </fieldset>
  );
}

export const DistractorFields = (): VNode => <TextList member="distractors" />;

export function SpellingFields(): VNode {
  const { strict = false, accepted = [] } = fields.value;
  return (
    <>
      <TextList member="accepted" />
      <div class="inline-fields">
        <label>
          <input
            type="checkbox"
            data-testid="new-strict"
            checked={strict}
            onChange={() => changeFields({ strict: !strict })}
          />
          {t("strictHint")}
        </label>
        <p class="soft">{t("shortHint")}</p>
        <ToleratedHint entries={accepted} />
      </div>
    </>
  );
}

export function NumberFields(): VNode {
  const { ranges: given, unit = "" } = fields.value;
  const ranges = given.length > 0 ? given : [[]];
  const set = (at: number, range: string[]): void =>
    changeFields({ ranges: replaceAt(ranges, at, range) });
  return (
    <>
      {ranges.map(([value = "", tolerance = ""], at) => (
        <div class="typed numbers">
          <label>
            {t("rightAnswer")}
            <TextField
              data-testid="new-number"
              value={value}
              most={QUESTION_LIMITS.answer}
              required={!!tolerance}
              fault={readRange([value], unit).problem}
              onText={(text) => set(at, [text, tolerance])}
            />
          </label>
          <label>
            {t("editTolerance")}
            <TextField
              data-testid="new-tolerance"
              value={tolerance}
              most={QUESTION_LIMITS.answer}
              fault={readRange(["1", tolerance], unit).problem}
              onText={(text) => set(at, [value, text])}
            />
          </label>
          {at === 0 && (
            <label>
              {t("editUnit")}
              <TextField
                data-testid="new-unit"
                value={unit}
                most={QUESTION_LIMITS.unit}
                onText={(text) => changeFields({ unit: text })}
              />
            </label>
          )}
        </div>
      ))}
      <p class="soft small">{t("numberHint")}</p>
      <ToleratedHint entries={ranges.flat()} />
    </>
  );
}
