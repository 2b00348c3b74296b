// A question as a lesson file has it: with its right answers as the texts that students see.

import * as v from "valibot";
import { splitEntry } from "/lib/marks.js";
import { parseRightAnswers } from "../model/corrections";
import { findKey } from "../model/draft-key";
import { addSalt, formatKey } from "../model/key-text";
import {
  ACCEPTED_ANSWERS,
  ANSWER_CHARS,
  canRepeatOptions,
  EXPLANATION_CHARS,
  hasOptions,
  isTyped,
  KINDS,
  LAST_PAGE_NUMBER,
  needsKey,
  OPTION_CHARS,
  OPTIONS,
  QUESTION_CHARS,
  SEALED_CHARS,
  takesVotes,
} from "../rules/generated";
import type { Setting, SettingName } from "../rules/settings";
import {
  getSetting,
  listSettingsOfType,
  mapSettings,
  pickSettings,
  SETTING_NAMES,
  takesSetting,
} from "../rules/settings";
import { describePlace, FileReference, hashText } from "./container";
import type { ContainerReader, ContainerWriter } from "./container";
import { FileProblem } from "./file-problem";

const VISIBLE = /[^\p{C}\p{M}\p{Z}]/u;
/** A number, perhaps with its tolerance, as in scores.py. */
const RANGE =
  /^-?((\d{1,15} )?\d{1,15}\/[1-9]\d{0,14}|\d+(\.\d+)?(e[-+]?\d+)?)(±\d+(\.\d+)?(e[-+]?\d+)?)?$/;

/** A question is sent in one request of 64 KiB, and sealing adds 50 bytes to a text. */
const MOST_BYTES = { question: 65_000, sealed: SEALED_CHARS / 2 - 50 };

/** Returns the schema of a text. Like the server, it counts an emoji as one character. */
export const limitText = (most: number): v.GenericSchema<string> =>
  v.pipe(v.string(), v.maxCodePoints(most));
/** Returns the schema of a text that the server normalizes, which can make it longer. */
const limitShownText = (most: number): v.GenericSchema<string> =>
  v.pipe(
    limitText(most),
    v.check((text) => Array.from(text.normalize()).length <= most),
  );
export const requireText = (most: number): v.GenericSchema<string> =>
  v.pipe(limitShownText(most), v.regex(VISIBLE));
export const limitNumber = (least: number, most: number): v.GenericSchema<number> =>
  v.pipe(v.number(), v.minValue(least), v.maxValue(most));
export const limitList = <Item extends v.GenericSchema>(
  item: Item,
  most: number,
): v.GenericSchema<unknown, v.InferOutput<Item>[]> =>
  // The length comes first, or millions of items would be checked before it.
  v.pipe(v.custom<unknown[]>(Array.isArray), v.maxLength(most), v.array(item));

/** As in records/adding.py. Every object has a `constructor`, so that cannot be a key of one. */
export const Id = v.pipe(v.string(), v.regex(/^(?!constructor$)[a-z0-9-]{1,40}(_\d{1,6})?$/));
export const Tag = v.pipe(v.string(), v.regex(/^[a-z]{8}$/));

/** In the order in which a file has them. */
const FILED_SETTINGS = (["number", "boolean", "string"] as const).flatMap(listSettingsOfType);

type SettingEntries = {
  [Name in SettingName]-?: v.ExactOptionalSchema<
    v.GenericSchema<Required<QuestionSettings>[Name]>,
    undefined
  >;
};

/** Returns the schemas of some settings, which are all optional. */
export function describeSettings<Name extends SettingName>(
  names: readonly Name[],
  describeText: (most: number) => v.GenericSchema<string>,
): Pick<SettingEntries, Name> {
  function describe({ type, isWhole, least = 0, most = 0 }: Setting): v.GenericSchema {
    if (type !== "number") return type === "string" ? describeText(most) : v.boolean();
    return isWhole ? v.pipe(limitNumber(least, most), v.integer()) : limitNumber(least, most);
  }
  const entries = mapSettings(names, (name) => v.exactOptional(describe(getSetting(name))));
  return entries as Pick<SettingEntries, Name>;
}

/** The limits are the server's, so that it refuses nothing halfway. */
export const QuestionEntry = v.strictObject({
  id: v.exactOptional(Id),
  kind: v.picklist(KINDS),
  question: requireText(QUESTION_CHARS),
  options: v.exactOptional(limitList(requireText(OPTION_CHARS), OPTIONS)),
  targets: v.exactOptional(limitList(requireText(OPTION_CHARS), OPTIONS)),
  right: v.exactOptional(
    limitList(
      requireText(Math.max(2000, OPTION_CHARS, ANSWER_CHARS)),
      Math.max(200, ACCEPTED_ANSWERS),
    ),
  ),
  salt: v.exactOptional(v.pipe(limitText(1000), v.regex(/^[^:]*$/))),
  explanation: v.exactOptional(limitText(EXPLANATION_CHARS)),
  flag: v.exactOptional(limitText(8000)),
  ...describeSettings(FILED_SETTINGS, limitShownText),
  picture: v.exactOptional(v.strictObject({ file: FileReference, alt: limitText(QUESTION_CHARS) })),
  page: v.exactOptional(
    v.strictObject({
      deck: v.string(),
      number: v.pipe(limitNumber(1, LAST_PAGE_NUMBER), v.integer()),
    }),
  ),
});
export type QuestionEntry = v.InferOutput<typeof QuestionEntry>;

