/**
 * JSON Patch (RFC 6902) on immutable values.
 *
 * - `applyPatch` copies only the containers on the paths to the changes, each once, and shares the
 *   rest. So the cost does not depend on the size of the state, which may be 12 MiB and change 20
 *   times a second on a phone. A frame with 50 votes copies the 500 ballots once, not 50 times.
 * - It is strict: if an operation does not fit, it throws, and the caller fetches the whole state.
 *   Otherwise a copy could drift unnoticed.
 * - Keys are data: `__proto__` and `constructor` are members like any other, as they are in
 *   Python. (Existing libraries either skip them or copy the whole document.)
 * - Results are frozen. Only new parts need it, since shared ones already are.
 */

import { isArray, isContainer, type Json, type JsonObject } from "../protocol/json";

export class PatchError extends Error {
  override readonly name = "PatchError";
}

export type Operation = Readonly<Record<string, Json>>;

/**
 * Apply a patch.
 *
 * @throws PatchError - an operation is malformed or its path does not exist; nothing is applied.
 */
export function applyPatch(document: Json, patch: readonly Operation[]): Json {
  const fresh = new CopyOnWrite();
  return freeze(patch.reduce((value, operation) => fresh.apply(value, operation), document));
}

/** Deep-freeze a value, skipping parts that are already frozen. */
export function freeze(value: Json): Json {
  if (isContainer(value) && !Object.isFrozen(value)) {
    Object.freeze(value);
    for (const item of Object.values(value)) freeze(item);
  }
  return value;
}

/** Applies one patch, copying on write. */
class CopyOnWrite {
  /** Containers that this patch created and that are not shared, so they may be mutated. */
  #made = new WeakSet();

  apply(document: Json, operation: Operation): Json {
    const path = parsePointer(operation["path"]);
    switch (operation["op"]) {
      case "add":
        return this.#edit(document, path, "add", valueOf(operation));
      case "replace":
        return this.#edit(document, path, "replace", valueOf(operation));
      case "remove":
        return this.#edit(document, path, "remove", null);
      case "copy":
        // From now on the copied value is shared by two places.
        this.#made = new WeakSet();
        return this.#edit(document, path, "add", get(document, parsePointer(operation["from"])));
      case "move": {
        const from = parsePointer(operation["from"]);
        if (path.length > from.length && from.every((part, position) => part === path[position])) {
          throw new PatchError("A value cannot be moved into itself.");
        }
        const value = get(document, from);
        return this.#edit(this.#edit(document, from, "remove", null), path, "add", value);
      }
      case "test":
        if (!same(get(document, path), valueOf(operation))) {
          throw new PatchError("A tested value differs.");
        }
        return document;
      default:
        throw new PatchError(`There is no operation ${JSON.stringify(operation["op"])}.`);
    }
  }

  /** `document` with one place changed; `at` is how far along `path` we are. */
  #edit(document: Json, path: readonly string[], how: Edit, value: Json, at = 0): Json {
    const key = path[at];
    if (key === undefined) return value;
    const last = at === path.length - 1;
    if (!isContainer(document)) {
      throw new PatchError("The path leads into a value without members.");
    }
    if (isArray(document)) {
      const index = parseIndex(key, document.length, last && how === "add");
      const changed = last ? null : this.#edit(member(document, key), path, how, value, at + 1);
      const copy = this.#own(document, () => document.slice());
      if (changed !== null) copy[index] = changed;
      else if (how === "add") copy.splice(index, 0, value);
      else if (how === "remove") copy.splice(index, 1);
      else copy[index] = value;
      return copy;
    }
    if (!(last && how === "add") && !has(document, key)) {
      throw new PatchError(`There is no member ${key}.`);
    }
    const changed = last ? value : this.#edit(member(document, key), path, how, value, at + 1);
    const copy = this.#own(document, () => ({ ...document }));
    if (last && how === "remove") Reflect.deleteProperty(copy, key);
    else set(copy, key, changed);
    return copy;
  }

  /** The container itself if this patch created it, otherwise a mutable copy. */
  #own<T extends object>(container: object, copy: () => T): T {
    if (this.#made.has(container)) return container as T;
    const made = copy();
    this.#made.add(made);
    return made;
  }
}

type Edit = "add" | "replace" | "remove";

function get(document: Json, path: readonly string[]): Json {
  return path.reduce(member, document);
}

function member(container: Json, key: string): Json {
  if (!isContainer(container)) throw new PatchError("The path leads into a value without members.");
  const found = isArray(container)
    ? container[parseIndex(key, container.length, false)]
    : has(container, key)
      ? container[key]
      : undefined;
  if (found === undefined) throw new PatchError(`There is no member ${key}.`);
  return found;
}

function has(object: JsonObject, key: string): boolean {
  return Object.prototype.hasOwnProperty.call(object, key);
}

/** Assignment would run the setter of `__proto__`. */
function set(object: JsonObject, key: string, value: Json): void {
  Object.defineProperty(object, key, {
    value,
    enumerable: true,
    configurable: true,
    writable: true,
  });
}

function valueOf(operation: Operation): Json {
  const value = operation["value"];
  if (value === undefined) throw new PatchError("The operation has no value.");
  return value;
}

/** RFC 6901. */
function parsePointer(pointer: Json | undefined): string[] {
  if (typeof pointer !== "string" || (pointer !== "" && !pointer.startsWith("/"))) {
    throw new PatchError("A path is text and starts with a slash.");
  }
  return pointer
    .split("/")
    .slice(1)
    .map((part) => part.replace(/~1/g, "/").replace(/~0/g, "~"));
}

function parseIndex(key: string, length: number, appends: boolean): number {
  if (key === "-" && appends) return length;
  const index = /^(?:0|[1-9][0-9]*)$/.test(key) ? Number(key) : NaN;
  if (!(appends ? index <= length : index < length)) {
    throw new PatchError(`${key} is not a valid index.`);
  }
  return index;
}

function same(one: Json, other: Json): boolean {
  if (!isContainer(one) || !isContainer(other)) return one === other;
  if (isArray(one) !== isArray(other)) return false;
  const keys = Object.keys(one);
  return (
    keys.length === Object.keys(other).length &&
    keys.every((key) => {
      const mine: unknown = Reflect.get(one, key);
      return (
        Object.prototype.hasOwnProperty.call(other, key) &&
        same(mine as Json, Reflect.get(other, key) as Json)
      );
    })
  );
}
