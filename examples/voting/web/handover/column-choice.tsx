// Asks whether a class goes on with a lesson that it has had, or begins it anew.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { formatDate } from "../classes/runs";
import type { RunSummary } from "../classes/runs";
import { Radio } from "../ui/controls";

const isolate = (text: string): string => `\u2068${text}\u2069`;

export const askAboutColumn = ({ name, title }: RunSummary): string =>
  t("hasHad", isolate(name), isolate(title || t("untitled")));

/** The field `column` of a form: the id of the column to go on with, or nothing. */
export function ColumnChoice({ had, anew }: { had: RunSummary; anew?: boolean }): VNode {
  const choices = [
    { value: had.id, label: t("goOnChoice"), why: t("goOnHow", formatDate(had.date)) },
    { value: "", label: t("anewChoice"), why: t("anewHow") },
  ];
  return (
    <fieldset class="code-choice" key={had.id}>
      <legend>{askAboutColumn(had)}</legend>
      {choices.map(({ value, label, why }) => (
        <Radio
          name="column"
          value={value}
          data-testid={value ? "choose-go-on" : "choose-anew"}
          defaultChecked={!value === !!anew}
          label={label}
          why={why}
        />
      ))}
    </fieldset>
  );
}
