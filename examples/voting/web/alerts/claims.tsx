// Lists the students who want their name back, for the teacher to allow or refuse.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { deviceNumber, rollCall } from "/ftweb/door.js";
import { t } from "/lib/words.js";
import { connection, lesson, send } from "../model/server";
import { Button } from "../ui/controls";
import { AlertBox } from "./alert-box";

const ANSWERS = [
  { label: "allowClaim", handle: "allow-claim", answer: { allow: true } },
  { label: "claimNameOnly", handle: "allow-name", answer: { allow: true, ballots: false } },
  { label: "refuseClaim", handle: "refuse-claim", answer: { allow: false } },
];

const names = computed(() => lesson.value.names);

export function Claims(): VNode {
  const claims = Object.entries(names.value.claims?._of ?? {});
  async function refuseAll(): Promise<void> {
    for (const [device_id, name] of claims) {
      // oxlint-disable-next-line no-await-in-loop -- a page may have only so many requests pending
      await send("answer_claim", { device_id, name, allow: false });
    }
  }
  return (
    <AlertBox name="claims" count={claims.length}>
      <p class="soft small">
        {t("claimWhy")} {t("claimNameOnlyWhy")}
      </p>
      <ul class="entries scroller">
        {claims.map(([device, name]) => (
          <Claim key={device + name} device={device} name={name} />
        ))}
      </ul>
      <div class="row small">
        <Button class="quiet" onPress={() => rollCall(connection)}>
          {t("showNumbers")}
        </Button>
        {claims.length >= 3 && (
          <Button class="quiet" onPress={refuseAll}>
            {t("refuseAll")}
          </Button>
        )}
      </div>
    </AlertBox>
  );
}

function Claim({ device, name }: { device: string; name: string }): VNode {
  const { _of, _former = {}, _seats = {}, _students = {} } = names.value;
  const now = _students[_seats[device]?.student ?? ""]?.unapproved ? undefined : _of[device];
  const removed = Object.values(_former).includes(name) && !Object.values(_of).includes(name);
  const facts = [
    t("claimPhone", `\u2066${deviceNumber(device)}\u2069`),
    now && t("claimNow", now),
    removed && t("claimRemoved"),
  ]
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
