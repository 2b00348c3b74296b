// The choice of the round that counts, for a question that was asked several times.

import type { VNode } from "preact";
import { explain, t } from "/lib/words.js";
import { amendRun } from "../classes/amending";
import { showNotice } from "../ui/notice";
import type { AskedQuestion } from "./marks";

/** Lets one round of a question count. With "", the usual rule holds again. */
export const chooseRound = (runId: string, first: string, chosen: string): Promise<unknown> =>
  amendRun(runId, { rounds: { [first]: chosen || null } });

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
          onChange={({ currentTarget: { value } }) =>
            void chooseRound(run.id, first.id, value).catch((error: unknown) =>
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
