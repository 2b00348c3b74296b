// Tells the run in progress what its students have from its earlier sittings (records/sittings.py).

import { computed } from "@preact/signals";
import { listRounds, wasGiven } from "/lib/marks.js";
import { same } from "/lib/polls.js";
import { loadClass } from "../classes/class-store";
import { attendees } from "../rules/roll";
import { isHostedByOtherTab, needsOwnDevices } from "../model/hosting";
import { lesson, send, state } from "../model/server";
import { fileArrivals } from "../model/stored-files";
import { findSittings, foldColumn } from "./loading";
import { listAskedQuestions, listWeights, sumMarks } from "./marks";
import type { MarkedRun } from "./marks";
import { judgeColumn } from "./column-fold";
import type { Column } from "./column-fold";
import { listProvenSeats, sendOwnAnswers } from "./column-own-answers";
import type { OwnAnswers } from "./column-own-answers";
import { listSittingIds } from "../classes/column-links";

/** The work of this many students fits into one message, and their cards into one change. */
const STUDENTS_PER_MESSAGE = 100;
/** A class that arrives at once is answered in a few rounds. */
const PAUSE_MS = 200;

type Earlier = Required<Omit<NonNullable<Names["earlier"]>, "answers">>;

/** The earlier sittings, folded and judged, and which answers count with today's. */
interface Sittings {
  folded: MarkedRun;
  before: Column;
  withToday: Column;
  /** Whether the answers of one of them must stay off the students' phones. */
  needsOwnDevices: boolean;
}

/** Whether a question has been marked before the class. */
const wasRevealed = (polls: Run["polls"], first: string): boolean =>
  listRounds(polls, first).some((id) => polls[id]?.right && !polls[id].unrevealed);

/** Whether it is too late today to answer a question, so that its marks may be known. */
function isOverToday(first: string): boolean {
  const { polls, run } = state.peek();
  return (!!run.finale && !run.withheld) || wasRevealed(polls, first);
}

/** Returns a student's digit for a question, and whether her earlier answer adds to her totals. */
function judgeWork({ before, withToday }: Sittings, first: string, id: string): [string, boolean] {
  // Whoever was excused or counted as absent begins again.
  const earlier =
    typeof before.marks[id] === "string" ? undefined : before.counted.get(first)?.get(id);
  if (earlier && !earlier.ballot.unfinished) return ["1", true];
  const isReplaced = withToday.counted.get(first)?.get(id)?.run === state.peek().run.id;
  if (before.history.get(first)?.told.has(id) && !isReplaced) return ["3", !!earlier];
  // The marks of a draft would tell her whether to change it.
  return earlier ? ["2", !isReplaced && isOverToday(first)] : ["0", false];
}

function summarizeEarlier(sittings: Sittings): Earlier {
  const { folded } = sittings;
  const all = listAskedQuestions(folded).filter(({ poll }) => poll.named);
  const questions = [
    ...new Set(all.flatMap(({ id, poll }) => (wasGiven(poll) ? (poll.first ?? id) : []))),
  ];
  // The marks for a key that is still secret would tell a student whether her answer is that key.
  const isShown = (first: string): boolean =>
    isOverToday(first) || wasRevealed(folded.polls, first);
  const known = all.filter(({ id, poll }) => poll.right && isShown(poll.first ?? id));
  const came = new Map(attendees(folded.names, folded.list).map((one) => [one.id, one.devices]));
  const work = [...came].flatMap(([student, devices]) => {
    const judged = new Map(questions.map((first) => [first, judgeWork(sittings, first, student)]));
    const answered = [...judged.values()].map(([digit]) => digit).join("");
    const counted = known.filter(({ id, poll }) => judged.get(poll.first ?? id)?.[1]);
    const own = { answered, ...sumMarks(counted, devices) };
    return /[^0]/.test(answered) ? [[student, own] as const] : [];
  });
  const shown = listWeights(known);
  // A question that all have left blank counts as it is asked today.
  for (const first of Object.keys(shown)) {
    const today = state.peek().polls[first];
    if (today && !listRounds(folded.polls, first).some((id) => folded.polls[id]?.voters))
      shown[first] = today.weight ?? 1;
  }
  return { questions, shown, _work: Object.fromEntries(work) };
}

function listOwnAnswers({ before }: Sittings): OwnAnswers {
  const own: OwnAnswers = new Map();
  for (const [first, counted] of before.counted)
    for (const [student, answer] of counted) {
      if (typeof before.marks[student] === "string") continue;
      const answers = own.get(student) ?? [];
      answers.push({ ...answer, first, isOver: isOverToday(first) });
      own.set(student, answers);
    }
  return own;
}

