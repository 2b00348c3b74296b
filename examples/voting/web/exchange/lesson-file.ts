// A lesson as a JSON document. docs/lesson-files.md describes it.

/* oxlint-disable no-await-in-loop -- only one file at a time is in memory */

import * as v from "valibot";
import type { Manifest } from "/ftweb/files.js";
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

/** As in lessons.py and slides.py. */
const MOST = { questions: 50, pages: 500, handouts: 20 };
const LINK = /^https?:\/\/(?![/?#\\])[!-~]{1,2000}$/;

const DeckEntry = v.strictObject({
  tag: v.exactOptional(Tag),
  name: requireText(200),
  file: FileReference,
});
const HandoutEntry = v.strictObject({
  tag: v.exactOptional(Tag),
  name: requireText(200),
  file: v.exactOptional(FileReference),
  url: v.exactOptional(v.string()),
});
const LessonEntry = v.strictObject({
  id: v.exactOptional(Id),
  title: limitText(80),
  versions: v.optional(limitList(limitText(64), 1000), []),
  checksum: v.exactOptional(v.string()),
  slidesOnPhones: v.exactOptional(v.boolean()),
  decks: v.optional(limitList(DeckEntry, MOST.pages), []),
  handouts: v.optional(limitList(HandoutEntry, MOST.handouts), []),
  questions: limitList(QuestionEntry, MOST.questions + MOST.pages),
});
type LessonEntry = v.InferOutput<typeof LessonEntry>;
type Material = Pick<LessonDocument, "_decks" | "_files" | "_handouts">;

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
  if (pages > MOST.pages || entry.questions.length - pages > MOST.questions)
    throw new FileProblem("packLongLesson", MOST.questions, MOST.pages);
  // Phones see ids, so no right answer goes into one.
  const texts = entry.questions.map(({ question }) => question);
  const id = entry.id ?? `l${deriveTag(entry.title, texts)}`;
  const material = await readMaterial(reader, entry, id, path);
  const questions = new Map<string, Question>();
  for (const [at, one] of entry.questions.entries()) {
    const [place, own] = [describePlace(path, "questions", at), one.id ?? `p${deriveTag(id, at)}`];
    if (questions.has(own)) throw new FileProblem("packTwice", describePlace(place, "id"));
    const question = await readQuestion(reader, one, place);
    if (question.page)
      question.page = { ...question.page, deck: findDeck(material, question.page.deck, place) };
    questions.set(own, question);
  }
  // The versions of a lesson that was edited by hand would say that nothing has changed.
  const isEdited = entry.checksum && entry.checksum !== computeChecksum(document as object);
  return {
    id,
    versions: isEdited ? [] : entry.versions,
    _title: entry.title,
    _order: [...questions.keys()],
    ...material,
    ...(entry.slidesOnPhones !== undefined && { _on_phones: entry.slidesOnPhones }),
    questions: Object.fromEntries(questions),
  };
}

/** Returns the tag of the deck that a slide names by its tag, or else by its name. */
function findDeck({ _decks = {} }: Material, wanted: string, place: string): string {
  const tags = Object.keys(_decks);
  const tag = tags.includes(wanted) ? wanted : tags.find((one) => _decks[one]?.name === wanted);
  if (!tag) throw new FileProblem("packNoDeck", place);
  return tag;
}

async function readMaterial(
  reader: ContainerReader,
  entry: LessonEntry,
  id: string,
  path: string,
): Promise<Material> {
  const [decks, files, handouts]: [Material["_decks"] & {}, Record<string, Manifest>, Handout[]] = [
    {},
    {},
    [],
  ];
  const taken = new Set<string>();
  function claimTag(list: string, at: number, tag = deriveTag(id, list, at)): string {
    if (taken.has(tag)) throw new FileProblem("packTwice", describePlace(path, list, at, "tag"));
    taken.add(tag);
    return tag;
  }
  for (const [at, { name, file, ...given }] of entry.decks.entries()) {
    const tag = claimTag("decks", at, given.tag);
    const { key, manifest } = await reader.addDeck(file, name);
    decks[tag] = { name, key: JSON.stringify(key), id: manifest.sha256 };
    files[tag] = manifest;
  }
  for (const [at, { name, file, url, ...given }] of entry.handouts.entries()) {
    const tag = claimTag("handouts", at, given.tag);
    if (file && url === undefined) {
      const manifest = (files[tag] = await reader.addHandout(file));
      handouts.push({ tag, name, id: manifest.sha256, size: manifest.size });
    } else if (!file && url && LINK.test(url)) handouts.push({ tag, name, url });
    else throw new FileProblem("packWrongLink", describePlace(path, "handouts", at));
  }
  return {
    ...(entry.decks.length > 0 && { _decks: decks }),
    ...(Object.keys(files).length > 0 && { _files: files }),
    ...(handouts.length > 0 && { _handouts: handouts }),
  };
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
