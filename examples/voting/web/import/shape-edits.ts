// Corrects or leaves out all questions of a shape, and undoes that.

/* oxlint-disable no-await-in-loop -- the requests keep their order, and their rate */

import { signal } from "@preact/signals";
import type { Note } from "/ftweb/questions.js";
import { same } from "/lib/polls.js";
import { explain, t } from "/lib/words.js";
import { openedDraft, switchToLesson } from "../authoring/editor";
import { findUnsavedDraft } from "../authoring/unsaved-drafts";
import { toDraft, toMessageMembers } from "../model/drafts";
import { getFlagParts, openFlags, sealFlag } from "../model/flags";
import { countVotes, isLive } from "../model/lessons";
import { createTag, send, state } from "../model/server";
import { waitForTurn } from "../model/throttle";
import { showDialog } from "../ui/dialog";
import { describeNote, waitForState } from "./add-lessons";
import type { ImportOutcome } from "./add-lessons";
import { findLessonId, getStoredQuestion, queueChange, rewriteQuestion } from "./block-edits";
import type { ReviewRow } from "./block-row";
import { canCutLines, CORRECTIONS, stripMarkup } from "./shape-corrections";
import type { Corrected, Correction } from "./shape-corrections";

/** After an hour, the laptop deletes a picture that no lesson has. */
const UNDO_MS = 1_800_000;
/** The kinds that a reader may take a written task for. */
const GUESSED_KINDS = new Set(["single", "multiple", "short", "number", "ordering"]);
/** The flags and facts that are about what the class reads. A written question keeps them. */
const TEXT_DOUBTS = new Set([
  ..."missingPicture missingList missingFigure markupShown unsureFormat telling oddOption".split(
    " ",
  ),
  ..."badTime quote gap instruction joinedLine leftLine times quotes numbers instructions".split(
    " ",
  ),
]);

/** The flags and facts that a written question settles. Any other may mean a key left in its text. */
const SETTLED_DOUBTS = new Set(
  "guessedBlank blanks guessedKind layout guessedMark marks".split(" "),
);

/** Takes back the change of one question. Resolves to false if that has been changed again. */
type UndoStep = () => Promise<boolean>;

/** What an action has done. */
export interface ShapeEdit {
  outcome: ImportOutcome | undefined;
  /** The questions that it has changed. */
  ids: string[];
  summary: string;
  /** What could not be done, and why. */
  problem: string;
  /** What became of each question. One shape may hold opposite faults. */
  results: Omit<Corrected, "draft">[];
  undoSteps: UndoStep[];
}

/** The latest first. */
export const shapeEdits = signal<ShapeEdit[]>([]);

/** Resolves once the state has the latest change. Waiting for each would take twice as long. */
let arrival: Promise<unknown> = Promise.resolve();

function withdrawEdit(edit: ShapeEdit): void {
  shapeEdits.value = shapeEdits.value.filter((one) => one !== edit);
}

function canCorrect(correction: Correction, { block, outcome }: ReviewRow): boolean {
  const stored = getStoredQuestion(block);
  if (!stored || !outcome) return false;
  if (correction === "options")
    return [...stored.options, ...(stored.targets ?? [])].some(canCutLines);
  // A slide has no explanation to take its lines.
  if (correction !== "written") return stored.kind !== "slide" && canCutLines(stored.question);
  // Tables and question banks say what is an option, and their lines hold the key.
  const { table, format } = outcome.report;
  return GUESSED_KINDS.has(stored.kind) && !table && !/XML|QTI|GIFT/.test(format);
}

/** Returns the corrections that would change any of the rows, each with those rows. */
export const listCorrections = (rows: ReviewRow[]): [Correction, ReviewRow[]][] =>
  (Object.keys(CORRECTIONS) as Correction[])
    .map((one): [Correction, ReviewRow[]] => [one, rows.filter((row) => canCorrect(one, row))])
    .filter(([, some]) => some.length > 0);

/**
 * Changes each row's question, and records the edit. A failure does not keep the other questions from
 * their change. `change` resolves to undefined if the teacher cancels, which does.
 */
