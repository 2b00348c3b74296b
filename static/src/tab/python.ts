/**
 * Loads Python with ftweb installed, in the quickest way that works:
 *
 * 1. from the memory snapshot, in which ftweb is imported already (snapshot.ts);
 * 2. by a normal boot, with the standard library as byte code;
 * 3. by a normal boot, with Pyodide's stock standard library.
 */

import type { PyodideAPI } from "pyodide";

import { ENVIRONMENT, restore, type Emscripten } from "./snapshot";
import { offerTimeZones } from "./time-zone";
import { offerWrites } from "./writes";
import { loadZstd } from "./zstd";

/** A smaller bundle is there before anybody could read how far it has got. */
const PROGRESS_BYTES = 4 * 2 ** 20;

async function get(url: string, options?: RequestInit): Promise<Response> {
  const response = await fetch(url, options);
  if (!response.ok) throw new Error(`${url} answered ${response.status}.`);
  return response;
}

async function download(url: string, options?: RequestInit): Promise<ArrayBuffer> {
  return (await get(url, options)).arrayBuffer();
}

/** Downloads the bundle, and tells the page `/ftweb/host` how far it has got. */
async function downloadWithProgress(url: string, options: RequestInit): Promise<ArrayBuffer> {
  const response = await get(url, options);
  const total = Number(response.headers.get("ftweb-bytes"));
  if (total < PROGRESS_BYTES || response.body === null) return response.arrayBuffer();
  const channel = new BroadcastChannel("ftweb-progress");
  const whole = new Uint8Array(total);
  const reader = response.body.getReader();
  try {
    for (let loaded = 0; ;) {
      // oxlint-disable-next-line no-await-in-loop -- the pieces come in order
      const { value } = await reader.read();
      if (value === undefined) return whole.buffer;
      whole.set(value, loaded);
      loaded += value.length;
      // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a channel has none
      channel.postMessage({ loaded, total });
    }
  } finally {
    channel.close();
  }
}

/**
 * Start the bundle's download early. The returned function hands it out once, so that it can be
 * freed, and downloads later versions.
 *
 * @param credential - see ftweb/bridge/pages/bundle_access.py.
 */
export function prefetch(first: string, credential = ""): (url: string) => Promise<ArrayBuffer> {
  const options = { headers: { "ftweb-token": credential } };
  const started = new Map([[first, downloadWithProgress(first, options)]]);
  started.get(first)?.catch(() => {}); // the caller gets the error later
  return (url) => {
    const content = started.get(url) ?? download(url, options);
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

/** Downloads and decompresses Pyodide's binary and the snapshot. */
async function unpacked(
  folder: string,
  snapshot: Response,
): Promise<{ binary: Promise<WebAssembly.Module>; memory: Uint8Array }> {
  const zstd = download(`${folder}zstd.wasm`).then(loadZstd);
  // The binary comes first. It compiles in the background, from a copy.
  const compiling = Promise.all([zstd, download(`${folder}pyodide.asm.wasm.zst`)]).then(
    ([decompress, packed]) => {
      const binary = WebAssembly.compile(decompress(packed));
      binary.catch(() => {}); // the caller gets the error later
      return { decompress, binary };
    },
  );
  const [{ decompress, binary }, packed] = await Promise.all([compiling, snapshot.arrayBuffer()]);
  return { binary, memory: decompress(packed) };
}

/** Pyodide has no option for a binary that is at hand, so its download is answered from here. */
async function withBinary<T>(binary: WebAssembly.Module, load: () => Promise<T>): Promise<T> {
  const [{ fetch }, { instantiateStreaming }] = [globalThis, WebAssembly];
  globalThis.fetch = async (url, options) =>
    url instanceof URL && url.pathname.endsWith("/pyodide.asm.wasm")
      ? new Response()
      : fetch(url, options);
  WebAssembly.instantiateStreaming = async (_, imports) => ({
    module: binary,
    instance: await WebAssembly.instantiate(binary, imports),
  });
  try {
    return await load();
  } finally {
    globalThis.fetch = fetch;
    WebAssembly.instantiateStreaming = instantiateStreaming;
  }
}

async function fromSnapshot(folder: string): Promise<PyodideAPI> {
  // Without a snapshot this fails before any work is done.
  const response = await get(`${folder}snapshot.bin.zst`);
  let [{ binary, memory }] = await Promise.all([
    unpacked(folder, response),
    import(`${folder}pyodide.mjs`),
    import(`${folder}pyodide.asm.mjs`),
  ]);
  const config = {
    stdLibURL: `${folder}empty.zip`, // Pyodide insists on one; the snapshot replaces it
    _loadSnapshot: new Uint8Array(), // this keeps Python from starting
    async createPyodideModule(settings: object) {
      const module = await createModule(folder, settings);
      performance.mark("ftweb:module");
      restore(module, memory);
      memory = new Uint8Array(); // Pyodide keeps this function, and with it the decoder's memory
      return module;
    },
  };
  const python = await withBinary(await binary, () => loadPyodide(folder, config));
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
  const python = await fromSnapshot(folder)
    .catch(instead("python_stdlib.zip"))
    .catch(instead("python_stdlib_stock.zip"))
    .then(offerWrites)
    .then(offerTimeZones);
  // For pyodide_app/passwords.py: Python has no way to import a script.
  const passwords = folder.replace(/(pyodide\/)?$/, "passwords.js");
  return Object.assign(python, { loadPasswords: () => import(passwords) });
}
