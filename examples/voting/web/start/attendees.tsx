// Lists the students who have come. This place may be projected, so names that are not approved are
// collapsed.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { remove } from "/ftweb/door.js";
import { t } from "/lib/words.js";
import { compareNames, attendees } from "../model/names";
import type { Attendee } from "../model/names";
import { connection, lesson, send } from "../model/server";
import { Button } from "../ui/controls";
import { showDialog } from "../ui/dialog";
import { useSearch } from "../ui/search";

const names = computed(() => lesson.value.names);
/**
 * Everybody who gave a name. Those who came after the lesson get no marks, but their names may need
 * removing too.
 */
const arrived = computed(() => {
  const seats = Object.entries(names.value._seats ?? {}).map(
    ([device, seat]) => [device, { ...seat, late: false }] as const,
  );
  return attendees({ ...names.value, _seats: Object.fromEntries(seats) });
});

async function sendForEachDevice(type: string, devices: string[]): Promise<void> {
  // oxlint-disable-next-line no-await-in-loop -- a page may have only so many requests pending
  for (const device_id of devices) await send(type, { device_id });
}

async function removeStudent({ name, phones: devices }: Attendee): Promise<void> {
  if (!(await showDialog(t("removePhoneSure", name), t("removePhone")))) return;
  await Promise.all(devices.map((device) => remove(connection, device)));
  await sendForEachDevice("remove_name", devices);
}

export function AttendeeList(): VNode {
  const waiting = arrived.value.filter((one) => !one.approved);
  const approved = arrived.value
    .filter((one) => one.approved)
    .sort((a, b) => compareNames(a.name, b.name));
  const [search, found] = useSearch(t("findName"), approved, ({ name }) => name);
  const approveAll = (): Promise<void> =>
    sendForEachDevice(
      "approve_name",
      waiting.flatMap(({ devices }) => devices),
    );
  return (
    <>
      {waiting.length > 0 && (
        <details class="fold" data-testid="unapproved">
          <summary>{t("namesToApprove", waiting.length)}</summary>
          <ul class="entries scroller">{waiting.map(renderAttendee)}</ul>
          <Button class="quiet small" data-testid="approve-names" onPress={approveAll}>
            {t("approveAll", waiting.length)}
          </Button>
        </details>
      )}
      {approved.length > 0 && <h3>{t("nameCount", approved.length)}</h3>}
      {search}
      <ul id="names" class="entries scroller">
        {found.map(renderAttendee)}
      </ul>
    </>
  );
}

function renderAttendee(student: Attendee): VNode {
  const { name, devices, approved } = student;
  return (
    <li key={`${devices[0]} ${name}`}>
      <span>
        <bdi>{name}</bdi>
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
        onPress={() => sendForEachDevice("remove_name", devices)}
      >
        ×
      </Button>
    </li>
  );
}
