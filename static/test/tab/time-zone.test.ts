/** A zoned `Date` agrees with the real one of a device in that zone. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { makeZonedDate } from "../../src/tab/time-zone";

const HOUR_MS = 3_600_000;

function describe(Kind: DateConstructor, time: number): number[] {
  const [date, utc] = [new Kind(time), new Date(time)];
  const asLocal = new Kind(utc.getUTCFullYear(), utc.getUTCMonth(), utc.getUTCDate(), 2, 30, 0);
  const day = [date.getFullYear(), date.getMonth(), date.getDate(), date.getDay()];
  const clock = [date.getHours(), date.getMinutes(), date.getSeconds()];
  return [...day, ...clock, date.getTimezoneOffset() || 0, asLocal.getTime()];
}

for (const zone of ["Europe/Berlin", "America/St_Johns", "Australia/Lord_Howe", "UTC"]) {
  test(`every fifth hour of a year in ${zone}`, () => {
    const [Zoned, before] = [makeZonedDate(zone), process.env["TZ"]];
    process.env["TZ"] = zone;
    try {
      for (let time = Date.UTC(2027, 0); time < Date.UTC(2028, 0); time += 5 * HOUR_MS) {
        assert.deepEqual(describe(Zoned, time), describe(Date, time));
      }
    } finally {
      if (before === undefined) delete process.env["TZ"];
      else process.env["TZ"] = before;
    }
  });
}

test("an unknown zone is refused, and a time out of range is invalid", () => {
  assert.throws(() => makeZonedDate("Mars/Olympus"), RangeError);
  assert.ok(Number.isNaN(new (makeZonedDate("UTC"))(1e18).getHours()));
});