async function editRows(
  rows: ReviewRow[],
  word: string,
  change: (row: ReviewRow, edit: ShapeEdit) => Promise<UndoStep | undefined>,
): Promise<void> {
  const [outcome, reasons] = [rows[0]?.outcome, new Set<string>()];
  const edit: ShapeEdit = {
    outcome,
    ids: [],
    summary: "",
    problem: "",
    results: [],
    undoSteps: [],
  };
  for (const row of rows) {
    await waitForTurn();
    try {
      const step = await change(row, edit);
      if (!step) break;
      edit.undoSteps.push(step);
      edit.ids.push(row.block.id ?? "");
    } catch (error) {
      reasons.add(explain(error));
    }
  }
  await arrival;
  const done = edit.undoSteps.length;
  if (done === 0 && reasons.size === 0) return;
  edit.summary = t(word, done);
  if (done < rows.length)
    edit.problem = [t("shapeFailed", rows.length - done), ...reasons].join(" ");
  shapeEdits.value = [edit, ...shapeEdits.value];
  setTimeout(() => withdrawEdit(edit), UNDO_MS);
}

function requireQuestion({ block }: ReviewRow): [id: string, stored: Question] {
  const stored = getStoredQuestion(block);
  if (!stored) throw new Error(t("reviewDeleted"));
  return [block.id ?? "", stored];
}

/** Gives a row the id that its question has now. It gets a new one if its votes had to go. */
function setRowId({ block, outcome }: ReviewRow, id: string): void {
  if (block.id === id) return;
  block.id = id;
  if (outcome) outcome.blocks.value = [...outcome.blocks.value];
}

/** Notes on a row whether its question is corrected, and the doubt that lists it in the report. */
function markRow({ block, outcome }: ReviewRow, isCorrected: boolean, why: string): void {
  block.isCorrected = isCorrected;
  if (block.why === why) return;
  block.why = why;
  if (outcome) outcome.blocks.value = [...outcome.blocks.value];
}

/** Saves a draft over a row's question. Resolves to false if the teacher keeps it for its votes. */
async function rewriteRow(row: ReviewRow, draft: Draft, flag: string | null): Promise<boolean> {
  const [id, stored] = requireQuestion(row);
  const now = await rewriteQuestion(id, draft, flag);
  if (!now) return false;
  arrival = waitForState(({ _questions }) => _questions[now] && _questions[id] !== stored);
  setRowId(row, now);
  return true;
}

const removeDoubts = (own: string, doubts: Note[]): string =>
  doubts.reduce((rest, one) => rest.replace(describeNote(one), ""), own).trim();

/** Returns a question's flag without the doubts that are void once it is a written question, and with an `added` one. */
async function sealWrittenFlag({ block: { id = "", doubts = [] } }: ReviewRow, added: string) {
  await openFlags([id]);
  const { own, facts } = getFlagParts(id);
  const voided = doubts.filter(
    (one) => !TEXT_DOUBTS.has(one.code) && own.includes(describeNote(one)),
  );
  const isUnsettled = [...voided.map(({ code }) => code), ...facts].some(
    (one) => !TEXT_DOUBTS.has(one) && !SETTLED_DOUBTS.has(one),
  );
  return sealFlag({
    own: `${isUnsettled ? t("shapeShowsKey") : added} ${removeDoubts(own, voided)}`.trim(),
    facts: facts.filter((fact) => TEXT_DOUBTS.has(fact)),
  });
}

/** Returns a question's flag without the doubts about lines that a cut has `taken` out. */
async function sealCutFlag({ block: { id = "", doubts = [] } }: ReviewRow, taken: string[]) {
  await openFlags([id]);
  const { own, facts } = getFlagParts(id);
  const gone = stripMarkup(taken.join(""));
  const voided = doubts.filter(
    ({ code, values: [text] }) =>
      code === "joinedLine" && gone.includes(stripMarkup(String(text).replace(/…$/, ""))),
  );
  if (voided.length === 0) return getStoredQuestion({ id })?._flag ?? null;
  return sealFlag({ own: removeDoubts(own, voided), facts });
}

/** Asks before a change that the class would see. */
const confirmIfLive = async (ids: string[], action: string): Promise<boolean> =>
  !ids.some((id) => isLive(state.value, id)) || showDialog(t("isLive"), action);

/** Returns what a question is made of, whether or not the teacher has confirmed it. */
const listContent = (stored: Question | undefined): object | undefined =>
  stored && { ...toMessageMembers(stored), flag: null };