/** Makes the stored question of an entry. `place` says where the entry is, for errors. */
export async function readQuestion(
  reader: ContainerReader,
  entry: QuestionEntry & { id: string },
  place: string,
): Promise<Question> {
  const { id, right: _, salt, explanation, flag, picture, options = [], ...shown } = entry;
  const misfit = findMisfit(entry);
  if (misfit) throw new FileProblem("packMisfit", describePlace(place, misfit), entry.kind);
  const text = formatKeyOf(entry);
  if (text === undefined) throw new FileProblem("packWrongKey", place);
  const key =
    text && (salt === undefined ? addSalt(text, reader.deriveSalt(id, text)) : `${text}:${salt}`);
  checkSize([shown, options, picture?.alt], [key, explanation, flag], place);
  const manifest = picture && (await reader.checkPicture(picture.file));
  return {
    ...shown,
    options,
    ...(key && { commitment: hashText(key), _sealed: JSON.stringify(key) }),
    ...(explanation && { _explanation: JSON.stringify(explanation) }),
    ...(flag && { _flag: JSON.stringify(flag) }),
    ...(manifest && { picture: { id: manifest.sha256, alt: picture.alt, _manifest: manifest } }),
  };
}

const countBytes = (value: unknown): number =>
  new TextEncoder().encode(JSON.stringify(value ?? "")).length;

/** Refuses a question that cannot be sent. Sealing doubles a text. */
function checkSize(plain: unknown, sealed: (string | undefined)[], place: string): void {
  const sizes = sealed.map(countBytes);
  const whole = sizes.reduce((sum, size) => sum + 2 * size, countBytes(plain));
  if (Math.max(...sizes) > MOST_BYTES.sealed || whole > MOST_BYTES.question)
    throw new FileProblem("packLargeQuestion", place, Math.floor(MOST_BYTES.sealed / 1000));
}

/** Whether there are two texts or more, and the server would store `least` different ones. */
function areDistinct(texts: string[] = [], least = texts.length): boolean {
  const stored = texts.map((text) =>
    (/[\n`]/.test(text) ? text : text.replace(/\s+/g, " ").trim()).normalize(),
  );
  return texts.length >= 2 && new Set(stored).size >= least;
}

function isMisfitSetting(entry: QuestionEntry, name: SettingName): boolean {
  const value = entry[name];
  if (value === undefined || value === getSetting(name).default) return false;
  return !takesSetting(entry, name) || (typeof value === "string" && !VISIBLE.test(value));
}

/** Returns the name of a member that does not suit the question's kind. */
function findMisfit(entry: QuestionEntry): string | undefined {
  const { kind, options = [] } = entry;
  const counts = kind === "rating" ? [0, 2, 5] : [0];
  const different = canRepeatOptions(entry) ? 2 : options.length;
  const misfits = {
    options: hasOptions(entry)
      ? !areDistinct(options, different)
      : !counts.includes(options.length),
    targets: kind === "matching" ? !areDistinct(entry.targets) : entry.targets,
    ...mapSettings(SETTING_NAMES, (name) => isMisfitSetting(entry, name)),
    page: entry.page && kind !== "slide",
    explanation: entry.explanation && !takesVotes(entry),
  };
  return Object.entries(misfits).find(([, isMisfit]) => isMisfit)?.[0];
}

/** Returns a key without its salt: "" if there is none, and undefined if it does not fit. */
function formatKeyOf({ options = [], right = [], ...entry }: QuestionEntry): string | undefined {
  if (right.length === 0) return needsKey(entry) ? undefined : "";
  if (entry.kind === "number" && !right.every((one) => RANGE.test(splitEntry(one)[1])))
    return undefined;
  const key = findKey({ ...entry, options }, right);
  return key && formatKey(key);
}

/** Makes the entry of a stored question. `title` is its lesson's, for errors. */
export async function writeQuestion(
  writer: ContainerWriter,
  [id, stored]: [string, Question],
  title: string,
): Promise<object> {
  const open = async (sealed?: string): Promise<string | undefined> =>
    sealed ? ((await writer.open(sealed, title)) as string) : undefined;
  const { kind, question, options, targets, picture, page } = stored;
  const key = await open(stored._sealed);
  return {
    id,
    kind,
    question,
    options: options.length > 0 ? options : undefined,
    targets,
    right: key && listRightTexts(stored, key),
    salt: key?.slice(key.lastIndexOf(":") + 1),
    explanation: await open(stored._explanation),
    flag: await open(stored._flag),
    ...pickSettings(stored, FILED_SETTINGS),
    page,
    picture: picture && { file: await writer.addFile(picture._manifest, title), alt: picture.alt },
  };
}

function listRightTexts({ kind, options, targets }: Question, key: string): (string | undefined)[] {
  const right = parseRightAnswers(key);
  if (isTyped({ kind })) return right;
  return right.map((at) => (targets ?? options)[Number(at)]);
}
