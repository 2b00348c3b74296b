// A lesson as a JSON document. docs/reference/lesson-files.md describes it.

/* oxlint-disable no-await-in-loop -- only one file at a time is in memory */

import * as v from "valibot";
import type { Manifest } from "/ftweb/files.js";
import {
  FILE_NAME_CHARS,
  HANDOUTS,
  LESSON_PAGES,
  LESSON_QUESTIONS,
  LESSON_VERSIONS,
  LINK_CHARS,
  TITLE_CHARS,
} from "../rules/generated";
import type { LessonDocument } from "./collection";
import { checkDocument, describePlace, FileReference, hashText } from "./container";
import type { ContainerReader, ContainerWriter } from "./container";
import { FileProblem } from "./file-problem";
import {
  Id,
  limitList,
  limitText,
  QuestionEntry,
  readQuestion,
  requireText,
  Tag,
  writeQuestion,
} from "./question-entry";

const LINK = new RegExp(String.raw`^https?://(?![/?#\\])[!-~]{1,${LINK_CHARS}}$`);

const DeckEntry = v.strictObject({
  tag: v.exactOptional(Tag),
  name: requireText(FILE_NAME_CHARS),
  file: FileReference,
});
const HandoutEntry = v.strictObject({
  tag: v.exactOptional(Tag),
  name: requireText(FILE_NAME_CHARS),
  file: v.exactOptional(FileReference),
  url: v.exactOptional(v.string()),
});
const LessonEntry = v.strictObject({
  id: v.exactOptional(Id),
  title: limitText(TITLE_CHARS),
  versions: v.optional(
    limitList(v.pipe(v.string(), v.regex(/^[0-9a-f]{6}$/)), LESSON_VERSIONS),
    [],
  ),
  checksum: v.exactOptional(v.string()),
  slidesOnPhones: v.exactOptional(v.boolean()),
  decks: v.optional(limitList(DeckEntry, LESSON_PAGES), []),
  handouts: v.optional(limitList(HandoutEntry, HANDOUTS), []),
  questions: limitList(QuestionEntry, LESSON_QUESTIONS + LESSON_PAGES),
});
type LessonEntry = v.InferOutput<typeof LessonEntry>;
type Material = Required<Pick<LessonDocument, "_decks" | "_files" | "_handouts">>;

/** Returns eight letters that follow from some values, as `createTag` returns random ones. */
const deriveTag = (...values: unknown[]): string =>
  hashText(JSON.stringify(values))
    .slice(0, 16)
    .replace(/../g, (byte) => String.fromCharCode(97 + (Number.parseInt(byte, 16) % 26)));

/** Returns a hash of what a document says about its lesson, however the JSON is laid out. */
function computeChecksum(document: object): string {
  const content = { ...document, versions: undefined, checksum: undefined };
  const text = JSON.stringify(content, (_, value: unknown) =>
    value && typeof value === "object" && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  );
  return hashText(text).slice(0, 16);
}

/** Makes the lesson of a document, and checks its files. `path` is the document's, for errors. */
export async function readLesson(
  reader: ContainerReader,
  document: unknown,
  path: string,
): Promise<LessonDocument> {
  const entry = checkDocument(LessonEntry, document, path);
  const pages = entry.questions.filter(({ page }) => page).length;
  if (pages > LESSON_PAGES || entry.questions.length - pages > LESSON_QUESTIONS)
    throw new FileProblem("packLongLesson", LESSON_QUESTIONS, LESSON_PAGES);
  // Phones see ids, so no right answer goes into one.
  const texts = entry.questions.map(({ question }) => question);
  const id = entry.id ?? `l${deriveTag(entry.title, texts)}`;
  const checksum = computeChecksum(document as object);
  const { material, deckTags } = await readMaterial(reader, { ...entry, id }, checksum, path);
  const questions = new Map<string, Question>();
  for (const [at, given] of entry.questions.entries()) {
    const place = describePlace(path, "questions", at);
    const one = { ...given, id: given.id ?? `p${deriveTag(id, at)}` };
    if (questions.has(one.id)) throw new FileProblem("packTwice", describePlace(place, "id"));
    if (one.page) {
      const deck = deckTags.get(one.page.deck);
      if (!deck) throw new FileProblem("packNoDeck", place);
      one.page = { ...one.page, deck };
    }
    questions.set(one.id, await readQuestion(reader, one, place));
  }
  return {
    id,
    versions: listVersions(entry, checksum),
    _title: entry.title,
    _order: [...questions.keys()],
    ...material,
    _on_phones: !!entry.slidesOnPhones,
    questions: Object.fromEntries(questions),
  };
}

