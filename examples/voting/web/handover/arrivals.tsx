// Shows what is in doubt about who has come to the class in progress, with buttons that settle it.
// It may be projected, so a name that is not approved shows only in a collapsed list.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { deviceNumber, rollCall } from "/ftweb/door.js";
import { t } from "/lib/words.js";
import { amendSitting } from "../classes/amending";
import {
  listAbsentStudents,
  listDoubtedPhones,
  listNamelessPhones,
  listSilentStudents,
  sortByName,
} from "../classes/roll-call";
import type { NamedStudent, NamelessPhone } from "../classes/roll-call";
import { offerIfFew, StudentPicker } from "../classes/student-picker";
import { UnlistedChoice } from "../classes/unlisted-choice";
import { students } from "../model/scene";
import { connection, lesson, state } from "../model/server";
import { Button } from "../ui/controls";
import { useStableDuringPress } from "../ui/stable-value";
import { runId, runName } from "./current-run";

const names = computed(() => lesson.value.names);
const approved = computed(() => sortByName(students.value.filter((one) => one.approved)));

export const absentStudents = computed(() => listAbsentStudents(names.value));
export const unlistedStudents = computed(() => approved.value.filter((one) => one.unlisted));
/** One that asks for a name is listed with the claims. */
export const namelessPhones = computed(() =>
  listNamelessPhones(names.value, state.value.polls).filter(
    ({ device }) => !names.value.claims?._of[device],
  ),
);
export const doubtedPhones = computed(() => listDoubtedPhones(names.value, state.value.polls));
const silentStudents = computed(() => listSilentStudents(names.value, state.value.polls));

export const describePhone = (device: string): string =>
  t("claimPhone", `\u2066${deviceNumber(device)}\u2069`);

export const RollCallButton = (): VNode => (
  <Button class="quiet" onPress={() => rollCall(connection)}>
    {t("showNumbers")}
  </Button>
);

export function UnlistedStudents(): VNode | null {
  const all = useStableDuringPress(unlistedStudents.value);
  if (all.length === 0) return null;
  return (
    <section class="fold doubt" data-testid="unlisted">
      <h3>{t("unlistedCount", all.length)}</h3>
      <ul>
        {all.map((student) => (
          <li key={student.id}>
            <b>
              <bdi>{student.name}</bdi>
            </b>
            <UnlistedChoice
              className={runName.value}
              student={student}
              candidates={absentStudents.value}
            />
          </li>
        ))}
      </ul>
    </section>
  );
}

export function NamelessPhones(): VNode | null {
  const all = useStableDuringPress(namelessPhones.value);
  if (all.length === 0) return null;
  const hasStudents = absentStudents.value.length + approved.value.length > 0;
  return (
    <section class="fold doubt" data-testid="nameless">
      <h3>{t("namelessCount", all.length)}</h3>
      <p class="soft">{t("namelessHow")}</p>
      {hasStudents && (
        <>
          <ul class="scroller">
            {all.map((phone) => (
              <OwnerChoice
                key={phone.device}
                {...phone}
                subject={describePhone(phone.device)}
                guesses={
                  names.value._former?.[phone.device] ? [] : offerIfFew(absentStudents.value)
                }
              />
            ))}
          </ul>
          <RollCallButton />
        </>
      )}
    </section>
  );
}

interface OwnerProps extends NamelessPhone {
  /** What the teacher knows the phone by: its number, or the student who has left it. */
  subject: string;
  guesses: NamedStudent[];
}

function OwnerChoice({ device, answers, subject, guesses }: OwnerProps): VNode {
  const run = runId.value;
  return (
    <li>
      <b>
        <bdi>{subject}</bdi>
      </b>{" "}
      · {t("namelessAnswers", answers)}
      <StudentPicker
        subject={subject}
        guesses={guesses}
        students={[...absentStudents.value, ...approved.value]}
        onPick={(id) => amendSitting(run, { owners: { [device]: id } })}
      />
    </li>
  );
}

export function DoubtedPhones(): VNode | null {
  const all = useStableDuringPress(doubtedPhones.value);
  if (all.length === 0) return null;
  return (
    <section class="fold doubt" data-testid="doubted">
      <h3>{t("doubtedCount", all.length)}</h3>
      <p class="soft">{t("doubtedHow")}</p>
      <ul class="scroller">
        {all.map(({ student, ...phone }) => (
          <OwnerChoice key={phone.device} {...phone} subject={student.name} guesses={[student]} />
        ))}
      </ul>
    </section>
  );
}

export function SilentStudents(): VNode | null {
  const [all, run] = [useStableDuringPress(silentStudents.value), runId.value];
  if (all.length === 0) return null;
  return (
    <section class="fold doubt" data-testid="silent">
      <h3>{t("silentCount", all.length)}</h3>
      <p class="soft">{t("silentHow")}</p>
      <ul class="entries scroller">
        {all.map(({ id, name }) => (
          <li key={id}>
            <span>
              <bdi>{name}</bdi>
            </span>
            <Button
              data-testid="count-absent"
              aria-label={`${t("silentAbsent")}: ${name}`}
              onPress={() => amendSitting(run, { marks: { [id]: "absent" } })}
            >
              {t("silentAbsent")}
            </Button>
          </li>
        ))}
      </ul>
    </section>
  );
}

/** Lists who of the class's list has not come. `heading` is the key of its title. */
export function AbsentStudents(props: { heading: string; open: boolean }): VNode | null {
  const all = absentStudents.value;
  if (all.length === 0) return null;
  return (
    <details class="absent" data-testid="absent" open={props.open}>
      <summary>{t(props.heading, all.length)}</summary>
      <ul>
        {all.map(({ id, name }) => (
          <li key={id}>
            <bdi>{name}</bdi>
          </li>
        ))}
      </ul>
    </details>
  );
}
