/**
 * Makes the memory snapshot (static/src/tab/snapshot.ts). scripts/build_pyodide.py runs it with
 * the runtime's folder, a folder of unpacked wheels, and Zstandard's level.
 */

/* oxlint-disable no-underscore-dangle -- Emscripten's names */

import assert from "node:assert/strict";
import crypto from "node:crypto";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join, sep } from "node:path";

import { unzipSync, zipSync } from "fflate";
import type { PyBuffer } from "pyodide/ffi";

import { createModule, loadPyodide } from "../src/tab/python";
import { link, PAGE_WORDS, patch, swapNear, TABLE_START, write } from "../src/tab/snapshot";
import type { Emscripten, Header, Library } from "../src/tab/snapshot";

const [folder, wheels, level] = process.argv.slice(2) as [string, string, string];

// The same source must give the same bytes. Tabs have real clocks and real randomness.
process.env["TZ"] = "UTC";
Date.now = () => Date.UTC(2000, 0);
performance.now = () => 0;
const zeros = (view: Uint8Array): Uint8Array => view.fill(0);
Object.assign(crypto, { randomFillSync: zeros });
Object.assign(globalThis.crypto, { getRandomValues: zeros });
Object.assign(FinalizationRegistry.prototype, { register() {} });

/** A copy of the memory, without what is left on the stack. */
function memoryOf(module: Emscripten): Int32Array {
  const [from, to] = [module._emscripten_stack_get_end(), module._emscripten_stack_get_base()];
  return module.HEAP32.slice().fill(0, from / 4, to / 4);
}

/** Freed blocks still hold their data. So take all but the smallest, and free them cleared. */
function clearFreed(module: Emscripten): void {
  const end = module._sbrk(0);
  const taken: number[] = [];
  for (const bytes of [4096, 256, 32]) {
    for (let address = 0; address < end; taken.push(address)) {
      address = module._malloc(bytes);
      module.HEAP32.fill(0, address / 4, (address + bytes) / 4);
    }
  }
  for (const address of taken) module._free(address);
}

/** The archive of the standard library, less some of its members. */
function libraryWithout(leftOut: (name: string) => boolean): Uint8Array {
  const whole = readFileSync(`${folder}/python_stdlib.zip`);
  const rest = unzipSync(whole, { filter: ({ name }) => !leftOut(name) });
  return zipSync(rest, { level: 0, mtime: Date.now() });
}

const files = new Map<string, Uint8Array>();
let start:
  { module: Emscripten; library: Library; memory: Int32Array; functions: number } | undefined;

/** The number of function table entries in Pyodide's binary, the same in every engine. */
let fixedFunctions = 0;

type Instantiate = (
  imports: object,
  done: (instance: WebAssembly.Instance, module: unknown) => void,
) => unknown;

function countingFunctions(instantiate: Instantiate): Instantiate {
  return (imports, done) =>
    instantiate(imports, (instance, module) => {
      fixedFunctions = (instance.exports["__indirect_function_table"] as WebAssembly.Table).length;
      done(instance, module);
    });
}

function findLibrary(module: Emscripten): Library {
  const [found, ...others] = [...files].filter(([path]) => path.endsWith(".so"));
  assert(found !== undefined && others.length === 0, "A snapshot has one shared library.");
  const [path, data] = found;
  const pointers = WebAssembly.Module.imports(new WebAssembly.Module(new Uint8Array(data)))
    .filter((wanted) => wanted.module === "GOT.func")
    .map(({ name }, place) => {
      const index = module.GOT[name]?.value ?? Infinity;
      return [name, index < fixedFunctions ? index : TABLE_START + place] as const;
    });
  return { path, pointers };
}

/** Runs just before Python starts. A tab restores the snapshot at the same point. */
function onRuntimeInitialized(this: Emscripten): void {
  for (const name of readdirSync(wheels, { recursive: true, encoding: "utf8" }).sort()) {
    const file = join(wheels, name);
    const path = `${this.API.sitePackages}/${name.replaceAll(sep, "/")}`;
    if (statSync(file).isFile()) files.set(path, readFileSync(file));
  }
  for (const [path, data] of files) write(this, path, data);
  const library = findLibrary(this);
  link(this, library);
  start = { module: this, library, memory: memoryOf(this), functions: this.wasmTable.length };
}

const python = await loadPyodide(`${folder}/`, {
  _makeSnapshot: true,
  createPyodideModule: (settings: { instantiateWasm: Instantiate }) =>
    createModule(`${folder}/`, {
      ...settings,
      instantiateWasm: countingFunctions(settings.instantiateWasm),
      onRuntimeInitialized,
    }),
});
const listed = python.runPython("__import__('pyodide_app.snapshot').snapshot.prepare()") as string;
const imported = new Set(listed.split("\n"));
for (const path of imported) files.delete(path);
const [archive] = /^.*\.zip/m.exec(listed) ?? assert.fail("Python has no standard library.");
files.set(
  archive,
  libraryWithout((name) => imported.has(`${archive}/${name}`)),
);

assert(start !== undefined);
const { module, library, functions } = start;
assert.equal(module.wasmTable.length, functions, "An import has added functions that tabs lack.");
// Pyodide wants this empty, and fills it again at every start.
for (const name of Object.keys(python.loadedPackages)) delete python.loadedPackages[name];
const references = module.API.serializeHiwireState();
clearFreed(module);
const after = memoryOf(module);
const before = new Int32Array(after.length);
before.set(start.memory);

const pages: number[] = [];
const changed: Uint8Array[] = [];
for (let page = 0; page < after.length; page += PAGE_WORDS) {
  const words = after.subarray(page, page + PAGE_WORDS);
  const changes = words.map((word, index) => word ^ (before[page + index] ?? 0));
  if (changes.every((word) => word === 0)) continue;
  pages.push(page);
  changed.push(new Uint8Array(changes.map((word, index) => swapNear(word, page + index)).buffer));
}
const changes = Buffer.concat(changed);
const header: Header = {
  library,
  memoryBytes: after.byteLength,
  functions,
  pages,
  checksum: patch(before, pages, new Int32Array(changes.buffer)),
  files: [...files].map(([path, data]) => [path, data.length]),
  references,
};
const json = JSON.stringify(header);
const text = Buffer.from(json.padEnd(4 * Math.ceil(json.length / 4)));
const length = Buffer.alloc(4);
length.writeUInt32LE(text.length);
const snapshot = Buffer.concat([length, text, changes, ...files.values()]);

// Node has Zstandard only from version 22 on, and this Python has done its job.
python.runPython(readFileSync("scripts/pack.py", "utf8"));
type Pack = (data: object) => PyBuffer;
const pack = python.runPython(`lambda data: pack(data.to_bytes(), ${level})`) as Pack;
writeFileSync(`${folder}/snapshot.bin.zst`, pack(new Uint8Array(snapshot)).toJs() as Uint8Array);
