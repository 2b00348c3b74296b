// Names what is still open in the class in progress before it is archived, with buttons that settle
// each thing. None of it has to be settled.

import { computed } from "@preact/signals";
import type { VNode } from "preact";
import { t } from "/lib/words.js";
import { classNames } from "../classes/class-store";
import { sendStepMessage } from "../model/actions";
import { abbreviateQuestion } from "../model/lessons";
import { lesson, state } from "../model/server";
import { PacedButtons } from "../paced/running";
import { paced, progress } from "../paced/state";
import { canBeMarkedByHand, wantsAnswer } from "../rules/generated";
import { Button, Problems } from "../ui/controls";
import { RichText } from "../ui/text";
import {
  AbsentStudents,
  DoubtedPhones,
  doubtedPhones,
  NamelessPhones,
  SilentStudents,
  namelessPhones,
  UnlistedStudents,
  unlistedStudents,
} from "./arrivals";
import { UnapprovedNames, unapprovedStudents } from "./attendee-rows";
import { ClaimList, claims } from "./claim-list";
import { RECENT_CLASSES } from "./class-field";
import { isSameClass, runHasBegun, runName, unstartedClassName } from "./current-run";
import { hasEarlierStudents, MissingListNote, nameRun, needsList } from "./naming";

/** The classes under which a run without a name could be filed. */
const possibleClasses = computed(() => {
  if (runName.value || !runHasBegun.value) return [];
  const typed = unstartedClassName.value;
  const known = classNames.value.filter((name) => !isSameClass(name, typed));
  return [typed, ...known].filter(Boolean).slice(0, RECENT_CLASSES);
});

const neverHadList = computed(
  () => needsList.value && !lesson.value.names._listed && hasEarlierStudents(runName.value),
);

/** The id of the question on the screen, if it still takes answers. */
const openPollId = computed(() => {
  const { current, polls } = state.value;
  const poll = polls[current ?? ""];
  return !paced.value && poll?.status === "open" && wantsAnswer(poll) ? current : null;
});

/** Work that was ended without its right answers needs nothing more. */
const isPacedOpen = computed(() => !!paced.value && !state.value.run.withheld);

export const hasOpenItems = computed(
  () =>
    runHasBegun.value &&
    (neverHadList.value ||
      isPacedOpen.value ||
      !!openPollId.value ||
      [
        possibleClasses,
        claims,
        unapprovedStudents,
        unlistedStudents,
        namelessPhones,
        doubtedPhones,
      ].some(({ value }) => value.length > 0)),
);

export const OpenItems = (): VNode => (
  <Problems>
    {hasOpenItems.value && (
      <div class="open-items" data-testid="open-items">
        <p>{t("endOpen")}</p>
        <MissingClass />
        {neverHadList.value && <MissingListNote />}
        <OpenQuestion />
        <OpenPacedLesson />
        {claims.value.length > 0 && (
          <section class="fold doubt">
            <h3>{t("claims", claims.value.length)}</h3>
            <ClaimList claims={claims.value} />
          </section>
        )}
        <UnapprovedNames />
        <UnlistedStudents />
        <NamelessPhones />
        <DoubtedPhones />
      </div>
    )}
    <SilentStudents />
    {runHasBegun.value && <AbsentStudents heading="absentCount" open />}
  </Problems>
);

const MissingClass = (): VNode | null =>
  possibleClasses.value.length === 0 ? null : (
    <section class="fold doubt">
      <h3>{t("endNoClass")}</h3>
      <div class="row">
        {possibleClasses.value.map((name) => (
          <Button key={name} data-testid="file-under" onPress={() => nameRun(name)}>
            {t("fileUnder", name)}
          </Button>
        ))}
      </div>
    </section>
  );

function OpenQuestion(): VNode | null {
  const poll_id = openPollId.value;
  const poll = state.value.polls[poll_id ?? ""];
  if (!poll_id || !poll) return null;
  const isMarked = !!poll.commitment || canBeMarkedByHand(poll);
  const countsBlank = isMarked && !poll.voters && poll.named && poll.weight !== 0;
  return (
    <section class="fold doubt">
      <h3>{t("endOpenQuestion")}</h3>
      <p>
        <RichText text={abbreviateQuestion(poll.question)} />
      </p>
      {countsBlank && <p>{t("endBlankCounts")}</p>}
      <div class="row">
        {countsBlank && (
          <Button
            data-testid="take-back-open"
            onPress={() => sendStepMessage({ type: "take_back", poll_id })}
          >
            {t("endTakeBack")}
          </Button>
        )}
        <Button
          data-testid="reveal-open"
          onPress={() => sendStepMessage({ type: "reveal", poll_id })}
        >
          {t("reveal")}
        </Button>
      </div>
    </section>
  );
}

const OpenPacedLesson = (): VNode | null =>
  isPacedOpen.value ? (
    <section class="fold doubt">
      <h3>{t("endOpenPaced")}</h3>
      <p>{t("pacedFinished", progress.value.finished, progress.value.students)}</p>
      <div class="row">
        <PacedButtons />
      </div>
    </section>
  ) : null;
