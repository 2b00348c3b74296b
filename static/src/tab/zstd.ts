/**
 * Decompresses Zstandard, which browsers do only in a secure context. Python is a fifth smaller
 * with it than with gzip.
 *
 * The decoder is the WebAssembly of the npm package zstddec (scripts/build_pyodide.py). The
 * package's own wrapper would keep the decoder's memory for good, and loads it from a `data:`
 * address, which the worker's policy forbids.
 */

interface Decoder {
  readonly memory: WebAssembly.Memory;
  malloc(bytes: number): number;
  free(address: number): void;
  ZSTD_findDecompressedSize(address: number, bytes: number): bigint;
  ZSTD_decompress(to: number, room: number, from: number, bytes: number): number;
}

/** The result lies in the decoder's memory, and is valid until the next call. */
export type Decompress = (packed: ArrayBuffer) => Uint8Array<ArrayBuffer>;

export async function loadZstd(binary: ArrayBuffer): Promise<Decompress> {
  const env = { emscripten_notify_memory_growth() {} };
  const { instance } = await WebAssembly.instantiate(binary, { env }).catch((error: unknown) => {
    // Not a CompileError, which would mean that the browser cannot run Python at all.
    throw new Error(`The decoder does not start: ${String(error)}`);
  });
  const decoder = instance.exports as unknown as Decoder;
  let used: number[] = [];
  return (packed) => {
    for (const address of used) decoder.free(address);
    const from = decoder.malloc(packed.byteLength);
    new Uint8Array(decoder.memory.buffer).set(new Uint8Array(packed), from);
    const size = Number(decoder.ZSTD_findDecompressedSize(from, packed.byteLength));
    const to = size > 0 ? decoder.malloc(size) : 0;
    used = [from, to];
    if (to === 0 || decoder.ZSTD_decompress(to, size, from, packed.byteLength) !== size) {
      throw new Error("A compressed file is damaged.");
    }
    return new Uint8Array(decoder.memory.buffer, to, size);
  };
}
