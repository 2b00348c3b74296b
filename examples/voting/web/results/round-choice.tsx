// The choice of the round that counts, for a question that was asked several times.

import type { VNode } from "preact";
import { explain, t } from "/lib/words.js";
import { amendRun } from "../classes/amending";
import { shareAmendments } from "../classes/column-sharing";
import { applyAmendment } from "../model/amendments";
import { showNotice } from "../ui/notice";
import { confirmMarkChanges } from "./mark-changes";
import { previewChange } from "./mark-previews";
import type { MarkChange } from "./mark-previews";
import type { AskedQuestion } from "./marks";

/** Lets one round of a question count. With "", the usual rule holds again. */
export const chooseRound = (runId: string, first: string, chosen: string): Promise<unknown> =>
  amendRun(runId, { rounds: { [first]: chosen || null } });

/** Returns whose marks `chooseRound` would change. */
export const previewRound = (run: Run, first: string, chosen: string): Promise<MarkChange[]> =>
  previewChange(run.id, (sitting) => {
    const sittings = run.sittings ?? [run];
    const own = sittings.find(({ id }) => id === sitting.id) ?? sitting;
    const change = shareAmendments({ rounds: { [first]: chosen || null } }, own, sittings);
    return { ...sitting, names: applyAmendment(sitting.names, change) };
  });

/** Saves the choice in a list once the teacher has seen its effect, or else puts the list back. */
async function askToChoose(run: Run, first: string, list: HTMLSelectElement): Promise<void> {
  const { value } = list;
  if (await confirmMarkChanges(await previewRound(run, first, value), t("save")))
    await chooseRound(run.id, first, value);
  else list.value = run.names._amendments?.rounds?.[first] ?? "";
}

export function RoundChoice({ run, all }: { run: Run; all: AskedQuestion[] }): VNode | null {
  const rounds = all.filter(({ poll }) => poll.variant === undefined);
  const [first, ...further] = rounds;
  if (!first || further.length === 0 || !rounds.some(({ poll }) => poll.right)) return null;
  const chosen = rounds.find(({ id }) => id === run.names._amendments?.rounds?.[first.id]);
  const isOld = further.every(({ poll }) => poll.practice === undefined);
  const offered = rounds.filter((one) => one === chosen || (one.poll.voters && one.poll.right));
  return (
    <div class="row counting">
      <label>
        {t("roundCounting")}{" "}
        <select
          class="field"
          data-testid="counting-round"
          value={chosen?.id ?? ""}
          onChange={({ currentTarget }) =>
            void askToChoose(run, first.id, currentTarget).catch((error: unknown) =>
              showNotice(explain(error)),
            )
          }
        >
          <option value="">{t(isOld ? "roundLast" : "roundDefault")}</option>
          {offered.map(({ id, round }) => (
            <option value={id}>{t("roundOnly", round)}</option>
          ))}
        </select>
      </label>
      {chosen && (
        <span class="remark" data-testid="round-chosen">
          {t("remarkChosen")}
        </span>
      )}
    </div>
  );
}
