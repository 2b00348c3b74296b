// What the edits of a file's lessons have changed, as an optional document of its own.
// docs/reference/lesson-files.md describes it.

/* oxlint-disable no-await-in-loop -- one key at a time keeps the page responsive */

import * as v from "valibot";
import { KINDS, MARKING_SETTINGS, MEANING_SETTINGS, RAW_CHARS } from "../rules/generated";
import type { LessonDocument, LessonEdit, QuestionVersion } from "./collection";
import { checkDocument } from "./container";
import type { ContainerReader, ContainerWriter } from "./container";
import { describeSettings, Id, limitList, limitNumber, limitText } from "./question-entry";
import { convertSealed, KeyEntry, mapTo } from "./run-entry";

const EDITS_PATH = "ftweb-edits.json";

/** An earlier version cannot be shortened, and may be from before a limit was lowered. */
const EarlierText = limitText(RAW_CHARS);
const Texts = limitList(EarlierText, 100);
const VersionEntry = v.strictObject({
  kind: v.picklist(KINDS),
  question: EarlierText,
  options: Texts,
  targets: v.exactOptional(Texts),
  ...describeSettings(MEANING_SETTINGS, () => EarlierText),
  image: v.exactOptional(limitText(64)),
  _sealed: v.exactOptional(KeyEntry),
  ...describeSettings(MARKING_SETTINGS, () => EarlierText),
});
const EditEntry = v.strictObject({
  at: limitNumber(0, Number.MAX_SAFE_INTEGER),
  parts: limitList(limitText(80), 2000),
  correction: v.exactOptional(
    v.strictObject({
      id: Id,
      before: VersionEntry,
      after: VersionEntry,
      runs: limitList(limitText(80), 10_000),
    }),
  ),
});

type Edits = Record<string, LessonEdit>;

/** Returns the edits that a lesson's marks name, with their keys converted. */
async function convertEdits(
  { versions }: LessonDocument,
  edits: Edits | undefined,
  convert: (key: string) => unknown,
): Promise<Edits> {
  const convertVersion = (one: QuestionVersion): Promise<QuestionVersion> =>
    convertSealed(one, convert);
  const converted: Edits = {};
  for (const mark of versions) {
    const edit = edits?.[mark];
    if (edit) converted[mark] = edit;
    if (!edit?.correction) continue;
    const before = await convertVersion(edit.correction.before);
    const after = await convertVersion(edit.correction.after);
    converted[mark] = { ...edit, correction: { ...edit.correction, before, after } };
  }
  return converted;
}

/** Gives a file's lessons their edits, if it has them. */
export async function readEdits(reader: ContainerReader, lessons: LessonDocument[]): Promise<void> {
  if (!reader.hasMember(EDITS_PATH)) return;
  const document = await reader.readDocument(EDITS_PATH);
  const all = checkDocument(mapTo(mapTo(EditEntry)), document, EDITS_PATH) as Record<string, Edits>;
  for (const lesson of lessons)
    lesson.edits = await convertEdits(lesson, all[lesson.id], JSON.stringify);
}

export async function writeEdits(
  writer: ContainerWriter,
  lessons: LessonDocument[],
): Promise<void> {
  const all: Record<string, Edits> = {};
  for (const lesson of lessons) {
    const open = (sealed: string): Promise<unknown> => writer.open(sealed, lesson._title);
    all[lesson.id] = await convertEdits(lesson, lesson.edits, open);
  }
  if (lessons.length > 0) await writer.addDocument(EDITS_PATH, all, 0);
}
