/**
 * Lets Python choose its time zone (pyodide_app/time_zone.py).
 *
 * Emscripten computes local time with the getters of `Date`, which know only the device's zone. So
 * this worker's `Date` is replaced by one whose getters know another.
 */

import type { PyodideAPI } from "pyodide";

import { readTimeZone, type Emscripten } from "./snapshot";

const DeviceDate = Date;
const DAY_MS = 86_400_000;

/** Zones change their offsets only at multiples of this. */
const STEP_MS = 900_000;

/** Returns a function that gives the milliseconds by which a zone is ahead of UTC at a time. */
function makeOffsetFinder(timeZone: string): (time: number) => number {
  const format = new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName: "longOffset" });
  const known = new Map<number, number>();
  return (time) => {
    const step = Math.floor(time / STEP_MS) * STEP_MS;
    let offset = known.get(step);
    if (offset === undefined) {
      if (Number.isNaN(new DeviceDate(step).getTime())) return NaN;
      const found = /GMT([+\-−])(\d+):(\d+):?(\d*)/.exec(format.format(step)) ?? [];
      const [, sign = "+", hours = 0, minutes = 0, seconds = 0] = found;
      offset = (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)) * 1000;
      if (sign !== "+") offset = -offset;
      if (known.size > 1000) known.clear();
      known.set(step, offset);
    }
    return offset;
  };
}

/**
 * Returns a `Date` whose local time is that of a zone.
 *
 * @throws RangeError if the browser does not know the zone.
 */
export function makeZonedDate(timeZone: string): DateConstructor {
  const findOffset = makeOffsetFinder(timeZone);

  /** As for any `Date`, a time that a change skips or repeats has the offset from before it. */
  function toInstant(local: number): number {
    const [before, after] = [findOffset(local - DAY_MS), findOffset(local + DAY_MS)];
    const isAfter = findOffset(local - before) !== before && findOffset(local - after) === after;
    return local - (isAfter ? after : before);
  }

  const toLocal = (date: Date): Date => new DeviceDate(date.getTime() + findOffset(date.getTime()));

  class ZonedDate extends DeviceDate {
    constructor(...parts: [number, number]) {
      const given = parts.length > 1 ? [toInstant(DeviceDate.UTC(...parts))] : parts;
      super(...(given as [number]));
    }

    override getTimezoneOffset(): number {
      return -findOffset(this.getTime()) / 60_000;
    }

    getYear(): number {
      return this.getFullYear() - 1900;
    }
  }
  for (const part of ["FullYear", "Month", "Date", "Day", "Hours", "Minutes", "Seconds"] as const) {
    ZonedDate.prototype[`get${part}`] = function (this: Date) {
      return toLocal(this)[`getUTC${part}`]();
    };
  }
  return ZonedDate as unknown as DateConstructor;
}

export function offerTimeZones(python: PyodideAPI): PyodideAPI {
  const use = (timeZone: string): boolean => {
    try {
      globalThis.Date = makeZonedDate(timeZone);
    } catch {
      return false;
    }
    readTimeZone((python as unknown as Record<string, Emscripten>)["_module"] as Emscripten);
    return true;
  };
  python.registerJsModule("ftweb_zone", { use });
  return python;
}
