// Splits an archived run into the `reopen_part` messages that bring it back (runs.py).

/** The size of a part: half of a request's limit, and a quarter of a state change's. */
const PART_BYTES = 32_000;
/**
 * What each member or item adds to the state change, where it is an operation with its whole path.
 */
const OPERATION_BYTES = 50;

const encoder = new TextEncoder();
const countBytes = (value: unknown): number => encoder.encode(JSON.stringify(value)).length;

/**
 * Splits a value into parts that each fit a message. Each part adds members or items at its path. A
 * member that is too large for one part is sent empty, and filled by later parts.
 */
export function splitIntoParts(
  whole: object,
  path: string[] = [],
): { path: string[]; value: object }[] {
  const list = Array.isArray(whole);
  const each = OPERATION_BYTES + countBytes(path);
  const batches: [string, unknown][][] = [];
  const later = [];
  let room = 0;
  for (const [key, value] of Object.entries(whole as Record<string, unknown>)) {
    const size = each + countBytes(key) + countBytes(value);
    const large = size > PART_BYTES && !list && typeof value === "object" && value !== null;
    if (large) later.push(...splitIntoParts(value, [...path, key]));
    const needed = large ? each + countBytes(key) : size;
    if (needed > room) {
      batches.push([]);
      room = PART_BYTES;
    }
    room -= needed;
    batches[batches.length - 1]?.push([key, large ? (Array.isArray(value) ? [] : {}) : value]);
  }
  return [
    ...batches.map((batch) => ({
      path,
      value: list ? batch.map(([, item]) => item) : Object.fromEntries(batch),
    })),
    ...later,
  ];
}

/** Returns a run as the server has it. In the state, a page also sees `mine` beside each `_of`. */
export function removeMine(run: ArchivedRun): ArchivedRun {
  const text = JSON.stringify(run, function (this: object, key, value: unknown) {
    return key === "mine" && "_of" in this ? undefined : value;
  });
  return JSON.parse(text) as ArchivedRun;
}
