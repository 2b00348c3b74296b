// Offers the near misses of a question, each with the button that accepts it, and the answers that
// count only by leniency, each with the button that refuses it.

import type { ComponentChildren, VNode } from "preact";
import { credit } from "/lib/marks.js";
import { showNumber } from "/lib/numbers.js";
import { t } from "/lib/words.js";
import { AcceptButton, RefuseButton } from "./accept-answer";
import type { CorrectionTarget } from "./apply-correction";
import { listLenientAnswers } from "./lenient-answers";
import { listNearMisses } from "./near-misses";

const MOST_OFFERED = 8;

export const listOffered = (poll: Poll, answers: Row[]): Row[] =>
  listNearMisses(poll, answers).slice(0, MOST_OFFERED);

function Offer({
  poll,
  row: { id, votes },
  sign,
  children,
}: {
  poll: Poll;
  row: Row;
  sign: string | false;
  children: ComponentChildren;
}): VNode {
  return (
    <li data-answer={id}>
      {sign}
      <bdi>{poll.kind === "number" ? showNumber(id) : id}</bdi>
      <span class="soft">{t("votes", votes)}</span>
      {children}
    </li>
  );
}

/** `tally` counts the answers that may be shown. `alias` is a further handle of Accept. */
export function NearMissList({
  tally,
  alias,
  ...target
}: CorrectionTarget & { tally: (poll: Poll) => Row[]; alias?: string }): VNode | null {
  const { poll } = target;
  if (!poll.right) return null;
  const near = listOffered(poll, tally(poll));
  // A strict poll counts each spelling by itself.
  const lenient = listLenientAnswers(poll, tally({ ...poll, strict: true }));
  return (
    <>
      {near.length > 0 && (
        <div class="near-misses small" data-testid="near-misses">
          <b>{t("nearMisses")}</b>
          <ul>
            {near.map((row) => (
              <Offer key={row.id} poll={poll} row={row} sign={!!credit(poll, row.id) && "✓"}>
                <AcceptButton {...target} answer={row.id} handle="accept-near-miss" alias={alias} />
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
              <Offer key={row.id} poll={poll} row={row} sign={!credit(poll, row.id) && "✗"}>
                <RefuseButton {...target} answer={row.id} />
              </Offer>
            ))}
          </ul>
        </div>
      )}
    </>
  );
}
