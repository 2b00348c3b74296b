// Offers the near misses of a question, each with the button that accepts it, and the answers that
// count only by leniency, each with the button that refuses it.

import type { ComponentChildren, VNode } from "preact";
import { credit } from "/lib/marks.js";
import { showNumber } from "/lib/numbers.js";
import { t } from "/lib/words.js";
import { AcceptButton, RefuseButton } from "./accept-answer";
import type { OfferedAnswer, OfferedAnswers } from "./counted-answers";

function Offer({
  row: { id, votes, round },
  sign,
  children,
}: {
  row: OfferedAnswer;
  sign: string | false;
  children: ComponentChildren;
}): VNode {
  return (
    <li data-answer={id}>
      {sign}
      <bdi>{round.poll.kind === "number" ? showNumber(id) : id}</bdi>
      <span class="soft">{t("votes", votes)}</span>
      {children}
    </li>
  );
}

export function NearMissList({ near, lenient, run }: OfferedAnswers & { run?: Run }): VNode {
  return (
    <>
      {near.length > 0 && (
        <div class="near-misses small" data-testid="near-misses">
          <b>{t("nearMisses")}</b>
          <ul>
            {near.map((row) => (
              <Offer key={row.id} row={row} sign={!!credit(row.round.poll, row.id) && "✓"}>
                <AcceptButton {...row.round} run={run} answer={row.id} handle="accept-near-miss" />
              </Offer>
            ))}
          </ul>
        </div>
      )}
      {lenient.length > 0 && (
        <div class="near-misses lenient small" data-testid="lenient-answers">
          <b>{t("lenientAnswers")}</b>
          <ul>
            {lenient.map((row) => (
              <Offer key={row.id} row={row} sign={!credit(row.round.poll, row.id) && "✗"}>
                <RefuseButton {...row.round} run={run} answer={row.id} />
              </Offer>
            ))}
          </ul>
        </div>
      )}
    </>
  );
}
