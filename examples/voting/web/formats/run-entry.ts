// A run as a term file has it: as in the archive, but with nothing sealed.
//
// The schemas check every member that the page reads, and let others through. So the app can
// note more about a run without a new version of the format.

/* oxlint-disable no-await-in-loop -- only one file at a time is in memory */

import * as v from "valibot";
import type { Correction } from "../model/corrections";
import { parseRightAnswers } from "../model/corrections";
import { KINDS, LARGEST_COUNT, MARKING_SETTINGS, TITLE_CHARS } from "../rules/generated";
import type { SettingName } from "../rules/settings";
import { getSetting, mapSettings, SETTING_NAMES } from "../rules/settings";
import type { RunDocument } from "./collection";
import { checkDocument, describePlace, FileReference } from "./container";
import type { ContainerReader, ContainerWriter } from "./container";
import { FileProblem } from "./file-problem";
import { Id, limitText } from "./question-entry";

const SEALED_MEMBERS = ["_sealed", "_explanation", "_flag"] as const;
type WithSealed = Partial<Record<(typeof SEALED_MEMBERS)[number], string>>;

const [text, number, flag] = [v.string(), v.number(), v.boolean()];
const texts = v.array(text);
/** valibot takes a list for an object. */
const noList = v.custom<Record<string, unknown>>((value) => !Array.isArray(value));
export const mapTo = (value: v.GenericSchema): v.GenericSchema<unknown, object> =>
  v.pipe(noList, v.record(text, value));

/** Returns the schema of an object that must have some members, and may have others. */
const describeObject = (
  required: v.ObjectEntries,
  optional: v.ObjectEntries,
): v.GenericSchema<unknown, object> =>
  v.looseObject({ ...required, ...v.partial(v.object(optional)).entries });

function isKey(key: string): boolean {
  try {
    return v.is(texts, parseRightAnswers(key));
  } catch {
    return false;
  }
}

export const KeyEntry = v.pipe(text, v.check(isKey));

export const StudentEntry = describeObject(
  { name: limitText(200) },
  {
    code: text,
    devices: texts,
    addresses: mapTo(text),
    used: mapTo(number),
    into: v.nullable(text),
    gradebook: mapTo(text),
    changed: mapTo(number),
    deleted: flag,
    unapproved: flag,
    unlisted: flag,
    enrolled: number,
  },
);
const SeatEntry = describeObject(
  { student: text, by: text },
  { sitting: number, left: number, answered: flag, doubted: flag, late: flag },
);
const GivenMarksEntry = describeObject({ marks: number, of: mapTo(number) }, { beside: texts });
const AmendmentsEntry = describeObject(
  {},
  {
    owners: mapTo(v.nullable(text)),
    marks: mapTo(v.nullable(v.union([number, GivenMarksEntry, v.picklist(["excused", "absent"])]))),
    rounds: mapTo(v.nullable(text)),
    answers: mapTo(v.nullable(v.pipe(number, v.minValue(0), v.maxValue(1)))),
  },
);
const RollEntry = describeObject(
  { _of: mapTo(text) },
  {
    _students: mapTo(
      describeObject({}, { name: text, code: text, devices: texts, into: v.nullable(text) }),
    ),
    _seats: mapTo(SeatEntry),
    _amendments: AmendmentsEntry,
    _changed: mapTo(number),
    _listed: describeObject({ class: text, edits: number, at: number }, {}),
    _former: mapTo(text),
    _removed: texts,
    _answered: mapTo(texts),
    _shut_out: mapTo(flag),
    _address: text,
    _catch_up: text,
    _own_devices: flag,
    _column: v.strictObject({ of: v.nullable(Id), at: number }),
  },
);
/** Results keep a setting that today's limits would refuse. */
const describeSetting = (name: SettingName): v.GenericSchema =>
  ({ string: text, number, boolean: flag })[getSetting(name).type];
