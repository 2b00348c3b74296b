// Shows the options of a poll with their votes, as bars. Each round of a question has a column.

import type { VNode } from "preact";
import { roundToPercent } from "/lib/marks.js";
import { byVotes, rows, share } from "/lib/polls.js";
import { t } from "/lib/words.js";
import { RichText } from "../ui/text";
import { useHandle } from "./handles";
import { useOptionStyle } from "./option-style";

interface Props {
  poll: Poll;
  earlier: Poll[];
  covered: boolean;
}

export function Bars({ poll, earlier, covered }: Props): VNode {
  const all = rows(poll);
  const placed = poll.kind === "ranking" && !covered && poll.voters > 0;
  if (placed) all.sort(byVotes);
  const placeOf = (row: Row): number =>
    placed ? all.findIndex(({ votes }) => votes === row.votes) + 1 : 0;
  return (
    <ol class="bars" data-many={all.length > 8 || undefined} data-covered={covered || undefined}>
      {all.map((row) => (
        <Bar key={row.id} poll={poll} earlier={earlier} row={row} place={placeOf(row)} />
      ))}
    </ol>
  );
}

function Bar({
  poll,
  earlier,
  row,
  place,
}: Omit<Props, "covered"> & { row: Row; place: number }): VNode {
  const [handle, dress] = [useHandle(), useOptionStyle(Number(row.id))];
  const right = poll.right?.includes(row.id);
  const ranked = poll.kind === "ranking";
  return (
    <li
      ref={poll.kind === "rating" ? null : dress}
      data-testid={handle("tally")}
      data-option-id={row.id}
      data-votes={row.votes}
      data-right={right ? "" : undefined}
      data-wrong={right === false ? "" : undefined}
    >
      <span class="mark shape">{row.mark}</span>
      <RichText text={row.label} />
      {place > 0 && (
        <b class="mark place" data-place={place}>
          {place}
        </b>
      )}
      {earlier.length > 0 ? (
        <span class="compared">
          {[...earlier, poll].map((round) => (
            <Round poll={round} option={row} />
          ))}
        </span>
      ) : (
        <>
          <Track poll={poll} row={row} />
          {!ranked && <b class="votes">{row.votes}</b>}
          <span class="percent">{ranked && !place ? "" : formatResult(poll, row)}</span>
        </>
      )}
    </li>
  );
}

function Round({ poll, option }: { poll: Poll; option: Row }): VNode {
  const row = { ...option, votes: rows(poll).find(({ id }) => id === option.id)?.votes ?? 0 };
  return (
    <span>
      <small>{t("roundNumber", poll.round ?? 1)}</small>
      <Track poll={poll} row={row} />
      <b>{formatResult(poll, row)}</b>
    </span>
  );
}

const Track = ({ poll, row }: { poll: Poll; row: Row }): VNode => (
  <span class="track" style={{ "--share": share(poll, row) }} />
);

function formatResult(poll: Poll, row: Row): string {
  if (poll.kind !== "ranking") return `${roundToPercent(share(poll, row))}%`;
  // The first place has as many points as there are options, and the last has one.
  const average = poll.options.length + 1 - row.votes / poll.voters;
  return poll.voters ? t("averagePlace", Math.round(10 * average) / 10) : "";
}
