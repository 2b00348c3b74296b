// The box in the header that offers the votes which phones have handed in too late.

import type { VNode } from "preact";
import { useEffect, useState } from "preact/hooks";
import { t } from "/lib/words.js";
import { describeRun } from "../classes/runs";
import { abbreviateQuestion } from "../model/lessons";
import { place, stageOnly } from "../model/place";
import { Button } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { useStableDuringPress } from "../ui/stable-value";
import type { LateOffer } from "./late-offers";
import { decideLateVotes, dismissLateNotices, lateVotes, watchLateVotes } from "./late-store";
import type { LateVotes } from "./late-store";
import { REVEAL_LINE } from "./late-votes";
import type { LatePhone } from "./late-votes";

const describePhone = ({ added, changed, waiting, isUnproven, doubt }: LatePhone): string =>
  [
    added && t("lateAdded", added),
    changed && t("lateChanged", changed),
    waiting && t("lateWaiting", waiting),
    !added && !changed && !waiting && t("latePresent"),
    isUnproven && t("lateUnproven"),
    doubt === "afterReveal" && t("lateAfterReveal"),
    doubt === "afterClose" && t("lateAfterClose"),
    doubt === "needsConsent" && t("lateNeedsConsent"),
    doubt === "overrides" && t("lateOverrides"),
  ]
    .filter(Boolean)
    .join(" · ");

const describeReveal = ({ voided }: LatePhone): string =>
  voided ? t("lateVoided", voided) : t("lateRevealOnly");

const describeUncounted = ({ uncounted }: LateOffer): string[] => [
  ...new Set(
    Object.values(uncounted.edited).map((one) => t("lateEdited", abbreviateQuestion(one))),
  ),
  ...(uncounted.hasDeleted ? [t("lateDeleted")] : []),
];

function Offers({ votes }: { votes: LateVotes }): VNode {
  const [chosen, setChosen] = useState<Record<string, boolean>>({});
  const isTicked = (offer: LateOffer, { id, doubt }: LatePhone): boolean =>
    chosen[`${offer.id} ${id}`] ?? !doubt;
  const toggle = (offer: LateOffer, phone: LatePhone): void =>
    setChosen({ ...chosen, [`${offer.id} ${phone.id}`]: !isTicked(offer, phone) });
  const isAnyTicked = votes.offers.some((offer) =>
    offer.phones.some((phone) => isTicked(offer, phone)),
  );
  async function add(): Promise<void> {
    await decideLateVotes(votes, isTicked);
    await dismissLateNotices(votes);
  }
  const leaveOut = (): Promise<boolean> =>
    showDialog(t("lateLeaveSure"), t("lateLeave"), () =>
      decideLateVotes(votes, (offer, phone) => phone.id === REVEAL_LINE && isTicked(offer, phone)),
    );
  return (
    <div>
      <p class="small">{votes.problem ?? t("lateHow")}</p>
      {votes.offers.map((offer) => (
        <fieldset key={offer.id}>
          <legend>{describeRun(offer.label)}</legend>
          {offer.phones.map((phone) => (
            <label key={phone.id} data-testid="late-phone">
              <input
                type="checkbox"
                checked={isTicked(offer, phone)}
                onChange={() => toggle(offer, phone)}
              />
              <span>
                <bdi>
                  {phone.id === REVEAL_LINE ? t("lateReveal") : phone.name || t("lateNameless")}
                </bdi>{" "}
                <small class="soft">
                  {phone.id === REVEAL_LINE ? describeReveal(phone) : describePhone(phone)}
                </small>
              </span>
            </label>
          ))}
          {describeUncounted(offer).map((text) => (
            <p key={text} class="small">
              {text}
            </p>
          ))}
        </fieldset>
      ))}
      <div class="row">
        {!votes.problem && (
          <Button data-testid="add-late-votes" disabled={!isAnyTicked} onPress={add}>
            {t("lateAdd")}
          </Button>
        )}
        <Button class="quiet" onPress={leaveOut}>
          {t("lateLeave")}
        </Button>
      </div>
    </div>
  );
}

/** It names the students of another class, so it stays away while a question is on the screen. */
export function LateVotesBox(): VNode | null {
  useEffect(watchLateVotes, []);
  const votes = useStableDuringPress(lateVotes.value);
  if (!votes || stageOnly.value || place.value === "present") return null;
  return (
    <details class="fold late-votes" data-testid="late-votes" open>
      <summary>
        <span role="status">{t("lateVotes")}</span>
      </summary>
      <Offers votes={votes} />
    </details>
  );
}
