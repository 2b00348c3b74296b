// Finds the ids that things from elsewhere get here. A page's ids are random, but a script's are
// counted, so two laptops may use one for different things. A number after "_" tells those apart.

import { TITLE_CHARS } from "../rules/generated";

/** Returns an id without the number that made it unique on some laptop. */
export const getStem = (id: string): string => id.split("_")[0] ?? id;

/** Whether a page has drawn an id, so that no other thing has it anywhere. */
export const isRandomId = (id: string): boolean => /^[a-z]{9}$/.test(getStem(id));

/** Returns the first id with this stem that is not taken, and takes it. */
export function claimId(id: string, taken: Set<string>, first = 1): string {
  for (let number = first; ; number++) {
    const free = number === 1 ? getStem(id) : `${getStem(id)}_${number}`;
    if (!taken.has(free)) return (taken.add(free), free);
  }
}

/** Returns the highest count among some ids, or 0. */
export const findHighestCount = (ids: string[]): number =>
  ids.reduce((most, id) => Math.max(most, Number(/^[lpr](\d{1,9})$/.exec(id)?.[1] ?? 0)), 0);

/** Returns a title or a name without the number that told it from another. */
export const removeNumber = (label: string): string => label.replace(/ ?\(\d+\)$/, "");

/** Returns a title or a name, with a number if it is taken. */
export function findFreeLabel(label: string, isTaken: (label: string) => boolean): string {
  const start = Array.from(removeNumber(label), String)
    .slice(0, TITLE_CHARS - 6)
    .join("");
  let free = label;
  for (let number = 2; isTaken(free); number++) free = `${start} (${number})`.trim();
  return free;
}

/** Returns the items that have each key. */
export function groupBy<Item>(items: Item[], getKey: (item: Item) => string): Map<string, Item[]> {
  const groups = new Map<string, Item[]>();
  for (const item of items) {
    const key = getKey(item);
    if (!groups.get(key)?.push(item)) groups.set(key, [item]);
  }
  return groups;
}

/** Returns JSON that does not depend on the order of members. */
export const toCanonicalJson = (value: unknown): string =>
  JSON.stringify(value ?? null, (_, member: unknown) =>
    member && typeof member === "object" && !Array.isArray(member)
      ? Object.fromEntries(Object.entries(member).sort(([a], [b]) => (a < b ? -1 : 1)))
      : member,
  );

/**
 * Returns what a run is known by on every laptop. editing/versions.py notes a deletion in the same
 * form.
 */
export const getRunKey = ({ id, date }: Pick<Run, "id" | "date">): string =>
  `${getStem(id)}@${Math.floor((date ?? 0) * 1000)}`;