/** Returns a lesson's versions. An edit by hand is one more, or it would pass for no change. */
function listVersions({ versions, checksum: saved }: LessonEntry, checksum: string): string[] {
  if (versions.length === 0 || saved === checksum) return versions;
  const all = [...versions, checksum.slice(0, 6)];
  if (all.length > LESSON_VERSIONS) all.splice(1, 1);
  return all;
}

/** Reads decks and handouts. `deckTags` has each deck's tag, by what a slide may call the deck. */
async function readMaterial(
  reader: ContainerReader,
  entry: LessonEntry & { id: string },
  checksum: string,
  path: string,
): Promise<{ material: Material; deckTags: Map<string, string> }> {
  const material: Material = { _decks: {}, _files: {}, _handouts: [] };
  const { _decks: decks, _files: files, _handouts: handouts } = material;
  const [taken, deckTags] = [new Set<string>(), new Map<string, string>()];
  function claimTag(list: string, at: number, tag = deriveTag(entry.id, list, at)): string {
    if (taken.has(tag)) throw new FileProblem("packTwice", describePlace(path, list, at, "tag"));
    taken.add(tag);
    return tag;
  }
  for (const [at, { name, file, tag: given }] of entry.decks.entries()) {
    const { key, manifest, plainHash } = await reader.checkDeck(file, name);
    // A tag stands for one PDF for good, and whoever edits the file may put another in its place.
    const isUntouched = given && file.sha256 && entry.checksum === checksum;
    const tag = claimTag("decks", at, isUntouched ? given : deriveTag(entry.id, at, plainHash));
    if (deckTags.has(given ?? name))
      throw new FileProblem("packTwice", describePlace(path, "decks", at));
    deckTags.set(given ?? name, tag);
    decks[tag] = { name, key: JSON.stringify(key), id: manifest.sha256 };
    files[tag] = manifest;
  }
  for (const [at, { name, file, url, ...given }] of entry.handouts.entries()) {
    const tag = claimTag("handouts", at, given.tag);
    if (file && url === undefined) {
      const manifest = (files[tag] = await reader.checkHandout(file));
      handouts.push({ tag, name, id: manifest.sha256, size: manifest.size });
    } else if (!file && url && LINK.test(url)) handouts.push({ tag, name, url });
    else throw new FileProblem("packWrongLink", describePlace(path, "handouts", at));
  }
  return { material, deckTags };
}

/** Writes a lesson's files, and returns its document. */
export async function writeLesson(
  writer: ContainerWriter,
  lesson: LessonDocument,
): Promise<object> {
  const { id, versions, _title: title, _on_phones: slidesOnPhones } = lesson;
  const [decks, handouts, questions]: [object[], object[], object[]] = [[], [], []];
  function getManifest(tag: string, name: string): Manifest {
    const manifest = lesson._files?.[tag];
    if (!manifest) throw new FileProblem("packFileAbsent", name, title);
    return manifest;
  }
  for (const [tag, deck] of Object.entries(lesson._decks ?? {})) {
    const file = await writer.addDeck(getManifest(tag, deck.name), deck, title);
    decks.push({ tag, name: deck.name, file });
  }
  for (const { tag, name, url } of lesson._handouts ?? []) {
    const file = url ? undefined : await writer.addFile(getManifest(tag, name), title);
    handouts.push({ tag, name, url, file });
  }
  for (const own of lesson._order)
    questions.push(await writeQuestion(writer, [own, lesson.questions[own] as Question], title));
  const content = { title, id, slidesOnPhones, decks, handouts, questions };
  return { ...content, versions, checksum: computeChecksum(content) };
}