/** Resolves to null if there is no earlier sitting, and to undefined if one cannot be read. */
async function loadSittings(id: string, name: string): Promise<Sittings | null | undefined> {
  if (listSittingIds(id).length === 1) return null;
  const group = await loadClass(name);
  if (group.unread.length > 0) return undefined;
  const all = findSittings(group, id);
  const place = all.findIndex((run) => run.id === id);
  const today = all[place];
  if (!today || place === 0) return null;
  const folded = await foldColumn(all.slice(0, place), group);
  const earlier = folded.sittings ?? [folded];
  return {
    folded,
    before: judgeColumn(earlier, group.list),
    withToday: judgeColumn([...earlier, today], group.list),
    needsOwnDevices: all.slice(0, place).some(needsOwnDevices),
  };
}

async function sendWork(run: string, wanted: Earlier): Promise<void> {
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

/** The earlier answers as they were last worked out, for the students who arrive after that. */
let latest: { run: string; answers: OwnAnswers } | undefined;

/** Sends whatever has changed. It waits for the list, since until then another class may be in. */
export async function sendEarlier(): Promise<void> {
  const { id: run, _name: name } = state.peek().run;
  if (!lesson.peek().names._listed) return;
  const sittings = await loadSittings(run, name);
  if (sittings === undefined || state.peek().run.id !== run) return;
  if (sittings?.needsOwnDevices && !lesson.peek().names._own_devices) {
    // A phone that hosts without a bridge cannot be taken out.
    if (isHostedByOtherTab.peek()) return;
    await send("automatic:keep_on_own_devices", { run });
  }
  latest = { run, answers: sittings ? listOwnAnswers(sittings) : new Map() };
  await sendWork(
    run,
    sittings ? summarizeEarlier(sittings) : { questions: [], shown: {}, _work: {} },
  );
  await sendLatestAnswers();
}

async function sendLatestAnswers(): Promise<void> {
  if (latest?.run === state.peek().run.id) await sendOwnAnswers(latest.run, latest.answers);
}

const rulings = new WeakMap<object, unknown[]>();

/** Returns the teacher's rulings in a poll. Every vote comes here, so each poll is read once. */
function listRulings({ _history }: Poll): unknown[] {
  if (!_history) return [];
  const found =
    rulings.get(_history) ??
    Object.values(_history).flatMap((all) => all.flatMap(({ ruling }) => ruling ?? []));
  rulings.set(_history, found);
  return found;
}

/** Changes with everything that the earlier work follows from. A vote in time leaves it alone. */
const causes = computed(() => {
  const { run, polls, _archive } = state.value;
  const { _listed, _changed, earlier } = lesson.value.names;
  const ids = listSittingIds(run.id);
  if (ids.length === 1 && !earlier?.questions.length) return "";
  const asked = Object.entries(polls).map(([id, poll]) => [
    id,
    poll.weight,
    poll.right && poll.voters,
    listRulings(poll),
  ]);
  const stored = ids.map((id) => [id, _archive[id]?.about]);
  const ending = [run.finale, run.withheld];
  const connectivity = [fileArrivals.value, isHostedByOtherTab.value];
  return JSON.stringify([stored, _listed, _changed, asked, ending, connectivity]);
});

const names = computed(() => lesson.value.names);
const storedQuestions = computed(() => state.value._questions);

/** Changes when a device proves whose it is, and when a question is edited. */
const arrivals = computed(() => {
  const questions = names.value.earlier?.questions ?? [];
  if (questions.length === 0) return "";
  const edited = questions.map((id) => storedQuestions.value[id]);
  return JSON.stringify([listProvenSeats(names.value), edited]);
});

export function watchEarlier(): void {
  const due = new Set<() => Promise<void>>();
  let isSending = false;
  async function sendInTurn(job: () => Promise<void>): Promise<void> {
    due.add(job);
    if (isSending) return;
    isSending = true;
    /* oxlint-disable no-await-in-loop -- each compares with what the last one has sent */
    for (const next of due) {
      due.delete(next);
      // The next cause tries again, and the marks in the results do not depend on this.
      await next().catch(() => undefined);
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
    /* oxlint-enable no-await-in-loop */
    isSending = false;
  }
  causes.subscribe((text) => void (text && sendInTurn(sendEarlier)));
  arrivals.subscribe((text) => void (text && sendInTurn(sendLatestAnswers)));
}
