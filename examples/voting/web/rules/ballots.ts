// The ballot box of one poll, as in ballots.py.

import { fold, listOf } from "/lib/polls.js";
import {
  ANSWER_CHARS,
  CLOUD_WORDS,
  CLOUD_WORD_CHARS,
  SUPPORTED_QUESTIONS,
  isArranged,
  isFreeText,
  isListed,
  isOneText,
  isOrdered,
  isWritten,
} from "./generated";
import { cleanText } from "./questions";
import { UNMATCHED } from "./union";

/** In `_held`, a device that is held back for one ballot only. */
const UNFINISHED = "unfinished";

export type SavedPoll = Poll & {
  _approved?: string[];
  _held?: Record<string, true | typeof UNFINISHED>;
};

const FRACTION = /^-?(\d{1,15} )?\d{1,15}\/[1-9]\d{0,14}$/;
const NUMBER = /^(?!-?[1-9]\d{0,2},\d{3}$)-?\d{1,30}([.,]\d{1,30})?(e[-+]?\d{1,3})?$/;

const isText = (value: unknown): value is string => typeof value === "string";
const listIds = (items: unknown[] = []): string[] => items.map((_, at) => String(at));

function checkTexts(question: Question, texts: string[]): Choice | undefined {
  const [most, longest] =
    question.kind === "cloud"
      ? [CLOUD_WORDS, CLOUD_WORD_CHARS]
      : [SUPPORTED_QUESTIONS, ANSWER_CHARS];
  const cleaned = texts.flatMap((text) => cleanText(text, longest) ?? []);
  if (texts.length > most || cleaned.length < texts.length) return undefined;
  return [...new Map(cleaned.map((text) => [fold(text, question), text])).values()];
}

function checkList(question: Question, chosen: string[]): Choice | undefined {
  if (isListed(question)) return checkTexts(question, chosen);
  const { kind, options, targets } = question;
  const ids = kind === "matching" ? [...listIds(targets), UNMATCHED] : listIds(options);
  if (!chosen.length || !chosen.every((id) => ids.includes(id))) return undefined;
  const isWhole = chosen.length === options.length;
  if (kind === "matching") return isWhole ? chosen : undefined;
  if (new Set(chosen).size < chosen.length) return undefined;
  if (kind === "multiple") return ids.filter((id) => chosen.includes(id));
  return isWhole && isOrdered(question) ? chosen : undefined;
}

function checkNumber(text: string): string | undefined {
  if (FRACTION.test(text)) return text;
  const number = text.replace(",", ".");
  return NUMBER.test(text) && Number.isFinite(+number) ? number : undefined;
}

/** Returns a choice as it is stored, or undefined if the server would refuse it. */
export function checkChoice(question: Question, choice: unknown): Choice | undefined {
  if (Array.isArray(choice)) return choice.every(isText) ? checkList(question, choice) : undefined;
  const { kind, options } = question;
  const takesInteger = kind === "rating" || kind === "number";
  const text = takesInteger && Number.isInteger(choice) ? String(choice) : choice;
  if (!isText(text)) return undefined;
  if (isOneText(question)) return cleanText(text, ANSWER_CHARS);
  if (kind === "single") return listIds(options).includes(text) ? text : undefined;
  if (kind === "rating") return /^[1-5]$/.test(text) ? text : undefined;
  return kind === "number" ? checkNumber(text) : undefined;
}

/** Returns how many bytes a written ballot has. */
export const measureBallot = (choice: Choice | undefined): number =>
  new TextEncoder().encode(listOf(choice).join("")).length;

/** Returns what a ballot adds to `counts`. Of written answers, only some may count. */
export function weighBallot(
  poll: Poll,
  chosen: string[],
  isCounted: (text: string) => boolean,
): [name: string, votes: number][] {
  if (poll.kind === "ranking") return chosen.map((id, place) => [id, chosen.length - place]);
  if (isArranged(poll)) return chosen.map((id, at) => [`${at}:${id}`, 1]);
  if (!isWritten(poll)) return chosen.map((id) => [id, 1]);
  return chosen.filter(isCounted).map((text) => [`=${text}`, 1]);
}

function isPublic(poll: SavedPoll, device: string, text: string): boolean {
  const key = fold(text, poll);
  if (poll.moderated || poll._held?.[device]) return !!poll._approved?.includes(key);
  return !poll._hidden?.includes(key);
}

function countBallot(poll: Poll, device: string, choice: Choice): void {
  const change = weighBallot(poll, listOf(choice), (text) => isPublic(poll, device, text));
  for (const counts of poll._all ? [poll._all, poll.counts] : [poll._counts ?? poll.counts])
    for (const [name, votes] of change) counts[name] = (counts[name] ?? 0) + votes;
}

/** Counts all ballots again. */
export function recount(poll: Poll): void {
  for (const member of ["counts", "_counts", "_all"] as const) if (poll[member]) poll[member] = {};
  for (const [device, choice] of Object.entries(poll._of ?? {})) countBallot(poll, device, choice);
}

function putBallot(poll: Poll, device: string, choice: Choice): void {
  const box = (poll._of ??= {});
  if (isWritten(poll))
    poll._bytes = (poll._bytes ?? 0) + measureBallot(choice) - measureBallot(box[device]);
  box[device] = choice;
  poll.voters = Object.keys(box).length;
}

/** Notes which questions of a new ballot somebody else has asked. */
function noteUpvotes(poll: Poll, device: string, texts: string[]): void {
  const [upvoted, box] = [(poll._upvoted ??= {}), poll._of ?? {}];
  const was = new Map(
    listOf(box[device]).map((text, at) => [fold(text, poll), !!upvoted[device]?.includes(at)]),
  );
  const isAsked = (text: string): boolean =>
    Object.entries(box).some(
      ([other, choice]) => listOf(choice).includes(text) && isPublic(poll, other, text),
    );
  const now = texts.flatMap((text, at) => ((was.get(fold(text, poll)) ?? isAsked(text)) ? at : []));
  if (now.length) upvoted[device] = now;
  else delete upvoted[device];
}

/** Makes a device's next ballot wait for approval. What it has sent before stays public. */
function holdUnfinished(poll: SavedPoll, device: string): void {
  const staying = listOf(poll._of?.[device]).filter((text) => isPublic(poll, device, text));
  const folds = staying.map((text) => fold(text, poll));
  poll._approved = [...new Set([...(poll._approved ?? []), ...folds])];
  (poll._held ??= {})[device] ??= UNFINISHED;
}

/** Puts a ballot into the box, in place of the device's earlier one. `recount` must follow. */
export function castBallot(
  poll: SavedPoll,
  device: string,
  choice: Choice,
  unfinished = false,
): void {
  if (poll.kind === "questions" && poll.named) noteUpvotes(poll, device, listOf(choice));
  if (unfinished && isFreeText(poll)) holdUnfinished(poll, device);
  else if (poll._held?.[device] === UNFINISHED) delete poll._held[device];
  putBallot(poll, device, choice);
}
