// Turns what the teacher wrote into the members of a message, and a stored question into a draft.

import { download } from "/ftweb/files.js";
import { t } from "/lib/words.js";
import { rightIn } from "./corrections";
import { hideKey, withKey } from "./draft-key";
import type { Edited } from "./fields";
import { keyText, makeKey, opening } from "./keys";
import type { Key } from "./keys";
import { dataUrl, sharePicture } from "./pictures";
import { connection, state } from "./server";

export interface Sealed {
  members: object;
  /** The key in plain text. */
  opened: string | undefined;
}

/** A key, explanation or picture that is still that of `stored` is used again. */
export async function seal(draft: Edited, stored?: Question): Promise<Sealed> {
  const before = stored && { stored, ...(await opening(stored)) };
  const { right, ...shown } = hideKey(draft, stored, rightIn(before?.key ?? ""), hasVotes(stored));
  const { key, opened } =
    (before && keptKey(before, keyText(right))) ?? (await makeKey(right)) ?? {};
  const text = draft.explanation || undefined;
  const explanation =
    text && (text === before?.explanation ? stored?._explanation : await connection.seal(text));
  const picture = await pictureOf(draft, stored);
  return { members: given({ ...common(draft), ...shown, key, explanation, picture }), opened };
}

function hasVotes(stored: Question | undefined): boolean {
  if (!stored?.commitment) return false;
  return [state.peek(), ...Object.values(state.peek()._paused)]
    .flatMap(({ polls }) => Object.values(polls))
    .some(({ commitment, voters }) => commitment === stored.commitment && voters > 0);
}

/** What a draft, a message and a stored question have alike. */
function common(one: Draft | Question): Omit<Draft, "options"> {
  const { kind, question, seconds, weight, partial, unit, strict, shuffled } = one;
  return { kind, question, seconds, weight, partial, unit, strict, shuffled };
}

const given = (members: object): object =>
  Object.fromEntries(Object.entries(members).filter(([, value]) => value !== undefined));

const keyOf = ({ commitment, _sealed = "" }: Question): Key["key"] | undefined =>
  commitment ? { commitment, sealed: _sealed } : undefined;

function keptKey(before: { stored: Question; key: string }, text: string): Key | undefined {
  const key = keyOf(before.stored);
  return key && before.key.startsWith(`${text}:`) ? { opened: before.key, key } : undefined;
}

async function pictureOf({ picture, shared }: Edited, stored?: Question): Promise<object | null> {
  if (!picture) return null;
  const kept = stored?.picture?.id === shared ? stored?.picture?._manifest : undefined;
  return {
    alt: picture.alt || t("picture"),
    manifest: kept ?? (await sharePicture(picture.source)),
  };
}

/** The members that make a stored question again. */
export function membersOf(stored: Question): object {
  const { options, targets, page, _explanation: explanation, _flag: flag } = stored;
  const picture = stored.picture && { alt: stored.picture.alt, manifest: stored.picture._manifest };
  const key = keyOf(stored);
  return given({ ...common(stored), options, targets, page, explanation, flag, key, picture });
}

export async function toDraft(stored: Question): Promise<Edited> {
  const [{ picture }, { key, explanation }] = [stored, await opening(stored)];
  const draft = {
    ...common(stored),
    ...withKey(stored, rightIn(key)),
    explanation: explanation || undefined,
  };
  if (!picture) return draft;
  const { id, alt, _manifest } = picture;
  const source = await dataUrl(await download(_manifest).done, _manifest.media_type);
  return { ...draft, picture: { alt, source }, shared: id };
}
