// Lists the students who want their name back, for the teacher to allow or refuse.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { lesson, send } from "../model/server";
import { Button } from "../ui/controls";
import { describePhone, RollCallButton } from "./arrivals";

const ANSWERS = [
  { label: "allowClaim", handle: "allow-claim", answer: { allow: true } },
  { label: "claimNameOnly", handle: "allow-name", answer: { allow: true, ballots: false } },
  { label: "refuseClaim", handle: "refuse-claim", answer: { allow: false } },
];

const names = computed(() => lesson.value.names);

/** Each device that asks, with the name that it asks for. */
export const claims = computed(() => Object.entries(names.value.claims?._of ?? {}));

async function answerAll(all: [string, string][], allow: boolean): Promise<void> {
  for (const [device_id, name] of all) {
    // oxlint-disable-next-line no-await-in-loop -- a page may have only so many requests pending
    await send("answer_claim", { device_id, name, allow });
  }
}

export function ClaimList({ claims: shown }: { claims: [string, string][] }): VNode {
  // Two phones that want one name, or one that has a name already, need a look of their own.
  const plain = shown.filter(
    ([device, name]) =>
      !(device in names.value._of) && shown.filter(([, other]) => other === name).length === 1,
  );
  return (
    <>
      <p class="soft small">
        {t("claimWhy")} {t("claimNameOnlyWhy")}
      </p>
      <ul class="entries scroller">
        {shown.map(([device, name]) => (
          <Claim key={device + name} device={device} name={name} />
        ))}
      </ul>
      <div class="row small">
        <RollCallButton />
        {plain.length >= 3 && (
          <Button class="quiet" data-testid="allow-all" onPress={() => answerAll(plain, true)}>
            {t("allowAll")}
          </Button>
        )}
        {shown.length >= 3 && (
          <Button class="quiet" onPress={() => answerAll(shown, false)}>
            {t("refuseAll")}
          </Button>
        )}
      </div>
    </>
  );
}

function Claim({ device, name }: { device: string; name: string }): VNode {
  const { _of, _former = {}, _seats = {}, _students = {} } = names.value;
  const now = _students[_seats[device]?.student ?? ""]?.unapproved ? undefined : _of[device];
  const removed = Object.values(_former).includes(name) && !Object.values(_of).includes(name);
  const facts = [describePhone(device), now && t("claimNow", now), removed && t("claimRemoved")]
    .filter(Boolean)
    .join(" · ");
  return (
    <li data-testid="claim">
      <span>
        <b>
          <bdi>{name}</bdi>
        </b>
        <small class="soft">{facts}</small>
      </span>
      <div class="row">
        {ANSWERS.map(({ label, handle, answer }) => (
          <Button
            data-testid={handle}
            aria-label={`${t(label)}: ${name}, ${facts}`}
            onPress={() => send("answer_claim", { device_id: device, name, ...answer })}
          >
            {t(label)}
          </Button>
        ))}
      </div>
    </li>
  );
}
