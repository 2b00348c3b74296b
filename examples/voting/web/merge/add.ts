// Adds what the teacher has ticked, with the messages of records/adding.py.

/* oxlint-disable no-await-in-loop -- each message builds on those before */

import type { Verdict } from "/ftweb/verdicts.js";
import { explain, t } from "/lib/words.js";
import { saveEdit } from "../classes/class-store";
import { describeRun, summarizeRun } from "../classes/runs";
import { toMessageMembers } from "../model/drafts";
import { numberQuestions } from "../model/rounds";
import { connection, send, state } from "../model/server";
import { pickWorst, toSavedVerdict } from "../model/verdict-codes";
import { waitUntil } from "../ui/wait-until";
import { Carrier, uploadFile } from "./carrier";
import type { LessonDocument, ReportProgress, RunDocument } from "../formats/collection";
import type { Comparison } from "./compare";
import { findHighestCount } from "./ids";
import { joinRuns } from "./join-runs";
import type { ClassPlan } from "./plan-classes";
import { addCorrection } from "./plan-corrections";
import type { LessonPlan } from "./plan-lessons";
import type { RunPlan } from "./plan-runs";

/** The questions of one message. A character may take three bytes of a request's 64 KiB. */
const BATCH_CHARS = 20_000;
const MESSAGE_BYTES = 63_000;
/** The name under which a bridge flushes a file, and keeps the files that it names. */
const ARCHIVE_FILE = "archive.sealed";
/** These refusals would meet all that follows, too. */
const FULL = new Set(["no_room", "too_many_lessons", "too_many_files", "archive_full"]);

function splitIntoBatches(questions: [string, object][]): Record<string, object>[] {
  const batches: Record<string, object>[] = [{}];
  let room = BATCH_CHARS;
  for (const [id, question] of questions) {
    const size = JSON.stringify(question).length;
    if (size > room && room < BATCH_CHARS) [room] = [BATCH_CHARS, batches.push({})];
    room -= size;
    Object.assign(batches[batches.length - 1] ?? {}, { [id]: question });
  }
  return batches;
}

/** Returns the edits that are new here. One that no message can hold counts as unknown. */
async function carryEdits(
  { versions, edits = {} }: LessonDocument,
  own: LessonDocument | undefined,
  carrier: Carrier,
): Promise<[string, object][]> {
  const carried: [string, object][] = [];
  for (const mark of versions) {
    const edit = !own?.edits?.[mark] && edits[mark] && (await carrier.carryEdit(edits[mark]));
    if (edit && new Blob([JSON.stringify(edit)]).size < MESSAGE_BYTES) carried.push([mark, edit]);
  }
  return carried;
}

async function addLesson(plan: LessonPlan, carrier: Carrier): Promise<void> {
  const { given, joined, own, id: lesson_id, title, questionIds } = plan;
  const lesson = joined?.lesson ?? given;
  carrier.skipSeals(joined?.sealedHere ?? []);
  const basis = own?.versions[own.versions.length - 1] ?? "";
  const questions: [string, object][] = [];
  for (const [there, here] of questionIds) {
    const question = await carrier.carryQuestion(lesson.questions[there] as Question);
    questions.push([here, toMessageMembers(question)]);
  }
  // An overruled version is stored as a new question before it is overwritten.
  if (joined)
    questions.sort(([a], [b]) => Number(!!own?.questions[a]) - Number(!!own?.questions[b]));
  const edits = await carryEdits(lesson, own, carrier);
  const [decks, files] = [{ ...lesson._decks }, new Map<string, object>()];
  for (const [tag, file] of Object.entries(lesson._files ?? {})) {
    // A deck never changes under its tag, but a file has it encrypted anew.
    const [deck, kept] = [decks[tag], own?._decks?.[tag]];
    if (deck) decks[tag] = kept ?? { ...deck, key: await carrier.reseal(deck.key) };
    if (!kept && own?._files?.[tag]?.sha256 !== file.sha256)
      files.set(tag, (await carrier.carryFile(file)).manifest);
  }
  for (const batch of splitIntoBatches(questions))
    await send("put_questions", { lesson_id, basis, title, questions: batch });
  for (const [tag, manifest] of files) await send("put_file", { lesson_id, basis, tag, manifest });
  for (const batch of edits.length > 0 ? splitIntoBatches(edits) : [])
    await send("put_edits", { lesson_id, basis, edits: batch });
  await send("finish_lesson", {
    lesson_id,
    basis,
    title,
    order: [...questionIds.values()],
    decks: Object.fromEntries(
      Object.entries(decks).map(([tag, { name, key }]) => [tag, { name, key }]),
    ),
    handouts: (lesson._handouts ?? []).map(({ tag, name, url }) =>
      url ? { tag, name, url } : { tag, name },
    ),
    on_phones: !!lesson._on_phones,
    marks: lesson.versions.join(""),
  });
}

async function addClass({ entry, own, edit }: ClassPlan): Promise<void> {
  const { id, name, codesRequired: codes_required, changedAt: changed_at } = entry;
  await send("put_class", { class_id: id, name, codes_required, changed_at });
  await waitUntil(() => state.value._classes[id]?.name === name);
  await saveEdit({ name, list: own?.list ?? {} }, edit);
}

