// The parts of the form for answers that are no options: spellings, numbers and distractors.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { MOST } from "../model/fields";
import { readRange } from "../model/ranges";
import { change, fields } from "./editor";
import { Field } from "./text-field";

const replaced = <Item,>(items: Item[], at: number, item: Item): Item[] =>
  items.map((one, index) => (index === at ? item : one));

const LISTS = {
  accepted: {
    handle: "new-accepted",
    label: "editAccepted",
    chars: MOST.answer,
    most: MOST.accepted,
  },
  distractors: {
    handle: "new-distractor",
    label: "editDistractors",
    chars: MOST.option,
    most: MOST.options,
  },
};

/** There is always an empty field to type into. */
function Texts({ member }: { member: keyof typeof LISTS }): VNode {
  const [{ handle, label, chars, most }, given = []] = [LISTS[member], fields.value[member]];
  const texts = given.at(-1) === "" || given.length >= most ? given : [...given, ""];
  return (
    <fieldset class="typed new-options">
      <legend class="small">{t(label)}</legend>
      {texts.map((text, at) => (
        <Field
          multiline={member === "distractors"}
          data-testid={handle}
          aria-label={`${t(label)} ${at + 1}`}
          required={member === "accepted" && !texts.some(Boolean)}
          value={text}
          most={chars}
          onText={(typed) => change({ [member]: replaced(texts, at, typed) })}
        />
      ))}
    </fieldset>
  );
}

export const Distractors = (): VNode => <Texts member="distractors" />;

export function Spellings(): VNode {
  const { strict = false } = fields.value;
  return (
    <>
      <Texts member="accepted" />
      <div class="inline-fields">
        <label>
          <input
            type="checkbox"
            data-testid="new-strict"
            checked={strict}
            onChange={() => change({ strict: !strict })}
          />
          {t("strictHint")}
        </label>
        <p class="soft">{t("shortHint")}</p>
      </div>
    </>
  );
}

export function Numbers(): VNode {
  const { ranges: given, unit = "" } = fields.value;
  const ranges = given.length > 0 ? given : [[]];
  const set = (at: number, range: string[]): void =>
    change({ ranges: replaced(ranges, at, range) });
  return (
    <>
      {ranges.map(([value = "", tolerance = ""], at) => (
        <div class="typed numbers">
          <label>
            {t("rightAnswer")}
            <Field
              data-testid="new-number"
              value={value}
              most={MOST.answer}
              required={!!tolerance}
              fault={readRange([value], unit).problem}
              onText={(text) => set(at, [text, tolerance])}
            />
          </label>
          <label>
            {t("editTolerance")}
            <Field
              data-testid="new-tolerance"
              value={tolerance}
              most={MOST.answer}
              fault={readRange(["1", tolerance], unit).problem}
              onText={(text) => set(at, [value, text])}
            />
          </label>
          {at === 0 && (
            <label>
              {t("editUnit")}
              <Field
                data-testid="new-unit"
                value={unit}
                most={MOST.unit}
                onText={(text) => change({ unit: text })}
              />
            </label>
          )}
        </div>
      ))}
      <p class="soft small">{t("numberHint")}</p>
    </>
  );
}
