// Reads the requests that phones have handed in too late. The bridge has checked who sent each one.
// All else in a student's request, its time too, is her phone's word.

import type { SetAsideRequest } from "/ftweb/backups.js";

/** A request that was confirmed to its sender, but that the laptop's data lacks. */
export interface LateRequest {
  type: string;
  device: string;
  presenter: boolean;
  /** A merge has run it again, and the lesson did not take it. */
  isRefused: boolean;
  /** When it was confirmed, in seconds. */
  at: number;
  message: Record<string, unknown>;
  reply: Record<string, unknown>;
}

const WRITTEN_CHARS = 200;
/** How many texts a ballot may list, and how long each may be, as in ballots.py. */
const LISTS = { cloud: [3, 30], questions: [10, WRITTEN_CHARS] } as const;
const UNMATCHED = "-";
const FRACTION = /^-?(\d{1,15} )?\d{1,15}\/[1-9]\d{0,14}$/;
const NUMBER = /^(?!-?[1-9]\d{0,2},\d{3}$)-?\d{1,30}([.,]\d{1,30})?(e[-+]?\d{1,3})?$/;
const UNWANTED = /[\p{Cc}\p{Cs}\u202a-\u202e\u2066-\u2069]/gu;

export const readText = (value: unknown): string => (typeof value === "string" ? value : "");

/** Returns the requests in the order in which they were made. None is later than `now`. */
export function readLateRequests(found: readonly SetAsideRequest[], now: number): LateRequest[] {
  return found
    .map(({ reason, device_id, presenter, at, message, reply }) => {
      const members = Object(message) as Record<string, unknown>;
      return {
        type: readText(members.type).replace(/^automatic:/, ""),
        device: device_id,
        presenter,
        isRefused: reason === "changed",
        at: Math.min(at, now),
        message: members,
        reply: Object(reply) as Record<string, unknown>,
      };
    })
    .sort((a, b) => a.at - b.at);
}

/** Returns a student's text as one line, or undefined if it is blank or too long (questions.py). */
export function cleanText(value: unknown, longest: number): string | undefined {
  const spaced = readText(value).normalize().replace(/\s/g, " ");
  const text = spaced.replace(UNWANTED, "").replace(/ +/g, " ").trim();
  return text && Array.from(text).length <= longest ? text : undefined;
}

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

/** Returns a choice as it is stored, or undefined if the server would refuse it (ballots.py). */
export function checkChoice(question: Question, choice: unknown): Choice | undefined {
  if (Array.isArray(choice)) return checkList(question, choice.map(readText));
  const { kind, options } = question;
  if (kind === "text" || kind === "short") return cleanText(choice, WRITTEN_CHARS);
  const text = Number.isInteger(choice) && kind !== "single" ? String(choice) : readText(choice);
  if (kind === "single") return listIds(options).includes(text) ? text : undefined;
  if (kind === "rating") return /^[1-5]$/.test(text) ? text : undefined;
  if (kind === "number" && FRACTION.test(text)) return text;
  const number = text.replace(",", ".");
  return kind === "number" && NUMBER.test(text) && Number.isFinite(+number) ? number : undefined;
}
