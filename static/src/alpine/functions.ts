/**
 * This folder binds Alpine to the connection (start.ts). This file has the functions that
 * expressions can call, since Alpine's CSP build has neither globals nor arrow functions.
 *
 * They take a list or a dict. What is missing counts as empty.
 */

type Items = object | null | undefined;

function member(item: unknown, name: string | undefined): unknown {
  return name === undefined ? item : (item as Record<string, unknown> | null)?.[name];
}

/** The items of a list or the values of a dict, or one member of each. */
export function values(items: Items, name?: string): unknown[] {
  return Object.values(items ?? []).map((item) => member(item, name));
}

/** As in Python, which counts the code points of a text. */
export function len(items: Items | string): number {
  return (typeof items === "string" ? Array.from(items) : Object.keys(items ?? [])).length;
}

export function count(items: Items, wanted: unknown): number {
  return values(items).filter((item) => item === wanted).length;
}

/** Sort values, or by one member of each. Texts are in the order of the reader's language. */
export function sorted(items: Items, name?: string): unknown[] {
  return values(items).sort((one, other) => {
    const [a, b] = [member(one, name), member(other, name)];
    return typeof a === "string" && typeof b === "string"
      ? a.localeCompare(b)
      : Number(a) - Number(b);
  });
}

export function round(value: number, digits = 0): number {
  return Number(value.toFixed(digits));
}

/** Seconds as on a timer, rounded up: `0:07`, `1:02:03`. It stops at `0:00`. */
export function asTimer(seconds: number): string {
  const left = seconds > 0 ? Math.ceil(seconds) : 0;
  const [hours, minutes] = [Math.floor(left / 3600), Math.floor(left / 60) % 60];
  return `${hours > 0 ? `${hours}:${twoDigits(minutes)}` : minutes}:${twoDigits(left % 60)}`;
}

function twoDigits(value: number): string {
  return String(value).padStart(2, "0");
}
