// Offers the near misses of a question, each with the button that accepts it.

import type { VNode } from "preact";
import { credit } from "/lib/marks.js";
import { showNumber } from "/lib/numbers.js";
import { t } from "/lib/words.js";
import { AcceptButton } from "./accept-answer";
import type { CorrectionTarget } from "./apply-correction";
import { listNearMisses } from "./near-misses";

const MOST_OFFERED = 8;

export const listOffered = (poll: Poll, answers: Row[]): Row[] =>
  listNearMisses(poll, answers).slice(0, MOST_OFFERED);

/** `alias` is a further handle of the buttons. */
export function NearMissList({
  answers,
  alias,
  ...target
}: CorrectionTarget & { answers: Row[]; alias?: string }): VNode | null {
  const { poll } = target;
  const near = listOffered(poll, answers);
  if (near.length === 0) return null;
  return (
    <div class="near-misses small" data-testid="near-misses">
      <b>{t("nearMisses")}</b>
      <ul>
        {near.map(({ id, votes }) => (
          <li key={id} data-answer={id}>
            {credit(poll, id) === 1 && "✓"}
            <bdi>{poll.kind === "number" ? showNumber(id) : id}</bdi>
            <span class="soft">{t("votes", votes)}</span>
            <AcceptButton {...target} answer={id} handle="accept-near-miss" alias={alias} />
          </li>
        ))}
      </ul>
    </div>
  );
}
