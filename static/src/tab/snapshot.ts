/**
 * A memory snapshot of Python with ftweb imported: its format, and how it is restored.
 * static/scripts/snapshot.ts makes it.
 *
 * Pyodide's own snapshot is a plain copy of the memory. That is not enough here:
 *
 * - msgspec is a shared library, and the memory points to its data and functions. So it is linked
 *   before Python starts, at the same place in the build and in every tab. Its pointers to Python's
 *   functions are pinned too, since WebKit would number them differently.
 * - Only what Python has changed is kept, as XOR with what was there before. A tab has the rest in
 *   Pyodide's binary. And what Pyodide chose for the device stays: iOS has no call trampoline.
 * - The time zone is read again.
 * - All this uses private parts of Pyodide. So the result is checked against a checksum before any
 *   Python runs, and the caller boots normally if anything throws.
 *
 * The file is: length of the header (4 bytes), header (JSON), pages, contents of the files. One of
 * these is the archive of the standard library, with every module that the memory lacks.
 */

/* oxlint-disable no-underscore-dangle -- Emscripten's names */

/** The parts of Pyodide's Emscripten module used here. `_…` numbers are C variable addresses. */
export interface Emscripten {
  readonly HEAP32: Int32Array;
  readonly FS: {
    mkdirTree(path: string): void;
    writeFile(path: string, data: Uint8Array): void;
  };
  readonly API: {
    readonly sitePackages: string;
    restoreSnapshot(): unknown;
    serializeHiwireState(): unknown;
  };
  readonly LDSO: { loadedLibsByName: { __main__: { exports: Record<string, unknown> } } };
  readonly GOT: Record<string, { value: number }>;
  readonly wasmTable: WebAssembly.Table;
  readonly _timezone: number;
  readonly _daylight: number;
  readonly _tzname: number;
  __tzset_js(timezone: number, daylight: number, name: number, summerName: number): void;
  _emscripten_stack_get_base(): number;
  _emscripten_stack_get_end(): number;
  _malloc(bytes: number): number;
  _free(address: number): void;
  _sbrk(bytes: number): number;
  growMemory(bytes: number): void;
  loadDynamicLibrary(path: string, flags: { global: boolean; nodelete: boolean }): void;
}

export interface Library {
  readonly path: string;
  /** The functions of Python that it points to, and their index in the function table. */
  readonly pointers: readonly (readonly [name: string, index: number])[];
}

export interface Header {
  readonly library: Library;
  readonly memoryBytes: number;
  /** The length of the function table, with the library linked. */
  readonly functions: number;
  /** The index of the first word of each changed page. */
  readonly pages: readonly number[];
  readonly checksum: number;
  readonly files: readonly (readonly [path: string, bytes: number])[];
  /** Pyodide's own record of the JavaScript objects that Python refers to. */
  readonly references: unknown;
}

export const PAGE_WORDS = 1024;

/** The environment is part of the snapshot, so it must be the same everywhere. */
export const ENVIRONMENT = { env: { LANG: "C.UTF-8" }, _sysExecutable: "/python" };

/** From here on the function table is ours. Engines fill it differently, up to 15,200 entries. */
export const TABLE_START = 20_000;

export function write(module: Emscripten, path: string, data: Uint8Array): void {
  module.FS.mkdirTree(path.slice(0, path.lastIndexOf("/")));
  module.FS.writeFile(path, data);
}

/** Link a shared library at the same place as in the build, with the same function pointers. */
export function link(module: Emscripten, { path, pointers }: Library): void {
  const table = module.wasmTable;
  table.grow(TABLE_START + pointers.length - table.length);
  for (const [name, index] of pointers) {
    const symbol = module.GOT[name];
    if (symbol === undefined) throw new Error(`Python has no function ${name}.`);
    if (index >= TABLE_START) table.set(index, table.get(symbol.value));
    symbol.value = index;
  }
  module.loadDynamicLibrary(path, { global: false, nodelete: true });
}

function read(module: Emscripten, address: number): number {
  return module.HEAP32[address / 4] ?? 0;
}

const NEAR = 512;
const MARK = 0xfe000000 | 0;

/**
 * Swaps a pointer to a place near its own for its distance, and back. Distances repeat, so they
 * compress better.
 */
export function swapNear(word: number, at: number): number {
  const from = 4 * at - NEAR;
  if ((word - from) >>> 0 < 2 * NEAR) return word - from + MARK;
  if ((word - MARK) >>> 0 < 2 * NEAR) return word - MARK + from;
  return word;
}

/** XORs `changes` into these pages of the memory. Returns a checksum of the changed words. */
export function patch(memory: Int32Array, pages: readonly number[], changes: Int32Array): number {
  let checksum = 0;
  let from = 0;
  for (const page of pages) {
    for (let at = page; at < page + PAGE_WORDS; at++) {
      const change = swapNear(changes[from++] ?? 0, at);
      if (change === 0) continue;
      const word = (memory[at] ?? 0) ^ change;
      memory[at] = word;
      checksum = Math.imul(checksum ^ word, 0x01000193);
    }
  }
  return checksum;
}

/** Restores a snapshot into a module in which Python has not started. */
export function restore(module: Emscripten, snapshot: Uint8Array): void {
  const { buffer, byteOffset } = snapshot;
  const length = new DataView(buffer, byteOffset).getUint32(0, true);
  const text = new TextDecoder().decode(snapshot.subarray(4, 4 + length));
  const { library, memoryBytes, functions, pages, checksum, files, references } = JSON.parse(
    text,
  ) as Header;
  const changes = new Int32Array(buffer, byteOffset + 4 + length, pages.length * PAGE_WORDS);
  let offset = changes.byteOffset + changes.byteLength;
  for (const [path, bytes] of files) {
    write(module, path, new Uint8Array(buffer, offset, bytes));
    offset += bytes;
  }
  link(module, library);
  if (module.HEAP32.byteLength < memoryBytes) module.growMemory(memoryBytes);
  if (patch(module.HEAP32, pages, changes) !== checksum || module.wasmTable.length !== functions) {
    throw new Error("The restored memory is not the one that was saved.");
  }
  readTimeZone(module);
  // Python's start makes this alias for libraries written in Rust.
  const { exports } = module.LDSO.loadedLibsByName.__main__;
  exports["open64"] = exports["open"];
  module.API.restoreSnapshot = () => references; // Pyodide calls this next
}

/** Makes the C library read the time zone again. */
export function readTimeZone(module: Emscripten): void {
  const { _timezone, _daylight, _tzname } = module;
  module.__tzset_js(_timezone, _daylight, read(module, _tzname), read(module, _tzname + 4));
}
