/**
 * This folder is the files worker: uploads, downloads and copies. This file stores chunks in
 * IndexedDB, the only large storage on insecure origins (no OPFS, Cache API or showSaveFilePicker).
 *
 * - Chunks are stored as Blobs, which browsers keep on disk. A Blob made of such Blobs only refers
 *   to them, so a file of a gigabyte is saved without being in memory.
 * - A file is stored as its manifest. Its chunks are stored by their hashes, once for all files
 *   that contain them.
 * - The size is FILES_KEPT_IN_TAB_BYTES, give or take 1%. Copies that are kept only for others are
 *   deleted first (copies.ts), then the files used longest ago, and never a file in use.
 */

import { FILES_KEPT_IN_TAB_BYTES } from "./limits";
import { chunkSize, type Manifest } from "./manifest";

const NAME = "ftweb-files";
/** Making room reads the list of all files. So a term's many small ones share one such pass. */
const SWEEP_BYTES = FILES_KEPT_IN_TAB_BYTES / 100;

export interface Kept {
  readonly id: string;
  readonly manifest: Manifest;
  readonly usedAt: number;
  /** Kept only for others. */
  readonly copy?: boolean;
}

export class ChunkStore {
  /** The size of the files that were used since room was last made. */
  private unswept = SWEEP_BYTES;

  private constructor(private readonly database: IDBDatabase) {}

  static async open(): Promise<ChunkStore> {
    const request = indexedDB.open(NAME, 1);
    request.onupgradeneeded = () => {
      request.result.createObjectStore("chunks");
      request.result.createObjectStore("files", { keyPath: "id" });
    };
    const database = await settled(request);
    database.onversionchange = () => database.close();
    return new ChunkStore(database);
  }

  /**
   * Mark a file as used, and evict others to make room for it.
   *
   * @param copy - keep it only for others. A file that the user downloaded never becomes a copy.
   */
  async use(
    id: string,
    manifest: Manifest,
    inUse: ReadonlySet<string>,
    copy = false,
  ): Promise<void> {
    const known = await settled(
      this.store("files", "readonly").get(id) as IDBRequest<Kept | undefined>,
    );
    if (copy && known !== undefined && known.copy !== true) return;
    const used: Kept = { id, manifest, usedAt: Date.now(), copy };
    await this.write("files", (store) => store.put(used));
    this.unswept += manifest.size;
    if (this.unswept < SWEEP_BYTES) return;
    this.unswept = 0;
    for (const gone of tooMany(await this.files(), id, inUse)) {
      // eslint-disable-next-line no-await-in-loop -- each deletion affects the next
      await this.forget(gone);
    }
  }

  async files(): Promise<Kept[]> {
    return settled(this.store("files", "readonly").getAll() as IDBRequest<Kept[]>);
  }

  /** Delete a file, and the chunks that no other file shares. */
  async forget(id: string): Promise<void> {
    const files = await this.files();
    const gone = files.find((file) => file.id === id);
    if (gone === undefined) return;
    const others = new Set(files.flatMap((file) => (file.id === id ? [] : file.manifest.chunks)));
    await this.write("chunks", (store) => {
      for (const hash of gone.manifest.chunks) if (!others.has(hash)) store.delete(hash);
    });
    await this.write("files", (store) => store.delete(id));
  }

  /** Indexes of the chunks of a file that are here. */
  async have(manifest: Manifest): Promise<number[]> {
    const store = this.store("chunks", "readonly");
    const keys = await Promise.all(manifest.chunks.map((hash) => settled(store.getKey(hash))));
    return keys.flatMap((key, index) => (key === undefined ? [] : [index]));
  }

  async get(hash: string): Promise<Blob | undefined> {
    return settled(this.store("chunks", "readonly").get(hash) as IDBRequest<Blob | undefined>);
  }

  /** Store a chunk. Resolves when the transaction has committed. */
  async put(hash: string, chunk: Blob): Promise<void> {
    await this.write("chunks", (store) => store.put(chunk, hash));
  }

  /** The whole file, made of references; undefined if a chunk is missing. */
  async whole(manifest: Manifest): Promise<Blob | undefined> {
    const store = this.store("chunks", "readonly");
    const chunks = await Promise.all(
      manifest.chunks.map((hash) => settled(store.get(hash) as IDBRequest<Blob | undefined>)),
    );
    const parts: Blob[] = [];
    for (const [index, chunk] of chunks.entries()) {
      if (chunk?.size !== chunkSize(manifest, index)) return undefined;
      parts.push(chunk);
    }
    return new Blob(parts, { type: manifest.media_type });
  }

  private store(name: string, mode: IDBTransactionMode): IDBObjectStore {
    return this.database.transaction(name, mode).objectStore(name);
  }

  private write(name: string, act: (store: IDBObjectStore) => void): Promise<void> {
    return new Promise((resolve, reject) => {
      const transaction = this.database.transaction(name, "readwrite");
      transaction.oncomplete = () => resolve();
      const fail = (): void => reject(transaction.error ?? new Error("The browser saved nothing."));
      transaction.onerror = fail;
      transaction.onabort = fail;
      act(transaction.objectStore(name));
    });
  }
}

/** The files to evict to stay within the limit. `id` is the file being used. */
export function tooMany(files: readonly Kept[], id: string, inUse: ReadonlySet<string>): string[] {
  const isCopy = ({ copy }: Kept): number => Number(copy === true);
  const kept = [...files].sort((a, b) => isCopy(a) - isCopy(b) || b.usedAt - a.usedAt);
  let room = FILES_KEPT_IN_TAB_BYTES;
  const gone: string[] = [];
  for (const file of kept) {
    room -= file.manifest.size;
    if (room < 0 && file.id !== id && !inUse.has(file.id)) gone.push(file.id);
  }
  return gone;
}

function settled<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error ?? new Error("The browser's storage failed."));
  });
}
