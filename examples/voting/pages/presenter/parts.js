// Splits an archived run into the `reopen_part` messages that bring it back (runs.py).

/** Half of a request's limit, and a quarter of a change's. */
const PART_BYTES = 32_000;
/** In the change, each member or item is an operation of its own, with its whole path. */
const OPERATION_BYTES = 50;

const encoder = new TextEncoder();
/** @param {unknown} value */
const bytes = (value) => encoder.encode(JSON.stringify(value)).length;

/**
 * Each part adds members or items at its path. A member that is too large for one part is sent
 * empty, and filled by later parts.
 *
 * @param {object} whole
 * @param {string[]} path
 * @returns {{path: string[], value: object}[]}
 */
export function split(whole, path = []) {
  const list = Array.isArray(whole);
  const each = OPERATION_BYTES + bytes(path);
  /** @type {[string, unknown][][]} */
  const batches = [];
  const later = [];
  let room = 0;
  for (const [key, value] of Object.entries(whole)) {
    const size = each + bytes(key) + bytes(value);
    const large = size > PART_BYTES && !list && typeof value === "object";
    if (large) later.push(...split(value, [...path, key]));
    const needed = large ? each + bytes(key) : size;
    if (needed > room) {
      batches.push([]);
      room = PART_BYTES;
    }
    room -= needed;
    batches.at(-1)?.push([key, large ? (Array.isArray(value) ? [] : {}) : value]);
  }
  return [...batches.map((batch) => ({ path, value: list ? batch.map(([, item]) => item) : Object.fromEntries(batch) })), ...later];
}

/** A run as the server has it. In the state, a page also sees `mine` beside each `_of`. @param {ArchivedRun} run @returns {ArchivedRun} */
export function withoutMine(run) {
  return JSON.parse(JSON.stringify(run, function (key, value) {
    return key === "mine" && "_of" in this ? undefined : value;
  }));
}
