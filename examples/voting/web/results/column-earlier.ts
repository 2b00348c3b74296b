// Tells the run in progress what its students have from its earlier sittings (records/sittings.py).

import { computed } from "@preact/signals";
import { same } from "/lib/polls.js";
import { loadClass } from "../classes/class-store";
import { readAmendments } from "../model/amendments";
import { attendees } from "../rules/roll";
import { lesson, send, state } from "../model/server";
import { fileArrivals } from "../model/stored-files";
import { findSittings, foldColumn } from "./loading";
import { listAskedQuestions, sumMarks } from "./marks";
import type { MarkedRun } from "./marks";
import { hasAnswer, wasRevealed } from "./column-fold";
import { listSittingIds } from "../classes/column-links";

/** The work of this many students fits into one message, and their cards into one change. */
const STUDENTS_PER_MESSAGE = 100;

type Earlier = Required<NonNullable<Names["earlier"]>>;

/** Whether the class may know what its answers to a question have earned. */
function isShown(before: MarkedRun, first: string): boolean {
  const { polls, run } = state.peek();
  const isOver = !!run.finale && !run.withheld;
  return isOver || wasRevealed(before.polls, first) || wasRevealed(polls, first);
}

function summarizeEarlier(before: MarkedRun): Earlier {
  const all = listAskedQuestions(before).filter(({ poll }) => poll.named);
  const questions = [
    ...new Set(all.flatMap(({ id, poll }) => (poll.voters ? (poll.first ?? id) : []))),
  ];
  // The marks for a key that is still secret would tell a student whether her answer is that key.
  const known = all.filter(({ id, poll }) => poll.right && isShown(before, poll.first ?? id));
  const shown = known.flatMap(({ id, poll, counts }) =>
    counts && poll.voters ? [[poll.first ?? id, poll.weight ?? 1] as const] : [],
  );
  const { marks: byHand } = readAmendments(before, before.list);
  const work = attendees(before.names, before.list).flatMap(({ id, devices }) => {
    // Whoever was excused or counted as absent begins again.
    if (typeof byHand[id] === "string") return [];
    const answered = questions.map((first) => Number(hasAnswer(before, first, devices))).join("");
    const { points, marks } = sumMarks(known, devices);
    const own = { answered, points, marks };
    return answered.includes("1") ? [[id, own] as const] : [];
  });
  return { questions, shown: Object.fromEntries(shown), _work: Object.fromEntries(work) };
}

async function loadEarlier(id: string, name: string): Promise<Earlier | undefined> {
  if (listSittingIds(id).length === 1) return { questions: [], shown: {}, _work: {} };
  const group = await loadClass(name);
  if (group.unread.length > 0) return undefined;
  const sittings = findSittings(group, id);
  const before = sittings.slice(
    0,
    sittings.findIndex((run) => run.id === id),
  );
  if (before.length === 0) return { questions: [], shown: {}, _work: {} };
  return summarizeEarlier(await foldColumn(before, group));
}

/** Sends whatever has changed. It waits for the list, since until then another class may be in. */
export async function sendEarlier(): Promise<void> {
  const { id: run, _name: name } = state.peek().run;
  if (!lesson.peek().names._listed) return;
  const wanted = await loadEarlier(run, name);
  if (!wanted || state.peek().run.id !== run) return;
  const { questions = [], shown = {}, _work = {} } = lesson.peek().names.earlier ?? {};
  const has = same(questions, wanted.questions) ? _work : {};
  const changes = Object.keys({ ...has, ...wanted._work })
    .map((id) => [id, wanted._work[id] ?? null] as const)
    .filter(([id, own]) => !same(own, has[id] ?? null));
  if (changes.length === 0 && same([questions, shown], [wanted.questions, wanted.shown])) return;
  do {
    const work = Object.fromEntries(changes.splice(0, STUDENTS_PER_MESSAGE));
    // oxlint-disable-next-line no-await-in-loop -- each may fill a state change
    await send("automatic:put_earlier", {
      run,
      questions: wanted.questions,
      shown: wanted.shown,
      work,
    });
  } while (changes.length > 0);
}

/** Changes with everything that the earlier work follows from. A vote leaves it alone. */
const causes = computed(() => {
  const { run, polls, _archive } = state.value;
  const { _listed, earlier } = lesson.value.names;
  const ids = listSittingIds(run.id);
  if (ids.length === 1 && !earlier?.questions.length) return "";
  const revealed = Object.keys(polls).filter((id) => polls[id]?.right);
  const stored = ids.map((id) => [id, _archive[id]?.about]);
  return JSON.stringify([stored, _listed, revealed, run.finale, run.withheld, fileArrivals.value]);
});

export function watchEarlier(): void {
  let sending = Promise.resolve();
  causes.subscribe((text) => {
    // The next cause tries again, and the marks in the results do not depend on this.
    if (text) sending = sending.then(sendEarlier).catch(() => undefined);
  });
}