/**
 * Corrects the rows' questions, and flags those that may then show their key. With `areBlanksRefused`
 * the teacher has said that the words in brackets are no answers.
 */
export const correctRows = (
  rows: ReviewRow[],
  correction: Correction,
  { areBlanksRefused = false } = {},
): Promise<void> =>
  queueChange(async () => {
    const ids = rows.map(({ block }) => block.id ?? "");
    if (!(await confirmIfLive(ids, t(`shape_${correction}`, rows.length)))) return;
    await editRows(rows, "shapeChanged", async (row, edit) => {
      const [, stored] = requireQuestion(row);
      const [before, flag] = [await toDraft(stored), stored._flag ?? null];
      const { why, isCorrected = false } = row.block;
      const { draft, ...result } = CORRECTIONS[correction](before, row.block);
      const mayLeak = result.leak && !(result.leak === "blank" && areBlanksRefused);
      const doubt = mayLeak ? t("shapeShowsKey") : "";
      const kept = await (correction === "written"
        ? sealWrittenFlag(row, doubt)
        : sealCutFlag(row, [...result.moved, ...result.dropped]));
      const withPicture = { ...draft, shared: before.shared };
      if (!(await rewriteRow(row, withPicture, kept))) return undefined;
      markRow(row, true, why || doubt);
      edit.results.push(result);
      const left = arrival.then(() => listContent(getStoredQuestion(row.block)));
      return async () => {
        const now = getStoredQuestion(row.block);
        if (!now || !same(listContent(now), await left)) return false;
        if (!(await rewriteRow(row, before, flag))) throw new Error(t("shapeFailed", 1));
        markRow(row, isCorrected, why);
        return true;
      };
    });
  });

async function confirmLeavingOut(ids: string[]): Promise<boolean> {
  const votes = ids.reduce((sum, id) => sum + countVotes(state.value, findLessonId(id), id), 0);
  const warnings = [
    ids.some((id) => isLive(state.value, id)) && t("isLive"),
    votes > 0 && t("deletesVotes", votes),
  ].filter(Boolean);
  return warnings.length === 0 || showDialog(warnings.join(" "), t("delete"));
}

const findPlace = ({ block: { id = "" } }: ReviewRow): number =>
  state.value.lessons[findLessonId(id)]?._order.indexOf(id) ?? 0;

/** `at` is the question's place before any of its shape was deleted. */
async function deleteRow(row: ReviewRow, at: number | undefined): Promise<UndoStep> {
  const [id, stored] = requireQuestion(row);
  const lesson_id = findLessonId(id);
  await send("delete_poll", { poll_id: id });
  if (openedDraft.value.id === id && !findUnsavedDraft(id)) switchToLesson(lesson_id);
  arrival = waitForState(({ _questions }) => !(id in _questions));
  return async () => {
    // Drafts and archived classes know it by its id.
    const tag = /^p[a-z]{8}$/.test(id) ? id.slice(1) : createTag();
    await send("add_polls", { lesson_id, at, questions: [{ ...toMessageMembers(stored), tag }] });
    arrival = waitForState(({ _questions }) => `p${tag}` in _questions);
    setRowId(row, `p${tag}`);
    return true;
  };
}

/** Deletes the rows' questions. It asks only if the class would notice, or votes would go. */
export const leaveOutRows = (rows: ReviewRow[]): Promise<void> =>
  queueChange(async () => {
    if (!(await confirmLeavingOut(rows.map(({ block }) => block.id ?? "")))) return;
    // They come back from the first to the last, so that each finds its place.
    const places = new Map(rows.map((row) => [row, findPlace(row)]));
    const sorted = [...places].sort(([, a], [, b]) => a - b).map(([row]) => row);
    await editRows(sorted, "shapeLeft", (row) => deleteRow(row, places.get(row)));
  });

/** Undoes an edit, but spares questions that have changed since. It can be repeated after a failure. */
export const undoEdit = (edit: ShapeEdit): Promise<void> =>
  queueChange(async () => {
    if (!(await confirmIfLive(edit.ids, t("undoCorrection")))) return;
    let kept = 0;
    while (edit.undoSteps[0]) {
      await waitForTurn();
      if (!(await edit.undoSteps[0]())) kept++;
      edit.undoSteps.shift();
    }
    await arrival;
    withdrawEdit(edit);
    if (kept > 0) throw new Error(t("shapeKept", kept));
  });
