/**
 * Tells Python which files have changed, whichever library has changed it.
 *
 * C code writes while Python's lock is released, so this cannot call back. It keeps a list, whose
 * entries are described in ftweb/app/disk/writes.py.
 */

import type { PyodideAPI } from "pyodide";

type Kind = "create" | "write" | "remove" | "orphan";

interface FileNode {
  name: string;
  parent: { contents?: Record<string, FileNode | undefined> };
  usedBytes: number;
}

interface Stream {
  node: FileNode;
  position: number;
}

/** The part of Emscripten's `FS` through which every change goes. */
interface Files {
  getPath: (node: FileNode) => string;
  analyzePath: (path: string, keepLink: boolean) => { exists: boolean; path: string };
  write: (stream: Stream, ...more: [unknown, number, number, number?, boolean?]) => number;
  msync: (stream: Stream, ...more: [unknown, number, number, number]) => number;
  doTruncate: (stream: Stream | null, node: FileNode, length: number) => void;
  mknod: (path: string, ...more: [number, number]) => FileNode;
  rename: (from: string, to: string) => void;
  unlink: (path: string) => void;
  rmdir: (path: string) => void;
}

/** Any path but those of devices and temporary files. The app's folder is at the top. */
const OUTSIDE = /^\/(?!(dev|tmp)\/)/;

/** Begin to record. The result returns the changes since its last call as JSON, or "" for none. */
function watch(files: Files, folder: string): () => string {
  const { write, msync, doTruncate, mknod, rename } = files;
  const changes: [Kind, string, number, number][] = [];

  function record(kind: Kind, path: string, start = 0, end = 0): void {
    if (path.startsWith(folder)) changes.push([kind, path.slice(folder.length), start, end]);
    else if (OUTSIDE.test(path)) changes.push([kind, `..${path}`, start, end]);
  }

  // A stream's own path is out of date once its file has been renamed or removed.
  function recordWrite(node: FileNode, start: number, end: number): void {
    const isLinked = node.parent.contents?.[node.name] === node;
    record(isLinked ? "write" : "orphan", files.getPath(node), start, end);
  }

  files.write = (stream, ...more) => {
    const length = write(stream, ...more);
    const start = more[3] ?? stream.position - length; // in append mode it is known only now
    if (length > 0) recordWrite(stream.node, start, start + length);
    return length;
  };
  files.msync = (stream, ...more) => {
    recordWrite(stream.node, more[1], more[1] + more[2]);
    return msync(stream, ...more);
  };
  files.doTruncate = (stream, node, length) => {
    const before = node.usedBytes;
    doTruncate(stream, node, length);
    if (length !== before) recordWrite(node, Math.min(before, length), Math.max(before, length));
  };
  files.mknod = (path, ...more) => {
    const node = mknod(path, ...more);
    record("create", files.getPath(node));
    return node;
  };
  files.rename = (from, to) => {
    const source = files.analyzePath(from, true);
    const target = files.analyzePath(to, true);
    rename(from, to);
    record("remove", source.path);
    if (target.exists) record("remove", target.path);
    record("create", files.analyzePath(to, true).path);
  };
  for (const name of ["unlink", "rmdir"] as const) {
    const remove = files[name];
    files[name] = (path) => {
      const found = files.analyzePath(path, true);
      remove(path);
      record("remove", found.path);
    };
  }
  return () => (changes.length > 0 ? JSON.stringify(changes.splice(0)) : "");
}

/** Python takes up the offer once it has imported the app (pyodide_app/writes.py). */
export function offerWrites(python: PyodideAPI): PyodideAPI {
  const files = python.FS as unknown as Files;
  python.registerJsModule("ftweb_writes", { watch: (folder: string) => watch(files, folder) });
  return python;
}
