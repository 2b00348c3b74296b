// Corrects older lessons by a file that has just been imported. The imported copy is left alone,
// so after a failure nothing is missing, and a second try does the rest.

/* oxlint-disable no-await-in-loop -- the requests keep their order, and their rate */

import { signal } from "@preact/signals";
import { t } from "/lib/words.js";
import { membersOf, toDraft } from "../model/drafts";
import { clearFlags, flagOf } from "../model/flags";
import { isLive, opening, questionsOf, titleOf, votesIn } from "../model/lessons";
import { newTag, state } from "../model/server";
import { pace, sendPaced } from "../model/throttle";
import { dialog } from "../ui/dialog";
import { grow, roomIn, seen, stemOf } from "./add-lessons";
import type { Outcome } from "./add-lessons";
import { rewrite, storedOf } from "./block-edits";
import { families, pair, PART, print, reordered, spread } from "./pairing";
import type { Entry } from "./pairing";

const OFFERED = 3;
/** How many of the questions that would be deleted are named. */
const NAMED = 8;

const title = (lesson = ""): string => titleOf(state.value.lessons[lesson]);
const orderOf = (lesson: string): string[] => state.value.lessons[lesson]?._order ?? [];

export const nameOf = (lessons: string[]): string =>
  lessons.length > 1 ? title(lessons[0]).replace(PART, "") : title(lessons[0]);

/** What a file can hold of a lesson. */
const writtenIn = (lesson: string): [string, Question][] =>
  questionsOf(state.value, lesson).filter(([, { page, quick }]) => !page && !quick);

/** The `older` lessons that have the file's title, name or questions, and the `viewed` one. */
export function candidates(outcome: Outcome, older: string[], viewed: string): string[][] {
  const { report, lessons, stopped, replaced } = outcome;
  if (lessons.length === 0 || stopped !== undefined || replaced) return [];
  const names = [nameOf(lessons), stemOf(report.file)];
  const texts = new Set(report.questions.map(({ draft }) => draft.question));
  function fit(family: string[]): number {
    const own = family.flatMap(writtenIn);
    const isAlike = 2 * own.filter(([, one]) => texts.has(one.question)).length > own.length;
    const isViewed = family.includes(viewed) && orderOf(viewed).length > 0;
    return 2 * Number(names.includes(nameOf(family)) || isAlike) + Number(isViewed);
  }
  return families(older.filter((id) => id in state.value.lessons).map((id) => [id, title(id)]))
    .map((family) => {
      // A part that was exported by itself comes back by itself.
      const part = family.find((id) => names[0] === title(id));
      return part ? [part] : family;
    })
    .filter(fit)
    .sort((a, b) => fit(b) - fit(a))
    .filter((family, at) => at < OFFERED || family.includes(viewed));
}

async function entriesOf(lessons: string[]): Promise<Entry[]> {
  const entries: Entry[] = [];
  for (const lesson of lessons) {
    await new Promise((resolve) => setTimeout(resolve)); // the page stays alive while keys are opened
    for (const [id, { picture, ...stored }] of writtenIn(lesson)) {
      const draft = await toDraft(stored);
      if (picture) draft.picture = { alt: picture.alt, source: picture.id };
      entries.push({ id, lesson, draft });
    }
  }
  return entries;
}

const votesOf = (entries: Entry[]): number =>
  entries.reduce((sum, { lesson, id }) => sum + votesIn(state.value, lesson, id), 0);

function agreed(name: string, counts: number[], gone: Entry[]): Promise<boolean> {
  const content = (
    <>
      <h2>{t("replaceLesson", name)}</h2>
      <p>{t("replaceCounts", ...counts, gone.length)}</p>
      <ul hidden={gone.length === 0}>
        {gone.slice(0, NAMED).map(({ draft }) => (
          <li dir="auto">
            <del>{opening(draft.question)}</del>
          </li>
        ))}
        {gone.length > NAMED && <li>{t("readMore", gone.length - NAMED)}</li>}
      </ul>
      {gone.some(({ id }) => isLive(state.value, id)) && <p>{t("isLive")}</p>}
      {votesOf(gone) > 0 && <b>{t("deletesVotes", votesOf(gone))}</b>}
      <p class="soft">{t("replaceKeeps")}</p>
    </>
  );
  return dialog(content, t("replaceIt"));
}

