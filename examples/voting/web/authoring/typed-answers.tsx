// The parts of the form for answers that are no options: spellings, numbers and distractors.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { isQuiz } from "../model/fields";
import { findGiveaway } from "../model/giveaway";
import { readRange } from "../model/ranges";
import { ToleratedHint } from "../results/accept-answer";
import { ACCEPTED_ANSWERS, ANSWER_CHARS, OPTION_CHARS, OPTIONS } from "../rules/generated";
import { changeFields, draft, fields } from "./editor";
import { SettingField } from "./setting-field";
import { TextField } from "./text-field";

const replaceAt = <Item,>(items: Item[], at: number, item: Item): Item[] =>
  items.map((one, index) => (index === at ? item : one));

const LISTS = {
  accepted: {
    handle: "new-accepted",
    label: "editAccepted",
    chars: ANSWER_CHARS,
    most: ACCEPTED_ANSWERS,
  },
  distractors: {
    handle: "new-distractor",
    label: "editDistractors",
    chars: OPTION_CHARS,
    most: OPTIONS,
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

/** The box that makes a question strict, and what could be copied from the question without it. */
function StrictChoice({ label, reason }: { label: string; reason: string }): VNode {
  const [{ strict = false }, giveaway] = [draft.value, findGiveaway(draft.value)];
  // The isolates keep 84/7 in order within Arabic.
  const note = giveaway && t(strict ? reason : "giveawayCounts", `\u2068${giveaway}\u2069`);
  return (
    <>
      <label>
        <input
          type="checkbox"
          data-testid="new-strict"
          aria-describedby="giveaway"
          checked={strict}
          onChange={() => changeFields({ strict: !strict })}
        />
        {t(label)}
      </label>
      <p id="giveaway" class="edit-note" data-testid="giveaway" role="status">
        {note}
      </p>
    </>
  );
}

export function SpellingFields(): VNode {
  const { accepted = [] } = fields.value;
  return (
    <>
      <TextList member="accepted" />
      <div class="inline-fields">
        <StrictChoice label="strictHint" reason="strictBecause" />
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
              most={ANSWER_CHARS}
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
              most={ANSWER_CHARS}
              fault={readRange(["1", tolerance], unit).problem}
              onText={(text) => set(at, [value, text])}
            />
          </label>
          {at === 0 && <SettingField name="unit" label="editUnit" handle="new-unit" />}
        </div>
      ))}
      <div class="inline-fields">
        {isQuiz(draft.value) && <StrictChoice label="formHint" reason="strictNumberBecause" />}
        <p class="soft">{t("numberHint")}</p>
      </div>
      <ToleratedHint entries={ranges.flat()} />
    </>
  );
}
