// The ballot box of one poll, as in ballots.py.

import { isArranged } from "/lib/marks.js";
import { fold, isWritten, listOf } from "/lib/polls.js";
import { cleanText } from "./questions";

export type SavedPoll = Poll & { _approved?: string[]; _held?: Record<string, true> };

const WRITTEN_CHARS = 200;
/** How many texts a ballot may list, and how long each may be. */
const LISTS = { cloud: [3, 30], questions: [10, WRITTEN_CHARS] } as const;
const UNMATCHED = "-";
const FRACTION = /^-?(\d{1,15} )?\d{1,15}\/[1-9]\d{0,14}$/;
const NUMBER = /^(?!-?[1-9]\d{0,2},\d{3}$)-?\d{1,30}([.,]\d{1,30})?(e[-+]?\d{1,3})?$/;

const isText = (value: unknown): value is string => typeof value === "string";
const listIds = (items: unknown[] = []): string[] => items.map((_, at) => String(at));

function checkTexts(kind: keyof typeof LISTS, texts: string[]): Choice | undefined {
  const [most, longest] = LISTS[kind];
  const cleaned = texts.flatMap((text) => cleanText(text, longest) ?? []);
  if (texts.length > most || cleaned.length < texts.length) return undefined;
  return [...new Map(cleaned.map((text) => [text.toLowerCase(), text])).values()];
}

function checkList({ kind, options, targets }: Question, chosen: string[]): Choice | undefined {
  if (kind === "cloud" || kind === "questions") return checkTexts(kind, chosen);
  const ids = kind === "matching" ? [...listIds(targets), UNMATCHED] : listIds(options);
  if (!chosen.length || !chosen.every((id) => ids.includes(id))) return undefined;
  const isWhole = chosen.length === options.length;
  if (kind === "matching") return isWhole ? chosen : undefined;
  if (new Set(chosen).size < chosen.length) return undefined;
  if (kind === "multiple") return ids.filter((id) => chosen.includes(id));
  return isWhole && (kind === "ranking" || kind === "ordering") ? chosen : undefined;
}

/** Returns a choice as it is stored, or undefined if the server would refuse it. */
export function checkChoice(question: Question, choice: unknown): Choice | undefined {
  if (Array.isArray(choice)) return choice.every(isText) ? checkList(question, choice) : undefined;
  const { kind, options } = question;
  if (kind === "text" || kind === "short")
    return isText(choice) ? cleanText(choice, WRITTEN_CHARS) : undefined;
  const text =
    isText(choice) || (Number.isInteger(choice) && kind !== "single") ? String(choice) : "";
  if (kind === "single") return listIds(options).includes(text) ? text : undefined;
  if (kind === "rating") return /^[1-5]$/.test(text) ? text : undefined;
  if (kind === "number" && FRACTION.test(text)) return text;
  const number = text.replace(",", ".");
  return kind === "number" && NUMBER.test(text) && Number.isFinite(+number) ? number : undefined;
}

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

/** Puts a ballot into a poll and counts it, unless the device has one there. */
export function addBallot(poll: Poll, device: string, choice: Choice): void {
  const [box, chosen] = [(poll._of ??= {}), listOf(choice)];
  if (device in box) return;
  box[device] = choice;
  poll.voters = Object.keys(box).length;
  if (isWritten(poll))
    poll._bytes = (poll._bytes ?? 0) + new TextEncoder().encode(chosen.join("")).length;
  for (const counts of poll._all ? [poll._all, poll.counts] : [poll._counts ?? poll.counts])
    for (const [name, votes] of weighBallot(poll, chosen, (text) => isPublic(poll, device, text)))
      counts[name] = (counts[name] ?? 0) + votes;
}