async function carryRun({ run, corrections }: RunDocument, carrier: Carrier): Promise<RunDocument> {
  const carried: RunDocument = { run: { ...run, polls: {} }, corrections: {} };
  for (const [id, poll] of Object.entries(run.polls))
    carried.run.polls[id] = await carrier.carryQuestion(poll);
  for (const [id, { sealed, at, isOwn }] of Object.entries(corrections))
    carried.corrections[id] = {
      sealed: isOwn ? sealed : await carrier.carryCorrection(sealed),
      at,
    };
  return carried;
}

/** Returns the verdict of the run that will be stored: the worse one, if two copies are joined. */
function chooseVerdict({ theirs, own }: RunPlan): Verdict {
  // A stored verdict never gets better, so a passing doubt about this laptop's run must not be stored.
  if (theirs.verdict === "away" || own?.verdict === "away" || own?.verdict === "pending")
    throw new Error(t("checkTryAgain"));
  const copies = own ? [theirs, own] : [theirs];
  return pickWorst(copies.map(({ verdict }) => toSavedVerdict(verdict) ?? "earlier"));
}

async function addRun(plan: RunPlan, basis: VotingState, carrier: Carrier): Promise<void> {
  const [{ theirs, own }, verdict] = [plan, chooseVerdict(plan)];
  const carried = await carryRun(theirs, carrier);
  const { run, corrections } = own ? joinRuns(own, { ...theirs, ...carried }) : carried;
  const { manifest } = await uploadFile(await connection.seal(run), ARCHIVE_FILE, "text/plain");
  const { id: run_id, name: _, ...summary } = summarizeRun(run);
  const questions = new Set(Object.values(numberQuestions(run.order, run.polls))).size;
  const about = { ...summary, questions, verdict };
  // Those that are replaced stay until then, or an interruption would lose them.
  const keep = Object.keys(corrections).filter((id) => own?.corrections[id]);
  const item = basis._archive[run_id];
  const seen = item ? `${item.file?.sha256} ${item.about.amendments?.length ?? 0}` : "";
  await send("put_run", { run_id, basis: seen, about, manifest, keep });
  for (const [poll_id, correction] of Object.entries(corrections))
    if (correction !== own?.corrections[poll_id])
      await send("put_correction", { run_id, poll_id, ...correction });
}

function pickPlans<Plan extends { relation: string }>(
  plans: Map<string, Plan>,
  keys: Set<string>,
): Plan[] {
  return [...plans].flatMap(([key, plan]) =>
    keys.has(key) && plan.relation !== "busy" ? plan : [],
  );
}

/** Waits until the state has all that was sent. It lags behind replies. */
async function awaitState(): Promise<void> {
  const count = await send<number>("reserve_ids", { up_to: 0 });
  await send("reserve_ids", { up_to: count + 1 });
  await waitUntil(() => state.value.created > count);
}

/** Notes which classes the teacher has unticked, so that their corrections are not offered again. */
async function noteLeftOut({ offers, corrections }: Comparison, keys: Set<string>): Promise<void> {
  for (const { key, ticked } of offers) {
    const plan = ticked && !keys.has(key) && corrections.get(key);
    if (plan && state.peek()._archive[plan.run.id])
      await send("leave_out_run", { run_id: plan.run.id, marks: plan.marks });
  }
}

/**
 * Adds the offers with these keys, and the classes that their runs need. What cannot be added is
 * named, and the rest goes on. Resolves to how many things were added.
 */
export async function addOffers(
  comparison: Comparison,
  keys: Set<string>,
  report: ReportProgress = () => {},
): Promise<{ added: number; problems: string[] }> {
  const [lessons, runs] = [pickPlans(comparison.lessons, keys), pickPlans(comparison.runs, keys)];
  const needed = new Set(runs.map(({ group }) => group));
  const classes = [...comparison.classes].flatMap(([key, plan]) =>
    keys.has(key) || needed.has(plan) ? plan : [],
  );
  const ids = [
    ...lessons.flatMap(({ id, questionIds }) => [id, ...questionIds.values()]),
    ...runs.flatMap(({ theirs: { run } }) => [run.id, run.lesson_id, ...run.order]),
  ];
  const corrections = pickPlans(comparison.corrections, keys);
  const all = lessons.length + classes.length + runs.length + corrections.length;
  if (all === 0) return { added: 0, problems: [] };
  await send("reserve_ids", { up_to: findHighestCount(ids) });

  const carrier = new Carrier(comparison.collection, comparison.basis);
  const [failed, problems] = [new Set<object>(), [] as string[]];
  let added = 0;
  async function attempt(plan: object, label: string, work: () => Promise<void>): Promise<void> {
    report((added + failed.size) / all);
    try {
      await work();
      added++;
    } catch (error) {
      const isStuck = FULL.has((error as { code?: string }).code ?? "");
      if (isStuck || connection.status().bridges.length === 0) throw error;
      failed.add(plan);
      problems.push(`\u2068${label}\u2069: ${explain(error)}`);
    }
  }
  for (const plan of lessons)
    await attempt(plan, plan.title || t("untitled"), () => addLesson(plan, carrier));
  for (const plan of classes) await attempt(plan, plan.entry.name, () => addClass(plan));
  for (const plan of runs.filter(({ group }) => !group || !failed.has(group)))
    await attempt(plan, describeRun(plan.theirs.run), () =>
      addRun(plan, comparison.basis, carrier),
    );
  if (comparison.corrections.size > 0) await awaitState();
  for (const plan of corrections)
    await attempt(plan, describeRun(plan.run), () => addCorrection(plan));
  await noteLeftOut(comparison, keys);
  // The next comparison must see all of this.
  await awaitState();
  return { added, problems: [...problems, ...carrier.problems] };
}