const WORDING = { question: text, options: texts };
const MARKING = {
  ...mapSettings(MARKING_SETTINGS, describeSetting),
  right: texts,
  commitment: text,
  _sealed: KeyEntry,
};
const ChoiceEntry = v.union([text, texts]);
const VersionEntry = describeObject({}, { ...WORDING, kind: v.picklist(KINDS), targets: texts });
const BallotEntry = describeObject(
  { choice: v.nullable(ChoiceEntry), at: number },
  {
    unfinished: flag,
    undated: flag,
    left: number,
    version: VersionEntry,
    ruling: describeObject({ at: number, counts: flag }, {}),
  },
);
const PollEntry = describeObject(
  {
    ...WORDING,
    kind: v.picklist(KINDS),
    status: text,
    voters: v.pipe(number, v.integer(), v.minValue(0), v.maxValue(LARGEST_COUNT)),
    counts: mapTo(number),
  },
  {
    ...MARKING,
    ...mapSettings(SETTING_NAMES, describeSetting),
    _explanation: text,
    _flag: text,
    explanation: text,
    targets: texts,
    first: text,
    round: number,
    rules: number,
    named: flag,
    given: flag,
    shown: flag,
    _counts: mapTo(number),
    _all: mapTo(number),
    _left: mapTo(number),
    _hidden: texts,
    answered: texts,
    _upvoted: mapTo(v.array(number)),
    _of: mapTo(ChoiceEntry),
    _at: mapTo(number),
    _history: mapTo(v.array(BallotEntry)),
    _voted_at: number,
    _approved: texts,
    _revealed_at: number,
    _versions: v.array(VersionEntry),
    picture: v.strictObject({ file: FileReference, alt: text }),
    page: describeObject({ deck: text, number }, {}),
  },
);
const RunEntry = v.strictObject({
  run: describeObject(
    {
      id: Id,
      lesson_id: Id,
      class_id: text,
      name: limitText(TITLE_CHARS),
      title: limitText(TITLE_CHARS),
      date: v.nullable(number),
      order: texts,
      polls: mapTo(PollEntry),
      names: RollEntry,
    },
    { numbers: mapTo(number) },
  ),
  corrections: mapTo(
    v.strictObject({ at: number, to: v.nullable(describeObject(WORDING, MARKING)) }),
  ),
});

type FiledPoll = Omit<Poll, "picture"> & { picture?: { file: FileReference; alt: string } };

interface FiledRun {
  run: Omit<ArchivedRun, "polls"> & { polls: Record<string, FiledPoll> };
  /** `to` is null for a correction that was undone. */
  corrections: Record<string, { at: number; to: Correction | null }>;
}

/** Returns a copy of a poll or a correction, with each member that may be sealed converted. */
export async function convertSealed<Holder extends WithSealed>(
  holder: Holder,
  convert: (value: string) => unknown,
): Promise<Holder> {
  const copy = { ...holder };
  for (const name of SEALED_MEMBERS) {
    const value = holder[name];
    if (value) Object.assign(copy, { [name]: await convert(value) });
  }
  return copy;
}

/** Makes the run of a document, and checks its pictures. `path` is the document's, for errors. */
export async function readRun(
  reader: ContainerReader,
  document: unknown,
  path: string,
): Promise<RunDocument> {
  checkDocument(RunEntry, document, path);
  const filed = document as FiledRun;
  const asked = new Set(Object.keys(filed.run.polls));
  const stray = filed.run.order.findIndex((id) => !asked.has(id));
  if (stray >= 0)
    throw new FileProblem("packWrongValue", describePlace(path, "run", "order", stray));
  const read: RunDocument = { run: { ...filed.run, polls: {} }, corrections: {} };
  for (const [id, { picture, ...poll }] of Object.entries(filed.run.polls)) {
    const manifest = picture && (await reader.checkPicture(picture.file));
    read.run.polls[id] = {
      ...(await convertSealed(poll, JSON.stringify)),
      ...(manifest && { picture: { id: manifest.sha256, alt: picture.alt, _manifest: manifest } }),
    };
  }
  for (const [id, { at, to }] of Object.entries(filed.corrections)) {
    const sealed = JSON.stringify(to && (await convertSealed(to, JSON.stringify)));
    read.corrections[id] = { at, sealed };
  }
  return read;
}

/** Writes a run's pictures, and returns its document. */
export async function writeRun(
  writer: ContainerWriter,
  { run, corrections }: RunDocument,
): Promise<FiledRun> {
  const open = (sealed: string): Promise<unknown> => writer.open(sealed, run.title);
  const filed: FiledRun = { run: { ...run, polls: {} }, corrections: {} };
  for (const [id, { picture, ...poll }] of Object.entries(run.polls)) {
    const file = picture && (await writer.addFile(picture._manifest, run.title));
    filed.run.polls[id] = {
      ...(await convertSealed(poll, open)),
      ...(file && { picture: { file, alt: picture.alt } }),
    };
  }
  for (const [id, { at, sealed }] of Object.entries(corrections)) {
    const to = (await open(sealed)) as Correction | null;
    filed.corrections[id] = { at, to: to && (await convertSealed(to, open)) };
  }
  return filed;
}
