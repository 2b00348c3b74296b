// The row of a student who has come, and the collapsed list of names that wait for approval.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { remove } from "/ftweb/door.js";
import { t } from "/lib/words.js";
import { attendees } from "../rules/roll";
import type { Attendee } from "../rules/roll";
import { connection, lesson, send } from "../model/server";
import { Button } from "../ui/controls";
import { showDialog } from "../ui/dialog";

const names = computed(() => lesson.value.names);

/**
 * Everybody who gave a name. Those who came after the lesson get no marks, but their names may need
 * removing too.
 */
export const arrived = computed(() => {
  const seats = Object.entries(names.value._seats ?? {}).map(
    ([device, seat]) => [device, { ...seat, late: false }] as const,
  );
  return attendees({ ...names.value, _seats: Object.fromEntries(seats) });
});

export const unapprovedStudents = computed(() => arrived.value.filter((one) => !one.approved));

async function sendForEachDevice(type: string, devices: string[], more = {}): Promise<void> {
  // oxlint-disable-next-line no-await-in-loop -- a page may have only so many requests pending
  for (const device_id of devices) await send(type, { device_id, ...more });
}

async function removeStudent({ name, phones: devices }: Attendee): Promise<void> {
  if (!(await showDialog(t("removePhoneSure", name), t("removePhone")))) return;
  await Promise.all(devices.map((device) => remove(connection, device)));
  await sendForEachDevice("remove_name", devices, { shut_out: true });
}

/** Asks, and then takes a student's name away. */
export async function removeName(name: string, devices: string[]): Promise<void> {
  if (await showDialog(t("takeNameSure", name), t("takeName")))
    await sendForEachDevice("remove_name", devices);
}

export function UnapprovedNames(): VNode | null {
  const waiting = unapprovedStudents.value;
  if (waiting.length === 0) return null;
  const devices = waiting.flatMap((one) => one.devices);
  return (
    <details class="fold" data-testid="unapproved">
      <summary>{t("namesToApprove", waiting.length)}</summary>
      <ul class="entries scroller attendees">{waiting.map(renderAttendee)}</ul>
      <Button
        class="quiet small"
        data-testid="approve-names"
        onPress={() => sendForEachDevice("approve_name", devices)}
      >
        {t("approveAll", waiting.length)}
      </Button>
    </details>
  );
}

export function renderAttendee(student: Attendee): VNode {
  const { name, devices, approved, unlisted, newPhone } = student;
  return (
    <li key={`${devices[0]} ${name}`}>
      <span>
        <bdi>{name}</bdi> {unlisted && <small class="tag">{t("notOnList")}</small>}
        {newPhone && !unlisted && (
          <small class="soft" data-testid="new-phone">
            {t("newPhone")}
          </small>
        )}
      </span>
      {!approved && (
        <Button
          class="quiet small"
          data-testid="approve-name"
          aria-label={`${t("approveName")}: ${name}`}
          onPress={() => sendForEachDevice("approve_name", devices)}
        >
          {t("approveName")}
        </Button>
      )}
      <Button
        class="quiet small"
        data-testid="remove-student"
        aria-label={`${t("removePhone")}: ${name}`}
        onPress={() => removeStudent(student)}
      >
        {t("removePhone")}
      </Button>
      <Button
        class="quiet cross"
        data-testid="remove-name"
        aria-label={`${t("delete")}: ${name}`}
        title={t("removeName")}
        onPress={() => removeName(name, devices)}
      >
        ×
      </Button>
    </li>
  );
}
