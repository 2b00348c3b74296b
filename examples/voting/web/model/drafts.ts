// Turns what the teacher wrote into the members of a message, and a stored question into a draft.

import { t } from "/lib/words.js";
import { pickSettings } from "../rules/settings";
import { parseRightAnswers } from "./corrections";
import { splitOffKey, mergeKey } from "./draft-key";
import { needsOrder } from "./fields";
import type { EditedDraft } from "./fields";
import { formatKey } from "./key-text";
import { makeKey, openSolution } from "./keys";
import type { Key } from "./keys";
import { readAsDataUrl, sharePicture } from "./pictures";
import { connection, state } from "./server";
import { readStoredFile } from "./stored-files";

export interface SealedDraft {
  members: object;
  /** The key in plain text. */
  opened: string | undefined;
}

/**
 * Turns a draft into the members of a message, with its key and explanation sealed. A key,
 * explanation or picture that is still that of `stored` is used again.
 */
export async function sealDraft(given: EditedDraft, stored?: Question): Promise<SealedDraft> {
  const draft = needsOrder(given.options) ? { ...given, shuffled: undefined } : given;
  const before = stored && { stored, ...(await openSolution(stored)) };
  const { right, ...shown } = splitOffKey(
    draft,
    stored,
    parseRightAnswers(before?.key ?? ""),
    hasVotes(stored),
  );
  const { key, opened } =
    (before && findReusableKey(before, formatKey(right))) ?? (await makeKey(right)) ?? {};
  const text = draft.explanation || undefined;
  const explanation =
    text && (text === before?.explanation ? stored?._explanation : await connection.seal(text));
  const picture = await preparePicture(draft, stored);
  return {
    members: dropUndefined({ ...pickCommonMembers(draft), ...shown, key, explanation, picture }),
    opened,
  };
}

function hasVotes(stored: Question | undefined): boolean {
  if (!stored?.commitment) return false;
  return [state.peek(), ...Object.values(state.peek()._paused)]
    .flatMap(({ polls }) => Object.values(polls))
    .some(({ commitment, voters }) => commitment === stored.commitment && voters > 0);
}

/** Returns the members that a draft, a message and a stored question have alike. */
function pickCommonMembers(one: Draft | Question): Omit<Draft, "options"> {
  return { kind: one.kind, question: one.question, ...pickSettings(one) };
}

const dropUndefined = (members: object): object =>
  Object.fromEntries(Object.entries(members).filter(([, value]) => value !== undefined));

const getStoredKey = ({ commitment, _sealed = "" }: Question): Key["key"] | undefined =>
  commitment ? { commitment, sealed: _sealed } : undefined;

function findReusableKey(before: { stored: Question; key: string }, text: string): Key | undefined {
  const key = getStoredKey(before.stored);
  return key && before.key.startsWith(`${text}:`) ? { opened: before.key, key } : undefined;
}

async function preparePicture(
  { picture, shared }: EditedDraft,
  stored?: Question,
): Promise<object | null> {
  if (!picture) return null;
  const kept = stored?.picture?.id === shared ? stored?.picture?._manifest : undefined;
  return {
    alt: picture.alt || t("picture"),
    manifest: kept ?? (await sharePicture(picture.source)),
  };
}

/** Returns the members of a message that makes a stored question again. */
export function toMessageMembers(stored: Question): object {
  const { options, targets, page, _explanation: explanation, _flag: flag } = stored;
  const picture = stored.picture && { alt: stored.picture.alt, manifest: stored.picture._manifest };
  const key = getStoredKey(stored);
  return dropUndefined({
    ...pickCommonMembers(stored),
    options,
    targets,
    page,
    explanation,
    flag,
    key,
    picture,
  });
}

export async function toDraft(stored: Question): Promise<EditedDraft> {
  const [{ picture }, { key, explanation }] = [stored, await openSolution(stored)];
  const draft = {
    ...pickCommonMembers(stored),
    ...mergeKey(stored, parseRightAnswers(key)),
    explanation: explanation || undefined,
  };
  if (!picture) return draft;
  const { id, alt, _manifest } = picture;
  const source = await readAsDataUrl(await readStoredFile(_manifest), _manifest.media_type);
  return { ...draft, picture: { alt, source }, shared: id };
}
