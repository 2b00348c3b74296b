// Says whom the class waits for in the poll on the stage.

import { computed } from "@preact/signals";
import { inRoom, shownId, shownPoll, students } from "../model/scene";
import { lesson } from "../model/server";
import { hasAnswered } from "../paced/steps";
import { isAwaited } from "../rules/earlier";

const names = computed(() => lesson.value.names);
const firstId = computed(() => shownPoll.value?.first ?? shownId.value);

/** The students who have come, without those who can earn nothing since an earlier sitting. */
const awaitedStudents = computed(() =>
  students.value.filter(({ id }) => isAwaited(names.value, id, firstId.value)),
);

/** Those of them who have not answered. In an anonymous poll, nobody may be told that. */
export const missingStudents = computed(() => {
  const poll = shownPoll.value;
  if (!poll?.named) return [];
  return awaitedStudents.value.filter(({ devices }) => !hasAnswered(poll, devices));
});

/** The votes that the poll has, and those that the class still waits for. */
export const expectedVotes = computed(() => {
  const settled = students.value.length - awaitedStudents.value.length;
  // Pages without a name are waited for too.
  return Math.max(
    inRoom.value - settled,
    (shownPoll.value?.voters ?? 0) + missingStudents.value.length,
  );
});