function copyOf(entry: Entry): Question {
  const stored = storedOf(entry);
  if (!stored) throw new Error(t("replaceOvertaken"));
  return stored;
}

/** Puts a lesson's questions in the file's order, and adds those that are not among `ids` yet. */
async function arrange(
  lesson_id: string,
  entries: Entry[],
  ids: Map<string, string>,
): Promise<void> {
  // The state lags behind the requests, so the order is followed here. Rounds move with the first.
  const order = questionsOf(state.value, lesson_id).map(([id]) => id);
  const rounds = orderOf(lesson_id).flatMap((id) => storedOf({ id })?.first ?? []);
  const placeOf = (at: number) => at + rounds.filter((first) => order.indexOf(first) < at).length;
  const kept = entries.flatMap(({ id }) => ids.get(id) ?? []);
  for (const [at, poll_id] of reordered(order, kept).entries()) {
    if (order[at] === poll_id) continue;
    await sendPaced("move_poll", { poll_id, to: placeOf(at) });
    order.splice(at, 0, ...order.splice(order.indexOf(poll_id), 1));
  }
  let at = kept[0] ? order.indexOf(kept[0]) : order.length;
  for (const entry of entries) {
    if (!ids.has(entry.id)) {
      const question = { ...membersOf(copyOf(entry)), tag: newTag() };
      await sendPaced("add_polls", { lesson_id, at: placeOf(at), questions: [question] });
      ids.set(entry.id, `p${question.tag}`);
      order.splice(at, 0, `p${question.tag}`);
    }
    at = order.indexOf(ids.get(entry.id) ?? "") + 1;
  }
  const settled = entries.filter(({ id }) => !flagOf(id)).map(({ id }) => ids.get(id) ?? "");
  if (settled.some(flagOf)) await clearFlags(settled);
}

/** Asks first. Resolves to what the outcome has become, unless the teacher thinks better of it. */
export async function replace(outcome: Outcome, family: string[]): Promise<Outcome | undefined> {
  if (![...outcome.lessons, ...family].every((id) => id in state.value.lessons)) {
    throw new Error(t("replaceOvertaken"));
  }
  const [old, fresh] = [await entriesOf(family), await entriesOf(outcome.lessons)];
  const pairs = pair(old, fresh);
  const changed = [...pairs].filter(([a, b]) => print(a.draft) !== print(b.draft));
  const [paired, hasSlides] = [
    new Set(pairs.values()),
    fresh.some(({ draft }) => draft.kind === "slide"),
  ];
  const gone = old.filter((one) => !paired.has(one) && (hasSlides || one.draft.kind !== "slide"));
  const counts = [pairs.size - changed.length, changed.length, fresh.length - pairs.size];
  if (!(await agreed(nameOf(family), counts, gone))) return undefined;

  const ids = new Map([...pairs].map(([a, b]) => [a.id, b.id]));
  for (const [entry, earlier] of changed) {
    const copy = await pace().then(() => copyOf(entry));
    ids.set(entry.id, await rewrite(earlier.id, await toDraft(copy), copy._flag ?? null));
    if (!ids.get(entry.id)) throw new Error(t("replaceStopped"));
  }
  for (const { id } of gone.filter(storedOf)) await sendPaced("delete_poll", { poll_id: id });
  const isDone = () => !gone.some(storedOf) && [...ids.values()].every((id) => storedOf({ id }));
  await seen(isDone);
  if (!isDone()) throw new Error(t("replaceStopped"));
  const parts = spread(fresh, pairs, family, family.map(roomIn));
  const lessons = await grow(family, nameOf(family), parts.length);
  for (const [at, lesson] of lessons.entries()) await arrange(lesson, parts[at] ?? [], ids);
  await seen(isDone);
  const blocks = outcome.blocks.value.map((block) =>
    block.id ? { ...block, id: ids.get(block.id) ?? block.id } : block,
  );
  return { ...outcome, lessons, blocks: signal(blocks), replaced: true };
}
