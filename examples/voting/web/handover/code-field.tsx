// Lets the teacher choose whether a class gets a new join code, which decides whose phones stay.

import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { listPastRuns, hasBegun } from "../classes/runs";
import { lesson, onlineCount, state } from "../model/server";
import { Radio } from "../ui/controls";
import { isSameClass } from "./current-run";
import { getAdmittedName, isAdmitted } from "./pending";
import type { CodeChoice } from "./pending";

/**
 * Whether it is settled which phones may stay. It is not for a class that was only renamed, which
 * has shut nobody out.
 */
export const isAccessDecided = (): boolean => isAdmitted() || "_listed" in lesson.value.names;

/**
 * Returns the classes that were here last, without and with those that have no name. A lesson that
 * was filed afterwards may have had any class's phones.
 */
function listLastClasses(): (string | undefined)[] {
  const earlier = listPastRuns(state.value);
  return [earlier.find(({ name }) => name)?.name, earlier[0]?.refiled ? "" : earlier[0]?.name];
}

/** Returns the classes whose phones may be inside. One without a name could be any. */
function listClassesInside(): (string | undefined)[] {
  const [{ run }, [lastNamed, last]] = [state.value, listLastClasses()];
  if (!run._name) return [hasBegun(state.value) ? "" : last, lastNamed];
  return isAccessDecided() ? [run._name] : [run._name, getAdmittedName() ?? lastNamed];
}

const hasOtherClass = (classes: (string | undefined)[], name: string): boolean =>
  classes.some((one) => one !== undefined && !isSameClass(one, name));

/** Whether another class than this one was here before the run in progress. */
export const followsOtherClass = (name: string): boolean => hasOtherClass(listLastClasses(), name);

/**
 * Returns the choice to suggest for a class. Without a name it is a plain restart, after which
 * the phones stay in and the links go on working.
 */
export function suggestCode(name: string, forSameClass: CodeChoice): CodeChoice {
  if (!name) return "same";
  return hasOtherClass(listClassesInside(), name) ? "shut" : forSameClass;
}

/** The field `code` of a form. It follows `suggested` until the teacher chooses. */
export function CodeField({ suggested }: { suggested: CodeChoice }): VNode {
  const [chosen, choose] = useState<string | undefined>(undefined);
  const texts = {
    shut: [t("codeShut"), t("codeShutWhy")],
    keep: [t("codeKeep"), t("codeKeepWhy", onlineCount.value)],
    same: [t("codeSame"), t("codeSameWhy")],
  };
  return (
    <fieldset class="code-choice">
      <legend>{t("codeChoice")}</legend>
      {Object.entries(texts).map(([value, [label, why]]) => (
        <Radio
          name="code"
          value={value}
          data-testid="code-choice"
          checked={value === (chosen ?? suggested)}
          onClick={() => choose(value)}
          label={label}
          why={why}
        />
      ))}
    </fieldset>
  );
}
