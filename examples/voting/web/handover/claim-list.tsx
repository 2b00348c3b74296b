// Lists the students who wait for a name, for the teacher to allow or refuse.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { lesson, send, state } from "../model/server";
import { countRevealedAnswers, hasOtherPhone } from "../rules/phones";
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

/** Whether a name's student is in the lesson on the phone that the list knows as hers. */
function isOnOwnPhone(name: string): boolean {
  const { _of, _seats = {} } = names.value;
  return Object.keys(_of).some((device) => _of[device] === name && _seats[device]?.by === "device");
}

/** Returns what may speak against giving a device a name. */
function describeDoubts(device: string, name: string): string[] {
  const list = names.value._students ?? {};
  const student = Object.keys(list).find((id) => list[id]?.name === name);
  const revealed = countRevealedAnswers(state.value.polls, device);
  const isKnown = !!student && hasOtherPhone(names.value, student, device);
  return [
    ...(isKnown ? [t(isOnOwnPhone(name) ? "claimOwnPhoneHere" : "claimOtherPhone")] : []),
    ...(revealed ? [t("claimRevealed", revealed)] : []),
  ];
}

export function ClaimList({ claims: shown }: { claims: [string, string][] }): VNode {
  // These need a look of their own: two phones that want one name, one that has a name already, and
  // one that wants the name of a student who is here on her own phone.
  const plain = shown.filter(
    ([device, name]) =>
      !(device in names.value._of) &&
      !isOnOwnPhone(name) &&
      shown.filter(([, other]) => other === name).length === 1,
  );
  return (
    <>
      {/* The buttons for all names come first, since a remote has room for only a few lines. */}
      <div class="row small">
        {plain.length >= 2 && (
          <Button class="primary" data-testid="allow-all" onPress={() => answerAll(plain, true)}>
            {t("allowAll")}
          </Button>
        )}
        {shown.length >= 3 && (
          <Button class="quiet" onPress={() => answerAll(shown, false)}>
            {t("refuseAll")}
          </Button>
        )}
        <RollCallButton />
      </div>
      <ul class="entries scroller">
        {shown.map(([device, name]) => (
          <Claim key={device + name} device={device} name={name} />
        ))}
      </ul>
      <p class="soft small">
        {t("claimWhy")} {t("claimNameOnlyWhy")}
      </p>
    </>
  );
}

function Claim({ device, name }: { device: string; name: string }): VNode {
  const { _of, _former = {}, _seats = {}, _students = {} } = names.value;
  const now = _students[_seats[device]?.student ?? ""]?.unapproved ? undefined : _of[device];
  const removed = Object.values(_former).includes(name) && !Object.values(_of).includes(name);
  const facts = [
    describePhone(device),
    now && t("claimNow", now),
    removed && t("claimRemoved"),
    ...describeDoubts(device, name),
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
