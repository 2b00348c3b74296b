/**
 * Loads Python with ftweb installed, in the quickest way that works:
 *
 * 1. from the memory snapshot, in which ftweb is imported already (snapshot.ts);
 * 2. by a normal boot, with the standard library as byte code;
 * 3. by a normal boot, with Pyodide's stock standard library.
 */

import type { PyodideAPI } from "pyodide";

import { ENVIRONMENT, restore, type Emscripten } from "./snapshot";

async function get(url: string): Promise<Response> {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`${url} answered ${response.status}.`);
  return response;
}

async function download(url: string): Promise<ArrayBuffer> {
  return (await get(url)).arrayBuffer();
}

/** Start a download early. The returned function hands it out once, so that it can be freed. */
export function prefetch(first: string): (url: string) => Promise<ArrayBuffer> {
  const started = new Map([[first, download(first)]]);
  started.get(first)?.catch(() => {}); // the caller gets the error later
  return (url) => {
    const content = started.get(url) ?? download(url);
    started.delete(url);
    return content;
  };
}

export async function loadPyodide(folder: string, config: object): Promise<PyodideAPI> {
  const loader = (await import(`${folder}pyodide.mjs`)) as {
    loadPyodide(config: object): Promise<PyodideAPI>;
  };
  const lockFileURL = `${folder}ftweb-lock.json`;
  return failingWithWasm(() =>
    loader.loadPyodide({ indexURL: folder, lockFileURL, ...ENVIRONMENT, ...config }),
  );
}

/** Pyodide only logs that its WebAssembly has failed, and then never settles (its issue 6288). */
async function failingWithWasm<T>(load: () => Promise<T>): Promise<T> {
  const { instantiateStreaming } = WebAssembly;
  const failed = new Promise<never>((_, reject) => {
    WebAssembly.instantiateStreaming = (...given) => {
      const instance = instantiateStreaming(...given);
      instance.catch(reject);
      return instance;
    };
  });
  try {
    return await Promise.race([load(), failed]);
  } finally {
    WebAssembly.instantiateStreaming = instantiateStreaming;
  }
}

/** Whether Python has failed for a reason that no further try can change. */
export function isUnsupported(error: unknown): boolean {
  if (typeof WebAssembly !== "object") return true;
  return error instanceof WebAssembly.CompileError || error instanceof SyntaxError;
}

export async function createModule(folder: string, settings: object): Promise<Emscripten> {
  const script = (await import(`${folder}pyodide.asm.mjs`)) as {
    default(settings: object): Promise<Emscripten>;
  };
  return script.default(settings);
}

async function fromSnapshot(folder: string): Promise<PyodideAPI> {
  // Without a snapshot this fails before any work is done.
  const [response] = await Promise.all([
    get(`${folder}snapshot.bin`),
    import(`${folder}pyodide.mjs`),
  ]);
  const python = await loadPyodide(folder, {
    stdLibURL: `${folder}snapshot_stdlib.zip`,
    // An empty one, or Pyodide would wait for the download before it compiles its binary.
    _loadSnapshot: new Uint8Array(),
    async createPyodideModule(settings: object) {
      const [module, snapshot] = await Promise.all([
        createModule(folder, settings),
        response.arrayBuffer(),
      ]);
      performance.mark("ftweb:module");
      restore(module, snapshot);
      return module;
    },
  });
  (python.pyimport("pyodide_app.snapshot") as { resume(): void }).resume();
  return python;
}

export async function loadPython(folder: string): Promise<PyodideAPI> {
  if (typeof WebAssembly !== "object") throw new Error("WebAssembly is turned off.");
  const instead = (stdlib: string) => (error: unknown) => {
    if (isUnsupported(error)) throw error;
    console.warn(`ftweb: Python does not start (${String(error)}); trying with ${stdlib}.`);
    return loadPyodide(folder, { stdLibURL: folder + stdlib, packages: ["ftweb"] });
  };
  return fromSnapshot(folder)
    .catch(instead("python_stdlib.zip"))
    .catch(instead("python_stdlib_stock.zip"));
}
