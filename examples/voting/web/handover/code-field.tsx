// The choice of a join code, which decides whose phones stay.

import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { earlierRuns, hasBegun } from "../classes/runs";
import { classKey } from "../model/names";
import { lesson, online, state } from "../model/server";
import { admittedName, isAdmitted } from "./pending";
import type { CodeChoice } from "./pending";

/** False for a class that was only renamed, which has shut nobody out. */
export const isVouchedFor = (): boolean => isAdmitted() || "_listed" in lesson.value.names;

/** The classes whose phones may be inside. One without a name could be any. */
function classesInside(): (string | undefined)[] {
  const [{ run }, earlier] = [state.value, earlierRuns(state.value)];
  const lastNamed = earlier.find(({ name }) => name)?.name;
  if (!run._name) return [hasBegun(state.value) ? "" : earlier[0]?.name, lastNamed];
  return isVouchedFor() ? [run._name] : [run._name, admittedName() ?? lastNamed];
}

/** Without a name it is a plain restart, after which scripts and links go on working. */
export function suggestCode(name: string, forSameClass: CodeChoice): CodeChoice {
  if (!name) return "same";
  const another = classesInside().some(
    (one) => one !== undefined && classKey(one) !== classKey(name),
  );
  return another ? "shut" : forSameClass;
}

/** The field `code` of a form. It follows `suggested` until the teacher chooses. */
export function CodeField({ suggested }: { suggested: CodeChoice }): VNode {
  const [chosen, choose] = useState<string | undefined>(undefined);
  const texts = {
    shut: [t("codeShut"), t("codeShutWhy")],
    keep: [t("codeKeep"), t("codeKeepWhy", online.value)],
    same: [t("codeSame"), t("codeSameWhy")],
  };
  return (
    <fieldset class="code-choice">
      <legend>{t("codeChoice")}</legend>
      {Object.entries(texts).map(([value, [label, why]]) => (
        <label>
          <input
            type="radio"
            name="code"
            value={value}
            data-testid="code-choice"
            checked={value === (chosen ?? suggested)}
            onClick={() => choose(value)}
          />
          <span>
            {label}
            <small class="soft">{why}</small>
          </span>
        </label>
      ))}
    </fieldset>
  );
}
