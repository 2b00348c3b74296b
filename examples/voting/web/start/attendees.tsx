// Lists the students who have come, those who are in doubt, and those who are still missing.

import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { sortByName } from "../classes/roll-call";
import {
  AbsentStudents,
  DoubtedPhones,
  NamelessPhones,
  UnlistedStudents,
} from "../handover/arrivals";
import { arrived, renderAttendee, UnapprovedNames } from "../handover/attendee-rows";
import { useSearch } from "../ui/search";

export function AttendeeList(): VNode {
  const approved = sortByName(arrived.value.filter((one) => one.approved));
  const [search, found] = useSearch(t("findName"), approved, ({ name }) => name);
  return (
    <>
      <UnapprovedNames />
      <UnlistedStudents />
      <NamelessPhones />
      <DoubtedPhones />
      <AbsentStudents heading="missingCount" open={approved.length > 0} />
      {approved.length > 0 && <h3>{t("nameCount", approved.length)}</h3>}
      {search}
      <ul id="names" class="entries scroller attendees">
        {found.map(renderAttendee)}
      </ul>
    </>
  );
}
