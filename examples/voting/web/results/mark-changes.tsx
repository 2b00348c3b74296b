// Names the students whose marks a change would alter, before the teacher makes it.

import type { VNode } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { explain, t } from "/lib/words.js";
import { showDialog } from "../ui/dialog";
import { translateHeadings } from "./export";
import { coverHandMarks, findAskingRun, previewDeletion } from "./mark-previews";
import type { MarkChange } from "./mark-previews";
import { TableHead, useShowMore } from "./table-parts";

export function MarkChangeList({ changes }: { changes: MarkChange[] }): VNode {
  const [rows, more] = useShowMore(changes);
  if (changes.length === 0)
    return (
      <p class="soft small" data-testid="mark-changes">
        {t("marksStay")}
      </p>
    );
  const w = translateHeadings();
  const hasLessons = changes.some(({ lesson }) => lesson !== changes[0]?.lesson);
  return (
    <section
      class="mark-changes"
      data-testid="mark-changes"
      tabIndex={0}
      aria-label={t("marksChange")}
    >
      <h3>{t("marksChange")}</h3>
      <table>
        <TableHead cells={[w.colName, t("marksBefore"), t("marksAfter")]} />
        <tbody>
          {rows.map(({ lesson, name, before, after, isByHand, isAfterKey }) => (
            <tr>
              <th scope="row">
                <bdi>{name}</bdi>
                {isByHand && <small class="soft">✎ {w.cellByHand}</small>}
                {isAfterKey && <small class="problem">{t("marksAfterKey")}</small>}
                {hasLessons && <small class="soft">{lesson}</small>}
              </th>
              <td>
                <bdi dir="ltr">{before}</bdi>
              </td>
              <td>
                <b dir="ltr">{after}</b>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {more}
    </section>
  );
}

interface Props {
  /** Gets what the dialog's form would send. It throws while that is incomplete. */
  job: (form: FormData) => Promise<MarkChange[]>;
}

/** Shows what the dialog around it would change, and follows its fields. */
export function MarkChanges({ job }: Props): VNode {
  const root = useRef<HTMLDivElement>(null);
  const [shown, setShown] = useState<MarkChange[] | string>("");
  useEffect(() => {
    const form = root.current?.closest("form");
    let latest = 0;
    async function update(): Promise<void> {
      const turn = ++latest;
      const found = await job(new FormData(form ?? undefined)).catch(explain);
      if (turn === latest) setShown(found);
    }
    const onInput = (): void => void update();
    form?.addEventListener("input", onInput);
    onInput();
    return () => form?.removeEventListener("input", onInput);
  }, []);
  return (
    <div ref={root}>
      {typeof shown === "string" ? (
        <p class="soft small">{shown}</p>
      ) : (
        <MarkChangeList changes={shown} />
      )}
    </div>
  );
}

/** Asks about a change that has no dialog of its own, unless it alters nobody's marks. */
export const confirmMarkChanges = async (changes: MarkChange[], yes: string): Promise<boolean> =>
  changes.length === 0 || showDialog(<MarkChangeList changes={changes} />, yes);

/** Asks before something is deleted. If that is a question that was asked, its marks go with it. */
export async function confirmRemoval(
  pollId: string,
  warning: string,
  yes: string,
): Promise<boolean> {
  const changes = await previewDeletion(pollId);
  if (changes.length === 0) return showDialog(warning, yes);
  const fields = [<p>{warning}</p>, <MarkChangeList changes={changes} />];
  return showDialog(fields, yes, () => coverHandMarks(findAskingRun(pollId)));
}
